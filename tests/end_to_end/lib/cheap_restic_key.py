"""cheap_restic_key.py REPOSITORY - encrypts the key of a new restic repository again, with a low cost of scrypt

restic chooses the cost so that each of its runs takes half a second, and has no option for that.
The passphrase is in RESTIC_PASSWORD.
"""
import base64
import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path


def openssl(data: bytes, *arguments: str) -> bytes:
    return subprocess.check_output(["openssl", *arguments], input=data)


def seal(secret: bytes, plaintext: bytes) -> bytes:
    """restic's format: a nonce, AES-256-CTR, and Poly1305-AES."""
    nonce = os.urandom(16)
    ciphertext = openssl(plaintext, "enc", "-aes-256-ctr", "-K", secret[:32].hex(), "-iv", nonce.hex())
    pad = openssl(nonce, "enc", "-aes-128-ecb", "-nopad", "-K", secret[32:48].hex())
    tag = openssl(ciphertext, "mac", "-binary", "-macopt", f"hexkey:{secret[48:].hex()}{pad.hex()}", "Poly1305")
    return nonce + ciphertext + tag


def main(repository: str) -> None:
    master_key = subprocess.check_output(["restic", "--quiet", "--no-cache", "--repo", repository, "cat", "masterkey"])
    [path] = Path(repository, "keys").iterdir()
    key = json.loads(path.read_bytes()) | {"N": 128, "r": 1, "p": 1}

    secret = hashlib.scrypt(os.environb[b"RESTIC_PASSWORD"], salt=base64.b64decode(key["salt"]),
                            n=key["N"], r=key["r"], p=key["p"], dklen=64)
    key["data"] = base64.b64encode(seal(secret, master_key)).decode()

    content = json.dumps(key).encode()
    path.with_name(hashlib.sha256(content).hexdigest()).write_bytes(content)
    path.unlink()


if __name__ == "__main__":
    main(sys.argv[1])
