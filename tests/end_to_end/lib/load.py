"""Steady load on a URL until SIGTERM, by clients that never try again. Then prints what became of it, as JSON.

Two clients read and two write; one of each pair keeps its connection. When each has had an answer, the file of --ready
appears.
"""
import argparse
import http.client
import itertools
import json
import os
import signal
import ssl
import threading
import time
import urllib.parse

import http2

PAUSE_S = 0.05
PATIENCE_S = 150

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("url")
parser.add_argument("--ready", required=True)
parser.add_argument("--authority", help="for https: the file of the authority that has signed the certificate")
parser.add_argument("--any-name", action="store_true", help="the certificate need not have the URL's host")
parser.add_argument("--body", default="{}", help="of the writes; SERIAL in it becomes the number of each")
parser.add_argument("--written", help="a file for the numbers of the writes that have succeeded")
parser.add_argument("--pause", type=float, default=PAUSE_S, help="seconds between two requests of a client")
parser.add_argument("--patience", type=float, default=PATIENCE_S, help="seconds that a request may take")
parser.add_argument("--http2", action="store_true", help="for https: in place of HTTP/1.1")
options = parser.parse_args()
url = urllib.parse.urlsplit(options.url)
headers = {"Content-Type": "application/json"}
if os.environ.get("LOAD_TOKEN"):
    headers["Authorization"] = "Bearer " + os.environ["LOAD_TOKEN"]
context = ssl.create_default_context(cafile=options.authority) if url.scheme == "https" else None
if context:
    context.check_hostname = not options.any_name

ending = threading.Event()
outcomes = []  # (method, start, seconds, fault or None)
serials, written = itertools.count(), []


def connect():
    if options.http2:
        return http2.Connection(url.hostname, url.port or 443, options.patience, context)
    if context:
        return http.client.HTTPSConnection(url.netloc, timeout=options.patience, context=context)
    return http.client.HTTPConnection(url.netloc, timeout=options.patience)


def ask(connection, method):
    serial = str(next(serials))
    try:
        connection.request(method, url._replace(scheme="", netloc="").geturl() or "/",
                           options.body.replace("SERIAL", serial).encode() if method == "POST" else None, headers)
        answer = connection.getresponse()
        body = answer.read()
        if method == "POST" and answer.status < 300:
            written.append(serial + "\n")
        return None if answer.status < 300 else f"{answer.status} {body[:200]!r}"
    except (OSError, http.client.HTTPException) as error:
        connection.close()
        return repr(error)


def run_client(method, keeps_connection, has_answer):
    connection, is_last = connect(), False
    while not is_last:
        is_last = ending.wait(options.pause)
        start = time.time()
        fault = ask(connection, method)
        outcomes.append((method, start, time.time() - start, fault and f"{fault}, kept: {keeps_connection}"))
        has_answer.set()
        if not keeps_connection:
            connection.close()


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
clients = [(method, keeps, threading.Event()) for method in ("GET", "POST") for keeps in (False, True)]
threads = [threading.Thread(target=run_client, args=client) for client in clients]
for thread in threads:
    thread.start()
for client in clients:
    client[2].wait()
open(options.ready, "w").close()
signal.sigwait([signal.SIGTERM])
ending.set()
for thread in threads:
    thread.join()
if options.written:
    with open(options.written, "w") as file:
        file.writelines(written)
failures = [{"method": method, "at": round(start, 2), "fault": fault} for method, start, _, fault in outcomes if fault]
print(json.dumps({"sent": len(outcomes), "failed": len(failures), "first_failures": failures[:5],
                  "last_failure_at": max((failure["at"] for failure in failures), default=None),
                  "written": sum(method == "POST" and not fault for method, _, _, fault in outcomes),
                  "longest_s": round(max(seconds for _, _, seconds, _ in outcomes), 2)}))
