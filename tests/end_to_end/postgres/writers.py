"""Clients that commit all the time, and the proof that the cluster has kept its word.

    writers.py write DIRECTORY         until it is killed; it reads DIRECTORY/url and appends to DIRECTORY/commits
    writers.py check DIRECTORY WHAT [PAUSE_MAX_S]

Two clients follow the URL. One more stays with each node, whatever its role, and so would find a second primary.
"""
import collections
import os
import sys
import threading
import time
import uuid
from contextlib import closing, suppress
from pathlib import Path

import psycopg2

DIRECTORY = Path(sys.argv[2])
URL = (DIRECTORY / "url").read_text().strip()
INSERT = "INSERT INTO commits VALUES (%s) RETURNING left(pg_walfile_name(pg_current_wal_lsn()), 8)"
Commit = collections.namedtuple("Commit", "key client timeline sent acknowledged")


def connect(**options):
    connection = psycopg2.connect(URL, keepalives_idle=5, keepalives_interval=2, tcp_user_timeout=10000, **options)
    connection.autocommit = True
    return closing(connection)


def keep_writing(log, client, **options):
    while True:
        with suppress(psycopg2.Error), connect(**options) as connection:
            cursor = connection.cursor()
            while True:
                key, sent = uuid.uuid4().hex, time.monotonic()
                cursor.execute("SELECT pg_is_in_recovery()")
                if cursor.fetchone()[0]:
                    time.sleep(0.2)
                    continue
                cursor.execute(INSERT, [key])
                os.write(log, f"{key} {client} {int(cursor.fetchone()[0], 16)} {sent} {time.monotonic()}\n".encode())
                time.sleep(0.02)
        time.sleep(0.3)


def write():
    with connect() as connection:
        connection.cursor().execute("CREATE TABLE IF NOT EXISTS commits (key text PRIMARY KEY)")
    log = os.open(DIRECTORY / "commits", os.O_WRONLY | os.O_APPEND)
    parts = psycopg2.extensions.parse_dsn(URL)
    for host, port in zip(parts["host"].split(","), parts["port"].split(",")):
        options = {"host": host, "port": port, "target_session_attrs": "any"}
        threading.Thread(target=keep_writing, args=(log, "node"), kwargs=options).start()
    threading.Thread(target=keep_writing, args=(log, "url")).start()
    keep_writing(log, "url")


def check(what, pause_max_s="inf"):
    lines = map(str.split, (DIRECTORY / "commits").read_text().splitlines())
    commits = [Commit(key, client, *map(float, numbers)) for key, client, *numbers in lines]
    commits.sort(key=lambda commit: commit.acknowledged)
    with connect() as connection:
        cursor = connection.cursor()
        cursor.execute("SELECT key FROM commits")
        lost = {commit.key for commit in commits} - {key for key, in cursor}
    # Each promotion begins a timeline. No commit may succeed on an older one after the first of a newer one.
    first = {commit.timeline: commit.acknowledged for commit in reversed(commits)}
    stale = [commit for commit in commits
             if any(timeline > commit.timeline and since < commit.sent for timeline, since in first.items())]
    times = [commit.acknowledged for commit in commits if commit.client == "url"]
    pause = max(later - earlier for earlier, later in zip(times, times[1:]))
    print(f"commits: {what}: {len(commits)} acknowledged, {len(lost)} lost, {len(stale)} by a second primary; "
          f"{len(first) - 1} promotions, longest pause {pause:.1f} s")
    if pause > float(pause_max_s):
        sys.exit(f"FAILED: writes have paused for {pause:.1f} s, but the timeouts add up to {pause_max_s} s")
    sys.exit(bool(lost or stale))


{"write": write, "check": check}[sys.argv[1]](*sys.argv[3:])
