# SPDX-License-Identifier: BSD-2-Clause
"""Uploads and downloads whose pace a test controls."""

import hashlib
import http.client
import socket
from pathlib import Path

from fixture import WAIT_S

MB = 1 << 20


def name_of(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def parts(files: Path) -> list[Path]:
    """The unfinished files in the directory of a voter."""
    return list(files.glob("parts/*"))


class Request:
    """Sends the head of a request. In the names of headers, _ stands for -."""

    def __init__(self, address: str, line: str, **headers: object) -> None:
        host, port = address.split(":")
        self.socket = socket.socket()
        self.socket.settimeout(WAIT_S)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        self.socket.connect((host, int(port)))
        lines = "".join(f"{name.replace('_', '-')}: {value}\r\n" for name, value in headers.items())
        self.send(f"{line} HTTP/1.1\r\nHost: {address}\r\n{lines}\r\n".encode())

    def send(self, data: bytes) -> None:
        self.socket.sendall(data)

    def first_status(self) -> int:
        """Also 100, which answer() skips."""
        return int(self.socket.recv(12, socket.MSG_PEEK | socket.MSG_WAITALL)[9:])

    def answer(self) -> http.client.HTTPResponse:
        response = http.client.HTTPResponse(self.socket)
        response.begin()
        self.socket.close()  # the response keeps it open
        return response
