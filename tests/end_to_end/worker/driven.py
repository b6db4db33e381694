"""Test cases that share one driver.c, one site and one directory."""
import json
import os
import subprocess
import tempfile
import unittest

from stage import Site


class Driver:
    """A context manager. Its end fails if the sanitizers have found something."""

    def __init__(self, environment=None):
        self.process = subprocess.Popen([os.environ["MEMORIES_WORKER_DRIVER"]], stdin=subprocess.PIPE, text=True,
                                        stdout=subprocess.PIPE, env={**os.environ, **(environment or {})})

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.communicate()
        assert self.process.returncode == 0, f"the driver has ended with {self.process.returncode}"

    def call(self, name, **arguments):
        print(json.dumps({"call": name, **arguments}), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())


class DrivenCase(unittest.TestCase):
    @classmethod
    def environment(cls):
        return {}

    @classmethod
    def setUpClass(cls):
        cls.directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.site = cls.enterClassContext(Site())
        cls.driver = cls.enterClassContext(Driver(cls.environment()))

    def setUp(self):
        self.forget()

    def forget(self):
        self.site.seen.clear()
        self.site.sent_bytes = 0

    @classmethod
    def path(cls, name):
        return os.path.join(cls.directory, name)

    @classmethod
    def write(cls, name, content):
        with open(cls.path(name), "wb") as file:
            file.write(content if isinstance(content, bytes) else content.encode())
        return cls.path(name)

    def call(self, name, **arguments):
        return self.driver.call(name, **{"prefixes": [self.site.url], **arguments})

    def assert_fails(self, result, pattern):
        self.assertRegex(result.get("error", f"no error, but {result}"), pattern)
