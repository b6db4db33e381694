"""Starts the agent with --listen on a free port of loopback, and sends it requests. It needs tests/env.sh."""
import contextlib
import http.client
import json
import os
import subprocess
import tempfile
import time
import urllib.parse

from harness import PATIENCE_S, Answer, wait_until

DIRECTORY = os.path.join(os.environ["MEMORIES_STATE_DIR"], "agent")


def memories(*arguments, status=0, **options):
    """Returns what it has printed; or after a failure, its complaint."""
    result = subprocess.run(["memories", *arguments], capture_output=True, text=True, **options)
    assert result.returncode == status, result
    return result.stderr if status else result.stdout


def deploy(name, topology="standalone", provider="local", **config):
    """Returns its id."""
    document = {"topology": topology, "provider": provider, "name": name, "config": config}
    return json.loads(memories("deploy", "--json", "-", input=json.dumps(document)))["deployment_id"]


def read_token(name):
    with open(os.path.join(DIRECTORY, f"{name}.token")) as file:
        return file.read()


class Speaker:
    """A deployment whose workload prints what it is told to. A context manager."""

    def __init__(self, name, **config):
        self.name, self.config = name, config

    def __enter__(self):
        self.id = deploy(self.name, workload={"command": ["sh", "-c", "touch said; exec tail -n +1 -f said"]},
                         **self.config)
        return self

    def __exit__(self, *_):
        subprocess.run(["memories", "delete", self.id], capture_output=True)

    def say(self, text):
        subprocess.run(["memories", "exec", "-i", self.id, "--", "sh", "-c", "cat >>said"], input=text, check=True)


class Agent:
    """A context manager, with a quick clock."""

    def __init__(self, speed=30):
        self.environment = {**os.environ, "MEMORIES_AGENT_CLOCK": f"{int(time.time())}:{speed}"}
        self.log_file = tempfile.NamedTemporaryFile("a+")
        self.process, self.port = None, 0

    def log(self):
        self.log_file.seek(0)
        return self.log_file.read()

    def start(self):
        """Again on the same port."""
        def has_started():
            assert self.process.poll() is None, self.log()
            return self.log().count("managing the deployments") > starts

        starts = self.log().count("managing the deployments")
        self.process = subprocess.Popen(["memories", "agent", "--listen", str(self.port)], stderr=self.log_file,
                                        env=self.environment)
        wait_until(has_started, "the agent to start")
        self.link = memories("agent", "--link").strip()
        self.url, _, self.token = self.link.partition("/#token=")
        self.port = urllib.parse.urlsplit(self.url).port
        return self

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        """Fails unless it ends well, so that no finding of a sanitizer goes unseen."""
        self.process.terminate()
        try:
            assert self.process.wait(PATIENCE_S) == 0, self.log()
        finally:
            self.process.kill()

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        with self.log_file:
            self.stop()

    @contextlib.contextmanager
    def open(self, path, headers=None, token="", method="GET"):
        """The response, whose body has not been read. The token is the page's, unless it is given or None."""
        sent = {} if token is None else {"Authorization": f"Bearer {token or self.token}"}
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)) as connection:
            connection.request(method, path, headers={**sent, **(headers or {})})
            with connection.getresponse() as response:
                yield response

    def get(self, path, *arguments, **options):
        with self.open(path, *arguments, **options) as response:
            return Answer(response)

    def follows_logs(self):
        return b"\nmemories_agent_log_followers 0\n" not in self.get("/metrics").body

    def await_entry(self, deployment, condition):
        """Returns its entry of the board, when that fulfils the condition."""
        def fitting():
            entry = self.get(f"/page/deployments/{deployment}").json.get("deployment")
            return entry if entry and condition(entry) else time.sleep(0.1)

        return wait_until(fitting, f"the board to have {deployment} as it should be")


def await_line(response, part):
    """Reads a stream of logs up to the line with this text, and returns that."""
    for line in response:
        entry = json.loads(line)
        assert "error" not in entry, entry
        if part in entry["text"]:
            return entry
    raise AssertionError(f"the logs have ended without {part}")
