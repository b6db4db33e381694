"""Controls QEMU by its QMP socket.

    monitor.py SOCKET run COMMAND       a command of the human monitor, which prints nothing if it succeeds
    monitor.py SOCKET count COUNT FILE  waits until the machine has flushed its disk COUNT times, or until FILE exists.
                                        It then halts the machine, and prints the number of flushes
"""
import json
import os
import socket
import sys
import time


class Monitor:
    def __init__(self, path):
        self.control = socket.socket(socket.AF_UNIX)
        self.control.connect(path)
        messages = map(json.loads, self.control.makefile())
        self.answers = (message for message in messages if "return" in message or "error" in message)
        self.execute("qmp_capabilities")

    def execute(self, command, arguments=None):
        self.control.sendall(json.dumps({"execute": command, "arguments": arguments or {}}).encode())
        return next(self.answers)["return"]

    def flushes(self):
        return self.execute("query-blockstats")[0]["stats"]["flush_operations"]


def halt_after(monitor, count, end_file):
    first = monitor.flushes()
    while monitor.flushes() - first < count and not os.path.exists(end_file):
        time.sleep(0.02)

    monitor.execute("stop")
    return monitor.flushes() - first


if __name__ == "__main__":
    path, action, *words = sys.argv[1:]
    if action == "run":
        print(Monitor(path).execute("human-monitor-command", {"command-line": words[0]}), end="")
    else:
        print(halt_after(Monitor(path), int(words[0]), words[1]))
