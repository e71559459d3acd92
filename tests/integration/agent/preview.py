# SPDX-License-Identifier: BSD-2-Clause
"""Preview features: options that a runner may give its JVMs. See frames.py for the arguments."""
import subprocess

import frames as f

# These features are final in later versions, where they work all the same.
PREVIEWS = {
    17: b'''class A { public static void main(String[] a) { Object o = 4; System.out.print(
        switch (o) { case Integer i -> "preview"; default -> "no"; }); } }''',
    21: b'void main() { System.out.print("preview"); }',
}


def run(javac: f.Agent, source: bytes) -> str:
    """Compile and run a program. Returns its output."""
    javac.send(f.encode(f.COMPILE, [(f.SOURCE, source)]))
    compiled = javac.await_frame(f.COMPILED)
    program = [(f.TYPE, name) for name in compiled.all(f.TYPE)] + [(f.RETURN_MAX, f.u32(256))]
    with f.class_files(compiled) as classes, \
            f.Agent(['run', 'preview'], ['--enable-preview'], classes) as java:
        java.send(f.encode(f.RUN, program))
        return java.output()


def main() -> None:
    """Run all programs."""
    version = subprocess.run([f.HOME + '/bin/javac', '-version'], check=True,
                             capture_output=True, text=True).stdout
    feature = int(version.split()[1].split('.')[0])
    with f.compiler('preview') as javac:
        for first, source in PREVIEWS.items():
            if feature >= first:
                f.same('the output', 'preview', run(javac, source))
    print(f'preview: all right with {version.strip()}')


main()
