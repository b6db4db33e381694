"""Clients that write all day, and remember what was acknowledged."""
import base64
import http.client
import itertools
import json
import threading
import urllib.parse

import world
from basics import PATIENCE_S, TROUBLE, encode, exchange, memories, trust, wait_until

PAUSE_S = 0.1
ANSWER_S = 1
SWARM_ANSWER_S = 5  # a request passes four programs


class Writer(threading.Thread):
    """Writes the numbers from 0 on, each once: one that has failed is not tried again."""

    def __init__(self, deployment):
        super().__init__(daemon=True)
        self.deployment = deployment
        self.acknowledged = []
        self.failed = 0
        self.ending = threading.Event()

    def run(self):
        for number in itertools.count():
            if self.ending.wait(PAUSE_S):
                return
            try:
                self.write(number)
                self.acknowledged.append(number)
            except TROUBLE:
                self.failed += 1

    def await_write(self):
        count = len(self.acknowledged)
        wait_until(f"{self.deployment.name} takes writes", lambda: len(self.acknowledged) > count)

    def stop(self):
        self.ending.set()
        self.join()


class ClusterWriter(Writer):
    """Stays with one member until that fails."""

    def __init__(self, deployment):
        super().__init__(deployment)
        self.tls = trust(world.STATE / "secrets" / deployment.id, as_client=True)
        self.connection = None

    def connect(self, index, timeout_s):
        members = self.deployment.status["members"]
        address = urllib.parse.urlsplit(members[index % len(members)]["address"]).netloc
        return http.client.HTTPSConnection(address, timeout=timeout_s, context=self.tls)

    def write(self, number):
        connection, self.connection = self.connection or self.connect(self.failed, ANSWER_S), None
        exchange(connection, "POST", "/v3/kv/put", json.dumps({"key": encode(f"n/{number}")}))
        self.connection = connection

    def ask(self, path, index=0, **request):
        """With patience, and again if an election comes between."""
        def attempt():
            try:
                return json.loads(exchange(self.connect(index, PATIENCE_S), "POST", path, json.dumps(request)))
            except TROUBLE:
                return None
        return wait_until(f"the cluster answers {path}", attempt)

    def copies(self):
        """The numbers that each member has."""
        for index, _ in enumerate(self.deployment.status["members"]):
            found = self.ask("/v3/kv/range", index, key=encode("n/"), range_end=encode("n0"))
            yield {int(base64.b64decode(pair["key"])[2:]) for pair in found["kvs"]}


class SingleWriter(Writer):
    def get(self, path, timeout_s):
        address = self.deployment.status["members"][0]["address"].removeprefix("http://").split(":")[0]
        return exchange(http.client.HTTPConnection(address, world.PORT, timeout=timeout_s), "GET", path)

    def write(self, number):
        self.get(f"/write/{number}", ANSWER_S)

    def copies(self):
        yield {int(line[:-1]) for line in self.get("/written", PATIENCE_S).split() if line.endswith(b".")}


class SwarmWriter(Writer):
    """Writes notes through the load balancer."""

    def __init__(self, deployment):
        super().__init__(deployment)
        variables = memories("env", deployment.id)["variables"]
        self.address = urllib.parse.urlsplit(variables["MEMORIES_SERVER_URL"]).netloc
        self.token = variables["MEMORIES_SERVER_TOKEN"]
        self.tls = trust(world.STATE / "secrets" / deployment.id, as_client=False)
        self.connection = None

    def connect(self, timeout_s):
        return http.client.HTTPSConnection(self.address, timeout=timeout_s, context=self.tls)

    def write(self, number):
        connection, self.connection = self.connection or self.connect(SWARM_ANSWER_S), None
        answer = exchange(connection, "PUT", f"/v1/memories/{number}", '{"text": "a note"}', self.token)
        self.connection, self.revision = connection, json.loads(answer)["revision"]

    def copies(self):
        path = f"/v1/memories?f=jsonl&revision={self.revision}"
        notes = exchange(self.connect(PATIENCE_S), "GET", path, token=self.token)
        yield {int(json.loads(line)["id"]) for line in notes.splitlines()}
