# SPDX-License-Identifier: BSD-2-Clause
"""The client of jobs_kills.sh, jobs_live.sh and jobs_retries.sh. It repeats a request at the next
gateway after a lost connection or a 503. Any other error ends it.

    jobs_client.py HOST:PORT,... COMMAND ARG...

Each command is a function below.
"""
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import sys
import time
from typing import Any, Iterator

from fixture import CONNECTION_ERRORS, WAIT_S, Client, read_events, same, wait_for

GATEWAYS: list[str] = []
# The last word differs between two runs of a job, so a result that was replaced shows.
SOURCE = '''public class Square { public static void main(String[] args) throws Exception {
    long n = Long.parseLong(args[0]);
    Thread.sleep(Long.parseLong(args[1]));
    System.out.print(n * n + " " + System.nanoTime());
} }'''


@contextlib.contextmanager
def answer_of(turn: int, path: str, headers: dict[str, str],
              body: bytes | None = None) -> Iterator[http.client.HTTPResponse]:
    """One request to the gateway whose turn it is."""
    with contextlib.closing(Client(GATEWAYS[turn % len(GATEWAYS)]).connect()) as link:
        answer = link.begin('POST' if body else 'GET', path, body, **headers).getresponse()
        if answer.status == 503:
            raise ConnectionError(answer.read())
        if answer.status not in (200, 202):
            sys.exit(f'FAILED: {path}: {answer.status} {answer.read()!r}')
        yield answer


def ask(path: str, headers: dict[str, str], body: bytes | None = None) -> Any:
    """The JSON answer of any gateway."""
    def attempt() -> Any:
        try:
            with answer_of(next(turns), path, headers, body) as answer:
                return json.load(answer)
        except CONNECTION_ERRORS as error:
            return error

    turns = itertools.count(random.randrange(len(GATEWAYS)))
    return wait_for(path, attempt, lambda result: not isinstance(result, Exception))


def post(seed: str, number: int) -> Any:
    """Submit a job, or get it again."""
    pause_ms = random.Random(f'{seed} {number}').randrange(300)
    request = {'source': SOURCE, 'args': [str(number), str(pause_ms)]}
    return ask('/jobs', {'Idempotency-Key': f'job-{number}'}, json.dumps(request).encode())


def submit(seed: str, first: str, end: str) -> None:
    """Submit these jobs side by side, and print the number and id of each."""
    numbers = range(int(first), int(end))
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        for number, job in zip(numbers, pool.map(post, itertools.repeat(seed), numbers)):
            print(number, job['id'])


def follow(count: str) -> None:
    """Print the id and the output of each job that ends."""
    mark, left = 0, int(count)
    while left > 0:
        page = ask(f'/jobs?since={mark}', {'Prefer': 'wait=10'})
        for job in page['jobs']:
            print(job['id'], ask(f'/jobs/{job["id"]}', {})['stdout'])
        mark, left = page['next'], left - len(page['jobs'])


def listed(cursor: str, query: str) -> Iterator[str]:
    """The ids on all pages of a list."""
    while (page := ask(f'/jobs?limit=70{query}', {}))['jobs']:
        yield from (job['id'] for job in page['jobs'])
        if page['next'] is None:
            break
        query = f'&{cursor}={page["next"]}'


def verify(seed: str, submit_file: str, follow_file: str) -> None:
    """Compare what submit and follow have printed with each other and with the store."""
    accepted, ended = ([line.split(' ', 1) for line in pathlib.Path(name).read_text().splitlines()]
                       for name in (submit_file, follow_file))
    ids, order, outputs = sorted(i for _, i in accepted), [i for i, _ in ended], dict(ended)
    same('the jobs that ended', ids, sorted(order))
    same('the stored jobs', ids, sorted(listed('before', '')))
    same('the order of the ends', order, list(listed('since', '&since=0')))
    again = 0
    for number, job_id in accepted:
        job = post(seed, int(number))
        same(f'job {number}', (job_id, 'ok', outputs[job_id]),
             (job['id'], job['status'], job['stdout']))
        same(f'the square of {number}', int(number) ** 2, int(job['stdout'].split()[0]))
        again += job['attempts'] > 1
    print(f'{len(ids)} jobs ended once, with their own results; {again} needed another attempt')


def events(job_id: str) -> Iterator[tuple[str, Any]]:
    """The name and data of each event of a job, across lost connections."""
    headers, heard = {'Accept': 'text/event-stream'}, time.monotonic()
    for turn in itertools.count():
        with contextlib.suppress(*CONNECTION_ERRORS), \
                answer_of(turn, f'/jobs/{job_id}', headers) as answer:
            print('connected')
            for event in read_events(answer):
                headers['Last-Event-ID'], heard = event['id'], time.monotonic()
                yield event['event'], json.loads(event['data'])
        if time.monotonic() > heard + WAIT_S:
            sys.exit(f'FAILED: no event for {WAIT_S} s')
        time.sleep(0.05)


def watch(request: str, prefix: str) -> None:
    """Submit a job. Write its output to PREFIX.stdout and PREFIX.stderr, and print the rest."""
    files = {name: pathlib.Path(f'{prefix}.{name}') for name in ('stdout', 'stderr')}
    job, started = ask('/jobs', {'Idempotency-Key': prefix}, os.fsencode(request)), None
    for name, data in events(job['id']):
        if name == 'job' and data['started'] not in (None, started):
            started = data['started']
            for path in files.values():
                path.write_bytes(b'')
            print('started', data['worker'])
        elif name in files:
            with files[name].open('ab') as file:
                file.write(data.encode())
        elif name == 'case':
            print('case', data['index'], data['status'])
        elif name == 'end':
            print('end', data['status'])
            for stream, path in files.items():
                same(f'{stream} in the result', path.read_bytes().decode(), data[stream] or '')
            return


def history(job_id: str) -> None:
    """Print the name and the data of each event that shows the job, as a line of JSON."""
    for name, data in events(job_id):
        if name in ('job', 'end'):
            print(json.dumps({'event': name, **data}, separators=(',', ':')))
        if name == 'end':
            return


COMMANDS: dict[str, Any] = {'submit': submit, 'follow': follow, 'verify': verify, 'watch': watch,
                            'history': history}
if __name__ == '__main__':
    GATEWAYS += sys.argv[1].split(',')
    COMMANDS[sys.argv[2]](*sys.argv[3:])
