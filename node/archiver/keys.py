"""The keys for an archive's bucket: from the secret, from the address, or from the operator's environment."""
import configparser
import os
import re
import shutil
from contextlib import suppress
from pathlib import Path
from typing import Optional
from urllib.parse import parse_qsl, urlsplit

from postgresql.server import Failure, Settings
from .place import Refusal

CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
ASSIGNMENT = re.compile(r"""(?m)^[ \t]*(?:export )?(\w+)[ \t]*=[ \t]*["']?(.*?)["']?\s*$""")


def in_memory(text: str) -> str:
    """The path of a file that goes with this process."""
    descriptor = os.memfd_create("archive")
    os.write(descriptor, text.encode())
    return f"/proc/{os.readlink('/proc/self')}/fd/{descriptor}"


def parse_keys(text: str) -> dict[str, str]:
    """Variables, a profile of ~/.aws/credentials, or the output of `aws iam create-access-key`."""
    if len(re.findall(r"(?m)^\[", text)) > 1:
        raise Refusal(os.EX_DATAERR, "the archive's keys contain several profiles; give only the profile for the "
                                     "archive")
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


class BucketKeys:
    """The parameters of the address override the secret's assignments.

    In place of keys, the access has "role" on a node that has one, and "is_operator" on the operator's machine.
    """

    def __init__(self, access: Settings) -> None:
        self.address: str = access["to"]
        self.role: str = access.get("role", "")
        self.is_operator = bool(access.get("is_operator"))

        self.text = ""
        if self.is_operator:
            self.text = keys_of_environment(self.address)
        elif not self.role:
            self.text = access.get("keys", "").lstrip("\ufeff")
        self.authorities = "".join(f"{one}\n" for one in CERTIFICATE.findall(self.text))

        parameters = parse_qsl(urlsplit(self.address).query)
        self.values = parse_keys(self.text) | {name.upper(): value for name, value in parameters}

    def has(self, *names: str) -> bool:
        return any(map(self.values.get, names))

    def may_ask(self, program: str) -> bool:
        """Whether a vendor's command can supply the operator's credentials."""
        return self.is_operator and bool(shutil.which(program))

    def first(self, *names: str, default: Optional[str] = None) -> str:
        found = next(filter(None, map(self.values.get, names)), default)
        if found is None and self.role:
            raise Failure(f"the address {self.address} lacks ?{names[0].lower()}=…")
        if found is None:
            raise Failure(f"the keys for {self.address} lack {names[-1]}=…; give them with --secret archive-keys=FILE")
        return found
