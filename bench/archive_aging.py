"""archive_aging.py STEP HOME - the steps of archive_aged.sh. HOME is the directory of the node's archiver."""
import json
import os
import subprocess
import sys
import time
from pathlib import Path

from archiver.catalog import CatalogWriter, read_catalog
from archiver.changes import change_names
from archiver.files import CHANGES_MAX
from archiver.repository import Repository
from archiver.retention import STEP_S_MAX
from archiver.upkeep import Upkeep, damage_of
from archiver.verify_database import verify_database
from archiver.verify_files import Findings, verify_files

EVERY_S = 20
SNAPSHOT_EVERY_S = CHANGES_MAX * EVERY_S


def age(repository: Repository, writer: CatalogWriter) -> None:
    """Adds the snapshots and change sets of `keep` and of one more step, and the pieces of the rest of that step.

    Those tens of thousands of objects go to the directory `aged`, which the caller uploads.
    """
    part = writer.catalog["files"][-1]
    begin = part["from"] - writer.catalog["keep_s"] - STEP_S_MAX - 60
    names = [f"pieces/earlier/{number}" for number in range(STEP_S_MAX // EVERY_S - CHANGES_MAX)]
    earlier = []
    for at in range(int(begin), int(part["from"]) - SNAPSHOT_EVERY_S, SNAPSHOT_EVERY_S):
        Path(part["root"], "earlier").write_bytes(os.urandom(100000))
        summary = repository.snapshot(f"--host={part['host']}", f"--parent={part['snapshot']}",
                                      "--exclude=.database", part["root"])
        earlier.append({"id": summary["snapshot_id"][:8], "at": at, "ended": at, "until": at + SNAPSHOT_EVERY_S,
                        "changes": CHANGES_MAX})
        names += change_names(earlier[-1])

    content = os.urandom(2000)
    for name in names:
        path = Path("aged", name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content + repository.objects.tag(name, content))
    repository.restic("rebuild-index")  # as each expiry does
    part["snapshots"][:0] = earlier
    writer.write()


def write(home: Path) -> None:
    for number in range(CHANGES_MAX + 1):
        rows = b"INSERT INTO orders (item) VALUES ('tea');\n" * EVERY_S
        subprocess.run(["psql", "-Xq", "-Upostgres", "app"], input=rows, check=True)
        for second in range(EVERY_S):
            Path(f"upload-{number}-{second}").write_bytes(os.urandom(100))

        began = time.time()
        (home / "wake").touch()
        while json.loads((home / "status.json").read_text())["at"] < began:
            time.sleep(0.05)


def main(step: str, home: Path) -> None:
    if step == "write":
        return write(home)

    repository = Repository(json.loads((home / "settings.json").read_text())["access"], home)
    writer = CatalogWriter(repository, read_catalog(repository))
    upkeep = Upkeep(repository, writer.catalog, writer.write)
    if step == "age":
        age(repository, writer)
    elif step == "verify":
        verify_files(repository, writer.catalog, upkeep.files.begin())
        verify_database(repository, writer.catalog, True)
        assert not damage_of(writer.catalog)
    else:
        writer.catalog["horizon"] = time.time() - writer.catalog["keep_s"]
        upkeep.expire_files(Findings(set(), set(), set()))


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
