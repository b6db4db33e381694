"""As much of a client of HTTP/2 (RFC 9113) as load.py needs, in the manner of http.client: one small request at a time.

It sends a request again only if the server says that it has not begun with it (section 8.7), as browsers do.
"""
from __future__ import annotations

import io
import socket
import ssl

DATA, HEADERS, RST_STREAM, SETTINGS, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 7, 8
END_STREAM = ACK = 1
END_HEADERS = 4
REFUSED_STREAM = 7
STATUS_200 = b"\x88"  # in the static table of RFC 7541
EMPTY_TABLE = b"\x20"


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def literal(text: str) -> bytes:
    assert len(text) < 127
    return bytes([len(text)]) + text.encode()


class Response(io.BytesIO):
    status = 999  # any but 200: the body tells more


class Connection:
    def __init__(self, host: str, port: int, timeout: float, context: ssl.SSLContext) -> None:
        self.host, self.port, self.timeout, self.context = host, port, timeout, context
        self.tls: ssl.SSLSocket | None = None
        context.set_alpn_protocols(["h2"])

    def close(self) -> None:
        if self.tls:
            self.tls.close()
        self.tls = None

    def connect(self) -> ssl.SSLSocket:
        plain = socket.create_connection((self.host, self.port), self.timeout)
        tls = self.context.wrap_socket(plain, server_hostname=self.host)
        if tls.selected_alpn_protocol() != "h2":
            raise ConnectionError("the server does not speak HTTP/2")
        tls.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) +
                    frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big")))
        self.stream = -1
        return tls

    def receive(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            if not self.tls or not (piece := self.tls.recv(count - len(data))):
                raise ConnectionError("the server has closed the connection without GOAWAY")
            data += piece
        return data

    def request(self, method: str, path: str, body: bytes | None, headers: dict[str, str]) -> None:
        self.body = body or b""
        fields = {":method": method, ":scheme": "https", ":authority": self.host, ":path": path, **headers}
        if body:
            fields["content-length"] = str(len(body))
        self.head = b"".join(b"\0" + literal(name.lower()) + literal(value) for name, value in fields.items())

    def getresponse(self) -> Response:
        tls = self.tls = self.tls or self.connect()
        self.stream += 2
        tls.sendall(frame(HEADERS, END_HEADERS | (0 if self.body else END_STREAM), self.stream, self.head) +
                    (frame(DATA, END_STREAM, self.stream, self.body) if self.body else b""))
        response, is_last = Response(), False
        while True:
            head = self.receive(9)
            kind, flags, payload = head[3], head[4], self.receive(int.from_bytes(head[:3], "big"))
            number = int.from_bytes(payload[:4], "big")
            if (kind == GOAWAY and number < self.stream) or (kind == RST_STREAM and number == REFUSED_STREAM):
                self.close()
                return self.getresponse()
            is_last |= kind == GOAWAY
            if kind == SETTINGS and not flags & ACK:
                tls.sendall(frame(SETTINGS, ACK, 0))
            if int.from_bytes(head[5:], "big") != self.stream:
                continue
            if kind == RST_STREAM:
                raise ConnectionError(f"the server has reset the stream with {number}")
            if kind == HEADERS and payload.lstrip(EMPTY_TABLE).startswith(STATUS_200):
                response.status = 200
            if kind == DATA:
                response.write(payload)
            if kind in (HEADERS, DATA) and flags & END_STREAM:
                if is_last:
                    self.close()
                response.seek(0)
                return response
