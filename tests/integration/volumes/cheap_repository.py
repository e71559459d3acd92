# SPDX-License-Identifier: BSD-2-Clause
"""Writes an empty restic repository whose key takes no time to open.

`restic init` tunes scrypt to half a second, which each later command spends again, and it has no
option for that. The format is that of the chapter "References" in restic's manual.
"""

import base64
import hashlib
import json
import secrets
import subprocess
import sys
from pathlib import Path

SCRYPT = {"n": 2, "r": 1, "p": 1}
POLY1305_PRIME = 2**130 - 5
POLY1305_MASK = 0x0ffffffc0ffffffc0ffffffc0fffffff
IRREDUCIBLE_POLYNOMIAL = "25b468838dcb75"


def aes_ctr(key: bytes, counter: bytes, data: bytes) -> bytes:
    return subprocess.check_output(["openssl", "enc", f"-aes-{8 * len(key)}-ctr", "-K", key.hex(),
                                    "-iv", counter.hex()], input=data)


def poly1305_aes(key: bytes, nonce: bytes, data: bytes) -> bytes:
    factor, total = int.from_bytes(key[16:], "little") & POLY1305_MASK, 0
    for at in range(0, len(data), 16):
        block = int.from_bytes(data[at:at + 16] + b"\1", "little")
        total = (total + block) * factor % POLY1305_PRIME
    total += int.from_bytes(aes_ctr(key[:16], nonce, bytes(16)), "little")
    return (total % 2**128).to_bytes(16, "little")


def seal(key: bytes, document: object) -> bytes:
    nonce = secrets.token_bytes(16)
    encrypted = aes_ctr(key[:32], nonce, json.dumps(document).encode())
    return nonce + encrypted + poly1305_aes(key[32:], nonce, encrypted)


def text(data: bytes) -> str:
    return base64.b64encode(data).decode()


def write_repository(directory: Path, password: str) -> None:
    master, salt = secrets.token_bytes(64), secrets.token_bytes(64)
    derived = hashlib.scrypt(password.encode(), salt=salt, dklen=64, **SCRYPT)
    sealed = seal(derived, {"encrypt": text(master[:32]),
                            "mac": {"k": text(master[32:48]), "r": text(master[48:])}})
    key = json.dumps({"kdf": "scrypt", "N": SCRYPT["n"], "r": SCRYPT["r"], "p": SCRYPT["p"],
                      "salt": text(salt), "data": text(sealed)}).encode()
    for name in "data", "index", "keys", "locks", "snapshots":
        (directory / name).mkdir(parents=True)
    (directory / "keys" / hashlib.sha256(key).hexdigest()).write_bytes(key)
    (directory / "config").write_bytes(seal(master, {
        "version": 2, "id": secrets.token_hex(32), "chunker_polynomial": IRREDUCIBLE_POLYNOMIAL}))


if __name__ == "__main__":
    write_repository(Path(sys.argv[1]), sys.argv[2])
