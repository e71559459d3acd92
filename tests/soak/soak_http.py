# SPDX-License-Identifier: BSD-2-Clause
"""Requests to the soak's cluster. A request is repeated after a 503, and after a lost connection
to a node that the soak restarts. Any other unexpected answer ends the soak."""
import collections
import contextlib
import hashlib
import http.client
import json
import random
import sys
import time
from dataclasses import dataclass
from typing import Any, Iterator

from fixture import CONNECTION_ERRORS, WAIT_S, Connection, parse_metrics, read_events, same
from soak_cluster import GATEWAY, GATEWAYS, LASTING, Node, in_use, note, outages

counts: collections.Counter[str] = collections.Counter()


@dataclass
class Answer:
    """The body is parsed JSON, or text. An earlier try of a repeated request may have worked."""
    status: int
    headers: http.client.HTTPMessage
    body: Any
    repeated: bool


class Retry(Exception):
    """An answer that asks for another try."""


def tries(what: str, node: Node | None) -> Iterator[Node]:
    """The node for each try: this one, or any gateway, and mostly the lasting one."""
    end = time.monotonic() + WAIT_S
    while time.monotonic() < end:
        yield node or random.choice([GATEWAY, *GATEWAYS])
        time.sleep(0.2)
    sys.exit(f'FAILED: {what}: no answer for {WAIT_S} s')


@contextlib.contextmanager
def connection(node: Node) -> Iterator[Connection]:
    """A connection for one try. The errors that allow another try end the block only."""
    try:
        with contextlib.closing(node.client.connect()) as link:
            yield link
    except Retry as error:
        counts['repeated'] += 1
        note(f'    {node.name}: {error}')
    except ConnectionRefusedError:
        pass
    except CONNECTION_ERRORS as error:
        if node in LASTING or isinstance(error, TimeoutError):
            raise
        counts['repeated'] += 1


def send(link: Connection, request: str, body: Any,
         headers: dict[str, str]) -> http.client.HTTPResponse:
    """Send a request like "GET /jobs". In the names of headers, _ stands for -."""
    token = in_use['token']
    method, path = request.split()
    headers = {'Authorization': f'Bearer {token}'} | headers
    response = link.begin(method, path, body, **headers).getresponse()
    counts['requests'] += 1
    if response.status == 503 or (response.status == 401 and token != in_use['token']):
        raise Retry(f'{request}: {response.status} {response.read()!r}')
    return response


def exchange(request: str, statuses: tuple[int, ...], body: Any = None, node: Node | None = None,
             /, **headers: str) -> Answer:
    """The answer to a request, which must have one of these statuses."""
    for turn, target in enumerate(tries(request, node)):
        with connection(target) as link:
            response = send(link, request, body, headers)
            text = response.read().decode()
            if response.status not in statuses:
                sys.exit(f'FAILED: {request} at {target.name}: {response.status} {text[:2000]}')
            is_json = text and response.headers.get_content_type().endswith('json')
            answer = Answer(response.status, response.headers,
                            json.loads(text) if is_json else text, turn > 0)
            break
    return answer


def ask(request: str, body: Any = None, node: Node | None = None, /, **headers: str) -> Any:
    """The body of a successful answer."""
    return exchange(request, (200, 201, 202), body, node, **headers).body


def transfer(request: str, statuses: tuple[int, ...], body: bytes | None, **headers: str) -> Answer:
    """An exchange of bytes. A gateway cuts the connection if a fault ends a transfer midway."""
    for turn, gateway in enumerate(tries(request, None)):
        began = time.time()
        with connection(gateway) as link:
            try:
                response = send(link, request, body, headers)
                answer = Answer(response.status, response.headers, response.read(), turn > 0)
            except (ConnectionError, http.client.IncompleteRead) as error:
                if not outages.any_since(began):
                    raise
                raise Retry(f'{request}: {type(error).__name__}') from error
            break
    if answer.status not in statuses:
        sys.exit(f'FAILED: {request} at {gateway.name}: {answer.status} {answer.body[:2000]!r}')
    return answer


def has_file(sha256: str) -> bool:
    """False if the store lacks this file. Otherwise its bytes must have this hash."""
    answer = transfer(f'GET /files/{sha256}', (200, 404), None)
    if answer.status == 200:
        same('the hash of a download', sha256, hashlib.sha256(answer.body).hexdigest())
    return answer.status == 200


def delete(path: str) -> None:
    """Delete a job, function or key that must exist."""
    answer = exchange(f'DELETE {path}', (204, 404))
    if answer.status == 404 and not answer.repeated:
        sys.exit(f'FAILED: {path} is lost')
    exchange(f'GET {path}', (404,))


def events(job_id: str, hang_up_after: int) -> Iterator[tuple[str, Any]]:
    """The name and data of each event of a job. Each connection takes a few of them only."""
    request, headers = f'GET /jobs/{job_id}', {'Accept': 'text/event-stream'}
    for gateway in tries(f'events of {job_id}', None):
        with connection(gateway) as link, send(link, request, None, headers) as response:
            if response.status != 200:
                sys.exit(f'FAILED: events of {job_id}: {response.status} {response.read()!r}')
            for _, event in zip(range(hang_up_after), read_events(response)):
                headers['Last-Event-ID'] = event['id']
                yield event['event'], json.loads(event['data'])
                if event['event'] == 'end':
                    return


def metrics(node: Node) -> dict[str, int]:
    """The metrics of a node, without "jsl_" in their names."""
    samples = parse_metrics(ask('GET /metrics', None, node))
    return {name.removeprefix('jsl_'): int(value) for name, value in samples.items()}
