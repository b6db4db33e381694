"""A shop with its orders in PostgreSQL: growing_shop.py serve | migrate | tally. The file `version` is its version.

Each version writes to a column that only its own migration adds, so it fails if it starts before its release command.
"""
import http.server
import os
import sys
from contextlib import closing

import psycopg2

with open("version") as file:
    VERSION = int(file.read())


def execute(*statements):
    """In one transaction."""
    with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as connection, connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)


class Shop(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.answer(200)

    def do_POST(self):
        serial = int(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            execute(f"INSERT INTO orders (serial, since_{VERSION}) VALUES ({serial}, true)")
        except psycopg2.Error as error:
            self.log_error("%s", error)
            return self.answer(500)
        self.answer(201)

    def answer(self, status):
        body = b"%d\n" % VERSION
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


def serve():
    http.server.ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), Shop).serve_forever()


def migrate():
    """Waits while the table `holds` has a row."""
    execute("CREATE TABLE IF NOT EXISTS orders (serial int)",
            "CREATE TABLE IF NOT EXISTS tallies (minute timestamptz, version int)",
            "CREATE TABLE IF NOT EXISTS releases (id serial, version int)",
            "CREATE TABLE IF NOT EXISTS holds (version int)",
            f"INSERT INTO releases (version) VALUES ({VERSION})")
    execute("DO $$ BEGIN WHILE EXISTS (SELECT FROM holds) LOOP PERFORM pg_sleep(0.2); END LOOP; END $$")
    execute(f"ALTER TABLE orders ADD COLUMN IF NOT EXISTS since_{VERSION} boolean")


def tally():
    execute(f"SELECT since_{VERSION} FROM orders LIMIT 1",
            f"INSERT INTO tallies VALUES (date_trunc('minute', now()), {VERSION})")


{"serve": serve, "migrate": migrate, "tally": tally}[sys.argv[1]]()
