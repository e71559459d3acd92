# SPDX-License-Identifier: BSD-2-Clause
"""The agent's side of a server's streams (W13). The test plays both the runner and the server, so
it controls the order of all events. See frames.py for the arguments.
"""
import os
import random
import socket
from concurrent.futures import ThreadPoolExecutor

import frames as f
from flows import BOUNDED, FLUSH, FOLLOWS, HANDSHAKE, MAY_STREAM, PLENTY, Call, Flows, compiled
from frames import same
from handlers import BODY_MAX

OK = b'HTTP/1.1 200 OK\r\n'
CHUNKED = OK + b'Transfer-Encoding: chunked\r\n\r\n'
EVENTS = OK + b'content-type: Text/Event-Stream ;a=b\r\nTransfer-Encoding: chunked\r\n\r\n'
SWITCH = b'HTTP/1.1 101 Yes\r\nUpgrade: WebSocket\r\n\r\n'
CUT = 'The server closed the connection in the middle of its answer'
LARGE = random.Random(1).randbytes(BODY_MAX + 300_000)
BACKGROUND = ThreadPoolExecutor(1)


def sized(length: int) -> bytes:
    return OK + b'Content-Length: %d\r\n\r\n' % length


def chunks(data: bytes) -> bytes:
    parts = (data[at:at + 8000] for at in range(0, len(data), 8000))
    return b''.join(b'%x\r\n%s\r\n' % (len(part), part) for part in parts) + b'0\r\n\r\n'


class Peer:
    """The server's end of a connection, after the head of its first request."""

    def __init__(self, listener: socket.socket) -> None:
        self.socket = listener.accept()[0]
        self.socket.settimeout(60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile('rb')
        self.send = self.socket.sendall
        self.head = self.read_head()

    def read_head(self) -> bytes:
        head = b''
        while (line := self.input.readline()).strip():
            head += line
        return head

    def read_chunks(self) -> bytes:
        body = bytearray()
        while True:
            size = int(self.input.readline(), 16)
            body += self.input.read(size)
            same('the end of a chunk', b'\r\n', self.input.read(2))
            if size == 0:
                return bytes(body)

    def close(self) -> None:
        self.input.close()
        self.socket.close()


class Server(Flows):
    """An instance with one place. The test listens on its port."""

    def __init__(self, classes: str, wall_ms: int = 600_000) -> None:
        super().__init__(classes, (f.PORT, f.u32(0)), (f.MAIN, b'Bystander'),
                         (f.WALL_MS, f.u32(wall_ms)))
        port = self.await_frame(f.AWAITS).number(f.PORT)
        self.listener = socket.create_server(('127.0.0.1', port))
        Peer(self.listener).close()  # the agent's test of the port

    def open(self, flags: int, headers: str = '') -> tuple[Call, Peer]:
        """Begin a call. The previous connection must be busy or closed."""
        return Call(self, flags, headers=headers), Peer(self.listener)

    def tunnel(self) -> tuple[Call, Peer]:
        call, peer = self.open(HANDSHAKE)
        peer.send(SWITCH + b'hello')
        same('the head of a tunnel', (101, 'Upgrade|WebSocket|', False), call.head())
        same('the bytes behind the head', b'hello', call.read(5))
        call.send(f.DETACH)
        return call, peer


def check_buffered(java: Server) -> None:
    most = LARGE[:BODY_MAX]
    for flags, raw, body in [(MAY_STREAM, CHUNKED + chunks(most), most),
                             (MAY_STREAM, sized(BODY_MAX) + most, most),
                             (0, EVENTS + chunks(b'one'), b'one'),
                             (FLUSH, CHUNKED + chunks(b'one'), b'one')]:
        call, peer = java.open(flags)
        peer.send(raw)
        same(f'the body of {raw[:60]!r}', body, call.answer())
        peer.close()
    call, peer = java.open(MAY_STREAM | BOUNDED)
    peer.send(sized(BODY_MAX + 1))
    same('without hosting', 'The body of the answer exceeds 6144 KB', call.failure())


def check_large(java: Server) -> None:
    call, peer = java.open(MAY_STREAM)
    peer.send(OK + 2 * b'content-length: 5000000000\r\n' + b'\r\n')
    same('the head before the body', (200, 'Content-Length|5000000000|', False), call.head())
    call.send(f.CANCEL)
    call.failure()
    same('the connection of a client that has left', b'', peer.input.read())
    for raw in (sized(len(LARGE)) + LARGE, CHUNKED + chunks(LARGE), OK + b'\r\n' + LARGE):
        call, peer = java.open(MAY_STREAM)
        BACKGROUND.submit(peer.send, raw)
        BACKGROUND.submit(peer.close)
        same(f'the body of {raw[:40]!r}', LARGE, call.whole())


def check_slow_clients_leave_heap(java: Server) -> None:
    """Two backlogs of 6 MiB exceed their share of the heap, so a third response streams early."""
    stalled = []
    for size in (BODY_MAX + 1, BODY_MAX + 1, 100_000):
        call, peer = java.open(MAY_STREAM)
        peer.send(OK + b'\r\n' + LARGE[:size])
        peer.close()
        call.head()
        call.send(f.DETACH)
        stalled.append((call, size))
    for call, size in stalled:
        same('a delayed body', LARGE[:size], call.whole())


def check_events_and_places(java: Server) -> None:
    call, peer = java.open(MAY_STREAM)
    peer.send(EVENTS)
    same('an event stream is endless', True, call.head()[2])
    late = Call(java, FOLLOWS, more=((f.START_BY, bytes(8)),))
    cancelled, page = Call(java, FOLLOWS), Call(java, 0, '/page')
    peer.send(b'3\r\none\r\n')
    same('an event whose credit is behind waiting calls', b'one', call.read(3))
    cancelled.send(f.CANCEL)
    cancelled.failure()
    same('a call without a place', None, late.last)
    call.send(f.DETACH)
    late.expect(f.SKIPPED)
    same('the credit of calls that never ran', (0, 0), (late.credit, cancelled.credit))
    other = Peer(java.listener)
    other.send(OK + b'\r\n' + other.head[:10])
    other.close()
    same('a page beside the stream', b'POST /page', page.answer())
    peer.send(chunks(b'two'))
    same('all events', b'onetwo', call.whole())
    peer.close()


def check_broken_responses(java: Server) -> None:
    for first, rest, message in [
            (sized(5) + b'ab', b'c', CUT), (CHUNKED + b'2\r\nab\r\n', b'', CUT),
            (sized(5) + b'ab', b'cdef', "The server's answer is longer than its Content-Length")]:
        call, peer = java.open(FLUSH)
        peer.send(first)
        same('the flushed bytes', b'ab', call.read(2))
        peer.send(rest)
        peer.close()
        call.grant(3)
        same(repr(first + rest), (message, True), (call.failure(), len(call.body) < 5))


def fill(call: Call) -> bytes:
    """Upload to a server that does not read, until the credit ends. Returns the bytes."""
    sent = bytearray()
    call.java.until(lambda: call.credit)
    while call.credit:
        part = random.randbytes(call.credit)
        call.write(part)
        sent += part
        call.java.sync()
    return bytes(sent)


def check_uploads(java: Server) -> None:
    call, peer = java.open(FOLLOWS, f'content-length|{len(LARGE)}|')
    same('its framing', True, peer.head.endswith(b'Content-Length: %d\r\n' % len(LARGE)))
    got = BACKGROUND.submit(peer.input.read, len(LARGE))
    call.write(LARGE)
    same('an upload', LARGE, got.result())
    peer.send(sized(0))
    call.answer()
    peer.close()
    call, peer = java.open(FOLLOWS | FLUSH)
    same('its framing', True, peer.head.endswith(b'Transfer-Encoding: chunked\r\n'))
    sent = fill(call)
    peer.send(sized(4) + b'ab')
    same('a response during a stalled upload', b'ab', call.read(2))
    got = BACKGROUND.submit(peer.read_chunks)
    call.write(LARGE)
    call.send(f.END)
    same('a chunked upload', sent + LARGE, got.result())
    peer.send(b'cd')
    same('its response', b'abcd', call.whole())
    peer.close()


def check_unfinished_uploads(java: Server) -> None:
    call, peer = java.open(FOLLOWS)
    call.write(b'ab')
    java.sync()
    peer.send(sized(2) + b'no')
    same('a response before the end of the upload', b'no', call.answer())
    call = Call(java, 0)
    same('the rest of its connection', b'2\r\nab\r\n', peer.input.read())
    Peer(java.listener).close()
    call.failure()
    for headers, kind, data, want in [
            ('', f.CANCEL, b'', b'2\r\nab\r\n'), ('Content-Length|3|', f.END, b'', b'ab'),
            ('Content-Length|3|', f.DATA, b'cGET / HTTP/1.1', b'ab')]:
        call, peer = java.open(FOLLOWS, headers)
        call.write(b'ab')
        call.send(kind, *([(f.BODY, data)] if data else []))
        call.failure()
        same(f'what the server gets before the frame {kind}', want, peer.input.read())


def is_reused(java: Server) -> bool:
    call, peer = java.open(FOLLOWS | FLUSH)
    call.write(b'up')
    call.send(f.END)
    peer.read_chunks()
    peer.send(CHUNKED)
    call.head()
    peer.send(chunks(b'down'))
    call.whole()
    call = Call(java, 0)
    is_kept = bool(peer.read_head())
    peer = peer if is_kept else Peer(java.listener)
    peer.send(sized(0))
    call.answer()
    peer.close()
    return is_kept


def check_tunnels(java: Server) -> None:
    call, peer = java.tunnel()
    same('a handshake', True, peer.head.endswith(b'Upgrade: websocket\r\nConnection: Upgrade\r\n'))
    sent = fill(call)
    call.send(f.END)
    same("the client's half", sent, peer.input.read())
    peer.send(b' again')
    peer.close()
    same("the server's half afterwards", b'hello again', call.whole())
    call, peer = java.tunnel()
    call.grant(PLENTY)
    peer.socket.shutdown(socket.SHUT_WR)
    call.expect(f.END)
    sent = fill(call)
    same('a half-closed tunnel', None, call.last)
    call.send(f.END)
    same("the client's half afterwards", sent, peer.input.read())
    call.expect(f.FINISHED)
    call, peer = java.tunnel()
    peer.close()
    call.write(LARGE)
    call.expect(f.STOP)
    same('a tunnel whose server has left', b'hello', call.whole())


def check_refused_upgrades(java: Server) -> None:
    call, peer = java.open(HANDSHAKE | FLUSH)
    peer.send(OK + b'Upgrade: websocket\r\nContent-Length: 2\r\n\r\n')
    call.head()
    peer.send(b'no')
    same('a refusal', (b'no', 0, b''), (call.whole(), call.credit, peer.input.read()))
    for flags, raw in [(HANDSHAKE, SWITCH.replace(b'WebSocket', b'h2c')), (FLUSH, SWITCH)]:
        call, peer = java.open(flags)
        peer.send(raw)
        call.failure()
        same(repr(raw), ([f.FAILED], 0), (list(call.frames), call.credit))


def check_tunnels_need_no_threads(java: Server) -> None:
    tasks = f'/proc/{java.java.pid}/task'
    before = len(os.listdir(tasks))
    tunnels = [java.tunnel() for _ in range(200)]
    same('few new threads', True, len(os.listdir(tasks)) < before + 20)
    for call, peer in tunnels:
        call.write(b'%d' % call.id)
        call.send(f.CANCEL)
        same('a message', b'%d' % call.id, peer.input.read())


def check_streams_outlast_wall_time(java: Server) -> None:
    upload, reader = java.open(FOLLOWS)
    upload.send(f.DETACH)
    while True:  # a busy machine may be too slow for the head
        call, peer = java.open(FLUSH)
        peer.send(CHUNKED)
        java.until(lambda: call.frames)
        if not call.last:
            break
    call.send(f.DETACH)
    Call(java, MAY_STREAM).failure()
    peer.send(chunks(b'late'))
    reader.send(sized(4) + b'late')
    same('streams that are older than a call that has timed out', (b'late', b'late'),
         (call.whole(), upload.answer()))


def main() -> None:
    with compiled('Bystander.java') as classes:
        with Server(classes) as java:
            check_large(java)
            check_slow_clients_leave_heap(java)
            check_buffered(java)
            check_events_and_places(java)
            check_broken_responses(java)
            check_uploads(java)
            check_unfinished_uploads(java)
            # A pause of a second also ends a connection.
            same('reuse after both streams', True, any(is_reused(java) for _ in range(20)))
            check_tunnels(java)
            check_refused_upgrades(java)
            check_tunnels_need_no_threads(java)
        with Server(classes, 200) as java:
            check_streams_outlast_wall_time(java)
    print(f'streams of servers: all right with {f.HOME}')


if __name__ == '__main__':
    main()
