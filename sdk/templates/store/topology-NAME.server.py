"""What each node runs: a set of notes that only grows. Arguments: CONFIG_DIRECTORY ADDRESS PORT PEER_URL…"""
import hmac
import json
import ssl
import sys
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

config, address, port, *peers = sys.argv[1:]
authorization = "Bearer " + Path(config, "token").read_text().strip()
file, lock = Path("notes/state.json"), threading.Lock()


def merge(other: Any) -> Any:
    """Adds the notes of another copy or of a client, and returns this copy. Only a lineage begins one."""
    with lock:
        own = json.loads(file.read_text()) if file.exists() else {"lineage": None, "notes": []}
        new = {"lineage": own["lineage"] or other.get("lineage"), "notes": sorted({*own["notes"], *other["notes"]})}
        if new == own or not new["lineage"] or other.get("lineage", new["lineage"]) != new["lineage"]:
            return own
        file.parent.mkdir(exist_ok=True)
        file.with_suffix(".new").write_text(json.dumps(new))
        file.with_suffix(".new").replace(file)
        return new


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), authorization.encode()):
            return self.send_error(401)
        state = merge(json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or '{"notes": []}'))
        body = json.dumps(state).encode()
        self.send_response_only(200 if state["lineage"] or self.command == "GET" else 503)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST


tls, trust = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.create_default_context(cafile=f"{config}/ca.crt")
tls.load_cert_chain(f"{config}/node.crt", f"{config}/node.key")
server = ThreadingHTTPServer((address, int(port)), Handler)
server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
threading.Thread(target=server.serve_forever, daemon=True).start()
while True:
    for peer in peers:
        with suppress(Exception):  # it is off, or restarts
            merge(json.load(urlopen(Request(peer, headers={"Authorization": authorization}), None, 1, context=trust)))
    time.sleep(0.3)
