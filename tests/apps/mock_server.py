# SPDX-License-Identifier: BSD-2-Clause
"""An HTTP server that stands in for a service that an application calls."""

import socketserver
import threading
from contextlib import ExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any


class MockHandler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self) -> None:
        with suppress(ConnectionResetError):  # by a function that hibernates
            super().handle()

    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers["Content-Length"]))

    def respond(self, status: int, body: bytes = b"", /, **headers: str) -> None:
        self.send_response(status)
        for name, value in dict(headers, Content_Length=str(len(body))).items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


class MockServer(ThreadingHTTPServer):
    """Serves on loopback until its owner is closed."""

    def __init__(self, owner: ExitStack, handler: type[MockHandler], port: int = 0) -> None:
        super().__init__(("127.0.0.1", port), handler)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        owner.callback(self.server_close)
        owner.callback(self.shutdown)

    def server_bind(self) -> None:
        """Unlike the base class, does not look up a host name."""
        socketserver.TCPServer.server_bind(self)
        self.address = f"127.0.0.1:{self.server_address[1]}"
