"""lint_tests.py - finds the assertions in test scripts that could not fail, and those that could fail by chance

usage: lint_tests.py SCRIPT…

tests/assert.sh traps each command that fails, but no shell does so within a condition. This reads the syntax tree
that shfmt makes of a script, and prints FILE:LINE: and what to write instead.
"""
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

Node = dict[str, Any]
Finding = tuple[Node, str]

AND, OR, PIPE = "&&", "||", "|"
# `CONDITION && return` is an if.
LEAVING = {"break", "continue", "exit", "fail", "return", "skip", "skip_rest"}
ASSERT_SH = os.path.join(os.path.dirname(__file__), os.pardir, "tests", "assert.sh")
with open(ASSERT_SH, encoding="utf-8") as library:
    ASSERTIONS = set(re.findall(r"^(\w+)\(\)", library.read(), re.MULTILINE))


class Script:
    def __init__(self, path: str) -> None:
        with open(path, "rb") as file:
            self.source = file.read()
        parsed = subprocess.run(["shfmt", "--to-json", "--language-dialect", "bash"], input=self.source,
                                stdout=subprocess.PIPE, check=True)
        self.tree: Node = json.loads(parsed.stdout)

    def text(self, node: Node) -> str:
        return self.source[node["Pos"].get("Offset", 0):node["End"]["Offset"]].decode(errors="replace")

    def operator(self, command: Node) -> str:
        if command.get("Type") != "BinaryCmd":
            return ""
        at = command["OpPos"]["Offset"]
        return next(one for one in (AND, OR, PIPE) if self.source.startswith(one.encode(), at))

    def words(self, statement: Node) -> list[str]:
        return [self.text(word) for word in statement.get("Cmd", {}).get("Args", [])]

    def leaves(self, statement: Node) -> bool:
        if block := statement.get("Cmd", {}).get("Stmts"):
            return self.leaves(block[-1])
        return bool(LEAVING.intersection(self.words(statement)[:1]))

    def fails_on_match(self, command: Node) -> bool:
        """`if grep …; then fail`, `grep … && fail`, or `! grep … || fail`."""
        operator = self.operator(command)
        if command.get("Cond") and command.get("Then"):
            condition, consequence = command["Cond"][-1], command["Then"][0]
        elif operator in (AND, OR):
            condition, consequence = command["X"], command["Y"]
        else:
            return False

        follows_match = bool(condition.get("Negated")) == (operator == OR)
        return follows_match and self.words(condition)[:1] == ["grep"] and self.words(consequence)[:1] == ["fail"]

    def check_list(self, statements: list[Node], is_heeded: bool) -> Iterator[Finding]:
        """is_heeded: something looks at the status of the last statement."""
        for statement in statements:
            yield from self.check_statement(statement, is_heeded and statement is statements[-1])

    def check_statement(self, statement: Node, is_heeded: bool) -> Iterator[Finding]:
        command = statement.get("Cmd", {})
        operator = self.operator(command)
        if statement.get("Negated") and not is_heeded:
            yield statement, "`! COMMAND` never fails a test: add `|| fail WHY`"
        if operator == AND and not is_heeded and not self.leaves(command["Y"]):
            yield statement, "in `A && B` a failure of A is lost: write two commands, or an if"
        if statement.get("Negated") and operator == PIPE and self.words(command["Y"])[:1] == ["finds"]:
            yield statement, "this holds too if the command breaks: use `COMMAND | lacks PATTERN`"
        if operator == OR and self.words(command["Y"])[:1] in (["exit"], ["fail"]):
            yield from self.check_guard(command["X"])
        if operator == OR and self.words(command["Y"]) == ["exit", "0"]:
            yield statement, "this passes without the rest of the test: use `skip_rest REASON`"
        if self.fails_on_match(command):
            yield statement, "this holds too if grep fails: use `lacks PATTERN FILE…`"
        if operator == PIPE and re.match(r"head\b|grep( -\S+)* -[A-Za-z]*[qm]", self.text(command["Y"])):
            yield command["Y"], "what writes to this may die of SIGPIPE: use `finds`, or `sed -n 1p`"
        if operator:
            yield from self.check_statement(command["X"], True)
            yield from self.check_statement(command["Y"], is_heeded or operator != OR)
        else:
            yield from self.check_command(command, is_heeded)
        yield from self.check_substitutions(statement.get("Redirs"), False)

    def check_guard(self, statement: Node) -> Iterator[Finding]:
        """What stands before `|| fail` or `|| exit`."""
        if re.match(r'\[ "\$\(.*\)" != ', self.text(statement)):
            yield statement, "a command that breaks prints something else too: use `different`"
        if len(statement.get("Cmd", {}).get("Stmts", [])) > 1:
            yield statement, "before || only the last of these commands counts: leave the || out"

    def check_command(self, command: Node, is_heeded: bool) -> Iterator[Finding]:
        kind = command.get("Type")
        if kind == "CallExpr":
            yield from self.check_call(command)
        elif kind == "FuncDecl":
            if command["Name"]["Value"] in ASSERTIONS:
                yield command, "this replaces a function of tests/assert.sh: choose another name"
            yield from self.check_statement(command["Body"], True)
        yield from self.check_list(command.get("Stmts", []), is_heeded or kind == "Subshell")
        yield from self.check_list(command.get("Cond", []), True)
        yield from self.check_list(command.get("Then", []), is_heeded)
        yield from self.check_list(command.get("Do", []), False)
        for item in command.get("Items", []):
            yield from self.check_list(item.get("Stmts", []), is_heeded)
        if command.get("Else"):
            yield from self.check_command(command["Else"], is_heeded)
        yield from self.check_substitutions([command.get("Loop"), command.get("Word")], False)

    def check_call(self, call: Node) -> Iterator[Finding]:
        text = self.text(call)
        if re.match(r'(\[|test) (-z "\$\([^(]|"\$\(.*\)" = (""|\'\')( \])?$)', text):
            yield call, "a command that breaks prints nothing too: use `prints_nothing COMMAND…`"
        if re.match(r"trap .* EXIT$|set \+e", text, re.DOTALL):
            yield call, "this hides failures from the end of the test: use `at_exit FUNCTION`, or `COMMAND || :`"
        if re.match(r'echo "?(skipped|not checked|left out):', text):
            yield call, "declare what is left out with `skip`, `skip_part` or `skip_rest`"
        # An assignment alone has the status of its $( ).
        yield from self.check_substitutions(call.get("Assigns"), not call.get("Args"))
        yield from self.check_substitutions(call.get("Args"), False)

    def check_substitutions(self, node: Any, is_heeded: bool) -> Iterator[Finding]:
        if isinstance(node, dict) and node.get("Type") == "CmdSubst":
            unquoted = re.sub(r"'[^']*'", "", self.text(node))
            if not is_heeded and re.search(r"(^\$\(|; |&& |\|\| )(exit|exec)\b", unquoted):
                yield node, "the status of an exit or exec within this $( ) is lost"
            yield from self.check_list(node.get("Stmts", []), is_heeded)
        elif isinstance(node, (dict, list)):
            for child in node.values() if isinstance(node, dict) else node:
                yield from self.check_substitutions(child, is_heeded)

    def findings(self) -> Iterator[tuple[int, str]]:
        if self.source.startswith(b"#!") and not re.search(rb'^(\. |exec sh )".*/tests/.*\.sh"', self.source, re.M):
            yield 1, "a test sources tests/env.sh, or tests/assert.sh"
        for node, advice in self.check_list(self.tree.get("Stmts", []), False):
            yield node["Pos"]["Line"], advice


def main() -> int:
    lines = [f"{path}:{line}: {advice}\n" for path in sys.argv[1:] for line, advice in Script(path).findings()]
    sys.stdout.writelines(lines)
    return 1 if lines else 0


if __name__ == "__main__":
    sys.exit(main())
