# SPDX-License-Identifier: BSD-2-Clause
"""A deployment of Patient.java, and checks of its heap dumps."""

import os
import struct
from pathlib import Path
from typing import Any

from fixture import BIN, Client, Cluster, expect, read_proc, same, wait_for, with_descendants

SOURCE = Path(__file__).with_name("Patient.java").read_text()
SECRET = "correct-horse-battery"
NAME, CLASS, OBJECTS, END = 0x01, 0x02, 0x1c, 0x2c  # records of HPROF


def count_leaks(dump: bytes) -> int:
    """Also checks that the records are whole, and in the order that readers need."""
    same("the signature", b"JAVA PROFILE 1.0.2\0", dump[:19])
    at, tags = 31, []
    while at < len(dump):
        tag, _, length = struct.unpack_from(">BII", dump, at)
        tags.append(tag)
        at += 9 + length
    same("the end", (len(dump), END), (at, tags.pop()))
    first = tags.index(OBJECTS)
    expect({NAME, CLASS} <= set(tags[:first]), "names and classes must come first")
    same("the later records", {OBJECTS}, set(tags[first:]))
    return dump.count(b"LEAKED" + bytes(994))


def holders(cluster: Cluster) -> list[int]:
    """The processes that hold a file on the worker's disk."""
    return [pid for pid in with_descendants([cluster.peers[0].process.pid])
            if "\0hold\0" in read_proc(f"/proc/{pid}/cmdline")]


class Patient:
    """A function with one instance. The end of a `with` block deletes it."""

    def __init__(self, api: Client, name: str, **fields: object) -> None:
        self.api, self.name, self.path = api, name, f"/functions/{name}"
        if "server" not in fields:
            fields["handler"] = "Patient"
        api.expect(201, "PUT", self.path,
                   {"source": SOURCE, "max_instances": 1, "env": {"WORD": SECRET}, **fields})
        self.files = self.call("/files")
        self.id = self.instance()["id"]

    def __enter__(self) -> "Patient":
        return self

    def __exit__(self, *_: object) -> None:
        self.api.expect(204, "DELETE", self.path)

    def call(self, target: str) -> str:
        return self.api.ok("GET", f"/fn/{self.name}{target}").text

    def instance(self) -> Any:
        return self.api.ok("GET", f"{self.path}/instances").json["instances"][0]

    def log(self) -> str:
        return self.api.ok("GET", f"{self.path}/logs").text

    def capture(self, route: str) -> bytes:
        return self.api.ok("POST", f"{self.path}/{route}").data

    def refusal(self, route: str) -> str:
        return str(self.api.expect(409, "POST", f"{self.path}/{route}")["detail"])

    def client(self, command: str, *words: str | Path) -> list[str | Path]:
        os.environ["JSL_TOKEN"] = self.api.token
        return [BIN / "jsl-client", "-g", self.api.url(), command, self.name, *words]

    def expect_no_trace(self, cluster: Cluster) -> None:
        wait_for("the worker to release the file", lambda: not holders(cluster))
        wait_for("the files to be removed", lambda: self.call("/files"), self.files.__eq__)
        same("the instance", self.id, self.instance()["id"])
        expect("denied" not in self.log() and "unhealthy" not in self.log(), self.log())
