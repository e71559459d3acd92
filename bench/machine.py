#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""One machine through a restart and through overload, and two machines that share the work.

    machine.py [-n ROUNDS] [-i SECONDS] [--mb MB] [--moves COUNT] [PART...]
                                        (15 rounds of 2 s, 1024 MB, 3 moves; all parts)

Run by make bench-machine; needs wrk and Maven. The parts:

    restart   the time until 20 copies of examples/spring-boot are up: after the peer and the
              gateway were killed, and with one `java -jar` for each core at a time. This part
              takes more than a quarter of an hour
    overload  the responses that reach impatient clients, who send twice the capacity
    warm      the rate of warm calls beside the previous release. JSL_PREVIOUS must name a build of
              it with the same compiler flags
    move      the longest time between two responses to a polling client, during a move of a volume
              with a file of --mb, and during a stop and start of plain Java. 1 % of the file
              changes when the move has begun, and single pages until the server stops. This part
              needs five times --mb in $TMPDIR
    entry     the rate of calls through the gateway of the machine that runs the function, and
              through the gateway of the other machine

The machines of the last two parts are network namespaces, and share a cluster secret.
"""

import argparse
import os
import random
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

import hosts
import lab
import volumes
import wrk
from cold_starts import await_archive
from fixture import Client, expect, release_programs, wait_for
from functions import parse_arguments, run_isolated, timed_ms, verdict
from functions_systems import HANDLER, Cluster, Machines
from services import SPRING_HEAP_MB, SPRING_IN_MEMORY, SPRING_PATH, spring_jar, upload

CORES = len(os.sched_getaffinity(0))
APPLICATIONS, FIRST_PORT = 20, 29601
CAPACITY_S, OVERLOAD_S, TIMEOUT_S = 10, 40, 3
WARM_UP_S = 45  # for each of two clusters; 0.4 builds its class archive after a minute
CONCURRENCY, CAPACITY_ROUNDS = 4, 3
WORKLOADS = {
    "200 ms of waiting": "java.util.concurrent.locks.LockSupport.parkNanos(200_000_000);",
    "100 ms of CPU": """var clock = java.lang.management.ManagementFactory.getThreadMXBean();
        long end = clock.getCurrentThreadCpuTime() + 100_000_000;
        while (clock.getCurrentThreadCpuTime() < end) { }"""}


def plain_starts_ms(count: int) -> float:
    processes = lab.Lab()

    def start(port: int) -> None:
        processes.start(f"java{port}", ["java", f"-Xmx{SPRING_HEAP_MB}m", "-jar", spring_jar(),
                                        SPRING_IN_MEMORY, f"--server.port={port}"], processes.dir)
        client = Client(f"127.0.0.1:{port}")
        wait_for("Spring Boot", lambda: client.try_send("GET", SPRING_PATH).status == 200)

    with ThreadPoolExecutor(CORES) as threads:
        ms = timed_ms(lambda: list(threads.map(start, range(FIRST_PORT, FIRST_PORT + count))))
    processes.stop()
    return ms


def restart(_args: argparse.Namespace) -> None:
    cluster = Cluster(1, "functions { memory-mb = 8192 }")
    names = [f"notes{number}" for number in range(APPLICATIONS)]
    function = {"archive": upload(cluster, spring_jar()), "args": [SPRING_IN_MEMORY],
                "server": True, "health_path": SPRING_PATH, "extract": True,
                "limits": {"memory_mb": SPRING_HEAP_MB}}

    def start() -> None:
        cluster.fixture.start()
        wait_for("all applications", cluster.peers[0].client.metrics,
                 lambda metrics: metrics['jsl_instances{state="idle"}'] == APPLICATIONS,
                 timeout_s=1800, interval_s=0.25)
        for name in names:
            cluster.ok("GET", f"/fn/{name}{SPRING_PATH}")

    with ThreadPoolExecutor(CORES) as threads:
        list(threads.map(lambda name: cluster.ok("PUT", f"/functions/{name}", function), names))
    await_archive(cluster)  # which all copies share
    for node in cluster.nodes:
        node.kill()
    # The speed of a shared machine drifts within minutes, so the reference surrounds the restart.
    before_ms = plain_starts_ms(APPLICATIONS // 2)
    jsl_ms = timed_ms(start)
    cluster.close()
    plain_ms = before_ms + plain_starts_ms(APPLICATIONS // 2)
    lab.row("", "java -jar", "jsl")
    lab.row(f"seconds for {APPLICATIONS} starts", f"{plain_ms / 1000:.0f}", f"{jsl_ms / 1000:.0f}")
    lab.row("of these, before the restart", f"{before_ms / 1000:.0f}")
    verdict("restart / java -jar", jsl_ms / plain_ms, 0.75, 0.35, most=True)


def goodput(cluster: Cluster, path: str, rate: float) -> float:
    """Calls arrive independently of each other. Responses after the last arrival do not count."""
    client, dice, futures = Client(cluster.address), random.Random(1), []
    client.timeout_s = TIMEOUT_S
    due = time.monotonic()
    end = due + OVERLOAD_S
    with ThreadPoolExecutor(int(2 * rate * TIMEOUT_S)) as threads:
        while (due := due + dice.expovariate(rate)) < end:
            time.sleep(max(0, due - time.monotonic()))
            futures.append(threads.submit(
                lambda: client.try_send("GET", path).status == 200 and time.monotonic() <= end))
    return sum(future.result() for future in futures) / OVERLOAD_S


def overload(_args: argparse.Namespace) -> None:
    lab.row("calls a second", "capacity", "goodput")
    for name, work in WORKLOADS.items():
        cluster = Cluster(1)
        path = cluster.deploy("slow", HANDLER.replace("byte[] body", f"{work} byte[] body"),
                              concurrency=CONCURRENCY, max_instances=1)
        cluster.ok("GET", path)
        # The background work of a new cluster can lower the first rates.
        capacity = max(wrk.run(CAPACITY_S, 2 * CONCURRENCY, cluster.url(path))["rate"]
                       for _ in range(CAPACITY_ROUNDS))
        served = goodput(cluster, path, 2 * capacity)
        cluster.close()
        lab.row(name, f"{capacity:.1f}", f"{served:.1f}")
        verdict("goodput / capacity", served / capacity, 0.8, 0.95)


def call_rate(url: str, seconds: int, *options: str) -> float:
    figures = wrk.run(seconds, 64, url, *options)
    expect(not figures["failed"], "requests have failed")
    return figures["rate"]


def warm(args: argparse.Namespace) -> None:
    if "JSL_PREVIOUS" not in os.environ:
        lab.say("the part warm needs JSL_PREVIOUS")
        return
    clusters = [Cluster(1, programs=release_programs()), Cluster(1)]
    urls = [cluster.url(cluster.deploy("hello")) for cluster in clusters]
    for url in urls:
        call_rate(url, WARM_UP_S)
    rounds = [[call_rate(url, args.i) for url in urls] for _ in range(args.n)]
    for cluster in clusters:
        cluster.close()
    lab.row("", "previous", "current")
    lab.row("calls a second", *(f"{lab.percentile(rates, 50):.0f}" for rates in zip(*rounds)))
    verdict("rate / previous", lab.percentile([new / old for old, new in rounds], 50), 0.95, 1)


def has_hosts(part: str) -> bool:
    if why := hosts.missing():
        lab.say(f"the part {part} is skipped: {why}")
    return not why


def move(args: argparse.Namespace) -> None:
    def volume() -> Any:
        return cluster.ok("GET", "/volumes/notes").json

    def move_volume() -> None:
        target = 3 - volume()["worker"]
        wait_for("the start of the move", lambda: cluster.send(
            "POST", "/volumes/notes/move", {"worker": target}).status == 202)
        volumes.order(function, "change", args.mb * volumes.MB // volumes.PAGE // 100)
        moved = wait_for("the end of the move", volume, lambda v: "move" not in v, timeout_s=600)
        expect(moved["worker"] == target, f"the move has failed: {moved}")

    def measure(system: volumes.System, action: Callable[[], None]) -> tuple[float, float]:
        volumes.order(system, "keep-changing", volumes.CHANGE_PAUSE_MS)
        return volumes.longest_gap_ms(system, action, 0.5)

    if not has_hosts("move"):
        return
    cluster, plain = Machines(volumes.SETTINGS), volumes.Plain()
    function = volumes.Function(cluster, "notes", args.mb)
    systems: tuple[volumes.System, ...] = plain, function
    for system in systems:
        volumes.order_in_batches(system, "append", args.mb, volumes.BATCH_MB)
    rounds = [(measure(plain, plain.release)[0], *measure(function, move_volume))
              for _ in range(args.moves)]
    plain.close()
    cluster.close()
    names = volumes.PLAIN, volumes.JSL, "jsl, the whole move"
    ms = volumes.print_medians(f"ms without a response, {args.mb} MB",
                               {name: [r[i] for r in rounds] for i, name in enumerate(names)})
    verdict("held calls / stop and start", ms[volumes.JSL] / ms[volumes.PLAIN], 3, 1.3, most=True)


def entry(args: argparse.Namespace) -> None:
    if not has_hosts("entry"):
        return
    cluster = Machines("runner { archive = no } volumes { snapshots = no }")
    # The volume keeps the function on one machine.
    path = cluster.deploy("hello", volume="data", volume_mb=1)
    home = cluster.ok("GET", "/volumes/hello").json["worker"]
    urls = [cluster.fixture.gateways[i].client.url(path) for i in (home - 1, 2 - home)]
    header = "-H", f"Authorization: Bearer {cluster.token}"
    for url in urls:
        call_rate(url, 2 * args.i, *header)
    rounds = [[call_rate(url, args.i, *header) for url in urls] for _ in range(args.n)]
    cluster.close()
    lab.row("", "its machine", "the other")
    lab.row("calls a second", *(f"{lab.percentile(rates, 50):.0f}" for rates in zip(*rounds)))
    verdict("the other machine / its machine",
            lab.percentile([other / own for own, other in rounds], 50), 0.6, 0.9)


PARTS = {"restart": restart, "overload": overload, "warm": warm, "move": move, "entry": entry}


def main() -> int:
    args = parse_arguments(PARTS, n=15, mb=1024, moves=3)
    if not shutil.which("wrk"):
        print("skipped: no wrk")
        return 0
    if "restart" in args.parts:
        spring_jar()  # while Maven still has a network
    if "move" in args.parts:
        volumes.sqlite_jar()
    return run_isolated(PARTS, args)


if __name__ == "__main__":
    sys.exit(main())
