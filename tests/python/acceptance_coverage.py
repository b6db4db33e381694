"""acceptance_coverage.py GUIDE TEST - fails if the guide's programs use a part of the API that the test does not"""

import ast
import sys
from pathlib import Path
from typing import Any, Iterator, Optional, Union

from guide import examples


def key_paths(value: Any, prefix: str) -> Iterator[str]:
    if isinstance(value, list):
        for element in value:
            yield from key_paths(element, f"{prefix}[]")
    elif isinstance(value, dict):
        for key, element in value.items():
            yield f"{prefix}.{key}"
            yield from key_paths(element, f"{prefix}.{key}")


class Uses(ast.NodeVisitor):
    """Collects a program's imports, calls, keywords, configuration keys and result fields.

    Visiting an expression returns its origin, such as "SwarmedDeployment.scale", or None if it is not from the package.
    An element of a result has the origin of that result.
    """

    def __init__(self, program: str) -> None:
        self.found: set[str] = set()
        self.untraced_fields: set[str] = set()
        self.origins: dict[str, Optional[str]] = {}
        self.visit(ast.parse(program))

    def bind(self, target: ast.expr, origin: Optional[str]) -> None:
        for node in ast.walk(target):
            if isinstance(node, ast.Name):
                self.origins[node.id] = origin

    def visit_ImportFrom(self, node: ast.ImportFrom) -> None:
        if node.module and node.module.startswith("memories"):
            for alias in node.names:
                self.found.add(f"import {node.module}.{alias.name}")
                self.origins[alias.name] = alias.name

    def visit_Name(self, node: ast.Name) -> Optional[str]:
        return self.origins.get(node.id)

    def visit_Assign(self, node: ast.Assign) -> None:
        self.bind(node.targets[0], self.visit(node.value))

    def visit_For(self, node: ast.For) -> None:
        self.bind(node.target, self.visit(node.iter))
        self.generic_visit(node)

    def visit_ListComp(self, node: Union[ast.ListComp, ast.DictComp]) -> None:
        for generator in node.generators:
            self.bind(generator.target, self.visit(generator.iter))
        self.generic_visit(node)

    visit_DictComp = visit_ListComp

    def visit_Attribute(self, node: ast.Attribute) -> Optional[str]:
        origin: Optional[str] = self.visit(node.value)
        if not origin or node.attr == "items":
            return origin
        return f"{origin}.{node.attr}"

    def visit_Call(self, node: ast.Call) -> Optional[str]:
        self.generic_visit(node)
        origin: Optional[str] = self.visit(node.func)
        if not origin:
            return None

        self.found.add(f"call {origin}")
        for keyword in node.keywords:
            self.found.add(f"keyword {origin}({keyword.arg})")
            if keyword.arg == "provider":
                self.found.add(f"provider {origin} on {ast.literal_eval(keyword.value)}")
            elif keyword.arg == "config":
                self.found.update(key_paths(ast.literal_eval(keyword.value), f"key {origin} config"))
        return origin

    def visit_Subscript(self, node: ast.Subscript) -> Optional[str]:
        origin: Optional[str] = self.visit(node.value)
        if isinstance(node.slice, ast.Constant) and isinstance(node.slice.value, str):
            if origin:
                self.found.add(f"field {origin}[{node.slice.value}]")
            else:
                self.untraced_fields.add(node.slice.value)
        return origin


def main() -> None:
    guide, test = (Path(name).read_text(encoding="utf-8") for name in sys.argv[1:])
    required = Uses("\n".join(program for program, _ in examples(guide)))
    if required.untraced_fields:
        sys.exit(f"cannot tell which calls of the guide return these fields: {sorted(required.untraced_fields)}")

    missing = required.found - Uses(test).found
    if missing:
        sys.exit("\n".join(["the acceptance test does not cover:", *sorted(missing)]))
    print("\n".join(sorted(required.found)))


if __name__ == "__main__":
    main()
