#!/usr/bin/env python3
"""wheels.py FROM TO - packs each Python package that Debian has put into the directory FROM as a wheel for pip"""

import importlib.metadata
import pathlib
import sys
import zipfile


def pack(package: importlib.metadata.Distribution, source: pathlib.Path, target: pathlib.Path) -> None:
    name = "psycopg2_binary" if package.name == "psycopg2" else package.name  # the edition that is published as wheels
    stem = f"{name}-{package.version}"
    metadata = ["Metadata-Version: 2.1", f"Name: {name}", f"Version: {package.version}"]
    if package.name == "Django":  # Debian takes the requirements out
        metadata += [f"Requires-Dist: {other}" for other in ("asgiref", "pytz", "sqlparse")]
    texts = {"METADATA": "\n".join(metadata) + "\n", "RECORD": "",
             "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
             "entry_points.txt": package.read_text("entry_points.txt") or ""}
    with zipfile.ZipFile(target / f"{stem}-py3-none-any.whl", "w", zipfile.ZIP_DEFLATED) as wheel:
        for path in (source / package.name.lower()).rglob("*"):
            if path.is_file():
                wheel.write(path, path.relative_to(source))
        for file, text in texts.items():
            wheel.writestr(f"{stem}.dist-info/{file}", text)


def main() -> None:
    source, target = map(pathlib.Path, sys.argv[1:])
    target.mkdir(parents=True)
    for package in importlib.metadata.distributions(path=[str(source)]):
        pack(package, source, target)


if __name__ == "__main__":
    main()
