"""The passwords that the node generates for the servers on its loopback: the cache, and a database with a TCP port.

Answers to settings report them for the deployment's register of secrets. The settings name those that it has revoked.
"""
from __future__ import annotations

import hashlib
import os

from .base import load, save

PLACEHOLDER = "memories-cache-password"
DATABASE_USER = "postgresql://app:"
FILE = "cache.json"


def generate() -> None:
    save(FILE, {"password": os.urandom(24).hex(), "database": os.urandom(24).hex()})


def current_passwords() -> dict[str, str]:
    """Empty until settings have needed them. Release 1.1 stored one password for both servers."""
    stored = load(FILE)
    return {"cache": stored["password"], "database": stored.get("database", stored["password"])} if stored else {}


def replace_revoked(digests: list[str]) -> None:
    if any(hashlib.sha256(password.encode()).hexdigest() in digests for password in current_passwords().values()):
        generate()


def insert_passwords(text: str) -> str:
    if PLACEHOLDER not in text:
        return text
    if not current_passwords():
        generate()

    passwords = current_passwords()
    text = text.replace(DATABASE_USER + PLACEHOLDER, DATABASE_USER + passwords["database"])
    return text.replace(PLACEHOLDER, passwords["cache"])
