"""Finds the roles whose passwords are no longer those that memories has set. It makes no attempt to log in."""
import base64
import hashlib
import hmac
import json
import re

from .databases import mark_of
from .server import Server, Settings

# pg_authid.rolpassword: the iterations, the salt, StoredKey and ServerKey of RFC 5802.
SCRAM_SECRET = re.compile(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):.+")


def matches_secret(password: str, secret: str) -> bool:
    """pg_hba.conf accepts only SCRAM."""
    if not (parts := SCRAM_SECRET.fullmatch(secret)):
        return False

    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), base64.b64decode(parts[2]), int(parts[1]))
    client_key = hmac.digest(salted, b"Client Key", "sha256")
    return hashlib.sha256(client_key).digest() == base64.b64decode(parts[3])


def roles_with_other_passwords(server: Server, passwords: Settings) -> list[str]:
    """A role without its password's mark is skipped: the keeper has yet to set that password."""
    roles = json.loads(server.query(
        "SELECT json_agg(json_build_array(rolname, shobj_description(oid, 'pg_authid'), coalesce(rolpassword, '')) "
        "ORDER BY rolname) FROM pg_authid"))
    return [name for name, mark, secret in roles
            if passwords.get(name) and mark == mark_of(passwords[name]) and not matches_secret(passwords[name], secret)]
