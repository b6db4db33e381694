"""The contract of node/archiver/place.py. objects.sh starts the services, in a network of their own."""
import base64
import http.client
import json
import os
import socket
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from unittest import mock
from urllib.parse import unquote

from archiver import azure_blob, bucket, cloud_storage
from archiver.places import open_place
from archiver.steps import choose_access
from postgresql.server import Failure

AWS_SESSION = {"AccessKeyId": "AKIASIMULATOR", "SecretAccessKey": "simulated secret"}
AWS_KEYS = "AWS_ACCESS_KEY_ID=AKIASIMULATOR\nAWS_SECRET_ACCESS_KEY=simulated secret\n"
RSA_KEY = subprocess.check_output(["openssl", "genrsa", "2048"], text=True)
GOOGLE_KEY = {"type": "service_account", "private_key": RSA_KEY, "client_email": "archive@tests",
              "token_uri": "https://oauth2.googleapis.com/token"}
AZURE_CLAIMS = {"aud": "https://storage.azure.com/", "iss": "https://sts.windows.net/tenant/", "iat": 1, "nbf": 1,
                "exp": 1 << 32, "oid": "identity", "tid": "tenant"}
AZURE_TOKEN = ".".join(cloud_storage.jwt_part(json.dumps(one).encode()) for one in ({"alg": "RS256"}, AZURE_CLAIMS, 0))

S3 = "s3://bucket/{}?endpoint=s3.test"
SIMULATED_S3 = "s3://bucket/{}?endpoint=simulated.test"
GOOGLE = "gs://bucket/{}"
AZURE = "azblob://bucket/{}?storage_account=tests"


class Metadata(BaseHTTPRequestHandler):
    """Each service demands its header. SeaweedFS takes only the session tokens that it has issued."""

    protocol_version = "HTTP/1.1"
    asked = []
    session_token = ""

    def is_gone(self):
        return False

    def content(self):
        path = unquote(self.path)
        token = {"token_type": "Bearer", "expires_in": 3600}
        if self.command == "PUT":
            return self.headers["x-aws-ec2-metadata-token-ttl-seconds"] and "session"
        if self.headers["x-aws-ec2-metadata-token"] == "session":
            keys = AWS_SESSION | {"Code": "Success", "Token": self.session_token, "Expiration": "2099-01-01T00:00:00Z"}
            name = path.removeprefix("/latest/meta-data/iam/security-credentials").strip("/")
            return {"": "archive", "archive": json.dumps(keys)}.get(name)
        if self.headers["metadata-flavor"] == "Google" and "/instance/service-accounts/default/token" in path:
            return json.dumps(token | {"access_token": "simulated-token"})
        if self.headers["metadata"] == "true" and "msi_res_id=/identity&resource=https://storage.azure.com/" in path:
            return json.dumps({"access_token": AZURE_TOKEN, "expires_in": "3600"})
        return None

    def do_GET(self):
        self.asked.append(self.path)
        body = (self.content() or "").encode()
        self.send_response_only(410 if self.is_gone() else 200 if body else 404)
        self.send_header("Metadata-Flavor", "Google")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_GET


def steer(what, document):
    connection = http.client.HTTPConnection(os.environ["SIMULATOR"].removeprefix("http://"))
    connection.request("POST", f"/simulator/{what}", json.dumps(document))
    assert connection.getresponse().status == 200


def install_logins():
    outputs = {"aws": json.dumps(AWS_SESSION), "gcloud": "simulated-token", "az": AZURE_TOKEN}
    Path("logins").mkdir()
    for name, output in outputs.items():
        Path("logins", name).write_text(f"#!/bin/sh\necho '{output}'\n")
        Path("logins", name).chmod(0o755)
    os.environ["PATH"] = f"{Path.cwd()}/logins:{os.environ['PATH']}"
    Path(os.environ["AWS_CONFIG_FILE"]).write_text("[default]\nsso_session = work\n")


class Opened:
    access = {}

    def setUp(self):
        Metadata.asked.clear()
        self.place = self.open()
        self.assertEqual(Metadata.asked, [])

    def tearDown(self):
        steer("faults", [])
        self.assertEqual(bool(Metadata.asked), "role" in self.access)

    def open(self, **changes):
        return open_place({"to": self.address.format(self.id()), **self.access, **changes})


class Programs(Opened):
    def run_program(self, *command):
        variables = self.place.variables() | {"PATH": os.environ["PATH"],
                                              "RESTIC_PASSWORD": os.environ["MEMORIES_PASSPHRASE"]}
        return subprocess.check_output(command, env=variables, text=True, timeout=60)

    def test_programs_share_the_objects(self):
        for path in Path("cheap/files/config"), *Path("cheap/files/keys").iterdir():
            self.place.put(str(path.relative_to("cheap")), path.read_bytes())

        self.run_program("restic", "--no-cache", *self.place.restic_options, "backup", "names")
        snapshot, = self.place.names("files/snapshots/")
        listed = self.run_program("pgbackrest", "--no-config", f"--repo1-path={self.place.path}", "repo-ls",
                                  "files/snapshots")
        self.assertEqual(listed.split(), [Path(snapshot).name])


class Contract(Opened):
    def test_life_of_an_object(self):
        name = "a/b c+%&=ü~"
        self.assertIsNone(self.place.get(name))
        for data in b"first", b"", os.urandom(32 << 20):
            self.place.put(name, data)
            self.assertTrue(self.place.get(name) == data)
        self.assertEqual(list(self.place.names("a/")), [name])

        self.place.delete(name)
        self.place.delete(name)
        self.assertIsNone(self.place.get(name))
        self.assertEqual(list(self.place.names("a/")), [])

    def test_threads_and_pages(self):
        names = [f"a/{number % 3}/{number}" for number in range(9)]
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda name: self.place.put(name, b"x"), [*names, "ab/other"]))

        steer("settings", {"page": 2})
        with mock.patch.object(azure_blob, "sorted_query", lambda one: bucket.sorted_query(one | {"maxresults": "2"})):
            self.assertCountEqual(self.place.names("a/"), names)
        steer("settings", {"page": 1000})

    def test_no_name_leaves_the_archive(self):
        self.assertRaisesRegex(Failure, "not a name within", self.place.delete, "a/../../other")


class Bucket(Contract):
    def test_a_missing_bucket_is_no_lost_object(self):
        place = self.open(to=self.address.format("a").replace("//bucket", "//absent"))
        self.assertRaisesRegex(Failure, "the bucket absent does not exist", place.get, "a")
        self.assertEqual(list(place.names("catalog/")), [])


class Faults(Bucket):
    def setUp(self):
        super().setUp()
        self.pauses = []
        clock = mock.patch.object(bucket, "time", mock.Mock(sleep=self.pauses.append, monotonic=self.elapsed))
        clock.start()
        self.addCleanup(clock.stop)

    def elapsed(self):
        return sum(self.pauses)

    def test_five_retries(self):
        steer("faults", [{"action": "put", "kind": "refuse", "status": 520, "count": 5}])
        self.place.put("a", b"x")
        self.assertEqual(self.pauses, [0.2, 1, 2, 4, 8])
        steer("faults", [{"action": "put", "kind": "error", "count": 6}])
        self.assertRaisesRegex(Failure, r"^can't write a: HTTP 50. \w+Error$", self.place.put, "a", b"y")

    def test_retries_end_in_time(self):
        for kind in "throttle", "reset_after":
            self.pauses.clear()
            steer("faults", [{"action": "put", "kind": kind, "count": 9}])
            with mock.patch.object(bucket, "HTTP_RETRY_S", 3):
                self.assertRaises(Failure, self.place.put, "a", b"x")
            self.assertEqual(self.pauses, [0.2, 1])

    def test_no_error_looks_like_absence(self):
        self.place.put("a", b"x")
        for kind, message in ("truncated", "incomplete"), ("refuse", "HTTP 403"):
            steer("faults", [{"action": action, "kind": kind, "count": 9} for action in ("get", "list")])
            self.assertRaisesRegex(Failure, message, self.place.get, "a")
            self.assertRaisesRegex(Failure, message, list, self.place.names("a/"))

    def test_one_connection_until_it_is_lost(self):
        with mock.patch.object(self.place.client, "connect", wraps=self.place.client.connect) as connect:
            self.place.get("a")
            self.place.put("a", b"x")
            self.assertEqual(connect.call_count, 1)
            steer("faults", [{"action": "get", "kind": "reset_after"}])
            self.assertEqual(self.place.get("a"), b"x")
            self.assertEqual(connect.call_count, 2)


class Directory(Contract, Programs, unittest.TestCase):
    address = f"{Path.cwd()}/{{}}"

    def test_files(self):
        root = Path(self.place.path)
        for name in "a/b/c", "files/locks/c":
            self.place.put(name, b"")
            self.assertEqual((root / name).stat().st_mode & 0o777, 0o600)
            self.place.delete(name)
        self.assertCountEqual(root.rglob("*"), [root / "files", root / "files/locks"])

        (root / "files/link").symlink_to(Path.cwd())
        (root / "files/a.pgbackrest.tmp").touch()
        (root / "files/a-tmp-123").touch()
        self.assertEqual(list(self.place.names("files/")), [])

    def test_unreadable(self):
        self.place.put("a/b", b"")
        os.seteuid(65534)
        self.addCleanup(os.seteuid, 0)
        self.assertRaisesRegex(Failure, "Permission denied", list, self.place.names("a/"))
        self.assertRaisesRegex(Failure, "Permission denied", self.place.get, "a/b")

    def test_parent_is_not_created(self):
        self.assertRaisesRegex(Failure, "No such file", self.open(to=f"{self.place.path}/below").put, "a", b"")


class SeaweedFS(Contract, Programs, unittest.TestCase):
    address, access = S3, {"keys": AWS_KEYS + Path("vendors.crt").read_text()}

    def test_wrong_keys(self):
        place = self.open(keys=AWS_KEYS.replace("simulated", "wrong"))
        self.assertRaisesRegex(Failure, "^can't write a: HTTP 403 SignatureDoesNotMatch$", place.put, "a", b"x")


class SimulatedS3(Faults, unittest.TestCase):
    address, access = SIMULATED_S3, {"keys": AWS_KEYS + "AWS_SESSION_TOKEN=session"}

    def test_certificate(self):
        other = subprocess.check_output("openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -keyout other".split(),
                                        text=True, stderr=subprocess.DEVNULL)
        for place in self.open(keys=AWS_KEYS + other), self.open(to="s3://bucket/a?endpoint=localhost"):
            self.assertRaisesRegex(Failure, "not trusted", place.get, "a")

    def test_silence(self):
        with socket.create_server(("127.0.0.1", 444)), mock.patch.object(bucket, "HTTP_SILENCE_S", 0.2):
            place = self.open(to="s3://bucket/a?endpoint=localhost:444")
            self.assertRaisesRegex(Failure, "the server does not respond", place.get, "a")

    def test_foreign_404(self):
        steer("faults", [{"action": "get", "kind": "refuse", "status": 404, "code": "NoRoute"}])
        self.assertRaisesRegex(Failure, "404 NoRoute", self.place.get, "a")


class CloudStorage(Faults, Programs, unittest.TestCase):
    address, access = GOOGLE, {"keys": json.dumps(GOOGLE_KEY)}

    def test_assertion(self):
        """The simulator takes any."""
        text, _, signature = cloud_storage.service_account_grant(GOOGLE_KEY, "url")["assertion"].rpartition(".")
        Path("rsa").write_text(RSA_KEY)
        Path("signature").write_bytes(base64.urlsafe_b64decode(signature + "=="))
        subprocess.check_output("openssl dgst -sha256 -prverify rsa -signature signature".split(), input=text.encode())


class AzureKey(Bucket, unittest.TestCase):
    address, access = AZURE, {"keys": f"AZURE_STORAGE_KEY={os.getenv('SHARED_KEY')}"}


class AzureSignature(Contract, Programs, unittest.TestCase):
    address, access = AZURE, {"keys": f"AZURE_STORAGE_SAS_TOKEN=?{os.getenv('SIGNATURE')}"}

    def test_no_message_has_it(self):
        for signature in "sig=hidden", "sig=hidden word":
            with self.assertRaises(Failure) as caught:
                self.open(keys=f"AZURE_STORAGE_SAS_TOKEN={signature}").get("a")
            self.assertNotIn("hidden", str(caught.exception))


class Role(Programs):
    access = {"role": "/identity"}

    def test_renewal(self):
        self.place.get("a")
        once = len(Metadata.asked)
        self.place.get("a")
        self.assertEqual(len(Metadata.asked), once)

        with mock.patch("archiver.tokens.time", mock.Mock(time=lambda: time.time() + 3601)):
            self.place.get("a")
        self.assertEqual(len(Metadata.asked), 2 * once)


class AwsRole(Role, unittest.TestCase):
    address = S3

    def test_session_token(self):
        with mock.patch.object(Metadata, "session_token", "token"):
            self.assertEqual(self.place.page_request("a/", "").headers["x-amz-security-token"], "token")


class KeysOrRole(unittest.TestCase):
    def test_the_role_replaces_only_keys_that_fail(self):
        with_keys = {"to": SIMULATED_S3.format(self.id()), "keys": AWS_KEYS}
        open_place(with_keys).put("catalog/1", b"x")
        self.assertEqual(choose_access(with_keys | {"role": "archive"}), with_keys)

        revoked = with_keys | {"role": "archive", "keys": AWS_KEYS.replace("simulated", "revoked")}
        self.assertEqual(open_place(choose_access(revoked)).get("catalog/1"), b"x")


class GoogleRole(Role, unittest.TestCase):
    address = GOOGLE


class AzureRole(Role, unittest.TestCase):
    address = AZURE

    def test_signature_has_a_start(self):
        """An account's expiration policy demands one."""
        self.assertIn("&st=", self.place.credential())

    def test_update_of_the_metadata_service(self):
        pauses = []
        with mock.patch("archiver.identity.time", mock.Mock(sleep=pauses.append)), \
                mock.patch.object(Metadata, "is_gone", lambda _: sum(pauses) < 70):
            self.assertIsNone(self.place.get("a"))


class Login(Programs):
    access = {"is_operator": True}

    def test_no_node_uses_it(self):
        self.assertRaisesRegex(Failure, "archive-keys=FILE", self.open, is_operator=False)


class AwsLogin(Login, unittest.TestCase):
    address = S3


class GoogleLogin(Login, unittest.TestCase):
    address = GOOGLE


class AzureLogin(Login, unittest.TestCase):
    address = AZURE


if __name__ == "__main__":
    assert os.getenv("MEMORIES_TEST_ALONE"), "the metadata service needs a network of its own"
    threading.Thread(target=ThreadingHTTPServer(("169.254.169.254", 80), Metadata).serve_forever, daemon=True).start()
    install_logins()
    unittest.main()
