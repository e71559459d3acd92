#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Streams through jsl, and through nginx in front of the same server.

    streams.py [-n ROUNDS] [-i SECONDS] [PART...]      (5 rounds of 2 s; all parts)

Run by make bench-streams; needs curl, nginx, and Maven for the Vert.x server in tests/apps. One
peer and a gateway. The systems take turns after a warm-up, and a figure is the median of the
rounds. The parts:

    bulk      curl downloads and uploads 1 GB. Also the peak memory of the daemons meanwhile, and
              while a client reads at 1 MB/s
    latency   the round trip of a small WebSocket message on one connection
    sockets   1000 open WebSockets of an API key with default settings, and 10,000 with raised
              limits: the memory of the daemons, and page loads meanwhile
"""

import argparse
import os
import resource
import subprocess
import sys
import time
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Callable

import lab
from fixture import BIN, SOURCE, Client, same
from fixture.streams import TEXT, WebSocket, encode_frame
from functions import parse_arguments, run_isolated, timed_ms, verdict
from functions_systems import Cluster, Server
from nginx import FOR_STREAMS, start_in_front_of
from services import maven_build

PROJECT = SOURCE / "tests/apps/vertx"
SERVER_PORT = 9000
BULK_MB, WARM_UP_ROUNDS = 1024, 3
PAGE, PAGE_LOADS = "/hello?name=reader", 1000
CURL = ["curl", "--silent", "--fail", "--noproxy", "*"]
CURL_TIMED_OUT = 28


def start_nginx() -> Server:
    server = Server(SERVER_PORT)
    server.lab.start("java", ["java", "-jar", maven_build(PROJECT) / "app.jar"], server.dir)
    return start_in_front_of(server, FOR_STREAMS, PAGE)


def deploy(cluster: Cluster, *options: str, **quotas: int) -> Client:
    """Returns a client with the API key that owns the function."""
    owner, key = cluster.with_new_key("owner", hosting=True, **quotas), cluster.dir / "key"
    key.touch(0o600)
    key.write_text(owner.token)
    subprocess.run([f"{BIN}/jsl-client", "deploy", "app", f"{maven_build(PROJECT)}/app.jar",
                    "--server", "--port", str(SERVER_PORT), *options],
                   env=dict(os.environ, JSL_GATEWAY=owner.url(), JSL_TOKEN_FILE=str(key)),
                   check=True, stdout=subprocess.DEVNULL)
    owner.ok("GET", f"/fn/app{PAGE}")
    return owner


def compare(title: str, rounds: int, measure: Callable[[Server], float], *servers: Server) -> float:
    """Prints the medians, and returns the ratio of the second to the first."""
    results = [[measure(server) for server in servers] for _ in range(WARM_UP_ROUNDS + rounds)]
    medians = [float(lab.percentile(column, 50)) for column in zip(*results[WARM_UP_ROUNDS:])]
    lab.row(title, *(f"{median:.0f}" for median in medians))
    return medians[1] / medians[0]


def transfer_mb_per_s(*arguments: str) -> float:
    """curl must print the number of bytes that have arrived."""
    began = time.monotonic()
    same("the bytes", BULK_MB << 20, int(subprocess.check_output([*CURL, *arguments])))
    return BULK_MB / (time.monotonic() - began)


def download(server: Server) -> float:
    return transfer_mb_per_s("-o", os.devnull, "-w", "%{size_download}",
                             server.url(f"/fn/app/zeros?mb={BULK_MB}"))


def upload(server: Server) -> float:
    with (server.dir / "zeros").open("ab") as sparse:
        sparse.truncate(BULK_MB << 20)
    return transfer_mb_per_s("-X", "POST", "-H", "Expect:", "-T", sparse.name,
                             server.url("/fn/app/count"))


def read_slowly(server: Server) -> None:
    same("the exit status of curl", CURL_TIMED_OUT,
         subprocess.call([*CURL, "-o", os.devnull, "--limit-rate", "1M", "--max-time", "10",
                          server.url(f"/fn/app/zeros?mb={BULK_MB}")]))


def watch_memory(cluster: Cluster) -> Callable[[], list[int]]:
    """The result tells how far each daemon's resident KB have risen since now, at their peak."""
    daemons = [node.process for node in cluster.nodes]
    for daemon in daemons:
        Path(f"/proc/{daemon.pid}/clear_refs").write_text("5")  # resets the peak
    before = [daemon.rss_kb() for daemon in daemons]
    return lambda: [daemon.rss_kb(peak=True) - kb for daemon, kb in zip(daemons, before)]


def bulk(args: argparse.Namespace) -> None:
    with closing(start_nginx()) as nginx, closing(Cluster(1)) as cluster:
        deploy(cluster, "--max-body-mb", str(BULK_MB))
        growth_kb = watch_memory(cluster)
        lab.row("1 GB", "nginx", "jsl")
        for measure in download, upload:
            ratio = compare(f"{measure.__name__}, MB/s", args.n, measure, nginx, cluster)
            verdict(f"{measure.__name__} / nginx", ratio, 0.25, 0.6)
        read_slowly(cluster)
        verdict("further MB of a daemon", max(growth_kb()) / 1024, 32, 8, most=True)


def round_trip_us(server: Server, seconds: int) -> float:
    """The loop has only two system calls, so that the client adds little time."""
    frame, samples = encode_frame(TEXT, b"hello"), []
    with WebSocket(server, "/fn/app/echo") as connection:
        socket, end = connection.socket, time.monotonic() + seconds
        socket.setblocking(True)
        while (began := time.monotonic()) < end:
            socket.send(frame)
            echo = socket.recv(100)
            samples.append(time.monotonic() - began)
            same("the echo", b"\x81\x05hello", echo)
    return float(lab.percentile(samples, 50)) * 1e6


def latency(args: argparse.Namespace) -> None:
    with closing(start_nginx()) as nginx, closing(Cluster(1)) as cluster:
        deploy(cluster)
        lab.row("WebSocket", "nginx", "jsl")
        ratio = compare("round trip, p50 in us", args.n,
                        lambda server: round_trip_us(server, args.i), nginx, cluster)
        verdict("round trip / nginx", ratio, 4, 2, most=True)


def hold_sockets(cluster: Cluster, owner: Client, count: int) -> float:
    """Fails unless each WebSocket and page load works. Returns the daemons' KB for each socket."""
    growth_kb = watch_memory(cluster)
    with ExitStack() as stack:
        opened = [stack.enter_context(WebSocket(owner, "/fn/app/echo")) for _ in range(count)]
        pages = [timed_ms(lambda: owner.ok("GET", f"/fn/app{PAGE}"), rest_s=0)
                 for _ in range(PAGE_LOADS)]
        for socket in opened:
            same("the echo", b"hello", socket.ask(b"hello", TEXT))
        each_kb = sum(growth_kb()) / count
    lab.row(str(count), f"{each_kb:.1f}", *(f"{lab.percentile(pages, p):.1f}" for p in (50, 99)))
    return each_kb


def sockets(_args: argparse.Namespace) -> None:
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    lab.row("open WebSockets", "KB each", "page p50 ms", "p99")
    with closing(Cluster(1)) as cluster:
        hold_sockets(cluster, deploy(cluster), 1000)
    with closing(Cluster(1, "gateway-limits { streams = 16000 }")) as cluster:
        # Two instances, because one would need more than 20,000 open files.
        owner = deploy(cluster, "--max-streams", "5000", streams=10_000)
        verdict("KB for each of 10,000", hold_sockets(cluster, owner, 10_000), None, 32, most=True)


PARTS = {"bulk": bulk, "latency": latency, "sockets": sockets}


def main() -> int:
    args = parse_arguments(PARTS)
    maven_build(PROJECT)  # while Maven still has a network
    return run_isolated(PARTS, args)


if __name__ == "__main__":
    sys.exit(main())
