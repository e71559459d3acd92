# SPDX-License-Identifier: BSD-2-Clause
"""A deployment of fixture.streams, as the tests of this directory use it."""

from http.client import HTTPResponse, IncompleteRead
from typing import Any

from fixture import Client, Connection, Failure, Response, expect, read_events, same, wait_for
from fixture.streams import WebSocket

MB = 1 << 20


class Function:
    def __init__(self, client: Client, name: str, code: dict[str, Any], **fields: object) -> None:
        self.client, self.name, self.path = client, name, f"/fn/{name}"
        response = client.retry("PUT", f"/functions/{name}", code | fields)
        expect(response.status in (200, 201), f"the deployment of {name}: {response.text}")

    def get(self, route: str, /, **headers: str) -> Response:
        return self.client.send("GET", self.path + route, **headers)

    def post(self, route: str, body: Any, /, **headers: str) -> Response:
        return self.client.send("POST", self.path + route, body, **headers)

    def begin_upload(self, route: str, length: int, /, **headers: str) -> Connection:
        """Sends only the head of a request."""
        return self.client.connect().begin("POST", self.path + route, Content_Length=str(length),
                                           **headers)

    def open(self, route: str, client: Client | None = None, /, **headers: str) -> HTTPResponse:
        stream = (client or self.client).open("GET", self.path + route, **headers)
        if stream.status != 200:
            raise Failure(f"{self.path}{route}: {stream.status} {stream.read()!r}")
        return stream

    def events(self, query: str = "", client: Client | None = None) -> HTTPResponse:
        """An event stream whose first event has arrived."""
        stream = self.open(f"/events?{query}", client)
        same("the first event", {"data": "0"}, next(read_events(stream)))
        return stream

    def websocket(self, /, **headers: str) -> WebSocket:
        return WebSocket(self.client, self.path + "/ws", **headers)

    def instance(self) -> str:
        return self.client.ok("GET", self.path + "/").text

    def count(self, counter: str) -> int:
        return int(self.get(f"/count?of={counter}").text)

    def await_count(self, counter: str, value: int) -> None:
        wait_for(f"{counter} of {self.name}", lambda: self.count(counter), lambda n: n == value)

    def release(self, call: str) -> None:
        self.client.ok("GET", f"{self.path}/release?of={call}")

    def await_log(self, part: str) -> str:
        def read() -> str:
            lines = self.client.ok("GET", f"/functions/{self.name}/logs").json["lines"]
            return "\n".join(line["text"] for line in lines)

        return wait_for(f"'{part}' in the log of {self.name}", read, lambda log: part in log)

    def metric(self, name: str) -> float:
        return self.client.metrics()[f'jsl_function_{name}{{function="{self.name}"}}']


def expect_cut(stream: HTTPResponse) -> None:
    """Reads a response to its end, which a client must recognise as incomplete."""
    with stream:
        try:
            wait_for("the end of the stream", lambda: not stream.read1(MB), interval_s=0)
        except (IncompleteRead, ConnectionError):
            return
    expect(stream.length, "the response looks complete")


def expect_closed(websocket: WebSocket) -> None:
    with websocket:
        try:
            frame = websocket.receive()
        except ConnectionError:
            return
    raise Failure(f"the WebSocket has sent {frame!r} instead of closing")
