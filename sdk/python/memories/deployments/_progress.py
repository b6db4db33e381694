"""How far a call is, in one line of a terminal."""

import time
from typing import Any, Dict, TextIO

BAR_COLUMNS = 20
FRAME_S = 0.1


class TerminalProgress:
    """A line that is written over until the call ends. Notes and failures get lines of their own."""

    def __init__(self, title: str, stream: TextIO) -> None:
        self._phase = self._title = title
        self._stream = stream
        self._drawn = 0.0

    def show(self, event: Dict[str, Any]) -> None:
        """Takes an event of the library."""
        kind, text = event["event"], " ".join(event.get("text", "").split())
        if kind == "warning":
            self._line(f"memories: note: {text}")
        elif kind == "failed":
            self._line(f"failed: {text}")
        elif kind == "log" and event.get("operation") != "build":
            return
        elif kind in ("phase", "log"):
            self._phase = text or self._title
        now = time.monotonic()
        if now - self._drawn >= FRAME_S or kind == "phase":
            self._drawn = now
            self._draw(event)

    def _draw(self, event: Dict[str, Any]) -> None:
        parts = [self._phase[:60]]
        if event.get("bytes_total"):
            filled = BAR_COLUMNS * event["bytes_done"] // event["bytes_total"]
            parts += [f"[{'=' * filled}{' ' * (BAR_COLUMNS - filled)}]", event["text"]]
        elif event["total"] or event["progress"]:
            filled = int(BAR_COLUMNS * event["progress"])
            parts.append(f"[{'=' * filled}{' ' * (BAR_COLUMNS - filled)}]")
            parts += [f"{event['done']} of {event['total']}"] if event["total"] else []
        parts.append(f"{event['elapsed_ms'] // 1000} s")
        self._write("\r\033[K" + "  ".join(parts))

    def _line(self, text: str) -> None:
        self._write(f"\r\033[K{text}\n")

    def _write(self, text: str) -> None:
        try:
            self._stream.write(text)
            self._stream.flush()
        except (OSError, ValueError):  # a terminal that is gone must not end the work
            pass

    def close(self) -> None:
        """Removes the line."""
        if self._drawn:
            self._write("\r\033[K")
