"""server.py PORT - GET /PATH returns that file, PUT writes it, and GET /peer/HOST:PORT/PATH asks another server."""
import http.client
import http.server
import signal
import socket
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def content(self):
        if self.path == "/client":
            return self.client_address[0].encode()
        if self.path.startswith("/peer/"):
            host, _, path = self.path[len("/peer/"):].partition("/")
            peer = http.client.HTTPConnection(host, timeout=5)
            peer.request("GET", "/" + path)
            return peer.getresponse().read()
        with open("/version" if self.path == "/" else self.path, "rb") as file:
            return file.read()

    def answer(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        try:
            self.answer(200, self.content())
        except OSError as error:
            self.answer(404, str(error).encode())

    def do_PUT(self):
        with open(self.path, "wb") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.answer(200, b"")

    def log_message(self, *_):
        pass


def stop(number, _):
    print("stopped by", signal.Signals(number).name, flush=True)
    sys.exit()


for each in signal.SIGTERM, signal.SIGQUIT:
    signal.signal(each, stop)
socket.getfqdn = str
print("started", flush=True)
http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
