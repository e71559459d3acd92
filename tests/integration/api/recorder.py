# SPDX-License-Identifier: BSD-2-Clause
"""A client that writes each answer down as text, with masks for the values that vary by run."""

import http.client
import json
import re
import socket
import time
from dataclasses import dataclass, field, replace
from typing import Any, Union

TIMEOUT_S = 200
Body = Union[None, str, bytes, dict[str, Any]]

# Clocks, measurements and random numbers. Whether a program has run at all stays visible.
MASKS = [
    (r"(?m)^Date: \w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT$", "Date: <date>"),
    (r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z", "<time>"),
    (r";dur=[\d.]+", ";dur=<ms>"),
    (r'("(?:queue_ms|compile_ms|cpu_ms|mean|p50|p90|p99)":)\d+\.\d+', r"\1<ms>"),
    (r'("run_ms":)(?!0\.0\b)\d+\.\d+', r"\1<ms>"),
    (r'("(?:cpu_time|wall_time|this_minute)":)\d+', r"\1<n>"),
    (r'("(?:memory_bytes|memory|bytes|epoch)":|JSL-Epoch: )[1-9]\d*', r"\1<n>"),
    (r"Reached: [\w ,]*MB", lambda reached: re.sub(r"\d+", "<n>", reached[0])),
    (r"jsl_[\w-]{43}(?![\w-])", "<secret>"),
    (r"127(\.\d+){3}:\d+", "<address>"),
    (r"(?m)^id: [1-9]\d*\.", "id: <started>."),
    (r"try again in \d+ s", "try again in <n> s"),
    (r"(?m)^(Content-Range: bytes [\d*-]*?)(\d\d+-)?(\d\d+)?/\d+", r"\1<end>/<n>"),
    (r"(?m)^(JSL-Log-File: ).+", r"\1<file>"),
    (r'(?s)(RateLimit: "minute";r=0;t=)(\d+)(\n.*Retry-After: )\2', r"\1<s>\3<s>"),
]


@dataclass
class Recording:
    answers: list[tuple[str, str]] = field(default_factory=list)  # a request, and its answer
    ids: dict[str, int] = field(default_factory=dict)  # the first answer with each id of a job

    def mask(self, text: str) -> str:
        """Equal ids get equal masks, so a repeated job differs from a new one. ETags too."""
        text = re.sub(r"\b[0-9a-f]{32}\b(?<!0{32})",
                      lambda m: f"<id of {self.ids.setdefault(m[0], len(self.answers))}>", text)
        for pattern, mask in MASKS:
            text = re.sub(pattern, mask, text)  # type: ignore
        return text


@dataclass
class Recorder:
    """One client of one node."""
    recording: Recording
    name: str
    address: str
    headers: tuple[str, ...] = ()

    def renamed(self, name: str, *headers: str) -> "Recorder":
        return Recorder(self.recording, name, self.address, headers)

    def __call__(self, line: str, body: Body = None, *headers: str, only: str = "") -> Any:
        """Sends "METHOD PATH". Of a body that varies, `only` matches the parts to record.

        Returns the body of the answer, parsed if it is JSON.
        """
        if isinstance(body, dict):
            body = json.dumps(body)
        data = body.encode() if isinstance(body, str) else body or b""
        head = [line if " HTTP/" in line else line + " HTTP/1.1", *self.headers, *headers]
        if not any(h.startswith("Host:") for h in headers):
            head.append("Host: " + self.address)
        if body is not None and not re.search("Content-Length|Transfer-Enc", " ".join(headers)):
            head.append(f"Content-Length: {len(data)}")
        title = " | ".join([line, *headers] + [repr(data)[1:]] * (body is not None))
        return self.raw("\r\n".join(head + ["", ""]).encode() + data, title, only)

    def await_text(self, line: str, text: str) -> None:
        """Repeats a request without recording it, until its answer has the text."""
        unrecorded = replace(self, recording=Recording())
        deadline = time.monotonic() + TIMEOUT_S
        while time.monotonic() < deadline:
            unrecorded(line)
            if text in unrecorded.recording.answers.pop()[1]:
                return
            time.sleep(0.05)

    def raw(self, request: bytes, title: str = "", only: str = "") -> Any:
        host, port = self.address.split(":")
        with socket.create_connection((host, int(port)), TIMEOUT_S) as connection:
            try:
                connection.sendall(request)
                answer = http.client.HTTPResponse(connection, method=request[:4].decode())
                answer.begin()
                body = answer.read().decode(errors="backslashreplace")
            except (OSError, http.client.HTTPException) as error:
                self.record(title or repr(request), f"no answer: {type(error).__name__}\n")
                return None
            state = "closed" if answer.will_close else self.probe(connection)
        shown = "\n".join(re.findall(only, body)) if only else body
        self.record(title or repr(request),
                    f"{head_of(answer, bool(body or only))}\n\n{shown}\n({state})\n")
        return json.loads(body) if body and "json" in answer.headers.get_content_type() else body

    def probe(self, connection: socket.socket) -> str:
        """An answer must leave its connection ready for the next request."""
        try:
            connection.sendall(b"GET /none HTTP/1.1\r\nHost: localhost\r\n\r\n")
            return "open" if connection.recv(10) == b"HTTP/1.1 4" else "unusable"
        except OSError:
            return "unusable"

    def record(self, title: str, answer: str) -> None:
        title = re.sub(r"(.{400}).+", r"\1...", title, flags=re.S)
        self.recording.answers.append((self.recording.mask(f"{self.name}: {title}"),
                                       self.recording.mask(answer)))


def head_of(answer: http.client.HTTPResponse, mask_length: bool) -> str:
    """The order of headers has no meaning. The length of a body follows from the body."""
    lines = [f"{name}: {'<n>' if mask_length and name == 'Content-Length' else value}"
             for name, value in answer.getheaders()]
    status = f"HTTP/{answer.version / 10} {answer.status} {answer.reason}"
    return "\n".join([status, *sorted(lines)])
