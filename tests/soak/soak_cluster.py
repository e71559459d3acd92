# SPDX-License-Identifier: BSD-2-Clause
"""The nodes of the soak, their configuration and their network. weeks.sh sets the variables."""
import contextlib
import datetime
import math
import os
import secrets
import signal
import time
from pathlib import Path
from typing import Callable, Iterator

import fixture
from fixture import same

DIR = Path(os.environ['SOAK_DIR'])
JDK = Path(os.environ['SOAK_JDK'])
SPACE = os.environ['SOAK_SPACE']  # empty without network namespaces
HEAP_PROBE = DIR / 'heap_probe.so'
HUB_ANSWERS, HUB_ORDERS = 3, 4
# The limits of jobs suit a busy machine. The sizes are small, so that the store, caches and logs
# fill up. The soak kills workers itself, so no job is to blame for their deaths.
SETTINGS = '''
queue { max-deaths = 100 drain-ms = 2000 result-keep-ms = 30000 }
runner { slots = 1 compile-wall-ms = 600000 wall-ms = 600000 file-cache-mb = 8 unpacked-mb = 1 }
gateway-limits { queue-wait-ms = 600000 request-ms = 600000 }
functions { stream-drain-ms = 600000 }
jobs { journal-mb = 8 }
cache { size-mb = 1 }
log { size-mb = 1 keep = 2 }
'''
cluster = fixture.Cluster(0, 0, SETTINGS, secret=True, directory=DIR)


def now() -> str:
    """The time as the logs write it."""
    return datetime.datetime.now(datetime.timezone.utc).isoformat(timespec='milliseconds')[:23]


def note(text: str) -> None:
    """Add a line to the history that helps to explain a failure."""
    with (DIR / 'history').open('a') as file:
        file.write(f'{now()} {text}\n')


def wait_for(what: str, happened: Callable[[], object]) -> None:
    """Poll slowly, because many clients wait at the same time."""
    fixture.wait_for(what, happened, interval_s=0.2)


def hour_s() -> int:
    """The hour for which the peers keep files; see short_hour.c."""
    return int(os.environ['SOAK_HOUR_S'])


class Outages:
    """The times of day from the start of each fault until the cluster was whole again."""

    def __init__(self) -> None:
        self.spans: list[tuple[float, float]] = []

    @contextlib.contextmanager
    def during(self) -> Iterator[None]:
        since = time.time()
        self.spans.append((since, math.inf))
        yield
        self.spans[-1] = since, time.time()

    def any_since(self, moment: float) -> bool:
        return any(moment <= until for _, until in self.spans[-1:])

    def any_at(self, moment: float) -> bool:
        return any(since < moment < until for since, until in self.spans)


outages = Outages()


def net(order: str) -> None:
    """Give an order to the switch; see netns_hub.c."""
    os.write(HUB_ORDERS, f'{order}\n'.encode())
    same(order, b'ok\n', os.read(HUB_ANSWERS, 100))


class Node(fixture.Node):
    """A peer or gateway. Its id is also its number on the network."""

    def __init__(self, kind: str, number: int, settings: str = '') -> None:
        super().__init__(cluster, kind, number, f'token-file = "{DIR}/token" {settings}')
        self.heap_file = DIR / f'{self.name}.heap'
        if SPACE:
            self.host = self.http_host = f'10.99.0.{number}'
        if kind == 'peer':
            self.programs = fixture.BUILD / 'tests/soak'

    def start(self) -> None:
        """Start the node. It dies with the calling thread, however the soak ends."""
        command = ['nsenter', f'--net=/run/netns/{SPACE}-{self.id}'] if SPACE else []
        command += ['setpriv', '--pdeathsig', 'KILL', 'env', f'TMPDIR={DIR}/tmp',
                    f'PATH={JDK}/bin:{os.environ["PATH"]}']
        if HEAP_PROBE.exists():
            # Chunks in the thread cache would count as used.
            command += [f'LD_PRELOAD={HEAP_PROBE}', f'SOAK_HEAP={self.heap_file}',
                        'GLIBC_TUNABLES=glibc.malloc.tcache_count=0']
        self.prefix = command
        note(f'  start {self.name}')
        super().start()

    def send(self, number: signal.Signals) -> None:
        """Send a signal."""
        note(f'  {number.name} {self.name}')
        self.process.send_signal(number)

    def logged(self, text: str, since: str) -> list[str]:
        """The lines of the summary log with this text, from this time on."""
        lines = []
        for path in DIR.glob(f'log/{self.name}.summary.log*'):
            with contextlib.suppress(FileNotFoundError):  # rotated
                lines += path.read_text(errors='replace').splitlines()
        return [line for line in lines if text in line and line >= since]

    def wait_for_line(self, text: str, since: str) -> None:
        """Wait until the summary log has such a line."""
        wait_for(f'"{text}" in the log of {self.name}', lambda: self.logged(text, since))


PEERS = [Node('peer', i, '' if i <= 3 else 'vote = false') for i in range(1, 6)]
GATEWAYS = [Node('gateway', i, 'change-voters = true') for i in (6, 7)]
NODES = PEERS + GATEWAYS
# A restart would hide a leak, so these three are only paused and cut off.
LASTING = VOTER, WORKER, GATEWAY = [PEERS[0], PEERS[4], GATEWAYS[0]]
MORTAL_PEERS = PEERS[1:4]
in_use: dict[str, str] = {}  # the first line of the files "secret" and "token"


def stop(nodes: list[Node], how: signal.Signals) -> None:
    """End these nodes at the same moment."""
    for node in nodes:
        node.should_run = False
        node.send(how)
    for node in nodes:
        node.wait_for_exit(0 if how == signal.SIGTERM else -how)


def start(nodes: list[Node]) -> None:
    """Start these nodes."""
    for node in nodes:
        node.start()


def write_secrets(name: str, lines: list[str]) -> None:
    """Write the file "secret" or "token"."""
    cluster.write_secret(name, *lines)
    in_use[name] = lines[0]


def configure() -> None:
    """Write the files that the nodes need."""
    (DIR / 'tmp').mkdir()
    for name in ('secret', 'token'):
        write_secrets(name, [secrets.token_hex(32)])
    cluster.configure()
