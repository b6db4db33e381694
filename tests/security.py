"""`security.py PAGE LIST TESTS`: holds the statements of SECURITY.md against security.txt, which tells its form."""
import re
import sys
from pathlib import Path
from typing import Iterator


def statements_of(page: str) -> list[str]:
    """The rows of tables without their heads, the items of lists, and the paragraphs."""
    page = re.sub(r"(?m)^#.*$|^\|.*\n\|[-|]+$", "", page)
    return [" ".join(text.split()) for text in re.split(r"\n\n|\n(?=- |\|)", page) if text.strip()]


def entries_of(text: str) -> list[list[str]]:
    """Each has the words of its statement, and then its tests."""
    text = re.sub(r"(?m)^#.*$", "", text)
    return [[line.strip() for line in entry.strip().splitlines()] for entry in re.split(r"\n(?=\S)", text)
            if entry.strip()]


def problems_of(statements: list[str], entries: list[list[str]], tests: Path) -> Iterator[str]:
    for statement in statements:
        if not any(words in statement for words, *_ in entries):
            yield f"no entry of security.txt has words of: {statement}"
    for words, *proofs in entries:
        if (count := sum(words in statement for statement in statements)) != 1:
            yield f'"{words}" is in {count} statements of SECURITY.md, expected in one'
        if not proofs:
            yield f'"{words}" has no test'
        for name, _, case in (proof.partition(": ") for proof in proofs):
            if name == "no promise":
                continue
            if not (tests / name).is_file():
                yield f'"{words}": there is no test {name}'
            elif not case or case not in (tests / name).read_text():
                yield f'"{words}": {name} has no case "{case}"'


if __name__ == "__main__":
    page, listed, directory = map(Path, sys.argv[1:])
    problems = list(problems_of(statements_of(page.read_text()), entries_of(listed.read_text()), directory))
    sys.exit("\n".join(problems) or None)
