"""The agent, on a quick clock."""
import os
import pathlib
import re
import subprocess
import time


class Agent:
    LINE = re.compile(r"^\S+ (\S+): ((?:starting|restarting|replacing|resuming|scaling|defragmenting)\b.*)$", re.M)
    process: subprocess.Popen[bytes]

    def __init__(self, speed: int, log: pathlib.Path, webhook: str, *options: str) -> None:
        self.speed, self.log, self.origin = speed, log, int(time.time())
        log.touch()
        webhook_file = log.with_name("webhook")
        webhook_file.write_text(webhook + "\n")
        webhook_file.chmod(0o600)
        self.command = ["memories", "agent", "--webhook-file", str(webhook_file), *options]
        self.kills = 0

    def start(self) -> None:
        environment = dict(os.environ, MEMORIES_AGENT_CLOCK=f"{self.origin}:{self.speed}")
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            env=environment)

    def check(self) -> None:
        assert self.process.poll() is None, f"the agent has ended by itself, with {self.process.returncode}"

    def kill(self) -> None:
        self.check()
        self.process.kill()
        self.process.wait()
        self.kills += 1

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait() == 0, f"the agent has ended with {self.process.returncode}"

    def move_clock(self, seconds: int) -> None:
        """Ahead, or back, for its next start."""
        self.origin -= seconds // (self.speed - 1)

    def acts(self) -> list[tuple[str, str]]:
        """The deployment's id and the reason of each repair and change that it has begun."""
        return self.LINE.findall(self.log.read_text())
