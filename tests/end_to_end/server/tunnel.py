"""Servers reach etcd and their primary by TLS, through the gateway's tunnel."""
import os
import subprocess
import tempfile
import unittest

from etcd_cluster import Cluster, reserve_port
from following import TOKENS, Case, await_ready, await_waiting, notes_header, texts
from harness import Server, wait_until


class Tunnel(Case):
    def setUp(self):
        self.directory = self.enter(tempfile.TemporaryDirectory())
        self.authority = self.certify("authority")[0]
        self.certificate, self.key = self.certify(
            "upstream", "-CA", self.authority, "-CAkey", os.path.join(self.directory, "authority.key"),
            "-addext", "basicConstraints=CA:false", "-addext", "subjectAltName=DNS:upstream,IP:127.0.0.1")
        self.port = self.enter(reserve_port()).getsockname()[1]

    def certify(self, name, *options):
        certificate, key = (os.path.join(self.directory, name + ending) for ending in (".pem", ".key"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=" + name, "-out", certificate, "-keyout", key, *options],
                       check=True, capture_output=True)
        return certificate, key

    def server(self, kind, *options, name="upstream"):
        return self.enter(Server("--gateway", kind, f"127.0.0.1:{self.port}", "--authority", self.authority,
                                 "--upstream-name", name, *options))

    def test_etcd_with_mutual_tls(self):
        member = self.enter(Cluster(1)).members[0]
        member.kill()
        with_tls = ("--listen-client-urls", f"http://{member.address},https://127.0.0.1:{self.port}",
                    "--cert-file", self.certificate, "--key-file", self.key, "--trusted-ca-file", self.authority,
                    "--client-cert-auth")
        member.start(*with_tls)
        server = self.server("--etcd", "--client-certificate", self.certificate, "--client-key", self.key)
        self.check_conditions(server)
        self.put(server, "a", "x")
        stranger = self.server("--etcd")
        wait_until(lambda: "can't replicate from etcd" in stranger.log(), "a server without a certificate to fail")
        member.kill()
        wait_until(lambda: "the gateway can't connect" in notes_header(server), "the tunnel to send nothing")
        member.start(*with_tls)
        self.assertEqual(texts(server), {"a": "x"})
        self.assertNotEqual(notes_header(stranger), "ready")

    def test_a_primary_behind_its_gateway(self):
        primary = Server("--gateway", "--certificate", self.certificate, "--key", self.key, "--rate", "5",
                         "--write-rate", "5", tokens=TOKENS).start(self.port)
        self.addCleanup(primary.__exit__)
        token = os.path.join(self.directory, "token")
        with open(token, "w") as file:
            print("replica", file=file)
        replica = self.server("--primary", "--primary-token", token)
        await_ready(replica)
        self.check_conditions(replica)
        self.put(replica, "a", "x")
        misled = self.server("--primary", "--primary-token", token, name="another")
        wait_until(lambda: "does not trust that server's certificate" in notes_header(misled), "the name to be refused")
        primary.stop()
        await_waiting(replica)
        self.assertEqual(texts(replica), {"a": "x"})
        primary.start(self.port)
        self.put(replica, "a", "y", 200)


if __name__ == "__main__":
    unittest.main()
