# SPDX-License-Identifier: BSD-2-Clause
"""The agent's side of servers (W13), with Scripted.java. See frames.py for the arguments. A call
that is never answered ends the test by its timeout.
"""
import random
from pathlib import Path

import frames as f
from frames import same
from handlers import BODY_MAX, NO_ANSWER, THREW, TOO_LONG, Instance

OK = b'HTTP/1.1 200 OK\r\n'
CHUNKED = OK + b'Transfer-Encoding: chunked\r\n\r\n'
# what the server sends; the status, headers and body of the call; whether the connection is kept
ANSWERS = [
    (OK + b'A:  b c \r\nA:\r\ncontent-length: 2\r\n\r\nhi',
     200, b'A|b c|A||content-length|2|', b'hi', True),
    (b'HTTP/1.1 404\nContent-Length:1\n\n!', 404, b'Content-Length|1|', b'!', True),
    (CHUNKED + b'2;a=b\r\nhi\r\nA \r\n0123456789\r\n0\r\nLate: 1\r\n\r\n',
     200, b'', b'hi0123456789', True),
    (b'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nLink: a\r\n\r\nHTTP/1.1 204 No\r\n\r\n',
     204, b'', b'', True),
    (b'HTTP/1.1 304 Same\r\nContent-Length: 9\r\n\r\n', 304, b'Content-Length|9|', b'', True),
    (b'HTTP/1.1 204 No\r\nConnection: a , CLOSE\r\n\r\n',
     204, b'Connection|a , CLOSE|', b'', False),
    (b'HTTP/1.0 204 No\r\n\r\n', 204, b'', b'', False),
    (b'HTTP/1.1 204 No\r\n\r\nHTTP/1.1 500 Unasked\r\n\r\n', 204, b'', b'', False),
]
ITS = "The server's answer "
TOO_MUCH = 'The body of the answer exceeds 6144 KB'
# what the server sends before it closes the connection, and the failure of the call
DEFECTS = [
    (b'', NO_ANSWER, 'The server closed the connection without an answer'),
    (CHUNKED + b'1\r\na\r\n', NO_ANSWER,
     'The server closed the connection in the middle of its answer'),
    (b'220 ready\r\n', NO_ANSWER,
     ITS + 'is not HTTP/1.1. The server must serve plain HTTP, without TLS'),
    (b'HTTP/1.1 101 Yes\r\n\r\n', NO_ANSWER,
     ITS + 'switches the protocol, which a function cannot do'),
    (OK + b'A: b\r\n c: d\r\n', NO_ANSWER, ITS + 'has a malformed header'),
    (OK + b'A: b\0c\r\n', NO_ANSWER, ITS + 'has a malformed header'),
    (OK + b'Content-Length: 1\r\nContent-Length: 2\r\n', NO_ANSWER,
     ITS + 'has an invalid Content-Length'),
    (OK + b'Transfer-Encoding: gzip\r\n', NO_ANSWER,
     ITS + 'has a Transfer-Encoding other than chunked'),
    (CHUNKED + b'-1\r\n', NO_ANSWER, ITS + 'has a chunk without a valid size'),
    (CHUNKED + b'1\r\nab\r\n', NO_ANSWER, ITS + 'has a chunk that is longer than its size'),
    (OK + b'Content-Length: %d\r\n\r\n' % (BODY_MAX + 1), TOO_LONG, TOO_MUCH),
    (CHUNKED + b'100000000000000001\r\n', TOO_LONG, TOO_MUCH),
    (OK + b'\r\n' + bytes(BODY_MAX + 1), TOO_LONG, TOO_MUCH),
    (OK + b'A: b\r\n' * 20000, TOO_LONG, 'The headers of the answer exceed 64 KB'),
]
# the server's Location, and the client's
REDIRECTS = [
    ('/in?a', '/fn/shop/in?a'), ('http://Host:1/in', 'https://host:1/fn/shop/in'),
    ('https://host:1/fn/shop/in', ''), ('/fn/other/', ''), ('in', ''), ('//elsewhere/in', ''),
    ('http://host:12/in', '')]


class Server(Instance):
    """An instance of Scripted."""
    HEAP = '-Xmx256m'  # for the copies of large bodies in both the agent and the server

    def __init__(self, classes: str, how: str = '', concurrency: int = 1,
                 more: tuple[f.Field, ...] = ()) -> None:
        super().__init__(classes, concurrency, None, more=(
            (f.PORT, f.u32(0)), (f.MAIN, b'Scripted'), (f.ARG, how.encode()), *more,
            (f.WALL_MS, f.u32(600_000)), (f.FUNCTION_NAME, b'shop'), (f.FUNCTION_VERSION, b'7')))
        self.port = self.await_frame(f.AWAITS).number(f.PORT)


def check_requests(java: Server) -> None:
    for name in ('PORT', 'SERVER_PORT', 'QUARKUS_HTTP_PORT', 'MICRONAUT_SERVER_PORT'):
        same(name, str(java.port), java.body('/variable?' + name))
    same('its names', ['shop', 'shop-7'],
         [java.body('/variable?' + name) for name in ('K_SERVICE', 'K_REVISION')])
    same('a bare request', 'POST /a?b=%20 HTTP/1.1\r\nHost: localhost\r\n\r\n',
         java.body('/a?b=%20'))
    same('the framing', 'POST / HTTP/1.1\r\nhost: h\r\nA: \r\nContent-Length: 2\r\n\r\nhi',
         java.body('/', (f.BODY, b'hi'), (f.HEADERS, b'host|h|Content-Length|9|A||'
                                          b'Transfer-Encoding|chunked|'.replace(b'|', b'\0'))))
    java.fails('/a\r\nb', NO_ANSWER,
               'The request has a line break in its method, its target or a header')
    for size in (1, 4096, 4097, BODY_MAX):
        body = random.randbytes(size)
        same(f'an echo of {size} bytes', body, java.call('/stream', (f.BODY, body)).one(f.BODY))
    same('an answer before the body', 'early', java.body('/early', (f.BODY, bytes(BODY_MAX))))


def check_answers(java: Server) -> None:
    for raw, code, headers, body, is_kept in ANSWERS:
        for _ in range(20):  # a pause of a second also ends a connection
            before = java.body('/connection')
            got = java.call('/raw', (f.BODY, raw))
            same(repr(raw), (code, headers, body),
                 (got.number(f.CODE), got.one(f.HEADERS).replace(b'\0', b'|'), got.one(f.BODY)))
            was_kept = java.body('/connection') == before
            if was_kept or not is_kept:
                break
        same(f'the connection after {raw!r}', is_kept, was_kept)
    before = java.body('/connection')
    same('HEAD', '', java.body('/raw', (f.METHOD, b'HEAD'),
                               (f.BODY, OK + b'Content-Length: 9\r\n\r\n')))
    same('the connection after HEAD', False, java.body('/connection') == before)
    same('a body up to the close', 'all', java.body('/raw-close', (f.BODY, OK + b'\r\nall')))
    for raw, outcome, message in DEFECTS:
        java.fails('/raw-close', outcome, message, (f.BODY, raw))


def check_redirects(java: Server) -> None:
    headers = '\0'.join(['Host', 'host:1', 'X-Forwarded-Proto', 'https',
                         'X-Forwarded-Prefix', '/fn/shop', ''])
    for location, want in REDIRECTS:
        got = java.call('/raw', (f.HEADERS, headers.encode()),
                        (f.BODY, f'HTTP/1.1 204 No\r\nlocation: {location}\r\n\r\n'.encode()))
        same(location, f'location\0{want or location}\0', got.text(f.HEADERS))


def check_each_call_runs_once(java: Server) -> None:
    for path in ('/cross', '/cross-half'):
        before = int(java.body('/requests'))
        java.body(path)
        same(f'the requests after {path}', before + 2, int(java.body('/requests')))
    before = int(java.body('/requests'))
    java.fails('/raw-close', NO_ANSWER, 'The server closed the connection without an answer')
    same('the requests after one without an answer', before + 2, int(java.body('/requests')))
    same('the requests of a server that closes without notice', list(range(3, 203)),
         sorted(int(java.end(n).text(f.BODY)) - before for n in java.begin(*200 * ['/last'])))


def check_idle_connections_end(java: Server) -> None:
    java.log.clear()
    java.body('/wait')
    same('an idle connection', 'read -1',
         java.log[0][2] if java.log else java.await_frame(f.LOG).text(f.TEXT))


def check_no_connection_spans_a_sleep(java: Server) -> None:
    before = int(java.body('/connection'))
    java.send(f.encode(f.PREPARE, [(f.ID, f.u32(7))]))
    same('the response to PREPARE', 7, java.await_frame(f.PREPARED).number(f.ID))
    same('the next connection', before + 1, int(java.body('/connection')))


def check_a_sleep_fails_no_health_check(classes: str) -> None:
    with Server(classes, more=((f.PROBE_TARGET, b'/unsteady'),)) as java:
        java.send(f.encode(f.PREPARE, [(f.ID, f.u32(1))]))
        java.await_frame(f.PREPARED)
        same('the first health check', 200, java.await_frame(f.PROBED).number(f.PROBE))


def check_ends(classes: str) -> None:
    with Server(classes) as java:
        java.body('/deaf')
        java.fails('/', NO_ANSWER, f'The server no longer listens on port {java.port}')
        same('it asks for a new instance', True, java.is_damaged)
        java.stdin.close()
        same('its shutdown hook', 'hook', java.await_frame(f.LOG).text(f.TEXT))
        same('its exit code', 0, java.java.wait())
    with Server(classes, 'elsewhere') as java:
        both = {frame.kind: frame for frame in (java.read(), java.read())}
        same('the other port', both[f.LOG].text(f.TEXT),
             f'port {both[f.AWAITS].number(f.OTHER_PORT)}')
    with Server(classes, 'throws') as java:
        ended = java.await_frame(f.ENDED)
        same('a failed start', (THREW, 'java.lang.IllegalStateException: no database'),
             (ended.number(f.OUTCOME), ended.text(f.MESSAGE)))
    with Server(classes, 'returns') as java:
        same('the exit code without a thread', 0, java.java.wait())


def main() -> None:
    with f.compiler() as javac:
        source = Path(__file__).with_name('Scripted.java').read_bytes()
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, source)]))
        compiled = javac.await_frame(f.COMPILED)
    with f.class_files(compiled) as classes:
        with Server(classes, concurrency=8) as java:
            check_requests(java)
            check_answers(java)
            check_redirects(java)
            check_each_call_runs_once(java)
            check_idle_connections_end(java)
            check_no_connection_spans_a_sleep(java)
        check_a_sleep_fails_no_health_check(classes)
        check_ends(classes)
    print(f'servers: all right with {f.HOME}')


main()
