"""The application of shop.sh. With `hungry` it only takes memory until it is killed; with `tick` it stores a number."""
import http.server
import os
import subprocess
import sys
import threading
import time
from pathlib import Path

MIB = 1 << 20
UPLOADS = Path("uploads")


def take_all_memory(pause_s):
    held = []
    while True:
        held.append(b"x" * MIB)
        time.sleep(pause_s)


def query(statement):
    psql = max(Path("/usr/lib/postgresql").glob("*/bin/psql"))  # Debian's wrapper is slow under emulation
    return subprocess.check_output([psql, "-XAtc", statement], text=True)


def store(number):
    with open(UPLOADS / number, "w") as file:
        print(number, end="", file=file, flush=True)
        os.fsync(file.fileno())

    directory = os.open(UPLOADS, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)
    query(f"INSERT INTO numbers VALUES ({number})")


def list_stored():
    """A row whose file is missing or empty is marked. A file without a row was not acknowledged."""
    files = {path.read_text() for path in UPLOADS.iterdir()}
    rows = query("SELECT DISTINCT number FROM numbers ORDER BY number").split()
    return "".join(f"{row}\n" if row in files else f"{row} without its file\n" for row in rows)


def forget():
    query("DELETE FROM numbers")
    for path in UPLOADS.iterdir():
        path.unlink()


class Shop(http.server.BaseHTTPRequestHandler):
    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", len(text))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_POST(self):
        store(self.path[1:])
        self.answer("")

    def do_GET(self):
        if self.path == "/leak":
            threading.Thread(target=take_all_memory, args=[0.02]).start()
        if self.path == "/forget":
            forget()

        pages = {"/stored": list_stored, "/built": Path("built").read_text}
        self.answer(pages[self.path]() if self.path in pages else f"{name} {os.getpid()}")


if sys.argv[1:] == ["hungry"]:
    take_all_memory(0)
if sys.argv[1:] == ["tick"]:
    store(str(time.time_ns()))
    sys.exit()

name, held_mib = Path("version").read_text().split()
held = [b"x" * MIB for _ in range(int(held_mib))]
http.server.ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), Shop).serve_forever()
