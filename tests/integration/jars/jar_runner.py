# SPDX-License-Identifier: BSD-2-Clause
"""A runner for jar_tests.py, through driver.c, and the classes of app/."""
import atexit
import functools
import hashlib
import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

from fixture import wait_for
from zips import Item

Json = dict[str, Any]

BUILD = Path(os.environ['JSL_BUILD'])
HOMES = os.environ['JSL_TEST_JDKS'].split()
WAIT_S = 240

# The user who runs programs must reach all that is here.
os.umask(0o022)
TOP = Path(tempfile.mkdtemp(prefix='jsl-test.'))
TOP.chmod(0o755)
atexit.register(shutil.rmtree, TOP)
FILES = TOP / 'files'
FILES.mkdir()
for part in 'jsl-agent.jar', 'jsl-box':
    shutil.copy(BUILD / 'lib/runner' / part, TOP)
shutil.copy(BUILD / 'tests/integration/jars/driver', TOP)


def feature_of(home: str) -> int:
    """The 17 of a JDK 17.0.15."""
    release = (Path(home) / 'release').read_text()
    return int(release.split('JAVA_VERSION="')[1].replace('"', '.').split('.')[0])


def tool(name: str, *args: str | Path) -> None:
    subprocess.run([f'{HOMES[0]}/bin/{name}', '-J-XX:TieredStopAtLevel=1', *args], check=True)


@functools.cache
def compiled() -> Path:
    tool('javac', '--release', '11', '-cp', TOP / 'jsl-agent.jar', '-d', TOP / 'classes',
         *Path(__file__).with_name('app').glob('*.java'))
    return TOP / 'classes'


def sample(name: str, java: int = 11) -> Item:
    """The class app.NAME, which says that it needs this Java."""
    path = f'app/{name}.class'
    code = (compiled() / path).read_bytes()
    return Item(path, code[:7] + bytes([44 + java]) + code[8:])


def manifest(*lines: str) -> Item:
    return Item('META-INF/MANIFEST.MF', '\r\n'.join(['Manifest-Version: 1.0', *lines, '']).encode())


def store(data: bytes, name: str = '') -> Json:
    """Make a stored file, and return what a spec says about it."""
    sha256 = hashlib.sha256(data).hexdigest()
    (FILES / sha256).write_bytes(data)
    return {'name': name, 'sha256': sha256, 'size': len(data)}


class Runner:
    def __init__(self, **options: object) -> None:
        """The option `wrapper` is a command that starts the driver."""
        wrapper = cast(list[str], options.pop('wrapper', []))
        self.shelf = Path(str(options.setdefault('unpack_dir', TOP / f'unpacked{id(self)}')))
        self.counters: dict[str, int] = {}
        usual = {'agent_jar': TOP / 'jsl-agent.jar', 'box': TOP / 'jsl-box', 'files_dir': FILES,
                 'java_home': HOMES[0]}
        self.process = subprocess.Popen(
            [*wrapper, TOP / 'driver', json.dumps(usual | options, default=str)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def close(self) -> int:
        """Free the runner. Returns the exit status of its process."""
        if self.process.returncode is None:
            self.process.communicate(timeout=WAIT_S)
        return self.process.wait()

    def run_all(self, *specs: Json) -> list[Json]:
        assert self.process.stdin is not None and self.process.stdout is not None
        print(json.dumps(specs), file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())
        results, self.counters = answer.pop('results'), answer
        return list(results)

    def run(self, **spec: object) -> Json:
        return self.run_all(spec)[0]

    def wait_until(self, condition: Callable[[], bool]) -> None:
        """Let the runner work without jobs."""
        wait_for('the runner', lambda: self.run_all() or condition(), timeout_s=WAIT_S,
                 interval_s=0.01)

    def unpacked(self) -> list[Path]:
        return sorted(self.shelf.glob('jsl-unpacked-*'))
