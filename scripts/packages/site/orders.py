"""A POST stores an order, /orders lists them all, and other paths name the version."""
import os
from wsgiref.types import StartResponse, WSGIEnvironment

import psycopg2  # type: ignore

database = psycopg2.connect(os.environ["DATABASE_URL"])


def application(request: WSGIEnvironment, start_response: StartResponse) -> list[bytes]:
    text = "first version\n"
    with database, database.cursor() as cursor:
        if request["REQUEST_METHOD"] == "POST":
            cursor.execute("INSERT INTO orders VALUES (%s)", [request["wsgi.input"].read().decode()])
        elif request["PATH_INFO"] == "/orders":
            cursor.execute("SELECT item FROM orders")
            text = "".join(f"{item}\n" for item, in cursor)
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [text.encode()]
