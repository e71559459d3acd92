# SPDX-License-Identifier: BSD-2-Clause
"""The agent's side of a handler's streams, with Steps.java. See frames.py for the arguments."""
import zlib

import frames as f
from flows import BOUNDED, FLUSH, FOLLOWS, MAY_STREAM, PLENTY, Call, Flows, compiled
from frames import same
from handlers import BODY_MAX

LARGE = bytes(range(251)) * 36_000
SIZE = len(LARGE)
GONE = 'The client has disconnected, or the stream has reached a limit'
THREW = 'java.lang.IllegalStateException: throw'


def upload(java: Flows, target: str, body: bytes) -> Call:
    call = Call(java, FOLLOWS | FLUSH, target, 'Content-Type|text/plain|')
    call.write(body)
    call.send(f.END)
    return call


def is_short_event_stream_buffered(java: Flows) -> bool:
    call = Call(java, MAY_STREAM, '/events/head/write=5/flush/close')
    java.until(lambda: call.frames)
    same('a short event stream', LARGE[:5], call.answer() if call.last else call.whole())
    return f.ANSWER in call.frames


def check_buffered(java: Flows) -> None:
    for flags, target, size in [(MAY_STREAM, f'/head/flush/pieces={BODY_MAX}/close', BODY_MAX),
                                (0, '/events/head/write=5/flush/close', 5),
                                (FLUSH, '/head/write=5/close', 5),
                                (FLUSH, '/head=5/write=5/flush/close', 5)]:
        same(target, LARGE[:size], Call(java, flags, target).answer())
    # A pause of the machine makes it a stream.
    same('it is buffered', True, any(is_short_event_stream_buffered(java) for _ in range(20)))
    call = Call(java, MAY_STREAM, '/head/write=5/flush/throw')
    same('a late exception', (THREW, [f.FAILED]), (call.failure(), list(call.frames)))
    same('without hosting', 'The body of the answer exceeds 6144 KB',
         Call(java, MAY_STREAM | BOUNDED, f'/head/write={SIZE}').failure())


def check_large(java: Flows) -> None:
    for target, headers in [(f'/head/write={SIZE}/close', ''), (f'/head/pieces={SIZE}/close', ''),
                            (f'/head={SIZE}/pieces={SIZE}', f'Content-Length|{SIZE}|')]:
        call = Call(java, MAY_STREAM, target)
        behind = Call(java, 0, '/head=-1')
        same(target, ((200, headers, False), LARGE), (call.head(), call.whole()))
        behind.answer()


def check_failures(java: Flows) -> None:
    for target, message in [
            ('/head/write=2/flush/throw', THREW),
            ('/head=3/write=2/flush/close', 'The handler announced a body of 3 bytes, and wrote 2'),
            ('/head=3/write=2/flush/write=2',
             'java.io.IOException: too many bytes to write to stream'),
            ('/head/write=2/flush/interrupt/write=1/close',
             'The handler was interrupted while it waited for the client')]:
        call = Call(java, FLUSH, target)
        same(target, (LARGE[:2], message), (call.read(2), call.failure()))


def check_client_leaves(java: Flows) -> None:
    for flags, target, credit in [(MAY_STREAM, '/events/head/ticks', PLENTY),
                                  (MAY_STREAM, f'/head/write={SIZE}', 1),
                                  (FLUSH | FOLLOWS, '/head/write=1/flush/sum', 1)]:
        java.sync()
        java.log.clear()
        call = Call(java, flags, target)
        call.grant(credit)
        java.until(lambda: call.body)
        call.send(f.CANCEL)
        call.failure()
        same(f'the exception in {target}', [GONE], java.log)


def check_uploads(java: Flows) -> None:
    same('an upload', zlib.crc32(LARGE), int(upload(java, '/head/sum/close', LARGE).answer()))
    same('an unread upload', b'', upload(java, '/head=-1', LARGE).answer())
    call = Call(java, FOLLOWS | FLUSH, '/head/echo/close')
    for word in (b'one', b'two'):
        call.write(word)
        same('an echo during the upload', word, call.read(3))
    call.send(f.END)
    call.whole()
    call = Call(java, FOLLOWS | FLUSH, '/stop/head/write=2/flush/close')
    call.expect(f.STOP)
    same('a response after closing the request', LARGE[:2], call.whole())


def check_subscriber(java: Flows) -> None:
    """Later calls write to an exchange that no thread serves."""
    call = Call(java, MAY_STREAM, '/events/keep/head')
    same('its head', (200, 'Content-type|text/event-stream|', True), call.head())
    publisher = Call(java, 0, '/swap/write=3/flush/swap/head=-1')
    same('an event', (LARGE[:3], b'', []), (call.read(3), publisher.answer(), java.log))
    call.send(f.CANCEL)
    call.failure()
    same('the next write', 'java.io.IOException: ' + GONE, Call(java, 0, '/swap/write=1').failure())


def check_lambdas(classes: str) -> None:
    with Flows(classes, (f.HANDLER, b'Steps::sum')) as java:
        same('an InputStream', zlib.crc32(LARGE), int(upload(java, '/', LARGE).answer()))
    with Flows(classes, (f.HANDLER, b'Steps::mirror'), (f.EVENT, f.u32(2))) as java:
        same('an event', b'a' * 200_000, upload(java, '/', b'a' * 200_000).answer())
        for call in upload(java, '/', LARGE), Call(java, FOLLOWS, '/', f'Content-Length|{SIZE}|'):
            same('a large event', 413, call.expect(f.ANSWER).number(f.CODE))


def main() -> None:
    with compiled('Steps.java') as classes:
        for concurrency in (1, 2):
            with Flows(classes, (f.HANDLER, b'Steps'), (f.CONCURRENCY, f.u32(concurrency))) as java:
                if concurrency > 1:
                    check_subscriber(java)
                check_buffered(java)
                check_large(java)
                check_failures(java)
                check_client_leaves(java)
                check_uploads(java)
                if concurrency == 1:
                    same("the agent's threads cannot end a call", True,
                         'returned without' in Call(java, FLUSH, '/head/flush').failure())
        check_lambdas(classes)
    print(f'streams of handlers: all right with {f.HOME}')


main()
