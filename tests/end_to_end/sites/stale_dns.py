"""A resolver at 127.0.0.53 whose cache is stale, and the name server of shop.test at 127.0.0.54."""
import select
import socket
import struct

A, NS, CNAME = 1, 2, 5
ANSWER, AUTHORITATIVE, NXDOMAIN = 0x8000, 0x0400, 3


def encode(name):
    return b"".join(bytes([len(label)]) + label.encode() for label in name.split(".")) + b"\0"


def address(text):
    return A, socket.inet_aton(text)


CACHE = {
    "shop.test": [address("127.0.9.9"), (NS, encode("ns.test"))],
    "host.shop.test": [address("127.0.1.1")],  # as from /etc/hosts
    "ns.test": [address("127.0.0.54")],
    "balancer.test": [address("127.0.2.1")],
    "gateways.test": [address(f"127.0.1.{n}") for n in (3, 1, 2)],
}
ZONE = {"shop.test": [address("127.0.2.1")], "www.shop.test": [(CNAME, encode("balancer.test"))]}


def answer(query, names, flags):
    end = query.index(b"\0", 12) + 1
    known = next((records for name, records in names.items() if encode(name) == query[12:end]), [])
    records = [(kind, data) for kind, data in known if kind in (query[end + 1], CNAME)]
    head = query[:2] + struct.pack("!5H", flags | (0 if known else NXDOMAIN), 1, len(records), 0, 0)
    return head + query[12:end + 4] + b"".join(
        struct.pack("!3HIH", 0xc00c, kind, 1, 3600, len(data)) + data for kind, data in records)


servers = {}
for host, *knowledge in ("127.0.0.53", CACHE, ANSWER), ("127.0.0.54", ZONE, ANSWER | AUTHORITATIVE):
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((host, 53))
    servers[server] = knowledge
while True:
    for server in select.select(servers, [], [])[0]:
        message, client = server.recvfrom(512)
        server.sendto(answer(message, *servers[server]), client)
