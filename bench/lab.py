# SPDX-License-Identifier: BSD-2-Clause
"""What the benches that start clusters share: processes that report in lines of text,
a network of their own, figures and tables.

Times are microseconds of CLOCK_BOOTTIME, here and in the lines of the processes.
"""

import atexit
import os
import selectors
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import fixture


def now_us():
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME) // 1000


def isolate(warning: str = "the ports of the benchmark have to be free") -> bool:
    """Enters a network namespace with nothing but loopback: no port is taken in it, and its
    counters count nobody else's datagrams. Returns whether that was allowed.

    From here on, a signal also terminates the processes of the benchmark."""
    fixture.exit_on_signals()
    try:
        fixture.enter_network_namespace(as_root=True)  # to be able to create further networks
    except OSError:
        say(f"no network namespace of its own: {warning}")
        return False
    return True


def datagrams_and_bytes():
    """UDP datagrams sent, and bytes over loopback with their headers, so far."""
    with open("/proc/self/net/snmp") as f:
        rows = [line.split() for line in f if line.startswith("Udp:")]
    with open("/proc/self/net/dev") as f:
        lo = next(line for line in f if line.strip().startswith("lo:"))
    return int(rows[1][rows[0].index("OutDatagrams")]), int(lo.split(":")[1].split()[0])


class Lag:
    """How late this machine is by itself: what a sleep of 5 ms takes beyond that, at
    worst since worst_us was set to 0. A figure may have that much in it that is not
    its system's."""

    def __init__(self):
        self.worst_us, self.stopped = 0, False
        threading.Thread(target=self._watch, daemon=True).start()

    def stop(self):
        self.stopped = True

    def _watch(self):
        while not self.stopped:
            begin_us = now_us()
            time.sleep(0.005)
            self.worst_us = max(self.worst_us, now_us() - begin_us - 5000)


class Lab:
    """A directory, and processes whose lines are read by one thread. Each line goes to
    on_line(key, words, us), us being when it was read. @changed is notified after each line;
    hold it to look at what on_line keeps."""

    def __init__(self, on_line=lambda *_: None):
        self.dir = tempfile.mkdtemp(prefix="jsl-bench.")
        self.on_line = on_line
        self.changed = threading.Condition(threading.RLock())
        self.selector = selectors.DefaultSelector()
        self.processes = []
        threading.Thread(target=self._read, daemon=True).start()
        atexit.register(self.close)

    def start(self, key, argv, cwd=None):
        p = fixture.Process(argv, Path(self.dir, "stderr"), cwd=cwd, stdout=subprocess.PIPE)
        os.set_blocking(p.stdout.fileno(), False)
        self.processes.append(p)
        self.selector.register(p.stdout, selectors.EVENT_READ, [key, b""])
        return p

    def cluster(self, peers: int, settings: str = "", **options: Any) -> fixture.Cluster:
        """Configures a gateway and peers that run in this lab, with the default number of slots.
        The key of a node is its name."""
        settings += "" if "runner {" in settings else " runner { }"
        cluster = fixture.Cluster(peers, 1, settings, host="127.0.0.1", directory=Path(self.dir),
                                  spawn=self.start, **options)
        cluster.configure()
        return cluster

    def _read(self):
        while True:
            for ready, _ in self.selector.select(0.2):
                key, rest = ready.data
                data = os.read(ready.fd, 65536)
                us = now_us()
                if not data:
                    self.selector.unregister(ready.fileobj)
                    continue
                *lines, ready.data[1] = (rest + data).split(b"\n")
                with self.changed:
                    for line in lines:
                        self.on_line(key, line.decode(errors="replace").split(), us)
                    self.changed.notify_all()

    def wait(self, until, seconds):
        """Until until() is true; returns what it was last."""
        end = time.monotonic() + seconds
        with self.changed:
            while not (got := until()) and time.monotonic() < end:
                self.changed.wait(max(0.001, min(0.1, end - time.monotonic())))
            return got

    def stop(self):
        """As an operator would: daemons end their JVMs."""
        for p in self.processes:
            p.terminate()
        for p in self.processes:
            p.wait()
        self.close()

    def close(self):
        atexit.unregister(self.close)
        for p in self.processes:
            p.end()
        shutil.rmtree(self.dir, ignore_errors=True)


def percentile(values, p):
    """The nearest rank; NaN of nothing."""
    values = sorted(values)
    if not values:
        return float("nan")
    return values[max(0, -(-len(values) * p // 100) - 1)]


def row(name, *cells):
    print(f"  {name:<34}" + "".join(f"{c:>12}" for c in cells), flush=True)


def ms(values, p):
    return f"{percentile(values, p) / 1000:.1f}" if values else "-"


def say(text):
    print(text, file=sys.stderr, flush=True)
