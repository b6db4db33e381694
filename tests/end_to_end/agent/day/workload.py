"""The standalone's program: workload.py PORT BUSY_FILE

It appends N of each request for /write/N to the file `written` in its working directory, and answers 200 when that is
on disk. /written is that file. While BUSY_FILE exists it keeps a quarter of a processor busy.
"""
import contextlib
import os
import select
import socket
import sys
import time


def answer(connection):
    path = connection.recv(4096).split()[1]
    if path.startswith(b"/write/"):
        with open("written", "ab") as file:
            file.write(b"\n" + path.removeprefix(b"/write/") + b".")  # a full disk may cut it short
            file.flush()
            os.fsync(file.fileno())
    body = b""
    if path == b"/written":
        with open("written", "rb") as file:
            body = file.read()
    connection.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


def main():
    listener = socket.create_server(("", int(sys.argv[1])))
    rested = time.monotonic()
    while True:
        if select.select([listener], [], [], 0.1)[0]:
            with listener.accept()[0] as connection, contextlib.suppress(OSError, IndexError):
                connection.settimeout(5)
                answer(connection)
        until = time.process_time() + min(time.monotonic() - rested, 0.1) / 3
        while os.path.exists(sys.argv[2]) and time.process_time() < until:
            pass
        rested = time.monotonic()


main()
