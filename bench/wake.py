#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Starts and hibernation of examples/spring-boot, through the gateway.

    wake.py [-n ROUNDS] [-i SECONDS] [PART...]      (7 rounds of 2 s; all parts)

Run by make bench-wake; needs wrk, Maven, and root to inspect the sandboxes. A figure is the median
of the rounds. The parts:

    cold   the time to the first response after a start, on the default JDK and the newest one: of
           `java -jar`, of the JDK's own recipe, and of an instance without and with its class
           archive. Also the memory of ten instances
    first  the same for `java -jar`, and for a sleeping instance whose image is not in the page
           cache, with and without its class archive there. Also its memory meanwhile
    rate   wrk with 64 connections, just before a sleep and just after the wake
    many   100 applications on one worker with 2 GB for instances, called at random. Two more
           voters run no functions. This part takes half an hour
"""

import argparse
import ctypes
import glob
import os
import random
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import lab
import wrk
from cold_starts import HEAP, cold, obtain_archive, startup_ms
from fixture import Response, expect, read_proc, with_descendants
from fixture.sleep import instances, wait_for_state
from functions import parse_arguments, run_isolated, timed_ms, verdict
from functions_systems import Cluster, memory_mb
from services import SPRING_HEAP_MB, SPRING_IN_MEMORY, SPRING_PATH, spring_jar, upload

MB = 1 << 20
PLAIN, PLAIN_WAKE, WAKE = "java -jar", "a wake without an archive", "a wake"
EVICTED_WAKE = "a wake with an evicted archive"
FUNCTIONS = {PLAIN_WAKE: "plain", WAKE: "notes"}
SYS_PROCESS_MADVISE, MADV_PAGEOUT = 440, 21
WARM_UP_S = 180  # while the JIT compiler is still at work, any later rate would be higher
SLEEPS_PER_ROUND = 5  # single rates vary far more than the effect of a sleep
APPLICATIONS, MEMORY_MB, CALLS, CALLS_PER_S = 100, 2048, 300, 1


def deploy(cluster: Cluster, name: str, **fields: object) -> str:
    """Returns the path of a call, which has been called once."""
    cluster.ok("PUT", f"/functions/{name}", {
        "archive": upload(cluster, spring_jar()), "args": [SPRING_IN_MEMORY], "server": True,
        "hibernate": True, "max_instances": 1, "start_ms": 180_000,
        "limits": {"memory_mb": SPRING_HEAP_MB}} | fields)
    path = f"/fn/{name}{SPRING_PATH}"
    cluster.ok("GET", path)
    return path


def wake(cluster: Cluster, path: str) -> None:
    expect("JSL-Woken" in cluster.ok("GET", path).headers, "the call has woken no instance")


def uncache(path: str) -> None:
    with open(path, "rb") as file:
        os.fdatasync(file)
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def uncache_images(cluster: Cluster) -> None:
    """An image has no name, so it can only be reached through a descriptor."""
    images = [link for pid in cluster.pids() for link in glob.glob(f"/proc/{pid}/fd/*")
              if os.path.basename(os.path.realpath(link)).startswith("#")]
    expect(images, "no image is open")
    for link in images:
        uncache(link)


def evict_archives(cluster: Cluster) -> None:
    """As a lack of memory would. The page cache keeps a page for as long as it is mapped."""
    for pid in cluster.pids():
        for line in read_proc(f"/proc/{pid}/maps").splitlines():
            if line.endswith(".jsa"):
                start, end = (int(word, 16) for word in line.split()[0].split("-"))
                with open(os.pidfd_open(pid), "rb", buffering=0) as process:
                    ctypes.CDLL(None).syscall(SYS_PROCESS_MADVISE, process.fileno(),
                                              (ctypes.c_size_t * 2)(start, end - start), 1,
                                              MADV_PAGEOUT, 0)
    for path in cluster.fixture.data.glob("archive/applications/*.jsa"):
        uncache(str(path))


def sleeper_mb(cluster: Cluster) -> float:
    """The private pages, page tables and files in memory of the sandbox that is stopped."""
    peer = cluster.peers[0].process.pid
    for child in read_proc(f"/proc/{peer}/task/{peer}/children").split():
        pids = with_descendants([int(child)])
        for pid in pids:
            if "T (stopped)" in read_proc(f"/proc/{pid}/status"):
                return memory_mb(pids, "Anonymous") + sum(map(page_tables_mb, pids)) + tmpfs_mb(pid)
    raise SystemExit("wake.py: no sandbox is stopped")


def page_tables_mb(pid: int) -> float:
    return int(read_proc(f"/proc/{pid}/status").split("VmPTE:")[1].split()[0]) / 1024


def tmpfs_mb(pid: int) -> float:
    mounts = [line.split() for line in read_proc(f"/proc/{pid}/mounts").splitlines()]
    paths = [f"/proc/{pid}/root{path}" for _, path, kind, *_ in mounts if kind == "tmpfs"]
    used = {os.stat(path).st_dev: shutil.disk_usage(path).used for path in paths}
    return sum(used.values()) / MB


def first(args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    paths = {}
    for name, fields in (PLAIN_WAKE, {"class_archive": False}), (WAKE, {"extract": True}):
        paths[name] = deploy(cluster, FUNCTIONS[name], idle_ms=1000, **fields)
    obtain_archive(cluster, FUNCTIONS[WAKE])
    paths[EVICTED_WAKE] = paths[WAKE]
    times: dict[str, list[float]] = {name: [] for name in [PLAIN, *paths]}
    memory = []
    for _ in range(args.n):
        times[PLAIN].append(startup_ms(["java", HEAP, "-jar", str(spring_jar())]))
        for name, path in paths.items():
            for function in FUNCTIONS.values():
                wait_for_state(cluster.fixture, function, "sleeping")
            memory.append(sleeper_mb(cluster))
            uncache_images(cluster)
            if name == EVICTED_WAKE:
                evict_archives(cluster)
            times[name].append(timed_ms(lambda: wake(cluster, path)))
    images = []
    for function in FUNCTIONS.values():
        wait_for_state(cluster.fixture, function, "sleeping")
        images.append(instances(cluster.fixture, function)[0]["image_bytes"] / MB)
    cluster.close()
    ms = {name: lab.percentile(values, 50) for name, values in times.items()}
    lab.row("first response", "ms", "fastest", "slowest")
    for name, values in times.items():
        lab.row(name, *(f"{value:.0f}" for value in (ms[name], min(values), max(values))))
    lab.row("image in MB, without and with", *(f"{mb:.0f}" for mb in images))
    verdict("wake with an archive / without", ms[WAKE] / ms[PLAIN_WAKE], 1, None, most=True)
    verdict("java -jar / wake", ms[PLAIN] / ms[WAKE], 40, 100)
    verdict("MB of a sleeping instance", lab.percentile(memory, 50), 10, 4, most=True)


def rate(args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    path = deploy(cluster, "notes", idle_ms=1000)

    def measure(seconds: int) -> float:
        figures = wrk.run(seconds, 64, cluster.url(path))
        expect(not figures["failed"], "requests have failed")
        return figures["rate"]

    measure(WARM_UP_S)
    ratios = []
    lab.row("requests a second", "before", "after")
    for number in range(args.n * SLEEPS_PER_ROUND):
        before = measure(args.i)
        wait_for_state(cluster.fixture, "notes", "sleeping")
        wake(cluster, path)
        after = measure(args.i)
        lab.row(f"sleep {number + 1}", f"{before:.0f}", f"{after:.0f}")
        ratios.append(after / before)
        measure(args.i)  # so that the next round begins in a steady state
    cluster.close()
    lab.row("quartiles of after / before", *(f"{lab.percentile(ratios, p):.2f}" for p in (25, 75)))
    verdict("rate after a wake / before", lab.percentile(ratios, 50), 0.95, 1)


def single_wake_us(cluster: Cluster, rounds: int) -> float:
    path, times = deploy(cluster, "single", idle_ms=1000), []
    for _ in range(rounds):
        wait_for_state(cluster.fixture, "single", "sleeping")
        times.append(timed_ms(lambda: wake(cluster, path)) * 1000)
    cluster.ok("DELETE", "/functions/single")
    return lab.percentile(times, 50)


def call_at_random(cluster: Cluster, paths: list[str], single_us: float) -> None:
    """Calls arrive independently of each other, and do not wait for earlier responses."""
    def call(path: str) -> tuple[int, Response]:
        began_us = lab.now_us()
        response = cluster.try_send("GET", path)
        return lab.now_us() - began_us, response

    dice, futures = random.Random(1), []
    with ThreadPoolExecutor(CALLS) as threads:
        for _ in range(CALLS):
            time.sleep(dice.expovariate(CALLS_PER_S))
            futures.append(threads.submit(call, dice.choice(paths)))
    times, responses = zip(*(future.result() for future in futures))
    lab.row("", "p50 ms", "p99 ms", "wakes", "cold starts", "failed")
    lab.row(f"{CALLS} calls, {CALLS_PER_S} a second", lab.ms(times, 50), lab.ms(times, 99),
            sum("JSL-Woken" in response.headers for response in responses),
            sum(response.headers["JSL-Cold"] == "true" for response in responses),
            sum(response.status != 200 for response in responses))
    lab.row("a single wake", f"{single_us / 1000:.0f}")
    verdict("p50 / single wake", lab.percentile(times, 50) / single_us, 2.5, 1.2, most=True)
    verdict("p99 / single wake", lab.percentile(times, 99) / single_us, 10, 4, most=True)


def many(args: argparse.Namespace) -> None:
    cluster = Cluster(3, f"functions {{ memory-mb = {MEMORY_MB} }}", unfit=2)
    elections = cluster.metrics()["jsl_elections_total"]
    names = [f"notes{number}" for number in range(APPLICATIONS)]
    single_us = single_wake_us(cluster, args.n)
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as threads:
        paths = list(threads.map(lambda name: deploy(cluster, name), names))
    call_at_random(cluster, paths, single_us)
    found = [instance for name in names for instance in instances(cluster.fixture, name)]
    lab.row("workers, instances, sleeping", len({i["worker"] for i in found}), len(found),
            sum(i["state"] == "sleeping" for i in found))
    lab.row("MB of all processes (PSS)", f"{cluster.memory_mb('Pss'):.0f}")
    lab.row("MB of images", sum(i.get("image_bytes", 0) for i in found) // MB)
    verdict("elections", cluster.metrics()["jsl_elections_total"] - elections, 0, None, most=True)
    cluster.close()


PARTS = {"cold": cold, "first": first, "rate": rate, "many": many}


def main() -> int:
    args = parse_arguments(PARTS, n=7)
    if not shutil.which("wrk") or os.getuid() != 0:
        print("skipped: no wrk, or not root")
        return 0
    spring_jar()  # while Maven still has a network
    return run_isolated(PARTS, args)


if __name__ == "__main__":
    sys.exit(main())
