# SPDX-License-Identifier: BSD-2-Clause
"""Runs jsl-client against a gateway that gives a fixed list of answers, one per connection."""

import contextlib
import http.client
import json
import os
import pty
import signal
import socket
import subprocess
import threading
from dataclasses import dataclass
from typing import Any, Iterator, Sequence

CLIENT = os.path.abspath(os.path.join(os.environ["JSL_BIN"], "jsl-client"))
ENV = {**os.environ, "JSL_TOKEN_FILE": "", "JSL_TOKEN": "", "JSL_CONFIG_DIR": "/dev/null",
       "no_proxy": "*"}
WAIT_S = 120
LOST = b""  # the gateway reads the request and closes the connection


def answer(body: object, status: int = 200, *headers: str) -> bytes:
    data = body if isinstance(body, bytes) else json.dumps(body).encode()
    head = [f"HTTP/1.1 {status} X", f"Content-Length: {len(data)}", *headers, "", ""]
    return "\r\n".join(head).encode() + data


def problem(status: int, code: str, detail: str, **more: object) -> bytes:
    return answer({"status": status, "code": code, "detail": detail, **more}, status)


NO_FUNCTION = problem(404, "not_found", "there is no such function")


def stream(*events: tuple[str, object], first_id: int = 1) -> bytes:
    text = "".join(f"id: {n}\nevent: {name}\ndata: {json.dumps(data)}\n\n"
                   for n, (name, data) in enumerate(events, first_id))
    return b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n" + text.encode()


@dataclass
class Request:
    line: str
    headers: http.client.HTTPMessage
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


@dataclass
class Run:
    out: bytes
    err: str
    requests: list[Request]

    def column(self, n: int) -> list[str]:
        return [line.split()[n] for line in self.out.decode().splitlines()]


def read_request(connection: socket.socket) -> Request:
    with connection.makefile("rb") as file:
        line = file.readline().decode().removesuffix(" HTTP/1.1\r\n")
        headers = http.client.parse_headers(file)
        if headers["Expect"] == "100-continue":
            connection.sendall(b"HTTP/1.1 100 Continue\r\n\r\n")
        return Request(line, headers, file.read(int(headers.get("Content-Length", 0))))


def accept_request(listener: socket.socket, stored: bytes | None = None,
                   volume: bytes | None = NO_FUNCTION) -> tuple[socket.socket, Request]:
    """Waits for the next request, and responds to optional queries in the meantime.

    These are the polls of a rollout, which depend on timing, and the queries for the stored
    function and for volumes, if there is a response for them.
    """
    while True:
        connection = listener.accept()[0]
        request = read_request(connection)
        response = answer({"rollout": None}) if "/rollout?" in request.line else stored
        if request.line.startswith("GET /volumes"):
            response = volume
        if response is None or not request.line.startswith(("GET /functions/", "GET /volumes")):
            return connection, request
        with connection, contextlib.suppress(ConnectionError):
            connection.sendall(response)


def serve(listener: socket.socket, answers: Sequence[bytes], requests: list[Request],
          stored: bytes | None, volume: bytes | None) -> None:
    with contextlib.suppress(OSError):  # the listener is shut down
        for data in [*answers, problem(400, "test", "one request too many")]:
            connection, request = accept_request(listener, stored, volume)
            with connection:
                requests.append(request)
                connection.sendall(data)


def read_screen(screen: int) -> bytes:
    """Returns all output of a terminal whose other end is closed, and closes it."""
    output = b""
    with contextlib.suppress(OSError):
        while data := os.read(screen, 4096):
            output += data
    os.close(screen)
    return output


def execute(argv: list[str], stdin: bytes, terminal: bool) -> subprocess.CompletedProcess[bytes]:
    if not terminal:
        return subprocess.run(argv, input=stdin, capture_output=True, env=ENV, timeout=WAIT_S)
    screen, tty = pty.openpty()
    os.write(screen, stdin)
    done = subprocess.run(argv, stdin=tty, stdout=tty, stderr=tty, env=ENV, timeout=WAIT_S)
    os.close(tty)
    done.stdout, done.stderr = read_screen(screen), b""
    return done


def client(words: str, *answers: bytes, code: int = 0, stdin: bytes = b"",
           terminal: bool = False, stored: bytes = NO_FUNCTION,
           volume: bytes | None = NO_FUNCTION) -> Run:
    """Checks the exit code, and that the client sends one request for each answer.

    Commands other than volume get the response `volume` to their queries about volumes.
    """
    requests: list[Request] = []
    with socket.create_server(("127.0.0.1", 0)) as listener:
        args = (listener, answers, requests, stored if words.startswith("deploy") else None,
                None if words.startswith("volume") else volume)
        thread = threading.Thread(target=serve, args=args, daemon=True)
        thread.start()
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        done = execute([CLIENT, "-g", url, *words.split(" ")], stdin, terminal)
        listener.shutdown(socket.SHUT_RDWR)
        thread.join()
    assert b"Sanitizer" not in done.stdout + done.stderr, done
    assert (done.returncode, len(requests)) == (code, len(answers)), (done, requests)
    return Run(done.stdout, done.stderr.decode(errors="replace"), requests)


@contextlib.contextmanager
def launched(words: str, listener: socket.socket,
             output: int = subprocess.PIPE) -> Iterator[subprocess.Popen[bytes]]:
    """Starts the client, for a test that plays the gateway step by step."""
    url = f"http://127.0.0.1:{listener.getsockname()[1]}"
    listener.settimeout(WAIT_S)
    with subprocess.Popen([CLIENT, "-g", url, *words.split(" ")], env=ENV, stdin=subprocess.DEVNULL,
                          stdout=output, stderr=output,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as child:
        watchdog = threading.Timer(WAIT_S, child.kill)
        watchdog.start()
        try:
            yield child
        finally:
            watchdog.cancel()
            child.kill()
