#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Stored jobs, through a gateway and three peers that all vote.

Run by make bench-jobs, in a network namespace of its own where that is allowed. Each part
starts a new cluster; without a PART all of them run. The function of each part says what it
measures.
"""

import argparse
import concurrent.futures
import datetime
import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable, NamedTuple

import cached
import dispatch
import java
import lab
import served
from fixture import wait_for
from jobs_systems import VOTERS, Jsl, RabbitMq

SLEEPER = """public class Sleeper { public static void main(String[] args) throws Exception {
    Thread.sleep(Long.parseLong(args[0]));
} }"""
SLOTS = 2 * (os.cpu_count() or 1)  # the leader runs no jobs
JOB_BYTES = 3000
programs = java.Programs()


def sleeper(ms: int) -> dict[str, object]:
    return {"source": SLEEPER, "args": [str(ms)]}


def took_us(work: Callable[[], object]) -> int:
    begin = lab.now_us()
    work()
    return lab.now_us() - begin


def rest() -> None:
    """Wait until the machine is idle, 1 s at most: workers start JVMs after each job."""
    for _ in range(10):
        before = java.machine_cpu_s()
        time.sleep(0.1)
        if java.machine_cpu_s() - before < 0.025:
            return


def warm(jsl: Jsl) -> Jsl:
    java.crowd(SLOTS, 4 * SLOTS, lambda _: jsl.compile_and_run(programs.make()))
    rest()
    return jsl


def shell_loop(directory: str, program: tuple[str, str], n: int) -> None:
    with open(os.path.join(directory, "Fresh.java"), "w") as f:
        f.write(program[0])
    loop = f"javac Fresh.java; for i in $(seq {n}); do printf $i | java Fresh; done"
    got = subprocess.check_output(["sh", "-ec", loop], cwd=directory, text=True)
    if got.splitlines() != [f"{program[1]}{i + 1}" for i in range(n)]:
        raise SystemExit(f"wrong answer of java: {got}")


def cases(args: argparse.Namespace) -> None:
    """A new program on many inputs. Single requests go to /compileandrun. CPU time is that of
    the whole machine: with other work on the machine it means nothing."""
    jsl, n = warm(Jsl()), args.inputs
    ways: dict[str, Callable[[tuple[str, str]], object]] = {
        "one job with cases": lambda p: jsl.run_job({"source": p[0], "cases": [
            {"stdin": str(i), "expected": f"{p[1]}{i}"} for i in range(n)]}),
        "single requests, in a row": lambda p: java.crowd(
            1, n, lambda i: jsl.compile_and_run(p, str(i))),
        f"single requests, {SLOTS} at a time": lambda p: java.crowd(
            SLOTS, n, lambda i: jsl.compile_and_run(p, str(i))),
        "javac, and a shell loop of java": lambda p: shell_loop(jsl.lab.dir, p, n),
    }
    lab.row(f"{n} inputs", "s", "CPU s")
    for name, way in ways.items():
        rest()
        cpu = java.machine_cpu_s()
        us = took_us(lambda: way(programs.make()))
        lab.row(name, f"{us / 1e6:.2f}", f"{java.machine_cpu_s() - cpu:.2f}")
    jsl.close()


class Ran(NamedTuple):
    answered_us: int
    latency_us: int
    slot_s: float


def new_key(jsl: Jsl, name: str, **quotas: int) -> str:
    return f"Bearer {jsl.api.with_new_key(name, **quotas).token}"


def flood(jsl: Jsl, key: str, ms: int, end_us: int) -> list[Ran]:
    """One client that always has a job."""
    ran = []
    while (begin := lab.now_us()) < end_us:
        job = jsl.run_job(sleeper(ms), Authorization=key)
        started, ended = (datetime.datetime.fromisoformat(job[name].rstrip("Z"))
                          for name in ("started", "ended"))
        ran.append(Ran(lab.now_us(), lab.now_us() - begin, (ended - started).total_seconds()))
    return ran


def exceed_quota(jsl: Jsl, end_us: int) -> str:
    key, codes = new_key(jsl, "greedy", share=1, per_minute=2), []
    while lab.now_us() < end_us:
        codes.append(jsl.api.send("POST", "/jobs", sleeper(0), Authorization=key).status)
        time.sleep(0.005)
    return ", ".join(f"{codes.count(code)} times {code}" for code in sorted(set(codes)))


def show_shares(title: str, ran: dict[int, list[Ran]], begin_us: int, end_us: int) -> None:
    inside = {share: [r for r in runs if begin_us <= r.answered_us < end_us]
              for share, runs in ran.items()}
    total = sum(r.slot_s for runs in inside.values() for r in runs) or float("nan")
    lab.row(title, "% of slots", "jobs/s", "p50 ms", "p99 ms")
    for share, runs in inside.items():
        times = [r.latency_us for r in runs]
        lab.row(f"  share {share}", f"{100 * sum(r.slot_s for r in runs) / total:.1f}",
                f"{len(runs) * 1e6 / (end_us - begin_us):.2f}",
                lab.ms(times, 50), lab.ms(times, 99))


def shares(args: argparse.Namespace) -> None:
    """Two keys each have twice as many jobs as there are slots. Those of share 1 sleep for 400 ms,
    those of share 3 for 200 ms. In the second half a third key sends far more than its quota."""
    jsl, half_us = warm(Jsl()), args.seconds * 500000
    keys = {n: new_key(jsl, f"share-{n}", share=n, per_minute=100000, waiting=2 * SLOTS)
            for n in (1, 3)}
    begin = lab.now_us() + 4000000  # the queues fill first
    middle, end = begin + half_us, begin + 2 * half_us
    with concurrent.futures.ThreadPoolExecutor(4 * SLOTS) as pool:
        clients = {n: [pool.submit(flood, jsl, keys[n], ms, end) for _ in range(2 * SLOTS)]
                   for n, ms in ((1, 400), (3, 200))}
        time.sleep((middle - lab.now_us()) / 1e6)
        codes = exceed_quota(jsl, end)
    ran = {n: [r for client in clients[n] for r in client.result()] for n in keys}
    show_shares(f"all {args.seconds} s", ran, begin, end)
    show_shares("before the third key", ran, begin, middle)
    show_shares("with the third key", ran, middle, end)
    print(f"  the third key, with per_minute = 2: {codes}")
    jsl.close()


def accept(args: argparse.Namespace) -> None:
    """Jobs of 600 bytes until a majority has them on disk. Nothing takes them out: jsl's have a
    delay, and RabbitMQ's quorum queue has no consumer. jsl's client has a connection for each
    request on its way; RabbitMQ's has one for all. Figures are the medians of the rounds."""
    conf, fields = "jobs { journal-mb = 1000 }", '"delay_ms":86400000'
    systems: list[served.Served] = [Jsl(conf, fields)]
    if args.before:
        systems.append(Jsl(conf, fields, Path(args.before, "bin")))
        systems[-1].name = "before"
    if why := RabbitMq.missing():
        print(f"rabbitmq: skipped: {why}")
    else:
        systems.append(RabbitMq())
    rest()
    figures: dict[str, dict[str, list[dict[str, float]]]] = {}
    for _ in range(args.rounds):
        for window in 1, 32, 256:
            for s in systems:
                figures.setdefault(f"  {window} at a time", {}).setdefault(s.name, []).append(
                    s.submit(600, window, 42000 // args.rounds, 2))  # all fit into journal-mb
    names = [s.name for s in systems]
    dispatch.table(names, "accepted jobs/s", figures, "rate", max)
    for title, what in (("p50 us", "p50"), ("p99 us", "p99"), ("CPU us a job, all", "cpu"),
                        ("the client's % of a core", "client")):
        dispatch.table(names, title, figures, what, min)
    for s in systems:
        s.close()


def compileandrun(args: argparse.Namespace) -> None:
    """/compileandrun of this build and of --before, in turns: cached answers as in cached.py, and
    new sources one at a time. For comparison this build also runs new sources as stored jobs."""
    if not args.before or not shutil.which("wrk"):
        print("skipped: needs --before and wrk")
        return
    both = warm(Jsl(programs=Path(args.before, "bin"))), warm(Jsl())
    script = os.path.join(both[0].lab.dir, "post.lua")
    with open(script, "w") as f:
        f.write(cached.SCRIPT)
    hits: dict[Jsl, list[dict[str, float]]] = {jsl: [] for jsl in both}
    fresh: dict[Jsl, list[int]] = {jsl: [] for jsl in both}
    for jsl in both * 2 * args.rounds:
        cached.fill_cache(jsl.api)
        rest()
        hits[jsl].append(cached.load(1, jsl.api.url("/compileandrun"), script))
    stored = []
    for _ in range(12 * args.rounds):
        for jsl in both:
            rest()
            fresh[jsl].append(took_us(lambda: jsl.compile_and_run(programs.make())))
        rest()
        stored.append(took_us(lambda: both[1].run_job({"source": programs.make()[0]})))
    lab.row("", "before", "after", "POST /jobs")
    for title, what in ("cached, answers/s", "rate"), ("cached, p99 ms", "p99"):
        lab.row(title, *(f"{lab.percentile([h[what] for h in hits[j]], 50):.1f}" for j in both))
    lab.row("cached, failed", *(sum(h["failed"] for h in hits[j]) for j in both))
    for p in 50, 90:
        lab.row(f"fresh, p{p} ms", *(lab.ms(times, p) for times in (*fresh.values(), stored)))
    for jsl in both:
        jsl.close()


def sample(jsl: Jsl, done: Callable[[], bool]) -> list[object]:
    """Until done(): the peaks of RSS and disk of any voter in MB, and the times of GET /jobs."""
    rss, disk, times = 0, 0, []
    while True:
        rss = max(rss, *(p.rss_kb() for p in jsl.running[:len(VOTERS)]))
        disk = max(disk, *(jsl.disk_kb(i) for i in VOTERS))
        for _ in range(5):
            times.append(took_us(lambda: jsl.api.ok("GET", "/jobs").json))
            time.sleep(0.05)
        if done():
            return [rss >> 10, disk >> 10, lab.ms(times, 50), lab.ms(times, 100)]


def volume(args: argparse.Namespace) -> None:
    """Days of jobs by their volume: several times journal-mb. A JVM for each job would take
    hours, so sleeping programs hold all slots and the other jobs end as expired. They are stored,
    listed and deleted like any job, but have no output."""
    jsl = Jsl(f"jobs {{ journal-mb = {args.journal_mb} }} runner {{ wall-ms = 86400000 }}",
              '"limits":{"queue_wait_ms":1}')
    held = [jsl.api.ok("POST", "/jobs", sleeper(86400000)).json["id"] for _ in range(SLOTS)]
    wait_for("busy slots", lambda: all(
        jsl.api.ok("GET", f"/jobs/{job}").json["status"] == "running" for job in held))
    count, leaders = (args.journal_mb << 20) // JOB_BYTES // 2, jsl.leaders
    print(f"  journal-mb = {args.journal_mb}; jobs of {JOB_BYTES} bytes that expire without a run;"
          " peaks of any voter")
    lab.row("sent so far", "jobs/s", "RSS MB", "disk MB", "GET p50 ms", "GET max ms")
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        for step in range(1, 2 * args.fills + 1):
            load = pool.submit(jsl.submit, JOB_BYTES, 64, count, 600)
            cells = sample(jsl, load.done)
            lab.row(f"{step * count} jobs, {step * args.journal_mb // 2} MB",
                    f"{load.result()['rate']:.0f}", *cells)
    end = time.monotonic() + 3
    lab.row("afterwards", 0, *sample(jsl, lambda: time.monotonic() > end))
    lab.row("answers 503, repeated", jsl.refused)
    lab.row("changes of the leader", jsl.leaders - leaders)
    for job in held:
        jsl.api.ok("POST", f"/jobs/{job}/cancel")
    jsl.run_job(sleeper(0))  # the full store still runs programs
    jsl.close()


def main() -> None:
    parts = {part.__name__: part for part in (cases, shares, accept, compileandrun, volume)}
    parser = argparse.ArgumentParser(description=__doc__)
    for name, default, text in (("inputs", 200, "of cases"), ("seconds", 60, "of shares"),
                                ("rounds", 3, "of accept and compileandrun"),
                                ("journal-mb", 256, "of volume"),
                                ("fills", 4, "volume sends so many times journal-mb")):
        parser.add_argument(f"--{name}", type=int, default=default, help=f"{text} ({default})")
    parser.add_argument("--before", help="the build directory of an earlier version")
    parser.add_argument("--dir", default="/var/tmp", help="for the data, on a disk (/var/tmp)")
    parser.add_argument("parts", nargs="*", metavar="PART", help=", ".join(parts))
    args = parser.parse_args()
    if set(args.parts) - set(parts):
        parser.error(f"a PART is one of {', '.join(parts)}")
    if min(args.inputs, args.seconds, args.rounds, args.journal_mb, args.fills) < 1:
        parser.error("numbers must be at least 1")
    tempfile.tempdir = args.dir
    for variable in "JSL_AGENT_JAR", "JSL_BOX", "JSL_WRITER":
        os.environ.pop(variable, None)  # each build finds its own
    lab.isolate()
    for name in args.parts or parts:
        print(f"== {name}", flush=True)
        parts[name](args)


if __name__ == "__main__":
    main()
