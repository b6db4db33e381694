"""What a restore has reached, and what it lacks."""
import os
from typing import Iterable

from postgresql.server import Settings
from .place import Refusal

MISSING_MAX = 100
MESSAGE_BYTES_MAX = 700


class Outcome:
    def __init__(self, is_partial: bool) -> None:
        self.is_partial = is_partial
        self.times: dict[str, str] = {}
        self.missing: list[str] = []

    def lacks(self, sentences: Iterable[str]) -> None:
        """Fails, unless the user has accepted a partial restore."""
        self.missing += [os.fsencode(sentence).decode(errors="backslashreplace") for sentence in sentences]
        if self.is_partial or not self.missing:
            return

        text = "; ".join(self.missing[:5]).encode()[:MESSAGE_BYTES_MAX].decode(errors="ignore")
        more = f"; and {len(self.missing) - 5} more" if self.missing[5:] else ""
        raise Refusal(os.EX_DATAERR,
                      f"the archive can't restore that point in time completely: {' '.join(text.split())}{more}. "
                      "Choose another point in time, or restore the available data with --partial")

    def report(self) -> Settings:
        shown = self.missing[:MISSING_MAX]
        if self.missing[MISSING_MAX:]:
            shown.append(f"and {len(self.missing) - MISSING_MAX} more")
        return {**self.times, "missing": shown}
