#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Slow machines: the time from a cold start until a stored job ends, beside etcd's first write.

    slow.py [-n ROUNDS] [-l SECONDS] [-s SYSTEM]... [--secret] [--logs DIR] [MACHINE...]

Run by make bench-slow. Each system has three voters with empty directories and its default
settings; jsl also has a gateway. The systems are jsl, etcd and jsl-before, which is another
version whose build directory is $JSL_BEFORE. A system that is not installed is skipped.

A MACHINE is one of these, or several with commas between them:

    healthy  no delay
    sync=S   each fsync and fdatasync returns S seconds late (strace injects the delay)
    trip=S   each node is a host of its own, with a round trip of S seconds. The client is on
             the host of the gateway, or of etcd's first member. jsl then always has a secret
    busy=N   N busy loops run beside the cluster

The default is: healthy sync=0.3 sync=1 sync=3 trip=0.3 busy=40.

The clock starts before the first process. The client repeats its request until it succeeds,
for -l seconds (300) at most. Each round prints a row:

    stored   seconds until the job is accepted, or etcd has answered a put
    ended    seconds until the job has ended, and its status
    epochs   jsl's highest epoch then; etcd's term, less the one that it starts with

--logs keeps the logs of each round below DIR. The exit status is 1 if a job of jsl did not
end as ok.
"""

import argparse
import concurrent.futures
import os
import shutil
import sys

import lab
from slow_systems import SYSTEMS, Cluster, Figures, Machine

MACHINES = ["healthy", "sync=0.3", "sync=1", "sync=3", "trip=0.3", "busy=40"]


def parse_machine(text: str) -> Machine:
    machine = Machine(text)
    try:
        for part in [] if text == "healthy" else text.split(","):
            key, value = part.split("=")
            if key not in ("sync", "trip", "busy") or not 0 <= float(value) <= 1000:
                raise ValueError
            setattr(machine, key, int(value) if key == "busy" else float(value))
    except ValueError:
        raise argparse.ArgumentTypeError(
            f"{text}: write healthy, sync=SECONDS, trip=SECONDS or busy=NUMBER") from None
    return machine


def parse_args() -> argparse.Namespace:
    args = argparse.ArgumentParser(description=__doc__, usage=argparse.SUPPRESS,
                                   formatter_class=argparse.RawDescriptionHelpFormatter)
    args.add_argument("-n", type=int, default=1, metavar="ROUNDS")
    args.add_argument("-l", type=float, default=300, metavar="SECONDS")
    args.add_argument("-s", action="append", choices=SYSTEMS)
    args.add_argument("--secret", action="store_true")
    args.add_argument("--logs", metavar="DIR")
    args.add_argument("machines", nargs="*", type=parse_machine, metavar="MACHINE",
                      default=[parse_machine(text) for text in MACHINES])
    return args.parse_args()


def measure(cluster: Cluster, logs: str | None) -> Figures:
    """The client has a thread of its own, which may move to another host."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        try:
            cluster.start()
            return pool.submit(cluster.use).result()
        finally:
            cluster.close(logs)


def show(name: str, figures: Figures) -> None:
    def seconds(value: float | None) -> str:
        return "-" if value is None else f"{value:.1f}"

    lab.row(name, seconds(figures.stored_s), seconds(figures.ended_s), figures.epochs,
            f"  {figures.status}")


def main() -> int:
    args = parse_args()
    lab.isolate()
    systems = []
    for system in (SYSTEMS[key] for key in args.s or SYSTEMS):
        if why := system.missing():
            print(f"{system.name}: skipped: {why}")
        else:
            systems.append(system)
    failed = False
    lab.row(f"seconds, at most {args.l:g}", "stored", "ended", "epochs", "  status")
    for machine in args.machines:
        if machine.sync and not shutil.which("strace"):
            print(f"{machine.name}: skipped: no strace (Debian: strace)")
            continue
        for turn, system in ((turn, system) for turn in range(args.n) for system in systems):
            logs = args.logs and os.path.join(args.logs, f"{machine.name}-{system.name}-{turn}")
            figures = measure(system(machine, args.secret, args.l), logs)
            show(f"{machine.name}: {system.name}", figures)
            failed |= system.name == "jsl" and figures.status != "ok"
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
