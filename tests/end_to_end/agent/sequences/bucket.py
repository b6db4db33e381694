"""The simulated bucket that has the state of a shared subject, and its troubles."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import urllib.request
from typing import Any

from basics import run, wait_until

SIMULATOR = pathlib.Path(__file__).parents[3] / "simulators" / "bucket" / "simulator.py"
TROUBLES = ("silent", "refusing", "empty", "older")
LEASE_S = 15


class Bucket:
    def __init__(self, directory: pathlib.Path) -> None:
        directory.mkdir()
        self.objects, self.older, self.aside = directory / "objects", directory / "older", directory / "aside"
        self.process = subprocess.Popen([sys.executable, "-S", SIMULATOR, directory, str(os.getpid())])
        port = directory / "port"
        wait_until("the bucket listens", lambda: port.exists() and port.read_text())
        self.url = f"http://127.0.0.1:{port.read_text()}"
        for name in [name for name in os.environ if name.startswith("AWS_")]:
            del os.environ[name]
        os.environ.update(AWS_ENDPOINT_URL_S3=self.url, AWS_ACCESS_KEY_ID="AKIASIMULATOR",
                          AWS_SECRET_ACCESS_KEY="simulated secret", AWS_CONFIG_FILE="/dev/null",
                          AWS_SHARED_CREDENTIALS_FILE="/dev/null", AWS_EC2_METADATA_DISABLED="true",
                          NO_GCE_CHECK="true", MEMORIES_ADDRESS_URL="", MEMORIES_STATE_LEASE_S=str(LEASE_S),
                          MEMORIES_STATE_PASSPHRASE="a passphrase for tests")
        run("memories", "state", "init", "s3://bucket/team")

    def steer(self, what: str, body: Any) -> None:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        opener.open(f"{self.url}/simulator/{what}", json.dumps(body).encode()).close()

    def remember(self) -> None:
        """The day to which it can be set back."""
        shutil.copytree(self.objects, self.older)

    def trouble(self, how: str) -> None:
        if how == "silent":
            self.steer("settings", {"away": True})
        elif how == "refusing":
            self.steer("faults", [{"action": "*", "kind": "refuse", "count": 0}])
        elif not self.aside.exists():
            self.objects.rename(self.aside)
            if how == "older":
                shutil.copytree(self.older, self.objects, dirs_exist_ok=True)
            self.objects.mkdir(exist_ok=True)

    def relieve(self) -> None:
        """What was written to an empty or older bucket meanwhile is gone again."""
        self.steer("settings", {"away": False})
        self.steer("faults", [])
        if self.aside.exists():
            shutil.rmtree(self.objects)
            self.aside.rename(self.objects)
