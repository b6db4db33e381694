"""A webhook on loopback: inbox.py DIRECTORY

It writes its port to DIRECTORY/port. For a request to /NAME it appends a line to NAME.asked, waits as long as NAME.hold
exists, and answers with the status in NAME.status. Without that file it takes the notice, and appends to NAME:

    ID STATE KEY TEXT

A GET only appends to NAME.asked, and gets 404 while NAME.status exists.
"""
import http.server
import json
import pathlib
import sys
import time

DIRECTORY = pathlib.Path(sys.argv[1])


def append(name, line):
    with open(DIRECTORY / name, "a", encoding="utf-8") as file:
        file.write(line + "\n")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        name = self.path.strip("/")
        notice = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        assert self.headers["Content-Type"] == "application/json"
        assert self.headers["Idempotency-Key"] == f'"{notice["id"]}"'
        append(name + ".asked", notice["id"])
        while (DIRECTORY / (name + ".hold")).exists():
            time.sleep(0.02)
        try:
            status = int((DIRECTORY / (name + ".status")).read_text())
        except FileNotFoundError:
            status = 200
            append(name, " ".join(notice[member] for member in ("id", "state", "key", "text")))
        self.send_response(status)
        self.send_header("Location", "/elsewhere")
        self.end_headers()
        self.wfile.write(self.path.encode())

    def do_GET(self):
        name = self.path.strip("/")
        append(name + ".asked", "GET")
        self.send_response(404 if (DIRECTORY / (name + ".status")).exists() else 200)
        self.end_headers()

    def log_message(self, *arguments):
        pass


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
append("port", str(server.server_port))
server.serve_forever()
