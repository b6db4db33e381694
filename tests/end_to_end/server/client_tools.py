"""What the tests with other people's clients share: a server behind its gateway with TLS, and running a client."""
import json
import os
import re
import subprocess
import sys
import tempfile

import harness

HERE = os.path.dirname(os.path.abspath(__file__))


class Gateway(harness.Server):
    """The server as a deployment runs it. `ask` uses plain HTTP, which the gateway allows on loopback."""

    def __init__(self, *options, tokens=None):
        super().__init__("--gateway", *options, tokens=tokens)
        self.certificate, key = (os.path.join(self.directory.name, name) for name in ("certificate.pem", "key.pem"))
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
            "-subj", "/CN=memories-server", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key,
            "-out", self.certificate)
        self.command += ["--certificate", self.certificate, "--key", key]

    @property
    def url(self):
        return f"https://127.0.0.1:{self.port}"

    def variables(self, token=harness.TOKEN):
        """What `memories env` sets."""
        return {"MEMORIES_SERVER_URL": self.url, "MEMORIES_SERVER_TOKEN": token,
                "MEMORIES_CA_CERTIFICATE": self.certificate}


def run(*command, variables=None, **options):
    """Fails unless the command succeeds. It gets no proxy, and no authorities but those in `variables`."""
    foreign = ("_PROXY", "_CA_BUNDLE", "_CA_CERTS")
    inherited = {name: value for name, value in os.environ.items() if not name.upper().endswith(foreign)}
    result = subprocess.run(command, env={**inherited, **(variables or {})}, capture_output=True, text=True,
                            timeout=5 * harness.PATIENCE_S, **options)
    assert result.returncode == 0, f"{command} exited with {result.returncode}\n{result.stdout}\n{result.stderr}"
    return result


def read_document(name):
    with open(os.path.join(HERE, "../../../docs", name), encoding="utf-8") as file:
        return file.read()


def check_examples(case, document, directory, variables=None):
    """Runs a document's examples in their order. Each has to print what stands below it, where … is any text."""
    examples = re.findall(r"^```(sh|python)\n(.*?)^```\n```text\n(.*?)\n```$", document, re.M | re.S)
    case.assertTrue(examples)
    case.assertEqual([language for language, _, _ in examples], re.findall(r"^```(sh|python)$", document, re.M))
    functions = "".join(re.findall(r"^\w+\(\) {.*}\n", document, re.M))
    for language, code, output in examples:
        command = ("sh", "-euc", functions + code) if language == "sh" else (sys.executable, "-c", code)
        result = run(*command, variables=variables, cwd=directory)
        case.assertEqual(result.stderr, "", code)
        case.assertRegex(result.stdout, r"(?s)\A" + ".*".join(map(re.escape, output.split("…"))) + r"\n?\Z")


def run_node(script, variables):
    """Runs a script of clients/. Read from standard input, it finds its packages in the working directory."""
    with open(os.path.join(HERE, "clients", script)) as file:
        return run("node", "--input-type=module", stdin=file, variables=variables,
                   cwd=os.environ["MEMORIES_CLIENTS_DIR"]).stdout


def mismatches(document, cases):
    """Holds values against schemas in a JSON Schema or an OpenAPI document. A case is (JSON pointer, value)."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as job:
        json.dump({"document": document, "cases": cases}, job)
        job.flush()
        return json.loads(run_node("validate.mjs", {"JOB": job.name}))
