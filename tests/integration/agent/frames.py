# SPDX-License-Identifier: BSD-2-Clause
"""Plays the runner for an agent without a sandbox. The frames are those of
lib/runner/vm_frame.h.

The arguments of each test are the jar of the agent and the home of a JDK.
"""
import os
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

COMPILE, RUN, REHEARSE, START, CALL = range(1, 6)
READY, COMPILED, ENTERED, ENDED = range(16, 20)
STARTED, ANSWER, FAILED, LOG, DAMAGED, SKIPPED = range(22, 28)
SOURCE, CLASS, TYPE, TEXT, OUTCOME, RETURNED, RETURN_MAX = 1, 2, 3, 5, 6, 8, 10
(HANDLER, CONCURRENCY, TRY_START, ID, REQUEST_ID, METHOD, TARGET, HEADERS, BODY, CODE, MESSAGE,
 STREAM, START_BY) = range(18, 31)
JAR, HOME = sys.argv[1:3]


def u32(number):
    """The value of a field with a number."""
    return struct.pack('>I', number)


def encode(kind, fields):
    """A frame of this type."""
    body = b''.join(struct.pack('>BI', tag, len(value)) + value for tag, value in fields)
    return struct.pack('>IB', len(body) + 1, kind) + body


class Frame:
    """A frame from the agent."""

    def __init__(self, data):
        self.kind = data[0]
        self.fields = []
        at = 1
        while at < len(data):
            tag, size = struct.unpack_from('>BI', data, at)
            self.fields.append((tag, data[at + 5:at + 5 + size]))
            at += 5 + size
        assert at == len(data), 'a field is longer than its frame'

    def all(self, wanted):
        """The values of all fields with this tag."""
        return [value for tag, value in self.fields if tag == wanted]

    def text(self, tag):
        """The field as text, or None."""
        return next((value.decode() for value in self.all(tag)), None)

    def number(self, tag):
        """The field as a number, or None."""
        return next((int.from_bytes(value, 'big') for value in self.all(tag)), None)

    def __repr__(self):
        return f'{self.kind} {[(tag, value[:300]) for tag, value in self.fields]}'


class Agent:
    """A JVM with the agent. Leaving the context ends it."""

    def __init__(self, mode, options=(), classes=None):
        reader, writer = os.pipe()
        path = JAR if classes is None else f'{classes}:{JAR}:.'
        command = [HOME + '/bin/java', '-Xlog:disable', '-XX:TieredStopAtLevel=1',
                   '-XX:-UsePerfData', *options, '-cp', path, 'jsl.agent.Main', *mode]
        # The agent reports on descriptor 3.
        self.java = subprocess.Popen(['bash', '-c', f'exec "$@" 3>&{writer}', 'agent', *command],
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                     stderr=subprocess.STDOUT, pass_fds=[writer])
        os.close(writer)
        self.frames = open(reader, 'rb')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.java.kill()
        self.java.wait()
        self.frames.close()

    def send(self, data):
        """Write to its input."""
        self.java.stdin.write(data)
        self.java.stdin.flush()

    def read(self):
        """The next frame."""
        head = self.frames.read(4)
        if not head:
            sys.exit(f'FAILED: the agent has ended: {self.java.stdout.read()}')
        return Frame(self.frames.read(int.from_bytes(head, 'big')))

    def await_frame(self, kind):
        """The next frame of this type."""
        while (frame := self.read()).kind != kind:
            pass
        return frame

    def output(self):
        """End its input, and return all that it prints."""
        self.java.stdin.close()
        return self.java.stdout.read().decode()


def compiler(mode=()):
    """A compiler."""
    return Agent(['compile', *mode],
                 ['--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED'])


def class_files(compiled):
    """A temporary directory with the classes of a frame COMPILED."""
    same('the compilation: ' + compiled.text(TEXT), 0, compiled.number(OUTCOME))
    classes = tempfile.TemporaryDirectory()
    for field in compiled.all(CLASS):
        end = 2 + int.from_bytes(field[:2], 'big')
        Path(classes.name, field[2:end].decode() + '.class').write_bytes(field[end:])
    return classes


def same(what, want, got):
    """End the test if the values differ."""
    if got != want:
        sys.exit(f'FAILED: {what}: {got!r:.2000} instead of {want!r:.2000}')
