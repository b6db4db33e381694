"""lint_wording.py FILE... - reports the expressions of wording.txt in text that users read.

That text is the prose of Markdown and man pages, and the strings of C, Python, JSON and shell files.
Comments, docstrings, identifiers and `quoted code` are not checked.
"""
import ast
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

Passages = Iterator[tuple[int, str]]  # each with the number of its first line

STRING = r'"(?:[^"\\\n]|\\.)*"'
C_TOKEN = re.compile(rf"/\*.*?\*/|//[^\n]*|'(?:[^'\\\n]|\\.)+'|({STRING}(?:\s*{STRING})*)", re.S)
QUOTED_CODE = re.compile(r"`[^`]*`|\]\([^)]*\)")


def blank(pattern: str, text: str) -> str:
    """Removes the matches, but keeps their line breaks."""
    return re.sub(pattern, lambda match: "\n" * match[0].count("\n"), text, flags=re.M | re.S)


def matches(pattern: re.Pattern[str], text: str) -> Passages:
    """Yields the first group of each match that has one."""
    line, position = 1, 0
    for match in pattern.finditer(text):
        line += text.count("\n", position, match.start())
        position = match.start()
        if match[1]:
            yield line, match[1]


def paragraphs(text: str) -> Passages:
    return matches(re.compile(r"((?:[^\n]+\n?)+)"), text)


def markdown_passages(text: str) -> Passages:
    return paragraphs(blank(r"^```.*?^```$", text))


def man_passages(text: str) -> Passages:
    prose = blank(r"^\.EX$.*?^\.EE$|^\.B[IR]? [^\n]*|\\fB.*?\\f[RP]", text)
    return paragraphs(prose.replace("\\-", "-"))


def c_passages(text: str) -> Passages:
    for line, literals in matches(C_TOKEN, text):
        yield line, "".join(literal[1:-1] for literal in re.findall(STRING, literals))


def quoted_passages(text: str) -> Passages:
    for line, literal in matches(re.compile(rf"^\s*#[^\n]*|({STRING})", re.M), text):
        yield line, literal[1:-1]


def python_passages(text: str) -> Passages:
    nodes = list(ast.walk(ast.parse(text)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node.lineno, node.value


READERS: dict[str, Callable[[str], Passages]] = {
    ".md": markdown_passages,
    ".1": man_passages,
    ".3": man_passages,
    ".5": man_passages,
    ".c": c_passages,
    ".h": c_passages,
    ".def": c_passages,
    ".json": quoted_passages,
    ".sh": quoted_passages,
    ".py": python_passages,
}


class WordList:
    def __init__(self, path: Path) -> None:
        self.rules: list[tuple[re.Pattern[str], str]] = []
        self.allowed: dict[str, list[str]] = {}
        for line in path.read_text(encoding="utf-8").splitlines():
            if line.startswith("allow "):
                _, file, text = line.split(" ", 2)
                self.allowed.setdefault(file, []).append(text)
            elif line and not line.startswith("#"):
                expression, advice = line.split(" => ")
                self.rules.append((re.compile(rf"(?<![\w/$.{{-])(?:{expression})(?![\w/=-])", re.I), advice))

    def check(self, file: str, passage: str) -> Iterator[str]:
        prose = " ".join(QUOTED_CODE.sub("`", passage).split())
        if " " not in prose:  # a key or a name
            return

        for text in self.allowed.get(file, []):
            prose = prose.replace(text, "`")
        for pattern, advice in self.rules:
            for match in pattern.finditer(prose):
                yield f'"{match[0]}": write {advice}'


def main(files: list[str]) -> int:
    word_list = WordList(Path(__file__).with_name("wording.txt"))
    status = 0
    for file in files:
        read_passages = READERS.get(Path(file).suffix)
        if not read_passages:
            continue

        for line, passage in read_passages(Path(file).read_text(encoding="utf-8")):
            for finding in word_list.check(file, passage):
                print(f"{file}:{line}: {finding}")
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
