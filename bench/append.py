#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Writes to a replicated log: jsl's journal beside etcd and ZooKeeper.

    append.py [-n ROUNDS] [-i SECONDS] [-w WINDOW] [-d DIR] [-l] [-s] [SYSTEM...]

Run by make bench-append (3 rounds of 3 s, WINDOW 256), in a network namespace of its own where
that is allowed; a system that is not installed is skipped with a line. Systems: jsl, etcd,
zookeeper. Each has three servers, which write to the disk of DIR (/var/tmp) with their
defaults, so each write is durable at a majority before it is answered. A client is a process
of its own:

    jsl         the voter with the lowest id, which does not lead, appends entries itself
    etcd        clientv3 with the addresses of all servers; puts, each under one of WINDOW keys
    zookeeper   the C client on one session; sets the data of 16 nodes in turn

"One at a time" sends the next write when the one before is answered; the other rows keep WINDOW
writes on their way. The systems take turns within each round. A figure is the median of the
rounds, and the ratio is jsl's to the best of the others'.

-l: only the memory of all servers and the space of their files, after 10^5 and 10^6 writes of
1000 B.
-s: only the longest write while a disk stalls. Each server has a file system of its own, and
fsfreeze stops it for 5 s, one server after the other. This needs root and loop devices.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time

import dispatch
import lab
import served

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.abspath(os.environ.get("JSL_BUILD", "."))
BUILD = os.path.join(TOP, "bench")
SERVERS = 3
SIZES = {"100 B": 100, "10 KB": 10240}


STALL_S = 5


class Disk:
    """A file system of its own, in a file."""

    def __init__(self, path: str) -> None:
        self.path, image = path, path + ".img"
        with open(image, "wb") as f:
            f.truncate(1 << 30)
        os.makedirs(path)
        for argv in ["mkfs.ext4", "-q", image], ["mount", "-o", "loop", image, path]:
            subprocess.run(argv, check=True)

    def stall(self) -> None:
        subprocess.run(["fsfreeze", "-f", self.path], check=True)
        try:
            time.sleep(STALL_S)
        finally:
            subprocess.run(["fsfreeze", "-u", self.path], check=True)

    def close(self) -> None:
        subprocess.run(["umount", "-l", self.path], check=True)


class Written(served.Served):
    """Servers that write to files."""

    own_disks = False
    FILES = "{}"

    @classmethod
    def missing(cls) -> str | None:
        return None

    def prepare(self) -> None:
        homes = [os.path.join(self.lab.dir, self.FILES.format(i))
                 for i in range(1, SERVERS + 1)]
        self.disks = [Disk(home) for home in homes] if self.own_disks else []

    def memory_kb(self) -> int:
        return sum(p.rss_kb() for p in self.running)

    def files_kb(self) -> int:
        du = subprocess.run(["du", "-sk", self.lab.dir], capture_output=True, text=True,
                            check=False)
        return int(du.stdout.split()[0])

    def close(self) -> None:
        for p in self.lab.processes:
            p.end()
        for disk in self.disks:
            disk.close()
        super().close()


class Jsl(Written):
    name, port, FILES = "jsl", 29400, "peer-{}"

    def voter(self, i: int) -> list[str]:
        return [f"{BUILD}/append_jsl", self.lab.dir, str(self.port), str(i)]

    def servers(self) -> list[list[str]]:
        return [self.voter(i) for i in range(2, SERVERS + 1)]

    def submitter(self) -> list[str]:
        return self.voter(1)


class Etcd(Written):
    name, port = "etcd", 29500
    GOPATH = "/usr/share/gocode"

    @classmethod
    def missing(cls) -> str | None:
        path = os.path.join(cls.GOPATH, "src/go.etcd.io/etcd/clientv3")
        if not shutil.which("etcd") or not shutil.which("go") or not os.path.isdir(path):
            return "Debian: etcd-server, golang-go, golang-etcd-server-dev"
        env = dict(os.environ, GOPATH=cls.GOPATH, GO111MODULE="off", CGO_ENABLED="0",
                   GOCACHE=os.path.join(BUILD, "go-cache"))
        built = subprocess.run(["go", "build", "-o", f"{BUILD}/append_etcd",
                                os.path.join(HERE, "append_etcd.go")],
                               env=env, capture_output=True, text=True, check=False)
        return None if built.returncode == 0 else f"go build: {built.stderr.strip()}"

    def peer(self, i: int) -> str:
        return f"http://127.0.0.1:{self.port + 10 + i}"

    def servers(self) -> list[list[str]]:
        members = range(1, SERVERS + 1)
        cluster = ",".join(f"n{i}={self.peer(i)}" for i in members)
        return [["etcd", "--name", f"n{i}", "--log-level", "error", "--logger", "zap",
                 "--log-outputs", "stderr", "--data-dir", f"{self.lab.dir}/{i}",
                 "--listen-client-urls", f"http://127.0.0.1:{self.port + i}",
                 "--advertise-client-urls", f"http://127.0.0.1:{self.port + i}",
                 "--listen-peer-urls", self.peer(i),
                 "--initial-advertise-peer-urls", self.peer(i),
                 "--initial-cluster", cluster, "--initial-cluster-token", "bench"]
                for i in members]

    def submitter(self) -> list[str]:
        return [f"{BUILD}/append_etcd", addresses(self.port)]


class ZooKeeper(Written):
    name, port = "zookeeper", 29600
    JARS = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-nop.jar"

    @classmethod
    def missing(cls) -> str | None:
        if not shutil.which("java") or not os.path.exists(cls.JARS.split(":", 1)[0]):
            return "Debian: zookeeper"
        cc = os.environ.get("CC", "cc").split()
        made = subprocess.run([*cc, "-O2", "-DTHREADED", "-o", f"{BUILD}/append_zookeeper",
                               os.path.join(HERE, "append_zookeeper.c"), "-lzookeeper_mt"],
                              stderr=subprocess.DEVNULL, check=False)
        return None if made.returncode == 0 else "Debian: libzookeeper-mt-dev"

    def servers(self) -> list[list[str]]:
        members = range(1, SERVERS + 1)
        cluster = "".join(f"server.{i}=127.0.0.1:{self.port + 10 + i}:{self.port + 20 + i}\n"
                          for i in members)
        found = []
        for i in members:
            home = f"{self.lab.dir}/{i}"
            os.makedirs(home, exist_ok=True)
            with open(f"{home}/myid", "w") as f:
                f.write(f"{i}\n")
            with open(f"{home}/zoo.cfg", "w") as f:
                f.write("tickTime=2000\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\n"
                        f"dataDir={home}\nclientPortAddress=127.0.0.1\n"
                        f"clientPort={self.port + i}\n{cluster}")
            found.append(["java", "-cp", self.JARS,
                          "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                          f"{home}/zoo.cfg"])
        return found

    def submitter(self) -> list[str]:
        return [f"{BUILD}/append_zookeeper", addresses(self.port)]


SYSTEMS = {s.name: s for s in (Jsl, Etcd, ZooKeeper)}


def addresses(port: int) -> str:
    return ",".join(f"127.0.0.1:{port + i}" for i in range(1, SERVERS + 1))


def measure(args: argparse.Namespace, names: list[str]) -> tuple[dict, dict]:
    """(one at a time, WINDOW at a time), each: row -> name -> figures of the rounds"""
    systems = [SYSTEMS[n]() for n in names]
    for s in systems:
        s.submit(100, args.w, 2000, 30)
    single: dict = {}
    piped: dict = {}
    for i in range(args.n):
        for label, size in SIZES.items():
            for out, window in (single, 1), (piped, args.w):
                for s in systems:
                    out.setdefault(label, {}).setdefault(s.name, []).append(
                        s.submit(size, window, 3000000, args.i))
        lab.say(f"round {i + 1}: done")
    for s in systems:
        s.close()
    return single, piped


def growth(args: argparse.Namespace, names: list[str]) -> None:
    systems = [SYSTEMS[n]() for n in names]
    lab.row("", *names)
    for label, count in ("10^5", 100000), ("10^6", 900000):
        for s in systems:
            s.submit(1000, args.w, count, 3600)
        lab.row(f"after {label} writes, RSS in KB", *(s.memory_kb() for s in systems))
        lab.row("files in KB", *(s.files_kb() for s in systems))
    for s in systems:
        s.close()


def stalls(names: list[str]) -> None:
    """In ms, the longest write while each server's disk stalls in turn."""
    lab.row(f"a disk stalls for {STALL_S} s, longest write, ms",
            *(f"server {i}" for i in range(1, SERVERS + 1)))
    Written.own_disks = True
    for name in names:
        s = SYSTEMS[name]()
        s.submit(100, 16, 2000, 30)
        longest = []
        for disk in s.disks:
            late = threading.Timer(2, disk.stall)
            late.start()
            longest.append(s.submit(100, 16, 3000000, STALL_S + 4)["longest"] / 1000)
            late.join()
            time.sleep(2)
        lab.row(name, *(f"{ms:.0f}" for ms in longest))
        s.close()


def main() -> int:
    parser = argparse.ArgumentParser(description="see the head of this file")
    parser.add_argument("-n", type=int, default=3)
    parser.add_argument("-i", type=int, default=3)
    parser.add_argument("-w", type=int, default=256)
    parser.add_argument("-d", default="/var/tmp")
    parser.add_argument("-l", action="store_true")
    parser.add_argument("-s", action="store_true")
    parser.add_argument("systems", nargs="*", default=list(SYSTEMS))
    args = parser.parse_args()
    if set(args.systems) - set(SYSTEMS) or min(args.n, args.i, args.w) < 1:
        raise SystemExit(f"append.py: not of {' '.join(SYSTEMS)}, or no number")
    tempfile.tempdir = args.d
    os.environ.setdefault("JSL_WRITER", os.path.join(TOP, "lib/io/jsl-writer"))
    lab.isolate()
    names = []
    for name in args.systems:
        why = SYSTEMS[name].missing()
        if why:
            print(f"{name}: skipped: {why}")
        else:
            names.append(name)
    if args.l or args.s:
        if args.l:
            growth(args, names)
        if args.s:
            stalls(names)
        return 0
    single, piped = measure(args, names)
    dispatch.table(names, "one at a time, p50 us", single, "p50", min)
    dispatch.table(names, "one at a time, p99 us", single, "p99", min)
    dispatch.table(names, f"{args.w} at a time, writes/s", piped, "rate", max)
    dispatch.table(names, f"{args.w} at a time, p50 us", piped, "p50", min)
    dispatch.table(names, f"{args.w} at a time, p99 us", piped, "p99", min)
    return 0


if __name__ == "__main__":
    sys.exit(main())
