# SPDX-License-Identifier: BSD-2-Clause
"""Plays the runner for an agent without a sandbox. The frames are those of
lib/runner/jvm/vm_frame.h.

The arguments of each test are the jar of the agent and the home of a JDK.
"""
import os
import struct
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import IO, Self

Field = tuple[int, bytes]
COMPILE, RUN, REHEARSE, START, CALL = range(1, 6)
READY, COMPILED, ENTERED, ENDED = range(16, 20)
STARTED, ANSWER, FAILED, LOG, DAMAGED, SKIPPED = range(22, 28)
EXHAUSTED, HEAD, FINISHED = range(29, 32)
HEAP = 45
SYNC, DETACH, CANCEL, SYNCED = 6, 9, 10, 28
PREPARE, PREPARED = 11, 38
PROBED, PROBE_TARGET, PROBE = 56, 57, 58
DATA, END, WINDOW, STOP = 33, 34, 36, 37
FLAGS, CREDIT, ENDLESS = range(90, 93)
SOURCE, CLASS, TYPE, TEXT, OUTCOME, RETURNED, RETURN_MAX = 1, 2, 3, 5, 6, 8, 10
(HANDLER, CONCURRENCY, TRY_START, ID, REQUEST_ID, METHOD, TARGET, HEADERS, BODY, CODE, MESSAGE,
 STREAM, START_BY) = range(18, 31)
AWAITS, ARG, MAIN, PORT, OTHER_PORT = 55, 7, 14, 55, 56
EVENT, FUNCTION_NAME, FUNCTION_VERSION, MEMORY_MB, WALL_MS, SCHEDULED_MS = range(31, 37)
VARIABLE = 51
JAR, HOME = sys.argv[1:3]


def u32(number: int) -> bytes:
    """The value of a field with a number."""
    return struct.pack('>I', number)


def encode(kind: int, fields: Sequence[Field]) -> bytes:
    """A frame of this type."""
    body = b''.join(struct.pack('>BI', tag, len(value)) + value for tag, value in fields)
    return struct.pack('>IB', len(body) + 1, kind) + body


class Frame:
    """A frame from the agent."""

    def __init__(self, data: bytes) -> None:
        self.kind = data[0]
        self.fields: list[Field] = []
        at = 1
        while at < len(data):
            tag, size = struct.unpack_from('>BI', data, at)
            self.fields.append((tag, data[at + 5:at + 5 + size]))
            at += 5 + size
        assert at == len(data), 'a field is longer than its frame'

    def all(self, wanted: int) -> list[bytes]:
        """The values of all fields with this tag."""
        return [value for tag, value in self.fields if tag == wanted]

    def one(self, tag: int) -> bytes:
        """The value of the only field with this tag."""
        values = self.all(tag)
        if len(values) != 1:
            sys.exit(f'FAILED: {len(values)} fields with the tag {tag} in {self}')
        return values[0]

    def text(self, tag: int) -> str:
        """The field as text; it must be there."""
        return self.one(tag).decode()

    def number(self, tag: int) -> int:
        """The field as a number; it must be there."""
        return int.from_bytes(self.one(tag), 'big')

    def __repr__(self) -> str:
        return f'{self.kind} {[(tag, value[:300]) for tag, value in self.fields]}'


class Agent:
    """A JVM with the agent. Leaving the context ends it."""

    def __init__(self, mode: list[str], options: list[str], classes: str = '') -> None:
        reader, writer = os.pipe()
        path = f'{classes}:{JAR}:.' if classes else JAR
        command = [HOME + '/bin/java', '-Xlog:disable', '-XX:TieredStopAtLevel=1',
                   '-XX:-UsePerfData', *options, '-cp', path, 'jsl.agent.Main', *mode]
        # The agent reports on descriptor 3.
        self.java = subprocess.Popen(['bash', '-c', f'exec "$@" 3>&{writer}', 'agent', *command],
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                     stderr=subprocess.STDOUT, pass_fds=[writer])
        os.close(writer)
        assert self.java.stdin is not None and self.java.stdout is not None
        self.stdin: IO[bytes] = self.java.stdin
        self.stdout: IO[bytes] = self.java.stdout
        self.frames = open(reader, 'rb')

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.java.kill()
        self.java.wait()
        self.frames.close()

    def send(self, data: bytes) -> None:
        """Write to its input."""
        self.stdin.write(data)
        self.stdin.flush()

    def read(self) -> Frame:
        """The next frame, except for samples of the heap, which come at any time."""
        head = self.frames.read(4)
        if not head:
            sys.exit(f'FAILED: the agent has ended: {self.stdout.read()!r}')
        frame = Frame(self.frames.read(int.from_bytes(head, 'big')))
        return self.read() if frame.kind == HEAP else frame

    def await_frame(self, kind: int) -> Frame:
        """The next frame of this type."""
        while (frame := self.read()).kind != kind:
            pass
        return frame

    def output(self) -> str:
        """End its input, and return all that it prints."""
        self.stdin.close()
        return self.stdout.read().decode()


def compiler(*mode: str) -> Agent:
    """A compiler."""
    return Agent(['compile', *mode],
                 ['--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED'])


def class_files(compiled: Frame) -> tempfile.TemporaryDirectory[str]:
    """A temporary directory with the classes of a frame COMPILED."""
    same(f'the compilation {compiled.all(TEXT)}', 0, compiled.number(OUTCOME))
    classes = tempfile.TemporaryDirectory()
    for field in compiled.all(CLASS):
        end = 2 + int.from_bytes(field[:2], 'big')
        path = Path(classes.name, field[2:end].decode().replace('.', '/') + '.class')
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(field[end:])
    return classes


def same(what: str, want: object, got: object) -> None:
    """End the test if the values differ."""
    if got != want:
        sys.exit(f'FAILED: {what}: {got!r:.2000} instead of {want!r:.2000}')
