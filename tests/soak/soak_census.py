# SPDX-License-Identifier: BSD-2-Clause
"""Counts memory, descriptors, processes and files. Before each census the cluster is brought into
the same state: the same leader, the same jobs, an empty cache, a new snapshot, warm JVMs, no
compilers with jars, no instances and no unused files."""
import contextlib
import ctypes
import itertools
import os
import re
import time
from pathlib import Path
from random import Random
from signal import SIGKILL

import soak_uses
from fixture import WAIT_S, same
from soak_cluster import (DIR, HEAP_PROBE, LASTING, NODES, PEERS, VOTER, WORKER, Node, note,
                          wait_for)
from soak_faults import is_whole, lead, voters
from soak_http import ask, delete, metrics
from soak_jdk import ARCHIVES

Census = dict[tuple[str, str], int]  # by owner and resource
PR_SET_CHILD_SUBREAPER = 36
JAR_COMPILERS_MAX = 4
BUSY = ('queue_waiting', 'queue_running', 'queue_finished', 'queue_bytes', 'store_unfinished',
        'jobs_running', 'jobs_held', 'runner_running', 'flights', 'links_strangers',
        'instance_memory_bytes', 'instance_calls_running', 'instance_calls_waiting',
        'instance_image_bytes')
# The growth that is allowed; none for other resources. Tables keep their largest size, a gateway
# remembers 256 KB of Idempotency-Keys, and malloc keeps free memory. The journal file before a
# snapshot may stay until the next one. A writer keeps its last file open.
SLACK = {'heap KB': 512, 'resident KB': 32768, 'files': 1, 'descriptors of writers': 2}
# These fill up during the soak: three files of 1 MB for each log, and the two class archives of
# the current JDK and of the one before. The limit of a disk is that of the operating guide.
# Each of the four peers that ever vote has three writers, which are not its children: for the
# entries, the record and the note. A peer caches 8 MB of files and 1 MB of jars, which are two.
LIMITS = {'disk KB': (4 * 8 + 64) * 1024, 'log KB': 2 * 3 * 1100, 'archives': 4,
          'detached processes': 4 * 3, 'cached KB': 8 * 1024, 'unpacked jars': 2,
          'unpacked KB': len(PEERS) * 1024}


def adopt_orphans() -> None:
    """Make this process the parent of all processes that outlive their node."""
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), 'prctl')


def children(pid: int) -> list[int]:
    """The children of a process, zombies included."""
    found: list[int] = []
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for path in Path(f'/proc/{pid}/task').glob('*/children'):
            found += map(int, path.read_text().split())
    return found


def family_size(pid: int) -> int:
    """The number of processes from this one down."""
    return 1 + sum(map(family_size, children(pid)))


def orphans() -> set[int]:
    """The processes that this one has adopted."""
    return set(children(os.getpid())) - {node.process.pid for node in NODES if node.should_run}


def reap_orphans() -> int:
    """Reap the orphans that have ended, and count the others."""
    return sum(os.waitpid(pid, os.WNOHANG)[0] == 0 for pid in orphans())


def open_files(pid: int) -> list[Path]:
    """The target of each descriptor of a process."""
    found = []
    for link in Path(f'/proc/{pid}/fd').glob('*'):
        with contextlib.suppress(FileNotFoundError):
            found.append(link.readlink())
    return found


def sizes(pattern: str) -> list[int]:
    """The sizes of these files."""
    found = []
    for path in DIR.glob(pattern):
        with contextlib.suppress(FileNotFoundError):
            found.append(path.stat().st_size)
    return found


def memory(node: Node) -> dict[str, int]:
    """The heap is without compiled classes and the logs of functions, which take days to fill."""
    if not HEAP_PROBE.exists():
        return {}
    node.heap_file.unlink()
    wait_for(f'the heap of {node.name}', lambda: any(sizes(node.heap_file.name)))
    heap, view = int(node.heap_file.read_text()), metrics(node)
    heap -= view.get('runner_class_bytes', 0) + view.get('instance_log_bytes', 0)
    status = Path(f'/proc/{node.process.pid}/status').read_text()
    return {'heap KB': heap // 1024, 'resident KB': int(re.findall(r'RssAnon:\s*(\d+)', status)[0])}


def resources(node: Node) -> dict[str, int]:
    """The resources of a lasting node."""
    files = sizes(f'data/{node.data.name}/**/*')
    targets = open_files(node.process.pid)
    jars = sum(target.name.startswith('jsl-unpacked-') for target in targets)  # their locks
    return {'descriptors': len(targets) - jars, 'unpacked jars': jars,
            'processes': family_size(node.process.pid), 'files': len(files),
            'disk KB': sum(files) // 1024,
            'cached KB': sum(sizes(f'data/cache-{node.id}/**/*')) // 1024,
            'log KB': sum(sizes(f'log/{node.name}.*')) // 1024} | memory(node)


def count() -> Census:
    """The resources of the cluster, once it is at rest."""
    wait_for('a cluster at rest', lambda: is_whole() and all(map(is_at_rest, NODES)))
    census = {(node.name, name): n for node in LASTING for name, n in resources(node).items()}
    census[VOTER.name, 'descriptors of writers'] = sum(
        len(files) for files in map(open_files, orphans()) if VOTER.data.resolve() in files)
    stores = [metrics(voter) for voter in voters]
    for name in ('jobs', 'functions', 'keys', 'bytes'):
        census['store', name] = max(store[f'store_{name}'] for store in stores)
    census['store', 'stored files'] = max(store['files'] for store in stores)
    return census | {('host', 'detached processes'): reap_orphans(),
                     ('host', 'temporary files'): len(sizes('tmp/**/*')),
                     ('host', 'unpacked KB'): sum(sizes('data/unpacked/**/*')) // 1024,
                     ('host', 'archives'): len(list(ARCHIVES.glob('*')))}


def is_at_rest(node: Node) -> bool:
    """True if the node has no work. A lasting peer has only two JVMs that wait for a job.
    The leader has them too, because a handler exists."""
    lead(VOTER)  # a stall of the machine may have caused an election
    view = metrics(node)
    busy = {name: view[name] for name in BUSY if view.get(name)}
    if node in (VOTER, WORKER):
        busy |= {name: view[name] for name in ('runner_pool_ready', 'runner_compilers_ready')
                 if view[name] != 1}
        if (n := len(children(node.process.pid))) != 2:
            busy['children'] = n
    if busy:
        note(f'    {node.name} is busy: {busy}')
    return not busy


def write_until_snapshot(rng: Random, size: int) -> None:
    """Store and delete jobs of this size until the lasting voter takes a snapshot."""
    def stamp() -> list[int]:
        return [path.stat().st_mtime_ns for path in VOTER.data.glob('snapshot')]

    def write() -> bool:
        delete(f'/jobs/{soak_uses.bulk(rng, size)}')
        return stamp() != before

    before = stamp()
    wait_for('a snapshot', write)


def shorten_journal(rng: Random) -> None:
    """A voter keeps the entries between its last two snapshots in memory (L15). Make them few."""
    for job in ask('GET /jobs?label=bulk&limit=1000')['jobs']:
        delete(f'/jobs/{job["id"]}')
    for size in (soak_uses.BULK_BYTES, 25_000, 25_000):
        write_until_snapshot(rng, size)


def is_jar_compiler(pid: int) -> bool:
    """True for the sandbox of a compiler that has the jars of a job."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        command = Path(f'/proc/{pid}/cmdline').read_bytes()
        return b'\0-Djsl.classpath=' in command and command.endswith(b'\0compile\0')
    return False


def end_jar_compilers(node: Node) -> None:
    """A few compilers with jars stay warm for ten minutes. The census does not wait so long."""
    compilers = list(filter(is_jar_compiler, children(node.process.pid)))
    note(f'  {node.name} has {len(compilers)} compilers with jars')
    same(f'surplus compilers with jars at {node.name}', [], compilers[JAR_COMPILERS_MAX:])
    for pid in compilers:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, SIGKILL)


def settle(rng: Random) -> None:
    """Bring a cluster without clients into the state for a census."""
    end_jar_compilers(VOTER)
    end_jar_compilers(WORKER)
    lead(next(voter for voter in voters if voter is not VOTER))
    wait_for('a whole cluster', is_whole)
    lead(VOTER)
    shorten_journal(rng)


def excess(first: Census, last: Census) -> list[str]:
    """The resources that have grown too much."""
    return [f'{name} of {owner}' for (owner, name), n in last.items()
            if n > LIMITS.get(name, first[owner, name] + SLACK.get(name, 0))]


def take(rng: Random, first: Census | None = None) -> Census:
    """The least of several counts, because connections and JVMs take time to end."""
    note('census')
    settle(rng)
    least, end = count(), time.monotonic() + WAIT_S
    for turn in itertools.count():
        if turn >= 2 and (not first or not excess(first, least) or time.monotonic() > end):
            break
        time.sleep(0.3)
        least = {key: min(n, least[key]) for key, n in count().items()}
    note(f'  {least}')
    return least
