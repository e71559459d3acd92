#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Calls of a handler through a gateway, a peer and a sandbox, beside the JDK's own server
with the same handler, and beside workerd if that is in PATH.

    functions.py [-n ROUNDS] [-i SECONDS] [PART...]      (5 rounds of 2 s; all parts)

Run by make bench-functions; needs wrk and a JDK. The systems take turns, and a figure is the
median of the rounds. The parts:

    warm   wrk with 64 connections and with one, after a warm-up. One peer
    lambda wrk posts a small JSON object to a handler for AWS Lambda, which maps it to a class
           and back. Beside it, an HttpHandler that reads the body without parsing it
    access warm calls of one instance: plain, with the access log, and with a password
    cold   the first call of a new function, beside a new source through /compileandrun.
           Three peers that have built their class archives, so most first calls find a
           worker that has not compiled the function
    idle   100 different functions that were called once. The memory is a hundredth of what
           all processes of the cluster have: their proportional share (PSS), and private pages
    neighbours
           the times of one key's calls and stored jobs, one after another. First it is alone.
           Then another key keeps 16 calls open at a handler that spins, and 4 at one that
           fills its heap
    builds warm calls, new sources, and deployments up to their first response, with this build
           and with the build directory that JSL_BEFORE names. Each has one peer that has built
           its class archives
"""

import argparse
import collections
import glob
import json
import os
import shutil
import sys
import threading
import time
from pathlib import Path
from typing import Callable, Collection, Mapping

import lab
import wrk
from functions_systems import HANDLER, Bare, Cluster, Server, Workerd

BARE = "JDK HttpServer"
WARM_UP_S, REST_S, ARCHIVES_S = 10, 2, 300
COLD_CALLS, IDLE_FUNCTIONS, IDLE_S = 15, 100, 30
PROGRAM = """public class Fresh {
    public static void main(String[] args) {
        System.out.println("hello, " + args.length);
    }
}
"""
BAD_HANDLER = """import com.sun.net.httpserver.*;

public class Bad implements HttpHandler {
    static final java.util.List<byte[]> kept = new java.util.ArrayList<>();
    public void handle(HttpExchange x) { for (;;) { %s } }
}
"""
ORDER = '{"item":"tea","count":3,"price":2.5}'
ECHOES = {"HttpHandler": """import com.sun.net.httpserver.*;

public class Echo implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        byte[] body = x.getRequestBody().readAllBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}
""", "RequestHandler": """import com.amazonaws.services.lambda.runtime.*;

public class Echo implements RequestHandler<Echo.Order, Echo.Order> {
    public static class Order { public String item; public int count; public double price; }
    public Order handleRequest(Order order, Context context) { return order; }
}
"""}
NEIGHBOURS_S = 20
Figures = dict[str, float]


def verdict(what: str, value: float, must: float | None, goal: float | None,
            most: bool = False) -> None:
    """@most: the targets are upper bounds."""
    for kind, target in ("must", must), ("goal", goal):
        if target is not None:
            met = value <= target if most else value >= target
            print(f"  {'met' if met else 'NOT MET':<8} {kind}: {what} "
                  f"{'<=' if most else '>='} {target} ({value:.2f})")


def load(server: Server, path: str, seconds: int, *options: str) -> Figures:
    before = server.cpu_times()
    many = wrk.run(seconds, 64, server.url(path), *options)
    cpu_us = server.cpu_s_since(before) / (many["rate"] * seconds) * 1e6
    one = wrk.run(seconds, 1, server.url(path), *options)
    return {"rate": many["rate"], "p99": many["p99"], "cpu": cpu_us, "p50": one["p50"] * 1000,
            "failed": many["failed"] + one["failed"]}


def print_loads(rounds: list[dict[str, Figures]]) -> dict[str, Figures]:
    """Returns the medians of each system."""
    mid = {name: {key: lab.percentile([r[name][key] for r in rounds], 50) for key in figures}
           for name, figures in rounds[0].items()}
    lab.row("64 connections", "calls/s", "p99 ms", "CPU us", "one: p50 us", "failed")
    for name, m in mid.items():
        lab.row(name, f"{m['rate']:.0f}", f"{m['p99']:.2f}", f"{m['cpu']:.1f}", f"{m['p50']:.0f}",
                f"{sum(r[name]['failed'] for r in rounds):.0f}")
    return mid


def warm(args: argparse.Namespace) -> None:
    plain, sealed = Cluster(1), Cluster(1, secret=True)
    runs: dict[str, tuple[Server, str]] = {
        BARE: (Bare(29601), "/?world"),
        "jsl, concurrency 16": (plain, plain.deploy("many", concurrency=16)),
        "jsl, default settings": (plain, plain.deploy("one")),
        "jsl, concurrency 16, a secret": (sealed, sealed.deploy("many", concurrency=16))}
    if shutil.which("workerd"):
        runs["workerd"] = Workerd(29602), "/?world"
    for server, path in runs.values():
        if server.ok("GET", path).text != "hello, world\n":
            raise SystemExit(f"{server.url(path)}: a wrong answer")
        wrk.run(WARM_UP_S, 64, server.url(path))
    rounds = [{name: load(*run, args.i) for name, run in runs.items()} for _ in range(args.n)]
    for server in {server for server, _ in runs.values()}:
        server.close()
    mid = print_loads(rounds)
    many, one = mid["jsl, concurrency 16"], mid["jsl, default settings"]
    verdict("rate with concurrency 16 / bare", many["rate"] / mid[BARE]["rate"], 0.5, 0.75)
    verdict("rate with the defaults / bare", one["rate"] / mid[BARE]["rate"], 0.3, 0.5)
    verdict("p50 / bare", max(one["p50"], many["p50"]) / mid[BARE]["p50"], 5, 3, most=True)


def lambda_handler(args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    script = cluster.dir / "post.lua"
    script.write_text(f"wrk.method = 'POST'\nwrk.body = '{ORDER}'\n")
    paths = {name: cluster.deploy(name, source) for name, source in ECHOES.items()}

    def post(name: str, seconds: int) -> Figures:
        return wrk.run(seconds, 64, cluster.url(paths[name]), "-s", str(script))

    for name, path in paths.items():
        if cluster.ok("POST", path, ORDER).json != json.loads(ORDER):
            raise SystemExit(f"{path}: a wrong answer")
        post(name, WARM_UP_S)
    rounds = [{name: post(name, args.i) for name in paths} for _ in range(args.n)]
    cluster.close()
    rates = {name: lab.percentile([r[name]["rate"] for r in rounds], 50) for name in paths}
    lab.row("a small JSON object", "calls/s", "failed")
    for name, rate in rates.items():
        lab.row(name, f"{rate:.0f}", f"{sum(r[name]['failed'] for r in rounds):.0f}")
    verdict("RequestHandler / HttpHandler", rates["RequestHandler"] / rates["HttpHandler"], 0.7,
            None)


def access(args: argparse.Namespace) -> None:
    """Neither setting restarts the instance, so the same JVM serves all three variants."""
    cluster, function, password = Cluster(1), "/functions/hello", "password-of-the-benchmark"
    path = cluster.deploy("hello", concurrency=16, max_instances=1, access="public")
    visitor = cluster.with_password(password)

    def measure(name: str) -> Figures:
        cluster.ok("PUT", function, {"access_log": name == "access log"})
        if name != "password":
            return load(cluster, path, args.i)
        cluster.ok("PUT", f"{function}/password", {"password": password})
        cluster.expect(401, "GET", path)
        visitor.ok("GET", path)
        header = f"Authorization: {visitor.headers['Authorization']}"
        figures = load(cluster, path, args.i, "-H", header)
        cluster.ok("DELETE", f"{function}/password")
        return figures

    wrk.run(WARM_UP_S, 64, cluster.url(path))
    names = "plain", "access log", "password"
    rounds = [{name: measure(name) for name in names} for _ in range(args.n)]
    if '"access"' not in cluster.ok("GET", f"{function}/logs").text:
        raise SystemExit("functions.py: the access log is empty")
    cluster.close()
    print_loads(rounds)
    for name in names[1:]:
        # The machine's speed varies more between rounds than the variants differ.
        ratios = [r[name]["rate"] / r["plain"]["rate"] for r in rounds]
        verdict(f"rate with the {name} / plain", lab.percentile(ratios, 50), 0.8, 0.95)


def fresh(source: str) -> str:
    """A source that differs from all before, also in its classes."""
    return source.replace("hello, ", f"hello {time.time_ns()}, ")


def wait_for_archives(cluster: Cluster) -> None:
    """The peers build them after a minute of rest."""
    cluster.ok("GET", cluster.deploy("first", idle_ms=1000))
    end, seen, since = time.monotonic() + ARCHIVES_S, 0, time.monotonic()
    while time.monotonic() < end and (seen == 0 or time.monotonic() < since + 20):
        found = len(glob.glob(f"{cluster.dir}/**/*.jsa", recursive=True))
        if found != seen:
            seen, since = found, time.monotonic()
        time.sleep(1)
    if seen == 0:
        lab.say("the peers have built no class archives")


def timed_ms(action: Callable[[], object], rest_s: float = REST_S) -> float:
    """After a rest, in which the workers replace the JVMs that they have used."""
    time.sleep(rest_s)
    begin_us = lab.now_us()
    action()
    return (lab.now_us() - begin_us) / 1000


def new_source_ms(cluster: Cluster) -> float:
    return timed_ms(lambda: cluster.ok("POST", "/compileandrun", fresh(PROGRAM),
                                       Content_Type="text/x-java-source"))


def deployment_ms(cluster: Cluster) -> float:
    return timed_ms(lambda: cluster.ok("GET", cluster.deploy("hello", fresh(HANDLER))))


def cold(_args: argparse.Namespace) -> None:
    cluster = Cluster(3)
    wait_for_archives(cluster)
    calls, sources = [], []
    for i in range(COLD_CALLS):
        path = cluster.deploy(f"cold{i}", fresh(HANDLER), force=True)  # without an instance
        calls.append(timed_ms(lambda: cluster.ok("GET", path)))
        sources.append(new_source_ms(cluster))
    cluster.close()
    lab.row("", "p50 ms", "worst ms")
    for name, times in ("first call of a function", calls), ("a new source", sources):
        lab.row(name, f"{lab.percentile(times, 50):.1f}", f"{max(times):.1f}")
    verdict("first call / new source", lab.percentile(calls, 50) / lab.percentile(sources, 50),
            2, 1.2, most=True)


def idle(_args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    paths = [cluster.deploy(f"idle{i}", fresh(HANDLER)) for i in range(IDLE_FUNCTIONS)]
    wait_for_archives(cluster)
    for path in paths:
        cluster.ok("GET", path)
    time.sleep(5 * REST_S)
    before = cluster.cpu_times()
    time.sleep(IDLE_S)
    percent = cluster.cpu_s_since(before) / IDLE_S * 100
    shared_mb = cluster.memory_mb("Pss") / IDLE_FUNCTIONS
    private_mb = cluster.memory_mb("Private_Clean", "Private_Dirty") / IDLE_FUNCTIONS
    alive = sum(cluster.ok("GET", f"/functions/idle{i}").json["counts"]["instances"]
                for i in range(IDLE_FUNCTIONS))
    if alive != IDLE_FUNCTIONS:
        raise SystemExit(f"functions.py: {alive} of {IDLE_FUNCTIONS} instances are alive")
    cluster.close()
    lab.row("", "PSS MB", "private MB", "% of a core")
    lab.row("an idle instance; all of them", f"{shared_mb:.1f}", f"{private_mb:.1f}",
            f"{percent:.2f}")
    verdict("MB for each", shared_mb, 60, None, most=True)
    verdict("private MB for each", private_mb, 60, 25, most=True)
    verdict("% of a core, with the gateway and the peer", percent, 2, None, most=True)


def good_client(client: Cluster, path: str, label: str) -> None:
    """Calls a hundred times a second, and runs a stored job each second."""
    calls, jobs = [], []
    job = json.dumps({"source": PROGRAM})
    for _ in range(NEIGHBOURS_S):
        calls += [timed_ms(lambda: client.ok("GET", path), 0.01) for _ in range(100)]
        jobs.append(timed_ms(lambda: client.ok("POST", "/jobs", job), 0))
    lab.row(label, *(f"{lab.percentile(times, p):.2f}" for times in (calls, jobs)
                     for p in (50, 99)))


def neighbours(_args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    good, bad = cluster.with_new_key("good"), cluster.with_new_key("bad")
    path, done = good.deploy("hello"), threading.Event()
    spins = bad.deploy("spins", BAD_HANDLER % "", limits={"wall_ms": 10000})
    leaks = bad.deploy("leaks", BAD_HANDLER % "kept.add(new byte[1 << 20]);")
    statuses = collections.Counter[int]()

    def harm(target: str) -> None:
        while not done.wait(0.01):
            statuses[bad.try_send("GET", target).status] += 1

    good.ok("GET", path)
    lab.row("ms", "call p50", "call p99", "job p50", "job p99")
    good_client(good, path, "alone")
    threads = [threading.Thread(target=harm, args=(p,)) for p in [spins] * 16 + [leaks] * 4]
    for thread in threads:
        thread.start()
    good_client(good, path, "beside spinning and leaking")
    done.set()
    cluster.ok("DELETE", "/keys/bad")
    for thread in threads:
        thread.join()
    cluster.close()
    print(f"  the other key got the statuses {dict(statuses)}")


def builds(args: argparse.Namespace) -> None:
    if not (before := os.environ.get("JSL_BEFORE")):
        print("skipped: JSL_BEFORE names no build directory")
        return
    both = {"before": Cluster(1, programs=Path(before, "bin")), "this build": Cluster(1)}
    for cluster in both.values():
        wait_for_archives(cluster)
    for title, measure in ("a new source", new_source_ms), ("deploy and call", deployment_ms):
        times = [{name: measure(both[name]) for name in both} for _ in range(3 * args.n)]
        lab.row(title, "p50 ms", "p90 ms")
        for name in both:
            lab.row(name, *(f"{lab.percentile([t[name] for t in times], p):.1f}" for p in (50, 90)))
    runs = {name: (cluster, cluster.deploy("warm")) for name, cluster in both.items()}
    for cluster, path in runs.values():
        wrk.run(WARM_UP_S, 64, cluster.url(path))
    print_loads([{name: load(*run, args.i) for name, run in runs.items()} for _ in range(args.n)])
    for cluster in both.values():
        cluster.close()


PARTS = {"warm": warm, "lambda": lambda_handler, "access": access, "cold": cold, "idle": idle,
         "neighbours": neighbours, "builds": builds}


def parse_arguments(parts: Collection[str], n: int = 5, **sizes: int) -> argparse.Namespace:
    """`sizes` are further options with their defaults."""
    parser = argparse.ArgumentParser(description="see the head of this file")
    parser.add_argument("-n", type=int, default=n)
    parser.add_argument("-i", type=int, default=2)
    for name, default in sizes.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("parts", nargs="*", default=list(parts))
    args = parser.parse_args()
    if min(vars(args)[name] for name in ("n", "i", *sizes)) < 1 or set(args.parts) - set(parts):
        parser.error(f"each number must be at least 1, and the parts are {', '.join(parts)}")
    return args


def run_isolated(parts: Mapping[str, Callable[[argparse.Namespace], None]],
                 args: argparse.Namespace) -> int:
    """Runs the chosen parts in a network namespace, and returns the exit status."""
    lab.isolate()
    for part in args.parts:
        parts[part](args)
    return 0


def main() -> int:
    args = parse_arguments(PARTS)
    if not shutil.which("wrk"):
        print("skipped: no wrk")
        return 0
    return run_isolated(PARTS, args)


if __name__ == "__main__":
    sys.exit(main())
