"""retire.py PATH… - removes the files and settings of a shipment from a node that has no receiver any more.

It runs in the data directory. The paths are those that the bootstrap has now. Trees and builds stay for a rollback.
"""
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path


def find_configuration() -> Path:
    """The layouts of `local`, and of sdk/kit/machine/layout.c."""
    data = Path.cwd()
    stem = re.fullmatch("/var/lib/(memories[^/]*)(/data)?", str(data))
    return Path("/etc", stem[1]) if stem else data.parent / "config"


def remove_if_unchanged(path: Path, digest: str) -> None:
    """A service may have laid links, so none is followed."""
    os.chdir(path.parent)
    if Path.cwd() != path.parent:
        return

    found = hashlib.sha256()
    with open(os.open(path.name, os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        while piece := file.read(1 << 20):
            found.update(piece)
    if found.hexdigest() == digest:
        os.unlink(path.name)


def remove_file(specifier: str, directory: Path, written: str, digest: str) -> None:
    """On `local`, the directory's path changes with the node's accounts, so only the end of the written path counts."""
    if written.startswith(("/etc/memories", "/var/lib/memories", "/var/log/memories")) and not (
            Path(written).is_relative_to(directory)):
        return  # On a cloud, all three directories have the same name.

    parts = Path(written).parts
    for name in (Path(*parts[at + 1:]) for at, part in enumerate(parts) if part == directory.name):
        path = directory / name
        if f"{specifier}/{name}" not in sys.argv and path.is_file() and not path.is_symlink():
            remove_if_unchanged(path, digest)


def remove_certificates(path: Path) -> None:
    """Under systemd, the updater has made this path a link to the gateway's directory."""
    if path.exists():
        shutil.rmtree(path.resolve())
    path.unlink(missing_ok=True)


def clear_secrets(configuration: Path, data: Path) -> None:
    stored = configuration / "shipping/private/state.json"
    stored.with_name("cache.json").unlink(missing_ok=True)
    if not stored.exists():
        return

    state = json.loads(stored.read_text())
    # Without a mode, a later updater looks at each of these files again.
    written = {path: [digest, None] for path, (digest, *_) in state.get("written", {}).items()}
    for path, (digest, _) in written.items():
        remove_file("%c", configuration, path, digest)
        remove_file("%d", data, path, digest)
    stored.with_name("variables").unlink(missing_ok=True)

    os.umask(0o077)
    with stored.with_suffix(".new").open("w") as file:
        json.dump({**state, "settings": {}, "written": written}, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, stored)


def main() -> None:
    configuration = find_configuration().resolve(strict=True)
    data, certificates = Path.cwd(), configuration / "shipping/certificates"
    above_certificates = certificates.resolve().parent
    try:
        clear_secrets(configuration, data)
    finally:
        remove_certificates(certificates)

    # The core does not ask again, so a power cut must not bring the keys back.
    subprocess.run(["sync", "-f", *filter(Path.exists, [configuration, data, above_certificates])], check=True)


if __name__ == "__main__":
    main()
