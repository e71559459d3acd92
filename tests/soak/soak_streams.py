# SPDX-License-Identifier: BSD-2-Clause
"""Streams in the soak: events, large bodies and WebSockets of a handler and a server (W19 to W21).

* Each byte arrives once and in order, also in a stream that is cut later.
* A stream that is cut never looks complete, and only a fault or its function cuts it.
* A WebSocket stays open through a rollout.
* When the clients have left, no node counts an open stream.
"""
import contextlib
import time
from http.client import HTTPMessage, HTTPResponse, IncompleteRead
from random import Random
from typing import Any, Callable

from fixture import Connection, Failure, expect, same
from fixture.streams import CLOSE, HANDLER, SERVER, WebSocket, checksum, pattern
from soak_cluster import GATEWAYS, PEERS, in_use, outages, wait_for
from soak_http import Retry, ask, connection, delete, metrics, send, tries
from soak_kind import Kind, Uses
from soak_uses import word

MB = 1 << 20
FUNCTIONS = {'stream-handler': HANDLER, 'stream-server': SERVER}
# Each worker has a part, so a worker that returns makes no instance a surplus (W20).
FIELDS: dict[str, Any] = {'max_instances': len(PEERS), 'concurrency': 16, 'max_body_mb': 16,
                          'limits': {'memory_mb': 64}}
CUTS = ConnectionError, IncompleteRead


def any_function(rng: Random) -> str:
    return f'/fn/{rng.choice(list(FUNCTIONS))}'


def event_bytes(count: int) -> bytes:
    return b''.join(b'data: %d\n\n' % i for i in range(count))


def check_lost(headers: HTTPMessage) -> None:
    """Before the response headers, a cut takes the form of an error."""
    if headers['JSL-Error'] == 'lost':
        raise ConnectionAbortedError('the worker is lost')


def open_stream(link: Connection, request: str, body: Any = None) -> HTTPResponse:
    response = send(link, request, body, {})
    check_lost(response.headers)
    if response.status != 200:
        raise Failure(f'{request}: {response.status} {response.read()!r}')
    return response


def read_exactly(response: HTTPResponse, wanted: bytes) -> None:
    """Check each piece when it arrives, because the stream may be cut afterwards."""
    offset = 0
    while offset < len(wanted):
        piece = response.read1(min(MB, len(wanted) - offset))
        if not piece and response.length:
            raise IncompleteRead(b'')
        expect(piece, f'a stream looks complete after {offset} of {len(wanted)} bytes')
        expect(wanted.startswith(piece, offset), f'a stream has {piece[:40]!r} at byte {offset}')
        offset += len(piece)


def fetch(link: Connection, request: str, wanted: bytes, body: Any = None) -> None:
    with open_stream(link, request, body) as response:
        read_exactly(response, wanted)
        same(f'the rest of {request}', b'', response.read())


def chat(link: Connection, rng: Random, pauses: int, pause: Callable[[], object]) -> None:
    """Exchange frames over a new WebSocket to the gateway of the link, around each pause."""
    token = in_use['token']
    with WebSocket(link.client.with_token(token), '/fn/stream-server/ws') as websocket:
        status = websocket.response.status
        if status == 503 or (status == 401 and token != in_use['token']):
            raise Retry(f'a handshake: {websocket.response}')
        check_lost(websocket.response.headers)
        for turn in range(pauses + 1):
            if turn:
                pause()
            data = rng.randbytes(rng.randrange(rng.choice([100, 200_000])))
            same('the echo of a frame', checksum(data), checksum(websocket.ask(data)))
        websocket.send(b'', CLOSE)
        same('the last frame', (CLOSE, b''), websocket.receive())


class Streams(Kind):
    """Each use repeats its stream until no fault cuts it."""

    def __init__(self) -> None:
        super().__init__('event streams', 'downloads', 'uploads', 'WebSockets',
                         'WebSockets through a rollout', 'late failures', 'abandoned streams')

    def uses(self) -> Uses:
        return {self.event_stream: 4, self.large_download: 2, self.large_upload: 2,
                self.websocket: 4, self.websocket_in_rollout: 1, self.late_failure: 1,
                self.abandoned_stream: 2}

    def begin(self) -> None:
        for name, code in FUNCTIONS.items():
            ask(f'PUT /functions/{name}', code | FIELDS)

    def settle(self) -> None:
        """The deletion comes last, because it would close a stream that has leaked."""
        for nodes, metric in ((PEERS, 'instance_streams'), (GATEWAYS, 'http_streams')):
            for node in nodes:
                wait_for(f'the end of all streams at {node.name}',
                         lambda: metrics(node)[metric] == 0)
        for name in FUNCTIONS:
            delete(f'/functions/{name}')

    def complete(self, event: str, stream: Callable[[Connection], None]) -> None:
        for gateway in tries(event, None):
            began = time.time()
            with connection(gateway) as link:
                link.connect()
                try:
                    stream(link)
                except CUTS as error:
                    expect(outages.any_since(began),
                           f'{event} at {gateway.name}: {error!r} without a fault')
                    self.counts['cut by a fault'] += 1
                    raise Retry(f'{event}: {error!r}') from error
                self.counts[event] += 1
                return

    def event_stream(self, rng: Random) -> None:
        count = rng.randrange(1, 100)
        request = f'GET {any_function(rng)}/events?count={count}'
        self.complete('event streams', lambda link: fetch(link, request, event_bytes(count)))

    def large_download(self, rng: Random) -> None:
        """A response that is too large for a buffer, with or without a Content-Length."""
        size = rng.randrange(7 * MB, 16 * MB)
        request = f'GET {any_function(rng)}/download?bytes={size}&length={rng.choice([size, -1])}'
        self.complete('downloads', lambda link: fetch(link, request, pattern(size)))

    def large_upload(self, rng: Random) -> None:
        """A request that is too large for a buffer, with or without a Content-Length."""
        data = rng.randbytes(rng.randrange(5 * MB, 16 * MB))
        body = data if rng.random() < 0.5 else [data[:MB], data[MB:]]
        request = f'POST {any_function(rng)}/upload'
        self.complete('uploads', lambda link: fetch(link, request, checksum(data).encode(), body))

    def websocket(self, rng: Random) -> None:
        self.complete('WebSockets',
                      lambda link: chat(link, rng, rng.randrange(25), lambda: time.sleep(0.2)))

    def websocket_in_rollout(self, rng: Random) -> None:
        def roll_out() -> None:
            ask('PATCH /functions/stream-server', {'args': [word(rng)]})
            time.sleep(rng.uniform(0, 5))  # often longer than drain-ms

        self.complete('WebSockets through a rollout', lambda link: chat(link, rng, 1, roll_out))

    def late_failure(self, rng: Random) -> None:
        """The function throws an exception in the middle of its response."""
        def stream(link: Connection) -> None:
            request = f'GET {any_function(rng)}/download?bytes={16 * MB}&end=throw'
            with open_stream(link, request) as response, contextlib.suppress(*CUTS):
                read_exactly(response, pattern(16 * MB + 1))

        self.complete('late failures', stream)

    def abandoned_stream(self, rng: Random) -> None:
        """A client stops reading an endless response, and then leaves."""
        def stream(link: Connection) -> None:
            route, start = rng.choice([('events', event_bytes(3)), ('download', pattern(MB))])
            with open_stream(link, f'GET {any_function(rng)}/{route}') as response:
                read_exactly(response, start)
                time.sleep(rng.uniform(0, 2))

        self.complete('abandoned streams', stream)
