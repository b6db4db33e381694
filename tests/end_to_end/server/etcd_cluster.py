"""Runs etcd's members on loopback for a test."""
import base64
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile

from harness import PATIENCE_S, wait_until

PREFIX = "/memories-server/1/"


def reserve_port():
    """While the socket is open, only a program that asks for this very port gets it."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return holder


def encode(text):
    return base64.b64encode(text if isinstance(text, bytes) else text.encode()).decode()


class Member:
    def __init__(self, cluster, name):
        self.cluster, self.name, self.process = cluster, name, None
        self.holders = [reserve_port(), reserve_port()]
        self.port, peer_port = (holder.getsockname()[1] for holder in self.holders)
        self.address, self.peer_url = f"127.0.0.1:{self.port}", f"http://127.0.0.1:{peer_port}"
        self.data = os.path.join(cluster.directory.name, name)

    def identity(self):
        return ["--name", self.name, "--data-dir", self.data, "--initial-advertise-peer-urls", self.peer_url,
                "--initial-cluster", ",".join(f"{each.name}={each.peer_url}" for each in self.cluster.members),
                "--initial-cluster-token", self.cluster.token]

    def start(self, *options):
        url = f"http://{self.address}"
        with open(self.data + ".log", "a") as log:
            self.process = subprocess.Popen(
                ["etcd", *self.identity(), "--listen-peer-urls", self.peer_url, "--listen-client-urls", url,
                 "--advertise-client-urls", url, "--heartbeat-interval", "50", "--election-timeout", "500",
                 *self.cluster.options, *options], stdout=log, stderr=log)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.process = None

    def freeze(self):
        self.process.send_signal(signal.SIGSTOP)

    def thaw(self):
        self.process.send_signal(signal.SIGCONT)

    def ask(self, path, **body):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)
        try:
            connection.request("POST", "/v3/" + path, json.dumps(body))
            return json.loads(connection.getresponse().read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            return {"message": str(error)}
        finally:
            connection.close()

    def do(self, path, **body):
        return wait_until(lambda: "header" in (reply := self.ask(path, **body)) and reply, f"etcd to answer {path}")

    def put(self, key, value):
        return int(self.do("kv/put", key=encode(key), value=encode(value))["header"]["revision"])

    def keys(self):
        pairs = self.do("kv/range", key=encode("\0"), range_end=encode("\0")).get("kvs", [])
        return {base64.b64decode(pair["key"]).decode(): base64.b64decode(pair.get("value", "")) for pair in pairs}

    def revision(self):
        return int(self.do("kv/range", key=encode("nothing"))["header"]["revision"])

    def compact(self):
        self.do("kv/compaction", revision=self.revision(), physical=True)

    def leads(self):
        status = self.do("maintenance/status")
        return status.get("leader") == status["header"]["member_id"]


class Cluster:
    """A context manager."""

    def __init__(self, size, *options):
        self.directory = tempfile.TemporaryDirectory(prefix="etcd.")
        self.options, self.token = options, "first"
        self.members = [Member(self, f"member-{number}") for number in range(size)]

    def start(self):
        for member in self.members:
            member.start()
        for member in self.members:
            member.revision()

    def snapshot(self):
        path = os.path.join(self.directory.name, "snapshot")
        subprocess.run(["etcdctl", "--endpoints", self.members[0].address, "--dial-timeout", f"{PATIENCE_S}s",
                        "snapshot", "save", path], check=True, capture_output=True)
        return path

    def restore(self, snapshot, token):
        """With the token that it had, the cluster gets the id that it had."""
        self.token = token
        for member in self.members:
            member.kill()
            shutil.rmtree(member.data)
            subprocess.run([shutil.which("etcdutl") or "etcdctl", "snapshot", "restore", snapshot, *member.identity()],
                           check=True, capture_output=True)
        self.start()

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for member in self.members:
            member.kill()
            for holder in member.holders:
                holder.close()
        self.directory.cleanup()
