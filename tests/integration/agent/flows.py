# SPDX-License-Identifier: BSD-2-Clause
"""Plays the runner's side of streamed calls, and checks that the agent obeys the protocol."""
import itertools
import tempfile
from collections.abc import Callable
from pathlib import Path

import frames as f
from frames import same

MAY_STREAM, FLUSH, FOLLOWS, BOUNDED = 1, 2, 256, 512
HANDSHAKE = MAY_STREAM | 4 | FOLLOWS
DATA_MAX = 64 << 10
PLENTY = 1 << 30


def compiled(*names: str) -> tempfile.TemporaryDirectory[str]:
    """The classes of sources in this folder."""
    with f.compiler() as javac:
        javac.send(f.encode(f.COMPILE, [(f.SOURCE, Path(__file__).with_name(name).read_bytes())
                                        for name in names]))
        return f.class_files(javac.await_frame(f.COMPILED))


class Flows(f.Agent):
    """An instance. It passes each frame to its call."""

    def __init__(self, classes: str, *start: f.Field) -> None:
        super().__init__(['run'], ['-Xmx64m', '-XX:+UseSerialGC'], classes)
        self.ids = itertools.count()
        self.calls: dict[int, Call] = {}
        self.log: list[str] = []
        self.synced = -1
        self.send(f.encode(f.START, start))

    def until(self, condition: Callable[[], object]) -> None:
        """Read frames until the condition holds."""
        while not condition():
            frame = self.read()
            if frame.kind == f.LOG:
                self.log.append(frame.text(f.TEXT))
            elif frame.kind == f.SYNCED:
                self.synced = frame.number(f.ID)
            elif frame.kind not in (f.READY, f.AWAITS, f.STARTED):
                self.calls[frame.number(f.ID)].take(frame)

    def sync(self) -> None:
        """Wait until the agent has processed all frames so far."""
        number = next(self.ids)
        self.send(f.encode(f.SYNC, [(f.ID, f.u32(number))]))
        self.until(lambda: self.synced == number)


class Call:
    """One call. A bar stands for NUL in its headers."""

    def __init__(self, java: Flows, flags: int, target: str = '/', headers: str = '',
                 more: tuple[f.Field, ...] = ()) -> None:
        self.java = java
        self.id = next(java.ids)
        self.frames: dict[int, f.Frame] = {}  # those that come at most once, by type
        self.last: f.Frame | None = None
        self.body = bytearray()
        self.granted = 0
        self.credit = 0
        java.calls[self.id] = self
        self.send(f.CALL, (f.FLAGS, f.u32(flags)), (f.METHOD, b'POST'), (f.TARGET, target.encode()),
                  (f.HEADERS, headers.replace('|', '\0').encode()), *more)

    def send(self, kind: int, *fields: f.Field) -> None:
        """Send a frame about this call."""
        self.java.send(f.encode(kind, [(f.ID, f.u32(self.id)), *fields]))

    def take(self, frame: f.Frame) -> None:
        """Check and record a frame of the agent."""
        assert self.last is None and frame.kind not in self.frames, (self.frames, frame)
        if frame.kind == f.DATA:
            data = frame.one(f.BODY)
            self.body += data
            assert 0 < len(data) <= DATA_MAX and len(self.body) <= self.granted, frame
            assert f.END not in self.frames, frame
        elif frame.kind == f.WINDOW:
            self.credit += frame.number(f.CREDIT)
        else:
            self.frames[frame.kind] = frame
        if frame.kind in (f.ANSWER, f.FINISHED, f.FAILED, f.SKIPPED):
            self.last = frame

    def expect(self, kind: int) -> f.Frame:
        """Wait for a frame that comes at most once."""
        self.java.until(lambda: kind in self.frames or self.last)
        assert kind in self.frames, f'no frame {kind} among {self.frames}'
        return self.frames[kind]

    def head(self) -> tuple[int, str, bool]:
        """Wait for the head. Returns the status, the headers, and whether it is endless."""
        frame = self.expect(f.HEAD)
        return (frame.number(f.CODE), frame.text(f.HEADERS).replace('\0', '|'),
                bool(frame.all(f.ENDLESS)))

    def grant(self, size: int) -> None:
        """Give credit for the response."""
        self.expect(f.HEAD)
        self.granted += size
        self.send(f.WINDOW, (f.CREDIT, f.u32(size)))

    def read(self, size: int) -> bytes:
        """Give credit for the next bytes, and wait for them or for the end of the call."""
        start = len(self.body)
        self.grant(size)
        self.java.until(lambda: len(self.body) >= start + size or self.last)
        return bytes(self.body[start:])

    def whole(self) -> bytes:
        """The complete body of a streamed response, which is read in steps."""
        while not self.last:
            self.read(100_003)
        self.expect(f.END)
        self.expect(f.FINISHED)
        return bytes(self.body)

    def answer(self) -> bytes:
        """The body of a buffered response."""
        self.java.until(lambda: self.last or f.HEAD in self.frames)
        same('the head of a buffered response', None, self.frames.get(f.HEAD))
        return self.expect(f.ANSWER).one(f.BODY)

    def failure(self) -> str:
        """The message of a call that fails without completing its body."""
        message = self.expect(f.FAILED).text(f.MESSAGE)
        same('the end of a failed body', None, self.frames.get(f.END))
        return message

    def write(self, data: bytes) -> None:
        """Send bytes of the request as the credit allows, until the agent wants no more."""
        at = 0
        while at < len(data):
            self.java.until(lambda: self.credit or self.last or f.STOP in self.frames)
            if not self.credit:
                return
            part = data[at:at + min(self.credit, DATA_MAX)]
            self.send(f.DATA, (f.BODY, part))
            self.credit -= len(part)
            at += len(part)
