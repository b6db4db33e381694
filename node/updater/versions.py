"""Ranges of versions as npm, pip, Poetry and Bundler write them."""
from __future__ import annotations

import re

Version = tuple[int, ...]

# What follows the numbers, as in 22.x, 3.2.1-p31 or 10.4.1+sha512.ab, says nothing about the release.
TERM = re.compile(r"(>=|<=|~>|~=|==|!=|[<>=^~])?\s*v?(\d{1,9}(?:\.\d{1,9})*)(?:(?:\.[xX*])+|[+-][\w.+]+|p\d+)?")


def parse_version(text: str) -> Version:
    return tuple(map(int, text.split(".")))


def fits_term(version: Version, sign: str, bound: Version) -> bool:
    """A bound stands for all versions that begin with it: 22.4 is <=22, and is not >22."""
    head = (version + (0,) * len(bound))[:len(bound)]
    fixed = {"^": next((index + 1 for index, number in enumerate(bound) if number), len(bound)), "~": 2,
             "~>": max(len(bound) - 1, 1), "~=": max(len(bound) - 1, 1)}.get(sign)
    if fixed:
        return head >= bound and head[:fixed] == bound[:fixed]
    return {">=": head >= bound, "<=": head <= bound, ">": head > bound, "<": head < bound,
            "!=": head != bound}.get(sign, head == bound)


class Range:
    """Raises ValueError for a text that is not one."""

    def __init__(self, text: str) -> None:
        self.choices: list[list[tuple[str, Version]]] = []
        for choice in re.split(r"\|\|?", re.sub(r"(\S+)\s+-\s+(\S+)", r">=\1 <=\2", text)):
            if TERM.sub("", choice).strip(" \t,'\"*xX"):
                raise ValueError(text)
            self.choices.append([(sign, parse_version(bound)) for sign, bound in TERM.findall(choice)])

    def __contains__(self, version: str) -> bool:
        return any(all(fits_term(parse_version(version), *term) for term in terms) for terms in self.choices)
