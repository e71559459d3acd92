# SPDX-License-Identifier: BSD-2-Clause
"""A server on loopback that receives the messages of Apprise, and heartbeats."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from fixture import wait_for

SECRET = "s3cr3t-t0pic"


class Handler(BaseHTTPRequestHandler):
    server: "Inbox"

    def respond(self, received: list[tuple[str, str]], text: str) -> None:
        name = self.path.split("/")[1]
        is_refused = name in self.server.refused
        (self.server.refusals if is_refused else received).append((name, text))
        self.send_response(500 if is_refused else 200)
        self.end_headers()

    def do_GET(self) -> None:
        self.respond(self.server.beats, "")

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.respond(self.server.messages, body["message"])

    def log_message(self, *_: object) -> None:
        pass


class Inbox(ThreadingHTTPServer):
    """The lists have the name in the URL and the text of each request."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.messages: list[tuple[str, str]] = []
        self.beats: list[tuple[str, str]] = []
        self.refusals: list[tuple[str, str]] = []
        self.refused: set[str] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def url(self, scheme: str, name: object) -> str:
        return f"{scheme}://127.0.0.1:{self.server_port}/{name}/{SECRET}"

    def senders(self, text: str) -> list[str]:
        return [name for name, message in self.messages if text in message]

    def await_message(self, text: str) -> None:
        wait_for(text, lambda: self.messages, lambda _: self.senders(text))
