# SPDX-License-Identifier: BSD-2-Clause
"""The agent without the runner and without a sandbox: options that a runner may give its JVMs.

agent.py JAR HOME: the jar of the agent, and the home of a JDK. The frames are those of
lib/runner/vm_frame.h.
"""
import os
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

Fields = list[tuple[int, bytes]]
COMPILE, RUN, COMPILED = 1, 2, 17
SOURCE, CLASS, TYPE, TEXT, OUTCOME, RETURN_MAX = 1, 2, 3, 5, 6, 10

# These features are final in later versions, where they work all the same.
PREVIEWS = {
    17: b'''class A { public static void main(String[] a) { Object o = 4; System.out.print(
        switch (o) { case Integer i -> "preview"; default -> "no"; }); } }''',
    21: b'void main() { System.out.print("preview"); }',
}


def frame(kind: int, fields: Fields) -> bytes:
    """A frame of this type."""
    body = b''.join(struct.pack('>BI', tag, len(value)) + value for tag, value in fields)
    return struct.pack('>IB', len(body) + 1, kind) + body


def fields_of(frames: bytes, wanted: int) -> Fields:
    """The fields of the first frame of the wanted type."""
    while frames:
        length, kind = struct.unpack_from('>IB', frames)
        body, frames = frames[5:4 + length], frames[4 + length:]
        found = []
        while body:
            tag, size = struct.unpack_from('>BI', body)
            found.append((tag, body[5:5 + size]))
            body = body[5 + size:]
        if kind == wanted:
            return found
    sys.exit(f'FAILED: no frame of type {wanted}')


def agent(options: list[str], path: str, mode: list[str], request: bytes) -> tuple[bytes, bytes]:
    """Run an agent for one request. Returns its frames and the output of the program."""
    reader, writer = os.pipe()
    command = [sys.argv[2] + '/bin/java', '-Xlog:disable', '-XX:TieredStopAtLevel=1', *options,
               '-cp', path, 'jsl.agent.Main', *mode]
    # The agent reports on descriptor 3.
    with subprocess.Popen(['bash', '-c', f'exec "$@" 3>&{writer}', 'agent', *command],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          pass_fds=[writer]) as java, open(reader, 'rb') as frames:
        os.close(writer)
        assert java.stdin is not None and java.stdout is not None
        java.stdin.write(request)
        java.stdin.close()
        return frames.read(), java.stdout.read()


def run(source: bytes, options: list[str], mode: list[str]) -> str:
    """Compile and run a program. Returns its output."""
    # A compiler that has read half a request stops warming up.
    frames, _ = agent(['--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED'],
                      sys.argv[1], ['compile', *mode],
                      frame(COMPILE, [(SOURCE, source)]) + b'\0')
    compiled = fields_of(frames, COMPILED)
    if (OUTCOME, b'\0') not in compiled:
        return dict(compiled)[TEXT].decode()
    program = [(tag, value) for tag, value in compiled if tag == TYPE]
    program.append((RETURN_MAX, b'\0\0\1\0'))
    with tempfile.TemporaryDirectory() as classes:
        for field in (value for tag, value in compiled if tag == CLASS):
            end = 2 + int.from_bytes(field[:2], 'big')
            Path(classes, field[2:end].decode() + '.class').write_bytes(field[end:])
        path = f'{classes}:{sys.argv[1]}:.'
        return agent(options, path, ['run', *mode], frame(RUN, program))[1].decode()


def expect(want: str, got: str) -> None:
    """End the test if a program printed something else."""
    if got != want:
        sys.exit(f"FAILED: '{got}' instead of '{want}'")


def main() -> None:
    """Run all programs."""
    version = subprocess.run([sys.argv[2] + '/bin/javac', '-version'], check=True,
                             capture_output=True, text=True).stdout
    feature = int(version.split()[1].split('.')[0])
    for first, source in PREVIEWS.items():
        if feature >= first:
            expect('preview', run(source, ['--enable-preview'], ['preview']))
    print(f'agent: all right with {version.strip()}')


main()
