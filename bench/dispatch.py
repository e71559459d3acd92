#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The cost of an empty job: jsl beside gearmand and beanstalkd.

    dispatch.py [-n ROUNDS] [-i SECONDS] [-w WINDOW] [-l] [-q] [SYSTEM...]

Run by make bench-dispatch (3 rounds of 1 s, WINDOW 256), in a network namespace of its
own where that is allowed; a peer that is not installed is skipped with a line. Systems:
jsl, jsl-tls, jsl-sleep, gearman, beanstalk. All run over loopback, each as processes of its own:

    jsl         a leader that does no work, workers with 64 slots, a submitter, on libjsl's
                public API; in clear, and as jsl-tls with a secret; jsl-sleep is in clear,
                with the option no_busy_poll
    gearman     gearmand, libgearman's worker (one job at a time, as it can) and client
    beanstalk   beanstalkd without its log; workers that reserve up to 64 jobs ahead; the
                result is a job in a second tube. An empty job is one of 8 bytes, its
                number

A job is SIZE bytes and its result is empty. "One at a time" submits the next job when
the result of the one before is there; "pipelined" keeps WINDOW jobs on their way. The
systems take turns within each round; a figure is the median of the rounds, and the
ratio is jsl's in clear to the best of the peers' (of jobs/s higher is better, of times
lower). CPU is of all processes of a system, in us per job. RSS is of the one that holds
the queue, after so many empty jobs (-l: and after 10^6). -q: empty jobs only.
"""

import argparse
import os
import shutil
import subprocess
import sys

import lab
import served

HERE = os.path.dirname(os.path.abspath(__file__))
BUILD = os.path.join(os.environ.get("JSL_BUILD", "."), "bench")
SLOTS = 64
SECRET = "a secret of the bench for dispatch"


class System(served.Served):
    """One queue and its workers; submit() measures with a submitter of its own."""
    port = 0

    def __init__(self, workers: int) -> None:
        self.workers = workers
        super().__init__()
        self.wait_for_port(self.port)
        for i in range(workers):
            self.start(self.worker(i))

    def worker(self, i: int) -> list[str]:
        raise NotImplementedError


class Jsl(System):
    name, port, secret = "jsl", 29001, "-"
    options: tuple[str, ...] = ()

    @classmethod
    def missing(cls):
        return None

    def node(self, i):
        return [f"{BUILD}/dispatch_jsl", *self.options, self.lab.dir, str(self.port - 1),
                str(self.workers), str(SLOTS), self.secret, str(i)]

    def servers(self):
        return [self.node(1)]

    def worker(self, i):
        return self.node(2 + i)

    def submitter(self):
        return self.node(2 + self.workers)


class JslTls(Jsl):
    name, port, secret = "jsl-tls", 29101, SECRET


class JslSleep(Jsl):
    name, port, options = "jsl-sleep", 29401, ("-s",)


class Gearman(System):
    name, port = "gearman", 29201

    @classmethod
    def missing(cls):
        if not shutil.which("gearmand"):
            return "no gearmand"
        source = os.path.join(HERE, "dispatch_gearman.c")
        cc = os.environ.get("CC", "cc").split()
        made = subprocess.run([*cc, "-O2", "-o", f"{BUILD}/dispatch_gearman", source,
                               "-lgearman"], stderr=subprocess.DEVNULL, check=False)
        return None if made.returncode == 0 else "no libgearman to compile with"

    def servers(self):
        return [["gearmand", "-L", "127.0.0.1", "-p", str(self.port), "-l",
                 os.path.join(self.lab.dir, "gearmand.log"), "-P",
                 os.path.join(self.lab.dir, "gearmand.pid")]]

    def worker(self, i):
        return [f"{BUILD}/dispatch_gearman", str(self.port)]

    def submitter(self):
        return self.worker(0)


class Beanstalk(System):
    name, port = "beanstalk", 29301

    @classmethod
    def missing(cls):
        return None if shutil.which("beanstalkd") else "no beanstalkd"

    def servers(self):
        return [["beanstalkd", "-l", "127.0.0.1", "-p", str(self.port), "-z", "1000000"]]

    def worker(self, i):
        return [*self.submitter(), str(SLOTS)]

    def submitter(self):
        return [f"{BUILD}/dispatch_beanstalk", str(self.port)]


SYSTEMS = {s.name: s for s in (Jsl, JslTls, JslSleep, Gearman, Beanstalk)}


def table(names, head, figures, what, better, digits=0):
    """figures: row -> name -> list of dicts. Returns row -> ratio to the best peer."""
    lab.row(head, *names, "jsl/best")
    ratios = {}
    for label, by_name in figures.items():
        mid = {n: lab.percentile([f[what] for f in by_name[n]], 50) for n in names}
        peers = [mid[n] for n in names if not n.startswith("jsl")]
        if peers and "jsl" in mid:
            ratios[label] = mid["jsl"] / better(peers)
        lab.row(label, *(f"{mid[n]:.{digits}f}" for n in names),
                f"{ratios[label]:.2f}" if label in ratios else "-")
    return ratios


def sizes(args):
    return {"empty": 0} if args.q else {"empty": 0, "1 KB": 1024, "64 KB": 65536}


def measure(args, names):
    """(one at a time, pipelined), each: row -> name -> figures of the rounds"""
    single, piped = {}, {}
    for workers in 1, 4:
        systems = [SYSTEMS[n](workers) for n in names]
        rows = {f"{label}, {workers} worker{'s' * (workers > 1)}": size
                for label, size in sizes(args).items()}
        for _ in range(args.n):
            for label, size in rows.items():
                for s in systems:
                    for out, window in (single, 1), (piped, args.w):
                        out.setdefault(label, {}).setdefault(s.name, []).append(
                            s.submit(size, window, 1000000, args.i))
        for s in systems:
            s.close()
        lab.say(f"{workers} worker(s): done")
    return single, piped


def memory(args, names):
    counts = [10000, 1000000] if args.l else [10000]
    lab.row("RSS of the queue, KB", *names)
    systems = [SYSTEMS[n](1) for n in names]
    for count in counts:
        for s in systems:
            s.submit(0, args.w, count, 600)
        lab.row(f"after {count} empty jobs", *(s.rss_kb() for s in systems))
    for s in systems:
        s.close()


def ratio_of(by_name: dict[str, list[dict[str, float]]], what: str, a: str, b: str) -> float:
    """The median of the ratios in each round."""
    return lab.percentile([x[what] / y[what] for x, y in zip(by_name[a], by_name[b])], 50)


def goals(names, single, rates):
    rows = [(f"pipelined, {label}: >= the best peer ({ratio:.2f} of it)", ratio >= 1)
            for label, ratio in rates.items() if label.startswith("empty")]
    for label in single if {"jsl", "beanstalk"} <= set(names) else ():
        if label.startswith("empty"):
            ratio = ratio_of(single[label], "p50", "jsl", "beanstalk")
            rows.append((f"one at a time, {label}: jsl <= beanstalk ({ratio:.2f})", ratio <= 1))
    for text, met in rows:
        print(f"  {'met' if met else 'NOT MET':<8} {text}")


def main():
    args = argparse.ArgumentParser(description="see the head of this file")
    args.add_argument("-n", type=int, default=3)
    args.add_argument("-i", type=int, default=1)
    args.add_argument("-w", type=int, default=256)
    args.add_argument("-l", action="store_true")
    args.add_argument("-q", action="store_true")
    args.add_argument("systems", nargs="*", default=list(SYSTEMS))
    args = args.parse_args()
    if set(args.systems) - set(SYSTEMS) or min(args.n, args.i, args.w) < 1:
        raise SystemExit(f"dispatch.py: not of {' '.join(SYSTEMS)}, or no number")
    lab.isolate()
    names = []
    for name in args.systems:
        why = SYSTEMS[name].missing()
        if why:
            print(f"{name}: skipped: {why}")
        else:
            names.append(name)
    single, piped = measure(args, names)
    table(names, "one at a time, p50 us", single, "p50", min)
    table(names, "one at a time, p99 us", single, "p99", min)
    table(names, "one at a time, CPU us/job", single, "cpu", min, 1)
    rates = table(names, f"pipelined, {args.w}: jobs/s", piped, "rate", max)
    table(names, "pipelined, CPU us/job", piped, "cpu", min, 1)
    memory(args, names)
    goals(names, single, rates)
    return 0


if __name__ == "__main__":
    sys.exit(main())
