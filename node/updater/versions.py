"""Ranges of versions as npm, pip, Poetry and Bundler write them."""
from __future__ import annotations

import re

Version = tuple[int, ...]

# What follows the numbers, as in 22.x, 3.2.1-p31, 1.17.3-otp-27 or 10.4.1+sha512.ab, names no other release.
TERM = re.compile(r"(>=|<=|~>|~=|==|!=|[<>=^~])?\s*v?(\d{1,9}(?:\.\d{1,9})*)(?:(?:\.[xX*])+|[+-][\w.+-]+|p\d+)?")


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


def nearest(wanted: str, offered: list[str], series: int) -> str:
    """The latest of the wanted series, such as 3.3 for 3.3.9; else of the next series; else of all."""
    versions = sorted(offered, key=parse_version)
    heads = [parse_version(version)[:series] for version in versions]
    head = next((each for each in heads if each >= parse_version(wanted)[:series]), heads[-1])

    return [version for version, each in zip(versions, heads) if each == head][-1]


def admitting(text: str, version: str) -> str:
    """Rewrites the terms of a range that exclude the version, and keeps their notation."""
    def rewrite(term: re.Match[str]) -> str:
        sign, bound = term[1] or "", parse_version(term[2])
        if fits_term(parse_version(version), sign, bound):
            return term[0]

        before, after = text[term.start():term.start(2)], text[term.end(2):term.end()]
        before = before.replace(sign, {">": ">=", "<": "<=", "!=": ">="}.get(sign, sign))
        is_of_former_release = re.match(r"\+|-?p\d", after)
        return before + ".".join(version.split(".")[:len(bound)]) + ("" if is_of_former_release else after)

    return TERM.sub(rewrite, text) if TERM.search(text) else version
