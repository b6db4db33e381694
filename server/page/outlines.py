"""Turns Natural Earth's shapefiles into the page's base map: outlines.py DIRECTORY >outlines.json

The result has "land" (rings), "borders" and "rivers" (lines), each as an encoded polyline in hundredths of a degree,
and "towns" as [name, longitude, latitude, rank], the most important first. ui/basemap.js reads it. The formats are
those of the ESRI Shapefile Technical Description (1998), dBASE III, and Google's Encoded Polyline Algorithm.
"""
import json
import struct
import sys
from collections.abc import Iterator
from pathlib import Path

LAND = "ne_50m_land.shp"
BORDERS = "ne_50m_admin_0_boundary_lines_land.shp"
RIVERS = "ne_50m_rivers_lake_centerlines.shp"
TOWNS = "ne_10m_populated_places_simple.dbf"
STEPS_PER_DEGREE = 100
TOWN_RANK_MAX = 7  # Natural Earth's scalerank: 0 is a world city
SHAPEFILE_HEADER_BYTES = 100
POLYLINE, POLYGON = 3, 5

Line = list[tuple[float, float]]


def read_lines(path: Path) -> Iterator[Line]:
    """The rings of all polygons, or the parts of all lines."""
    data = path.read_bytes()
    offset = SHAPEFILE_HEADER_BYTES
    while offset < len(data):
        _, words = struct.unpack_from(">2i", data, offset)
        record = data[offset + 8:offset + 8 + 2 * words]
        offset += 8 + 2 * words
        if struct.unpack_from("<i", record)[0] not in (POLYLINE, POLYGON):
            continue
        part_count, point_count = struct.unpack_from("<2i", record, 36)
        starts = struct.unpack_from(f"<{part_count}i", record, 44)
        numbers = struct.unpack_from(f"<{2 * point_count}d", record, 44 + 4 * part_count)
        points = list(zip(numbers[::2], numbers[1::2]))
        for start, end in zip(starts, (*starts[1:], point_count)):
            yield points[start:end]


def decode(value: bytes) -> str:
    """Natural Earth has changed from Windows-1252 to UTF-8 with its version 4."""
    try:
        return value.decode().strip("\0 ")
    except UnicodeDecodeError:
        return value.decode("cp1252", "replace").strip("\0 ")


def read_table(path: Path, wanted: tuple[str, ...]) -> Iterator[list[str]]:
    """These columns of each row."""
    data = path.read_bytes()
    row_count, header_bytes, row_bytes = struct.unpack_from("<IHH", data, 4)
    columns, start = {}, 1  # a row begins with the mark of deletion
    for name, width in struct.iter_unpack("<11s5xB15x", data[32:header_bytes // 32 * 32]):
        columns[decode(name).lower()] = slice(start, start + width)
        start += width
    for number in range(row_count):
        row = data[header_bytes + number * row_bytes:header_bytes + (number + 1) * row_bytes]
        if not row.startswith(b"*"):
            yield [decode(row[columns[name]]) for name in wanted]


def encode_number(number: int) -> str:
    bits, text = ~(number << 1) if number < 0 else number << 1, ""
    while bits >= 32:
        text += chr(63 + 32 + bits % 32)
        bits //= 32
    return text + chr(63 + bits)


def encode_line(line: Line) -> str:
    steps = [(round(x * STEPS_PER_DEGREE), round(y * STEPS_PER_DEGREE)) for x, y in line]
    return "".join(encode_number(y - last_y) + encode_number(x - last_x)
                   for (last_x, last_y), (x, y) in zip([(0, 0), *steps], steps))


def read_towns(path: Path) -> list[tuple[str, float, float, int]]:
    rows = sorted(read_table(path, ("scalerank", "pop_max", "name", "longitude", "latitude")),
                  key=lambda row: (int(row[0]), -int(row[1])))
    return [(name, round(float(longitude), 2), round(float(latitude), 2), int(rank))
            for rank, _, name, longitude, latitude in rows if int(rank) <= TOWN_RANK_MAX]


def find(directory: Path, name: str) -> Path:
    for path in sorted(directory.rglob(name)):
        return path
    sys.exit(f"outlines.py: there is no {name} below {directory}: apt-get install libmagics++-data, "
             "or configure with --without-natural-earth")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit("usage: outlines.py DIRECTORY >outlines.json")
    directory = Path(sys.argv[1])
    print(json.dumps({
        "land": [encode_line(ring) for ring in read_lines(find(directory, LAND))],
        "borders": [encode_line(line) for line in read_lines(find(directory, BORDERS))],
        "rivers": [encode_line(line) for line in read_lines(find(directory, RIVERS))],
        "towns": read_towns(find(directory, TOWNS)),
    }, separators=(",", ":")))


if __name__ == "__main__":
    main()
