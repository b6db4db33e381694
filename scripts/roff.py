"""Escaping and fonts for the scripts that write parts of man pages."""

ESCAPES = str.maketrans({"\\": r"\e", "-": r"\-", "'": r"\(aq", "`": r"\(ga", "^": r"\(ha", "~": r"\(ti"})


def escape(text: str) -> str:
    """Returns roff that prints the text literally, so that a reader can copy it into a shell."""
    return text.translate(ESCAPES)


def bold(text: str) -> str:
    return rf"\fB{escape(text)}\fR"


def italic(text: str) -> str:
    return rf"\fI{escape(text)}\fR"


def text_line(roff: str) -> str:
    """Keeps a line that begins with a control character from being read as a request."""
    return rf"\&{roff}" if roff.startswith((".", "'")) else roff
