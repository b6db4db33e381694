"""Turns keyword arguments into flags of the library, as common/product/options.def declares them.

generate_options.py looks for calls of these functions. If a call lacks one of its command's options, the generator adds
the keyword to the call and to the signature of the calling method.
"""

from typing import Any, Dict, Mapping

from ._options import COMMON_FLAGS, OWN_FLAGS


def _combine(table: Mapping[str, Mapping[str, int]], command: str, keywords: Mapping[str, bool]) -> int:
    flags = 0
    for keyword, is_set in keywords.items():
        flag = table[command.split()[0]][keyword]
        if is_set:
            flags |= flag
    return flags


def common_flags(command: str, /, **keywords: bool) -> int:
    """The flags that the calls for changes share. A command like "state push" takes only some of those of "state"."""
    return _combine(COMMON_FLAGS, command, keywords)


def own_flags(command: str, /, **keywords: bool) -> int:
    """The flags in the command's own structure of options."""
    return _combine(OWN_FLAGS, command, keywords)


def if_set(**keywords: object) -> Dict[str, Any]:
    """Leaves out false keywords, which a manager's subclass that was written for an earlier release does not take."""
    return {keyword: value for keyword, value in keywords.items() if value}
