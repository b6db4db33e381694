"""pages.py ADDRESS PORT - serves an event stream that never ends at /events, and a long page at all other paths."""
import http.server
import sys
import threading


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        is_stream = self.path.startswith("/events")
        body = b"data: first\n\n" if is_stream else f"<title>{self.path}</title>{'<p>text' * 1000}".encode()
        self.protocol_version = "HTTP/1.1"
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if is_stream else "text/html")
        self.send_header("Connection", "close")
        if not is_stream:
            self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
        if is_stream:
            threading.Event().wait()


http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
