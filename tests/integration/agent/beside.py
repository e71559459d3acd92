# SPDX-License-Identifier: BSD-2-Clause
"""Sends the same calls to Rows.java in the JDK's server and in jsl, and compares the answers
and what the handler has seen.

beside.py HOST:PORT FUNCTION HOME CLASSES MANUAL
"""
import http.client
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

GATEWAY, FUNCTION, HOME, CLASSES, MANUAL = sys.argv[1:]
NO_ANSWER = ('no answer',)
ALIKE = [
    *[('GET', f'/send/{status}/{length}') for status, length in [
        (200, 3), (200, 0), (200, -1), (204, -1), (204, 3), (304, -1), (404, 3), (500, 0)]],
    ('HEAD', '/send/200/-1'), ('HEAD', '/send/200/3'), ('HEAD', '/send/200/0'),
    ('PATCH', '/request/a%20b/%C3%A4?x=1&y=%2F'), ('DELETE', '/request?'), ('GET', '/large'),
    *[('POST', '/' + row) for row in [
        'more', 'early', 'twice', 'read-only', 'crlf', 'headers', 'body', 'unread', 'context',
        'less', 'short', 'streams', 'chain', 'later', 'unclosed', 'silent', 'throws']]]
# the row of the manual, the call, and a part of what jsl gives
DIFFERENT = [
    ('server', '/server', "b'false'"),
    ('server', '/authenticator', 'UnsupportedOperationException'),
    ('addresses', '/ports', "b'0 0'"),
    ('framing', '/framing', '[[]]'),
    ('target', '//a/b', "b'//a/b'")]


def fetch(address: str, method: str, target: str) -> tuple[object, ...]:
    """The status, the handler's own headers and the body."""
    body = b'0123456789' if method == 'POST' else b''
    connection = http.client.HTTPConnection(address, timeout=120)
    connection.putrequest(method, target)
    for name, value in [('X-Row', 'one'), ('x-row', 'caf\xe9'),
                        ('Content-Length', f'{len(body)}')]:
        connection.putheader(name, value)
    connection.endheaders(body)
    try:
        answer = connection.getresponse()
        if answer.getheader('JSL-Error') == 'failed':
            return NO_ANSWER
        return (answer.status, answer.headers.get_all('X-Row'), answer.getheader('Content-Type'),
                answer.read())
    except (ConnectionError, http.client.IncompleteRead):
        return NO_ANSWER
    finally:
        connection.close()


def observe(address: str, prefix: str, method: str, target: str) -> object:
    """The answer, and the notes of the handler."""
    return fetch(address, method, prefix + target), fetch(address, 'GET', prefix + '/notes')


def compare(server: str) -> Iterator[str]:
    """Returns the complaints."""
    def both(method: str, target: str) -> tuple[object, object]:
        return (observe(server, '', method, target),
                observe(GATEWAY, '/fn/' + FUNCTION, method, target))

    for method, target in ALIKE:
        want, got = both(method, target)
        if got != want:
            yield f'{method} {target}:\n  the JDK: {want!s:.2000}\n  jsl:     {got!s:.2000}'
    for row, target, part in DIFFERENT:
        want, got = both('GET', target)
        if f'\n| {row} |' not in Path(MANUAL).read_text(encoding='utf-8'):
            yield f'{MANUAL} has no row {row}'
        if got == want or part not in str(got):
            yield f'{target} does not differ by {part}: {got!s:.500}'
    for address, prefix in [(server, ''), (GATEWAY, '/fn/' + FUNCTION)]:
        if fetch(address, 'GET', prefix + '/request?a|b')[0] != 400:
            yield f'{address} takes a target that is no URI'


def main() -> None:
    with subprocess.Popen([HOME + '/bin/java', '-cp', CLASSES, 'Rows$Server'],
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as java:
        assert java.stdout is not None
        try:
            complaints = list(compare(f'127.0.0.1:{int(java.stdout.readline())}'))
        finally:
            java.kill()
    if complaints:
        sys.exit('\n'.join(complaints))
    print(f'beside: with {HOME}, {len(ALIKE) + 1} calls are alike and {len(DIFFERENT)} differ')


main()
