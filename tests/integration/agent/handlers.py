# SPDX-License-Identifier: BSD-2-Clause
"""The agent's side of handlers: search, instances, logs and jobs. See frames.py for the
arguments. A call that is never answered ends the test by its timeout.
"""
import itertools
import random
import re
import time
from pathlib import Path

import frames as f
from frames import same

THREW, NO_MEMORY, NO_ENTRY, TOO_LONG, NO_CLASS, NO_ANSWER = 1, 2, 4, 6, 9, 11
BODY_MAX = 6 << 20
IS = 'implements HttpHandler { public void handle(HttpExchange x) { } }'
LAMBDA = 'import com.amazonaws.services.lambda.runtime.*;'
MAIN = 'class M { public static void main(String... a) { } }'
# sources, the class that is named, and the handler or the message
SEARCHES = [
    (f'public class A {IS}', '', 'A'),
    (f'class A {{ private static class B {IS} }}', '', 'A$B'),
    (f'abstract class A {IS} class B extends A {{ }}', '', 'B'),
    (f'class A {IS} class T implements Runnable {{ public void run() {{ }} }}', '', 'A'),
    (f'class A {IS} {MAIN}', '', ''),
    (f'class A {IS} public class R {{ public String run() {{ return ""; }} }}', '', ''),
    ('class A { }', '', ''),
    (f'class A {IS} class B {IS}', '',
     'The sources have several handlers: A, B. Name one in the field "handler"'),
    (f'class A {IS} class B {IS} {MAIN}', 'B', 'B'),
    (f'package p; import com.sun.net.httpserver.*; class A {{ static class B {IS} }}', 'p.A.B',
     'p.A$B'),
    (f'class A {IS}', 'a b', 'Handler class not found: a b. The sources have A'),
    ('class A { }', 'A', 'The handler A does not implement HttpHandler, RequestHandler or '
     'RequestStreamHandler. To call another method, name it as CLASS::METHOD'),
    (f'{LAMBDA} class A implements RequestHandler<Void, Void> {{ '
     'public Void handleRequest(Void v, Context c) { return v; } }', '', 'A'),
    (f'{LAMBDA} interface A extends RequestStreamHandler {{ }}', '', 'The handler A is abstract'),
    ('class A { interface B { } }', 'A.B::m', 'A$B::m'),
    ('class A { }', 'B::m', 'Handler class not found: B'),
    ('class A { }', 'A::', 'The handler A:: has neither the form CLASS nor CLASS::METHOD'),
    ('interface A extends HttpHandler { }', '', 'The handler A is abstract'),
    (f'class A {{ class B {IS} }}', '', 'The handler A$B is an inner class. Declare it static'),
    (f'abstract class A {IS} class B extends A {{ B(int i) {{ }} }}', '',
     'The handler B has no constructor without parameters'),
]


def check_searches(javac: f.Agent) -> None:
    for source, name, want in SEARCHES:
        if not source.startswith('package'):
            source = 'import com.sun.net.httpserver.*; ' + source
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, source.encode()), (f.HANDLER, name.encode())]))
        got = javac.await_frame(f.COMPILED)
        refused = ' ' in want
        same(source, (4 if refused else 0, want),
             (got.number(f.OUTCOME), got.text(f.MESSAGE if refused else f.HANDLER)))


class Instance(f.Agent):
    """An instance. It collects the log, and the ends of calls in their order."""
    HEAP = '-Xmx32m'

    def __init__(self, classes: str, concurrency: int = 1, name: str | None = 'Cases',
                 collector: str = 'G1', more: tuple[f.Field, ...] = ()) -> None:
        super().__init__(['run'], [self.HEAP, f'-XX:+Use{collector}GC'], classes)
        self.ids = itertools.count()
        self.ends: dict[int, f.Frame] = {}
        self.log: list[tuple[int, str, str]] = []
        self.damage = ''
        self.is_damaged = False
        if name is not None:
            more = ((f.HANDLER, name.encode()), *more)
        self.send(f.encode(f.REHEARSE, []) +
                  f.encode(f.START, [(f.CONCURRENCY, f.u32(concurrency)), *more]))

    def begin(self, *targets: str, more: tuple[f.Field, ...] = ()) -> list[int]:
        """Send calls in one write. Returns their numbers."""
        ids = [next(self.ids) for _ in targets]
        self.send(b''.join(
            f.encode(f.CALL, [(f.ID, f.u32(n)), (f.REQUEST_ID, b'r%d' % n), (f.METHOD, b'POST'),
                              (f.TARGET, target.encode()), *more])
            for n, target in zip(ids, targets)))
        return ids

    def end(self, number: int) -> f.Frame:
        """Wait for the frame that ends a call."""
        while number not in self.ends:
            frame = self.read()
            if frame.kind == f.LOG:
                self.log.append((frame.number(f.STREAM), frame.text(f.REQUEST_ID),
                                 frame.text(f.TEXT)))
            elif frame.kind == f.DAMAGED:
                self.is_damaged = True
                self.damage = b''.join(frame.all(f.MESSAGE)).decode()
            elif frame.kind in (f.ANSWER, f.FAILED, f.SKIPPED):
                same('a second end of a call', None, self.ends.get(frame.number(f.ID)))
                self.ends[frame.number(f.ID)] = frame
            else:
                assert frame.kind in (f.READY, f.AWAITS, f.STARTED, f.EXHAUSTED), frame
        return self.ends[number]

    def call(self, target: str, *more: f.Field) -> f.Frame:
        """The end of one call."""
        return self.end(self.begin(target, more=more)[0])

    def body(self, target: str, *more: f.Field) -> str:
        """The body of the answer to one call."""
        return self.call(target, *more).text(f.BODY)

    def printed(self, target: str) -> list[tuple[int, str, str]]:
        """The log of one call. The next call begins when the handler has returned."""
        self.log.clear()
        self.call(target)
        self.call('/echo')
        return self.log

    def fails(self, target: str, outcome: int, message: str, *more: f.Field) -> str:
        """Check that a call fails like this. Returns its trace."""
        got = self.call(target, *more)
        same(target, (f.FAILED, outcome, message),
             (got.kind, got.number(f.OUTCOME), got.text(f.MESSAGE)))
        return got.text(f.TEXT)


def check_requests(java: Instance) -> None:
    for size in (0, 1, 16 << 10, (16 << 10) + 1, 100000, BODY_MAX):
        body = random.randbytes(size)
        same(f'an echo of {size} bytes', [body], java.call('/echo', (f.BODY, body)).all(f.BODY))
    same('the log of the start', [(1, '', 'constructor')], java.log)
    same('threads and interrupts', ['handler-1 false'] * 2, [java.body('/thread') for _ in 'ab'])
    same('System.in', '-1', java.body('/stdin'))
    for sent, want in [('192.0.2.1', '192.0.2.1'), ('192.0.2.1, ::2', '0:0:0:0:0:0:0:2'),
                       ('unknown', '127.0.0.1')]:
        headers = f'x-forwarded-for\0{sent}\0'.encode()
        same(sent, want, java.body('/address', (f.HEADERS, headers)))


def check_failures(java: Instance) -> None:
    java.fails('/none', NO_ANSWER, 'The handler returned without a whole answer. It must call '
               'sendResponseHeaders() and close()')
    java.fails('/close', NO_ANSWER,
               'The handler closed the exchange without calling sendResponseHeaders()')
    java.fails('/short', NO_ANSWER, 'The handler announced a body of 5 bytes, and wrote 1')
    java.fails('/header', NO_ANSWER, 'A header of the answer contains NUL')
    java.fails('/header?long', TOO_LONG, 'The headers of the answer exceed 64 KB')
    too_long = 'The body of the answer exceeds 6144 KB'
    java.fails(f'/announce?{(1 << 32) + 1}', TOO_LONG, too_long)
    same('a byte too many', too_long,
         java.call('/echo', (f.BODY, bytes(BODY_MAX + 1))).text(f.MESSAGE))
    trace = java.fails('/resource', THREW, 'java.lang.IllegalStateException: the cause')
    same('the frames of a trace', {'Cases.handle'}, set(re.findall(r'\tat ([^(]*)', trace)))
    same('damage by exceptions', '', java.damage)


def check_log(java: Instance) -> None:
    log = java.printed('/print')
    request = log[0][1]
    same('the log', [(1, request, 'one'), (1, request, '\u20ac' * 2730),
                     (1, request, '\u20ac' * 270), (2, request, 'java.lang.Exception: trace'),
                     (2, request, '\tat Cases.handle'), (1, '', 'other thread'),
                     (1, request, 'unfinished')],
         [(stream, id_, text.split('(')[0]) for stream, id_, text in log])
    assert request.startswith('r')
    same('an exception after the answer', 'java.lang.IllegalStateException: too late',
         java.printed('/after')[0][2])
    lines = [text.strip() for _, _, text in java.printed('/flood')]
    dropped = sum(int(line.split()[2]) for line in lines if line.startswith('jsl: dropped'))
    same('the lines of a flood', 20000, dropped + sum(line.isdigit() for line in lines))
    same('the end of a flood', '19999', lines[-1])
    assert dropped > 0


def start_by(seconds: int) -> f.Field:
    return f.START_BY, (time.monotonic_ns() + seconds * 10**9).to_bytes(8, 'big')


def check_places(java: Instance) -> None:
    later, behind = java.begin('/later', '/echo')
    java.end(behind)
    same('an open call keeps its place', 'later', java.ends[later].text(f.BODY))
    same('a late call', f.SKIPPED, java.call('/echo', start_by(-1)).kind)
    same('a call in time', f.ANSWER, java.call('/echo', start_by(600)).kind)
    java.fails('/recurse', THREW, 'java.lang.StackOverflowError')
    same('damage', 'java.lang.StackOverflowError', java.damage)
    same('a waiting call after damage', f.SKIPPED, java.call('/echo', start_by(600)).kind)
    first, _ = java.begin('/echo', '/block')
    java.end(first)


def check_full_heap(classes: str, concurrency: int, collector: str) -> None:
    with Instance(classes, concurrency, collector=collector) as java:
        same('a leak', NO_MEMORY, java.call('/leak').number(f.OUTCOME))
        same('damage', 'java.lang.OutOfMemoryError', java.damage)
        same('a call into a full heap', NO_MEMORY,
             java.call('/echo', (f.BODY, bytes(1 << 20))).number(f.OUTCOME))


def switches(java: Instance) -> list[str]:
    """The context switches of the instance's threads."""
    return [line for task in Path(f'/proc/{java.java.pid}/task').iterdir()
            if is_handler(task) for line in (task / 'status').read_text().splitlines()
            if 'ctxt_switches' in line]


def is_handler(task: Path) -> bool:
    try:
        return (task / 'comm').read_text().startswith('handler')
    except OSError:
        return False


def await_rest(java: Instance) -> None:
    """Wait until the instance's threads sleep. With a timer they never would."""
    before: list[str] = []
    while before != (before := switches(java)):
        time.sleep(0.05)
    assert 0 < len(before) <= 2 * 8


def call_briefly(java: Instance, times: int) -> None:
    """After short calls the leader stops handing over, and its deputy watches it."""
    for number in java.begin(*['/echo'] * times):
        java.end(number)


def check_crew(java: Instance) -> None:
    """Eight calls at once."""
    for _ in range(40):
        call_briefly(java, 50)
        n = random.randrange(1, 8)
        ids = java.begin('/echo', *['/block'] * n, '/echo')
        java.end(ids[0])
        java.end(ids[-1])
        java.call(f'/open?{n}')
        same('blocked calls', ['through'] * n, [java.end(i).text(f.BODY) for i in ids[1:-1]])
    lingering, _ = java.begin('/linger', '/block')
    java.end(lingering)
    java.call('/open?2')
    parked, waker = java.begin('/park', '/echo')
    java.end(waker)
    while not any('without closing' in text for _, _, text in java.log):
        java.call('/echo')
    java.call('/wake')
    same('a call that a later one ends', 'woken', java.end(parked).text(f.BODY))
    for _ in range(3):
        call_briefly(java, 500)
        await_rest(java)
    first, *_ = java.begin('/echo', '/exit', '/echo')
    java.end(first)


def job(classes: str, name: str, *more: f.Field, body: bytes = b'') -> tuple[f.Frame, str]:
    """The frame ENDED of a job, and its output."""
    with f.Agent(['run'], [], classes) as java:
        java.send(f.encode(f.RUN, [(f.HANDLER, name.encode()), (f.RETURN_MAX, f.u32(1024)),
                                   *more]) + body)
        output = java.output()
        return java.await_frame(f.ENDED), output


def check_jobs(classes: str) -> None:
    ended, output = job(classes, 'Cases', body=b'input')
    same('a job', (0, 200, 'POST [5] input', 'constructor and after'),
         (ended.number(f.OUTCOME), ended.number(f.CODE), ended.text(f.RETURNED), output))
    same('a long answer', TOO_LONG, job(classes, 'Cases', body=bytes(1024))[0].number(f.OUTCOME))
    ended, output = job(classes, 'Cases', (f.TRY_START, b''))
    same('a trial', ([(f.OUTCOME, b'\0')], 'constructor'), (ended.fields, output))
    for name, outcome, words in [('Cases.Plain', NO_ENTRY, 'does not implement'),
                                 ('Cases$Abstract', NO_ENTRY, 'is abstract'),
                                 ('Cases.Inner', NO_ENTRY, 'is an inner class'),
                                 ('Cases.Demanding', NO_ENTRY, 'has no constructor'),
                                 ('jsl.agent.function.HandlerRehearsal', NO_CLASS, 'not found')]:
        ended, _ = job(classes, name)
        same(name, (outcome, True), (ended.number(f.OUTCOME), words in ended.text(f.MESSAGE)))


def check_failed_start(classes: str) -> None:
    with Instance(classes, name='Cases.Throwing') as java:
        ended = java.await_frame(f.ENDED)
        same('a failed start', 'java.lang.NumberFormatException: For input string: "none"',
             ended.text(f.MESSAGE))
        same('the end of its trace', '\tat Cases$Throwing.<clinit>',
             ended.text(f.TEXT).splitlines()[-1].split('(')[0])


def main() -> None:
    with f.compiler() as javac:
        check_searches(javac)
        source = Path(__file__).with_name('Cases.java').read_bytes()
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, source)]))
        compiled = javac.await_frame(f.COMPILED)
    with f.class_files(compiled) as classes:
        with Instance(classes) as java:
            check_requests(java)
            check_failures(java)
            check_log(java)
            check_places(java)
        with Instance(classes, 8) as java:
            check_crew(java)
        check_full_heap(classes, 1, 'Serial')
        check_full_heap(classes, 4, 'G1')
        check_jobs(classes)
        check_failed_start(classes)
    print(f'handlers: all right with {f.HOME}')


if __name__ == '__main__':
    main()
