"""https.py CERTIFICATE KEY LOG - listens on port 8443 of loopback, appends each request's path to LOG, and denies it"""
import http.server
import ssl
import sys


class Handler(http.server.BaseHTTPRequestHandler):
    def deny(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with open(sys.argv[3], "a") as log:
            print(self.path, file=log)
        self.send_error(403)

    do_GET = do_HEAD = do_POST = do_PUT = deny


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(*sys.argv[1:3])
server = http.server.HTTPServer(("127.0.0.1", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
