# SPDX-License-Identifier: BSD-2-Clause
"""The load of the soak. Each use of a feature has its own input, and checks every answer."""
import time
from queue import SimpleQueue
from random import Random
from typing import Any

from fixture import WAIT_S, same
from soak_cluster import GATEWAY, NODES, wait_for
from soak_http import ask, connection, delete, events, exchange, send
from soak_kind import Uses
from soak_ledger import KEEP_MS, LABEL, ledger

JAVA = 'text/x-java-source'
BULK_BYTES = 200_000
bulk_client: dict[str, str] = {}


def program(statements: str) -> str:
    """A class whose main runs the statements."""
    return f'class A {{ public static void main(String[] a) throws Exception {{ {statements} }} }}'


ECHO = program('System.in.transferTo(System.out);')
ENDLESS = program('System.out.print("runs"); Thread.sleep(9999999);')
# Each run prints another time, so a result that was replaced or mixed shows.
LINES = program('''long run = System.nanoTime();
    for (int i = 0; i < 10; i++) {
        System.out.write((run + " " + a[0] + " \\u20ac" + i + "\\n").getBytes("UTF-8"));
        System.err.print(i);
        Thread.sleep(Long.parseLong(a[1]));
    }''')
KEPT = {'label': LABEL, 'keep_ms': KEEP_MS}
DELAYED = {'source': ECHO, 'delay_ms': KEEP_MS}


def word(rng: Random) -> str:
    """A name that no other use has."""
    return rng.randbytes(10).hex()


def submit(rng: Random, request: dict[str, Any], **headers: str) -> str:
    """Store a job, by default for the ledger, and return its id."""
    return str(ask('POST /jobs', KEPT | request, Idempotency_Key=word(rng), **headers)['id'])


def ended(job_id: str, status: str) -> Any:
    """The job, when it has ended with this status. It goes into the ledger."""
    wait_for(f'the end of job {job_id}',
             lambda: ask(f'GET /jobs/{job_id}', Prefer='wait=5')['ended'])
    job = ask(f'GET /jobs/{job_id}')
    same(f'status of {job}', status, job['status'])
    ledger.add(job)
    return job


def cancel(job_id: str) -> None:
    """Cancel a job that cannot end by itself."""
    same(f'status of {job_id}', 'cancelled', ask(f'POST /jobs/{job_id}/cancel')['status'])


def new_key(name: str, quotas: dict[str, int]) -> dict[str, str]:
    """Create a key, and return the header for it. Only the first answer has the secret."""
    while (answer := exchange(f'PUT /keys/{name}', (200, 201), quotas)).status == 200:
        same(f'the request for key {name} was repeated', True, answer.repeated)
        delete(f'/keys/{name}')
    return {'Authorization': f'Bearer {answer.body["secret"]}'}


def compileandrun(rng: Random) -> None:
    """A new source, and the same request again."""
    text = word(rng)
    source = program(f'Thread.sleep({rng.randrange(1000)}); System.out.print("{text}");')
    headers = {'Idempotency-Key': text} if rng.random() < 0.5 else {}
    for _ in range(2):
        same('output', text, ask('POST /compileandrun', source, Content_Type=JAVA, **headers))


def cached_answers(_: Random) -> None:
    """A source that all clients send."""
    source = program('System.out.print(42);')
    for _turn in range(5):
        same('output', '42', ask('POST /compileandrun', source, Content_Type=JAVA))


def failing_program(rng: Random) -> None:
    """A program with a mistake, or one that reaches a limit."""
    status, statements, limits = rng.choice([
        ('compile_error', 'int i = "";', {}),
        ('exception', 'throw new Exception();', {}),
        ('nonzero_exit', 'System.exit(3);', {}),
        ('time_limit', 'Thread.sleep(9999999);', {'wall_ms': 300}),
        ('output_limit', 'for (;;) System.out.println(1);', {'output_kb': 1}),
        ('memory_limit', 'System.out.print(new long[1 << 28].length);', {})])
    ended(submit(rng, {'source': program(statements), 'limits': limits}), status)


def cases(rng: Random) -> None:
    """A job with three cases, of which one expects another output."""
    inputs, wrong = [word(rng) for _ in range(3)], rng.randrange(3)
    job_id = submit(rng, {'source': ECHO, 'priority': rng.randrange(10), 'cases': [
        {'stdin': text, 'expected': '?' if i == wrong else text} for i, text in enumerate(inputs)]})
    seen = [data['index'] for name, data in events(job_id, 3) if name == 'case']
    same(f'events of the cases of {job_id}', [0, 1, 2], sorted(seen))
    same(f'cases of {job_id}',
         [('wrong_answer' if i == wrong else 'ok', text) for i, text in enumerate(inputs)],
         [(case['status'], case['stdout']) for case in ended(job_id, 'wrong_answer')['cases']])


def live_output(rng: Random) -> None:
    """The events of several connections add up to the output of one run."""
    text, started, seen = word(rng), None, {'stdout': '', 'stderr': ''}
    job_id = submit(rng, {'source': LINES, 'args': [text, str(rng.randrange(500))]})
    for name, data in events(job_id, rng.randrange(3, 30)):
        if name == 'job' and data['started'] not in (None, started):
            started, seen = data['started'], dict.fromkeys(seen, '')
        elif name in seen:
            seen[name] += data
    job = ended(job_id, 'ok')
    run = job['stdout'].split()[0]
    right = {'stdout': ''.join(f'{run} {text} €{i}\n' for i in range(10)), 'stderr': '0123456789'}
    same(f'output of {job_id}', right, {name: job[name] for name in right})
    same(f'live output of {job_id}', right, seen)


def cancel_running(rng: Random) -> None:
    """A job is cancelled after its first output."""
    job_id = submit(rng, {'source': ENDLESS})
    for name, _ in events(job_id, 100):
        if name == 'stdout':
            cancel(job_id)
    ended(job_id, 'cancelled')


def cancel_waiting(rng: Random) -> None:
    """A job is cancelled before its start."""
    text = word(rng)
    job_id = submit(rng, DELAYED | {'stdin': text})
    same(f'input of {job_id}', text, ask(f'GET /jobs/{job_id}/request')['stdin'])
    cancel(job_id)
    ended(job_id, 'cancelled')


def expiry_in_queue(rng: Random) -> None:
    """A job expires because another one has the only slot of its key."""
    name = word(rng)
    client = new_key(name, {'running': 1})
    first = submit(rng, {'source': ENDLESS, 'priority': 9}, **client)
    wait_for(f'the start of {first}', lambda: ask(f'GET /jobs/{first}')['started'])
    ended(submit(rng, {'source': ECHO, 'limits': {'queue_wait_ms': 200}}, **client), 'expired')
    delete(f'/keys/{name}')
    ended(first, 'cancelled')


def expiry_in_store(rng: Random) -> None:
    """The cluster deletes a job after its keep_ms."""
    job_id = submit(rng, DELAYED | {'label': 'brief', 'keep_ms': rng.randrange(500)})
    exchange(f'POST /jobs/{job_id}/cancel', (200, 404))
    wait_for(f'the deletion of {job_id}',
             lambda: exchange(f'GET /jobs/{job_id}', (200, 404)).status == 404)


def bulk(rng: Random, size: int = BULK_BYTES) -> str:
    """Large jobs cause snapshots and fill the store, which may evict only those of their key."""
    job_id = submit(rng, DELAYED | {'label': 'bulk', 'stdin': 'x' * size}, **bulk_client)
    cancel(job_id)
    return job_id


# A deleted name keeps some room in the store (S23), so the soak has a fixed set of them.
function_names: SimpleQueue[str] = SimpleQueue()


def reserve_name(name: str) -> None:
    """Use a name once, so that the first census counts it."""
    ask(f'PUT /functions/{name}', {'cases': [{}]})
    delete(f'/functions/{name}')


def function(rng: Random) -> None:
    """Two versions of a function, a call and a job."""
    name, text = function_names.get(timeout=WAIT_S), word(rng)
    source = program('System.out.print(a[0]); System.in.transferTo(System.out);')
    first, second = (ask(f'PUT /functions/{name}', {'source': source, 'args': [arg]})['version']
                     for arg in '12')
    same(f'version of {name}', first + 1, second)
    same(f'call of {name}', f'2{text}', ask(f'POST /functions/{name}', text))
    job = ended(submit(rng, {'function': f'{name}@{first}', 'stdin': text}), 'ok')
    same(f'job of {name}', f'1{text}', job['stdout'])
    delete(f'/functions/{name}')
    function_names.put(name)


def key_change(rng: Random) -> None:
    """A key is created, is used, gets a lower quota and is deleted."""
    name = word(rng)
    client = new_key(name, {})
    jobs = [submit(rng, DELAYED, **client) for _ in range(2)][::-1]
    ask(f'PUT /keys/{name}', {'waiting': 2})
    exchange('POST /jobs', (429,), DELAYED, **client)
    same(f'jobs of key {name}', jobs, [job['id'] for job in ask('GET /jobs', **client)['jobs']])
    delete(f'/keys/{name}')
    exchange('GET /jobs', (401,), **client)
    for job_id in jobs:
        ended(job_id, 'cancelled')


def piston(rng: Random) -> None:
    """A client of Piston, with a key."""
    text = word(rng) * rng.randrange(1, 3000) + '\n'
    request = {'language': 'java', 'files': [{'content': ECHO}], 'stdin': text}
    same('output', text, ask('POST /api/v2/execute', request, **bulk_client)['run']['stdout'])


def hang_up(rng: Random) -> None:
    """A client leaves during an endless call. The call must give its slot back."""
    with connection(GATEWAY) as link:
        link.request('POST', '/functions/endless', b'', bulk_client)
        time.sleep(rng.random())


def monitoring(rng: Random) -> None:
    """The requests of a browser and of an operator, and two mistakes."""
    ask('GET ' + rng.choice(['/', '/ui.js', '/about', '/openapi.json', '/cluster-info', '/keys',
                             '/functions', '/jobs?status=failed']))
    exchange('POST /jobs', (400,), '{"source": [')
    exchange('GET /jobs', (401,), Authorization=f'Bearer jsl_{word(rng):0<43}')
    with connection(rng.choice(NODES)) as link:
        for path in ('/metrics', '/logs/summary'):
            with send(link, f'GET {path}', None, {}) as response:
                same(path, 200, response.status)
                response.read()


def audit(_: Random) -> None:
    """The ledger keeps so few jobs that the key "bulk" is the largest client of a full store."""
    ledger.audit(200)


def prepare() -> None:
    """Store the key and the function that stay for the whole soak."""
    bulk_client.update(new_key('bulk', {'per_minute': 100_000}))
    ask('PUT /functions/endless', {'source': ENDLESS})
    for name in 'abcdefgh':
        reserve_name(name)
        function_names.put(name)


# The weight of each use. Those that start no JVM are cheap, so they come more often.
USES: Uses = {
    compileandrun: 3, failing_program: 2, cases: 2, live_output: 6, cancel_running: 1,
    expiry_in_queue: 1, function: 1, piston: 1, hang_up: 1, cached_answers: 15, cancel_waiting: 20,
    expiry_in_store: 10, bulk: 12, key_change: 8, monitoring: 12, audit: 5}
