"""An archive's address and keys, as pgBackRest and restic take them. They get all secrets in their environment."""
import configparser
import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable, Iterator, Optional
from urllib.parse import parse_qsl, urlsplit

from postgresql.server import UNHINDERED, Failure, Settings, as_options

SMALL_REQUEST_S = 30
INCOMPLETE, TIMED_OUT = 3, 124  # exit codes of restic, and of timeout(1)
CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
ASSIGNMENT = re.compile(r"""(?m)^[ \t]*(?:export )?(\w+)[ \t]*=[ \t]*["']?(.*?)["']?\s*$""")


class Refusal(Failure):
    """A step exits with its code."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(message)
        self.code = code


class ProgramFailure(Failure):
    """Of pgBackRest or restic. Their messages may have a request with its signature."""

    def __init__(self, program: str, code: int, messages: str) -> None:
        said = messages[max(0, messages.find("ERROR: "), messages.rfind("Fatal: ")):].partition("***")[0]
        said += " ".join(re.findall(r"<(?:Code|Region)>([\w-]+)<", messages)[:2])
        said = " ".join(re.sub(r"(?i)(sig\w*=)[^&\s]+", r"\1…", said).split())[:500].rstrip(":") or f"exit code {code}"
        super().__init__(f"{program}: {'it gets no answer' if code == TIMED_OUT else said}")
        self.code, self.messages = code, messages


def in_memory(text: str) -> str:
    """The path of a file that goes with this process."""
    descriptor = os.memfd_create("archive")
    os.write(descriptor, text.encode())
    return f"/proc/{os.readlink('/proc/self')}/fd/{descriptor}"


def parse_keys(text: str) -> dict[str, str]:
    """Variables, a profile of ~/.aws/credentials, or the output of `aws iam create-access-key`."""
    if len(re.findall(r"(?m)^\[", text)) > 1:
        raise Refusal(os.EX_DATAERR, "the archive's keys have several profiles; give only the one that is meant for it")
    created = re.findall(r'"(AccessKeyId|SecretAccessKey)": *"(.*?)"', text)
    return {name.upper(): value for name, value in ASSIGNMENT.findall(text) + [
        ("AWS" + re.sub("(?=[A-Z])", "_", name), value) for name, value in created]}


def keys_of_environment(address: str) -> str:
    """In the form of the secret. Of several assignments the last one counts."""
    lines = [f"{name}={value}" for name, value in os.environ.items() if name.startswith(("AWS_", "AZURE_")) and value]
    named, profiles = dict(parse_qsl(urlsplit(address).query)).get("profile"), configparser.RawConfigParser()
    profile = named or os.getenv("AWS_PROFILE") or "default"
    with suppress(configparser.Error):
        profiles.read([os.getenv(f"AWS_{kind}_FILE") or os.path.expanduser(f"~/.aws/{name}")
                       for kind, name in (("CONFIG", "config"), ("SHARED_CREDENTIALS", "credentials"))])
    if named or not os.getenv("AWS_ACCESS_KEY_ID"):
        lines = lines * (not named) + [f"{name}={value}" for section in (f"profile {profile}", profile)
                                       if section in profiles for name, value in profiles[section].items()]
    for name in "AWS_CA_BUNDLE", "SSL_CERT_FILE", "GOOGLE_APPLICATION_CREDENTIALS":
        with suppress(KeyError, OSError):
            lines.insert(0, Path(os.environ[name]).read_text())
    return "\n".join(lines)


def require_space(directory: Path, needed: int, what: str) -> None:
    """The services go on meanwhile, and need some too."""
    total, _, free = shutil.disk_usage(directory)
    if free - min(total // 10, 1 << 29) < needed:
        raise Failure(f"the disk has {free >> 20} MiB free, which is too little for {what} with {needed >> 20} MiB")


class Repository:
    def __init__(self, access: Settings, scratch: Path) -> None:
        """access: {"to", "passphrase", "keys"}. scratch: for locks, caches and temporary files."""
        self.address, self.url = access["to"], urlsplit(access["to"])
        text = access.get("keys", "").lstrip("\ufeff")
        self.keys = parse_keys(text) | {name.upper(): value for name, value in parse_qsl(self.url.query)}
        self.path = os.path.normpath("/" + self.url.path.lstrip("/") if self.url.scheme else self.address)
        passphrase = access.get("passphrase") or ""
        # pgBackRest would make its key with a single hash.
        cipher = hashlib.scrypt(passphrase.encode(), salt=b"memories archive", n=1 << 16, r=8, p=1, maxmem=1 << 27,
                                dklen=32).hex()
        self.variables = {"PATH": os.getenv("PATH", os.defpath), "TMPDIR": str(scratch), "GOGC": "20", "TZ": "UTC",
                          "GOMAXPROCS": "1", "RESTIC_CACHE_DIR": f"{scratch}/cache", "RESTIC_PASSWORD": passphrase,
                          "PGOPTIONS": as_options(UNHINDERED)}
        self.configure(repo1_cipher_type="aes-256-cbc", repo1_cipher_pass=cipher, cipher_pass=cipher, io_timeout=20,
                       lock_path=scratch, spool_path=scratch, log_level_file="off", log_level_console="off",
                       log_level_stderr="warn", compress_type="zst", neutral_umask="n")
        version = tuple(map(int, re.findall(r"\d+", subprocess.check_output(["pgbackrest", "version"], text=True))))
        self.configure(repo1_bundle="y" * (version >= (2, 39)), allow_root="y" * (version >= (2, 59)))
        self.restic_options = []
        if authorities := CERTIFICATE.findall(text):
            self.restic_options = ["--cacert", in_memory("\n".join(authorities) + "\n")]
            self.configure(repo1_storage_ca_file=self.restic_options[1])
        kinds: dict[str, Callable[[], str]] = {"s3": self.use_s3, "gs": lambda: self.use_cloud_storage(text),
                                               "azblob": self.use_azure, "": str, "file": str}
        if self.url.scheme not in kinds:
            raise Refusal(os.EX_NOINPUT, "an archive is at s3://, gs://, azblob:// or in a directory")
        self.variables["RESTIC_REPOSITORY"] = kinds[self.url.scheme]() + os.path.join(self.path, "files")

    # ---- The kinds of places; each returns how restic's address begins ----

    def configure(self, **options: object) -> None:
        self.variables |= {f"PGBACKREST_{name.upper()}": str(value) for name, value in options.items() if value}

    def key(self, *names: str, default: Optional[str] = None) -> str:
        found = next(filter(None, map(self.keys.get, names)), default)
        if found is None:
            raise Failure(f"the keys for {self.address} lack {names[-1]}=…; give them with --secret archive-keys=FILE")
        return found

    def use_s3(self) -> str:
        region = self.key("REGION", "AWS_REGION", "AWS_DEFAULT_REGION", default="us-east-1")
        named = self.key("ENDPOINT", "ENDPOINT_URL", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL",
                         default=f"s3.{region}.amazonaws.com")
        endpoint = urlsplit(named if "://" in named else f"https://{named}")
        if endpoint.scheme != "https":
            raise Refusal(os.EX_NOINPUT, f"an archive needs an endpoint with https, and {endpoint.hostname} has none")
        self.variables |= {"AWS_DEFAULT_REGION": region, "AWS_SESSION_TOKEN": self.key("AWS_SESSION_TOKEN", default=""),
                           **{name: self.key(name) for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")}}
        self.configure(repo1_type="s3", repo1_s3_bucket=self.url.netloc, repo1_s3_region=region,
                       repo1_s3_endpoint=endpoint.netloc, repo1_s3_uri_style="path",
                       repo1_s3_key=self.key("AWS_ACCESS_KEY_ID"), repo1_s3_token=self.variables["AWS_SESSION_TOKEN"],
                       repo1_s3_key_secret=self.key("AWS_SECRET_ACCESS_KEY"))
        return f"s3:https://{endpoint.netloc}/{self.url.netloc}"

    def refuse_endpoint(self) -> None:
        if self.key("ENDPOINT", "AZURE_STORAGE_SERVICE_ENDPOINT", default=""):
            raise Refusal(os.EX_NOINPUT, f"an archive at {self.url.scheme}:// can't have another endpoint")

    def use_cloud_storage(self, text: str) -> str:
        self.refuse_endpoint()
        try:
            account = in_memory(json.dumps(json.JSONDecoder().raw_decode(text, text.index("{"))[0]))
        except ValueError:
            raise Failure(f"{self.address} needs a service account's key, as JSON: --secret archive-keys=FILE")
        self.variables["GOOGLE_APPLICATION_CREDENTIALS"] = account
        self.configure(repo1_type="gcs", repo1_gcs_bucket=self.url.netloc, repo1_gcs_key=account)
        return f"gs:{self.url.netloc}:"

    def use_azure(self) -> str:
        self.refuse_endpoint()
        account, is_shared = self.key("STORAGE_ACCOUNT", "AZURE_STORAGE_ACCOUNT"), self.keys.get("AZURE_STORAGE_KEY")
        key = self.key("AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN").lstrip("?")
        self.variables |= {"AZURE_ACCOUNT_NAME": account, f"AZURE_ACCOUNT_{'KEY' if is_shared else 'SAS'}": key}
        self.configure(repo1_type="azure", repo1_azure_container=self.url.netloc, repo1_azure_account=account,
                       repo1_azure_key=key, repo1_azure_key_type="shared" if is_shared else "sas")
        return f"azure:{self.url.netloc}:"

    # ---- The programs ----

    @contextmanager
    def started(self, program: str, *arguments: object, stdin: Any = subprocess.DEVNULL,
                timeout_s: int = 0) -> Iterator[Any]:
        """Yields its output. It ends with the calling thread."""
        command = ["setpriv", "--pdeathsig=TERM", "timeout", "-k5", timeout_s, program, *arguments]
        with open(os.memfd_create("messages"), errors="replace") as messages:
            with subprocess.Popen(list(map(str, command)), env=self.variables, stdin=stdin, stdout=subprocess.PIPE,
                                  stderr=messages) as process:
                yield process.stdout
            if process.returncode:
                messages.seek(max(0, messages.seek(0, os.SEEK_END) - 8192))
                raise ProgramFailure(program, process.returncode, messages.read())

    def pgbackrest(self, folder: str, *arguments: object, **options: Any) -> bytes:
        with self.started("pgbackrest", "--no-config", f"--repo1-path={os.path.join(self.path, folder)}", *arguments,
                          **options) as output:
            return bytes(output.read())

    def get(self, folder: str, name: object, *options: str) -> Optional[bytes]:
        try:
            return self.pgbackrest(folder, "repo-get", "--ignore-missing", *options, name, timeout_s=SMALL_REQUEST_S)
        except ProgramFailure as failure:
            if failure.code != 1:
                raise
            return None

    def stanza(self, log: Settings, *arguments: object, **options: Any) -> bytes:
        return self.pgbackrest(f"database/{log['id']}", "--stanza=db", *arguments, **options)

    def restic_output(self, *arguments: object, **options: Any) -> Any:
        return self.started("restic", "--quiet", "--json", *self.restic_options, *arguments, **options)

    def restic(self, *arguments: object, **options: Any) -> bytes:
        with self.restic_output(*arguments, **options) as output:
            return bytes(output.read())

    def create_files(self) -> None:
        """In a bucket, `restic init` needs rights to the bucket itself. So its two objects are made here."""
        if self.get("files", "config", "--raw") is not None:
            return
        with tempfile.TemporaryDirectory(dir=self.variables["TMPDIR"]) as made:
            self.restic("init", *[f"--repo={made}"] * bool(self.url.netloc))
            for path in *Path(made).glob("keys/*"), *Path(made).glob("config"):
                with open(path, "rb") as file:
                    self.pgbackrest("files", "repo-put", "--raw", path.relative_to(made), stdin=file)

    def snapshot(self, *arguments: object, **options: Any) -> Settings:
        """Returns restic's summary; with "unread", if files are missing that have not just vanished."""
        unread = []
        try:
            with self.restic_output("backup", *arguments, **options) as output:
                summaries = [line for line in output if b'"snapshot_id"' in line]
        except ProgramFailure as failure:
            if failure.code != INCOMPLETE or not summaries:
                raise
            unread = re.findall(r'(?m)^{(?!.*(?:"Err":2\b|no such file)).*"item":"(.*)"}', failure.messages)
        return dict(json.loads(summaries[-1]), unread=unread)
