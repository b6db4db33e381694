"""named_app.py ADDRESS PORT VERSION - as a web framework in production: only for its own names, and only by HTTPS."""

import http.server
import sys

ADDRESS, PORT, VERSION = sys.argv[1:]


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        host = self.headers.get("Host", "")
        body = f"{VERSION} {PORT} {host}{self.path}\n".encode()
        is_secure = self.headers.get("X-Forwarded-Proto") == "https"
        self.send_response(400 if not host.endswith(".test") else 200 if is_secure else 301)
        self.send_header("Location", f"https://{host}{self.path}")
        self.send_header("Content-Type", "text/html")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer((ADDRESS, int(PORT)), Handler).serve_forever()
