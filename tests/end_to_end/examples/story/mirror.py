"""mirror.py npm|conda - lays out what scripts/fetch-story.sh has downloaded into ./cache as ./served/HOST/PATH."""
import base64
import hashlib
import json
import os
import shutil
import sys
from pathlib import Path
from typing import Any

REGISTRY = "http://npm.example.org"
LANGUAGES = Path(__file__).resolve().parents[4] / "node/updater/languages.json"


def place_of(url: str) -> Path:
    path = Path("served", url.partition("://")[2])
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


def mirror_npm() -> None:
    """With `resolved` in the lock file, npm asks the registry for nothing but these archives."""
    lock_file = Path("project/package-lock.json")
    lock = json.loads(lock_file.read_text())
    for path, package in lock["packages"].items():
        if "integrity" not in package:
            continue
        name = package.get("name", path.rpartition("node_modules/")[2])
        package["resolved"] = f"{REGISTRY}/{name}/-/{name.rpartition('/')[2]}-{package['version']}.tgz"
        algorithm, _, encoded = package["integrity"].partition("-")
        digest = base64.b64decode(encoded).hex()
        archive = Path("cache/_cacache/content-v2", algorithm, digest[:2], digest[2:4], digest[4:])
        if archive.exists():  # npm leaves out optional peers, and packages for other systems
            shutil.copyfile(archive, place_of(package["resolved"]))
    lock_file.write_text(json.dumps(lock, indent=2))
    Path("project/.npmrc").write_text(f"registry={REGISTRY}\n")


def mirror_micromamba() -> None:
    """A node downloads only the pinned release. Any other goes to ./micromamba, for the hosts' /usr/local/bin."""
    source = json.loads(LANGUAGES.read_text())["micromamba"]
    pinned = source["files"][os.uname().machine]
    program = Path(shutil.which("micromamba") or sys.exit("micromamba is not installed"))
    is_pinned = hashlib.sha256(program.read_bytes()).hexdigest() == pinned["sha256"]
    shutil.copy(program, place_of(f"{source['url']}/{pinned['name']}") if is_pinned else "micromamba")


def mirror_conda() -> None:
    indexes: dict[Path, dict[str, Any]] = {}
    for file in Path("cache").glob("**/info/repodata_record.json"):
        record = json.loads(file.read_text())
        archive = place_of(record.pop("url"))
        shutil.copyfile(file.parents[2] / archive.name, archive)
        index = indexes.setdefault(archive.parent, {"info": {"subdir": archive.parent.name}})
        index.setdefault("packages.conda" if archive.suffix == ".conda" else "packages", {})[archive.name] = record
    for directory, index in indexes.items():
        (directory / "repodata.json").write_text(json.dumps(index))
    mirror_micromamba()


if __name__ == "__main__":
    {"npm": mirror_npm, "conda": mirror_conda}[sys.argv[1]]()
