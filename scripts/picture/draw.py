"""draw.py COLUMNS - reads what was written to a terminal, and prints what remains on its screen as SVG."""
import html
import re
import sys
import textwrap

MARGIN_PX, COLUMN_PX, ROW_PX = 16, 7.9, 17


def screen(written: str, columns: int) -> list[str]:
    """To redraw its progress, memories moves the cursor up and erases all below. Other sequences change no text."""
    lines: list[str] = []
    for line in written.replace("\r", "").split("\n"):
        for count in re.findall(r"\x1b\[(\d+)[AF]", line):
            del lines[-int(count):]
        lines.append(re.sub(r"\x1b\[[\d;?]*[A-Za-z]", "", line))
    return [row for line in lines for row in textwrap.wrap(line, columns, break_on_hyphens=False)]


def draw(rows: list[str], columns: int) -> str:
    texts = []
    y = 0
    for row in rows:
        is_command = row.startswith("$ ")
        y += ROW_PX * 3 // 2 if is_command else ROW_PX
        style = ' fill="#7ee787" font-weight="bold"' if is_command else ""
        texts.append(f'<text x="{MARGIN_PX}" y="{y}"{style}>{html.escape(row, quote=False)}</text>')
    width, height = round(columns * COLUMN_PX) + 2 * MARGIN_PX, y + MARGIN_PX
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}">',
        "<!-- Made by scripts/picture/record.sh -->",
        '<rect width="100%" height="100%" rx="8" fill="#161b22"/>',
        '<g font-family="Menlo, Consolas, monospace" font-size="13" fill="#d0d7de" xml:space="preserve">',
        *texts,
        "</g></svg>",
    ])


if __name__ == "__main__":
    terminal_columns = int(sys.argv[1])
    print(draw(screen(sys.stdin.buffer.read().decode(), terminal_columns), terminal_columns))
