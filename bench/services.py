#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What the relay adds to a query, and what jsl adds to a server.

    services.py [-n ROUNDS] [-i SECONDS] [PART...]      (5 rounds of 2 s; all parts)

Run by make bench-services; needs wrk, nginx, a JDK, PostgreSQL with its JDBC driver, and
Tomcat's embedded jars. One peer and a gateway. The systems take turns after a warm-up, and a figure
is the median of the rounds. The parts:

    database  a handler sends `select 1` over one kept connection, and measures each query.
              Beside it, the same class in the JDK's server, without a sandbox
    server    wrk with 64 connections and with one calls a jar with Tomcat: as a function with
              "server": true, and as `java -jar` with and without nginx in front
    startup   examples/spring-boot, which Maven builds: the time until its first response, and its
              resident memory then. As a function without an instance, and as `java -jar`. Also the
              time from `jsl-client deploy`, with the upload of a new jar, to the first response
    spring    the same load as for `server` on that application, and its memory afterwards. Before
              that, the time under load until a new JVM has 80% of its full rate
    wildcard  a handler opens connections to a mock server, through "*" and as a listed host, with
              and without Java's cache of names. It needs root and iproute2
"""

import argparse
import functools
import os
import shutil
import signal
import subprocess
import sys
import time
import zipfile
from pathlib import Path

import lab
import wrk
from fixture import BIN, exit_on_signals, wait_for
from fixture.internet import PUBLIC, Internet
from functions import load, parse_arguments, print_loads, timed_ms, verdict, wait_for_archives
from functions_systems import Bare, Cluster, Server, memory_mb
from nginx import FOR_REQUESTS, start_in_front_of

TESTS = Path(__file__).resolve().parent.parent / "tests/integration"
DRIVER = "/usr/share/java/postgresql.jar"
DATABASE_PORT, PASSWORD = 29603, "benchmark"
WARM_UP_STEPS, STEP_S = 30, 10
IDLE_JIT_SHARE = 0.01  # of a core
RAMP_STEPS, RAMP_STEP_S, WARM_SHARE = 36, 5, 0.8
SPRING_HEAP_MB, SPRING_PATH = 256, "/actuator/health"
SPRING_IN_MEMORY = "--spring.profiles.active=memory"  # instead of a database file on a volume
QUERIES = """import com.sun.net.httpserver.*;
import java.sql.*;

public class Hello implements HttpHandler {
    static final long SECOND = 1_000_000_000;
    PreparedStatement query;

    /** Queries for the seconds in the URL's query; answers p50 and p99 in microseconds. */
    public void handle(HttpExchange x) throws java.io.IOException {
        String seconds = x.getRequestURI().getQuery();
        long[] ns = new long[1 << 20];
        int n = 0;
        try {
            if (query == null)
                query = DriverManager.getConnection("jdbc:postgresql://localhost:%d/postgres",
                                                    "shop", "%s").prepareStatement("select 1");
            long end = System.nanoTime() + (seconds != null ? Long.parseLong(seconds) : 0) * SECOND;
            do {
                long begin = System.nanoTime();
                try (ResultSet row = query.executeQuery()) { row.next(); }
                ns[n++] = System.nanoTime() - begin;
            } while (System.nanoTime() < end && n < ns.length);
        } catch (SQLException e) {
            throw new java.io.IOException(e);
        }
        java.util.Arrays.sort(ns, 0, n);
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) {
            out.write(("[" + ns[n / 2] / 1e3 + "," + ns[n * 99 / 100] / 1e3 + "]").getBytes());
        }
    }
}
""" % (DATABASE_PORT, PASSWORD)
CONNECTIONS = """import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
    static { java.security.Security.setProperty("networkaddress.cache.ttl", "%d"); }

    /** Fetches for the seconds in the URL's query; answers the median in microseconds. */
    public void handle(HttpExchange x) throws java.io.IOException {
        String seconds = x.getRequestURI().getQuery();
        long end = System.nanoTime() + (seconds != null ? Long.parseLong(seconds) : 0) * 1000000000;
        var ns = new java.util.ArrayList<Long>();
        do {
            long begin = System.nanoTime();
            try (var socket = new java.net.Socket("feed.test", 80)) {
                socket.getOutputStream().write("GET / HTTP/1.0\\r\\n\\r\\n".getBytes());
                socket.getInputStream().readAllBytes();
            }
            ns.add(System.nanoTime() - begin);
        } while (System.nanoTime() < end);
        ns.sort(null);
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) {
            out.write(("" + ns.get(ns.size() / 2) / 1e3).getBytes());
        }
    }
}
"""
ALONE, PROXIED, INSIDE = "without jsl", "behind nginx", "jsl"


def upload(cluster: Cluster, path: str | Path) -> str:
    answer = cluster.ok("POST", "/files", Path(path).read_bytes(),
                        Content_Type="application/octet-stream")
    return str(answer.json["sha256"])


def database(args: argparse.Namespace) -> None:
    destination = f"localhost:{DATABASE_PORT}"
    cluster = Cluster(1, f'functions {{ network = {{"{destination}"}} }}')
    postgres = cluster.lab.start("postgres", [TESTS / "outside/postgres.sh", cluster.dir / "db",
                                              str(DATABASE_PORT), PASSWORD])
    bare = Bare(29601, QUERIES, DRIVER)
    cluster.deploy("queries", QUERIES, jars=[upload(cluster, DRIVER)], network=[destination])
    runs: dict[str, tuple[Server, str]] = {ALONE: (bare, "/"), INSIDE: (cluster, "/fn/queries/")}

    def query(name: str, seconds: int) -> list[float]:
        server, path = runs[name]
        return list(server.ok("GET", f"{path}?{seconds}").json)

    for name in [*runs] * 5:
        query(name, 2)
    rounds = [{name: query(name, args.i) for name in runs} for _ in range(args.n)]
    postgres.end(signal.SIGINT)
    bare.close()
    cluster.close()
    mid = {name: [lab.percentile([r[name][i] for r in rounds], 50) for i in (0, 1)]
           for name in runs}
    lab.row("select 1", "p50 us", "p99 us")
    for name, times in mid.items():
        lab.row(name, *(f"{us:.0f}" for us in times))
    alone_us = mid[ALONE][0]
    verdict("p50 in us", mid[INSIDE][0], round(max(alone_us + 200, 2 * alone_us)), None, most=True)


def warm_up(name: str, server: Server, path: str) -> None:
    """Loads the server until its JIT compiler is idle.

    A fixed time would favour `java -jar`, which goes on compiling during the function's turns,
    while an idle function is frozen. The steps with one connection leave a core to the compiler.
    The compiler works in bursts, so two steps in a row must be quiet.
    """
    was_idle = False
    for _ in range(WARM_UP_STEPS):
        before = server.cpu_times()
        rate = wrk.run(STEP_S, 64, server.url(path))["rate"]
        wrk.run(STEP_S, 1, server.url(path))
        jit_s = server.jit_cpu_s_since(before)
        lab.say(f"warm-up, {name}: {rate:.0f} calls/s, {jit_s:.1f} s in the JIT compiler")
        is_idle = jit_s < IDLE_JIT_SHARE * 2 * STEP_S
        if is_idle and was_idle:
            return
        was_idle = is_idle
    raise SystemExit(f"services.py: the JIT compiler is still busy ({name})")


def ramp_up(name: str, server: Server, path: str) -> list[float]:
    """Returns the rate in each step under full load, and leaves the JIT compiler idle."""
    rates = []
    for _ in range(RAMP_STEPS):
        before = server.cpu_times()
        rates.append(wrk.run(RAMP_STEP_S, 64, server.url(path))["rate"])
        if server.jit_cpu_s_since(before) < IDLE_JIT_SHARE * RAMP_STEP_S:
            break
    lab.say(f"calls/s in steps of {RAMP_STEP_S} s, {name}: {[round(rate) for rate in rates]}")
    warm_up(name, server, path)
    return rates


def report_ramps(ramps: dict[str, list[float]], rounds: dict[str, list[float]]) -> None:
    seconds = {}
    lab.row(f"until {WARM_SHARE:.0%} of the full rate", "s")
    for name, rates in ramps.items():
        full = lab.percentile(rounds[name], 50)
        warm = [n for n, rate in enumerate(rates, 1) if rate >= WARM_SHARE * full]
        seconds[name] = min(warm, default=len(rates)) * RAMP_STEP_S
        lab.row(name, f"{'' if warm else 'over '}{seconds[name]}")
        if name == INSIDE and not warm:
            return
    verdict("warm-up / java -jar", seconds[INSIDE] / seconds[ALONE], None, 0.5, most=True)


def with_nginx(alone: Server, page: str) -> dict[str, tuple[Server, str]]:
    return {ALONE: (alone, page),
            PROXIED: (start_in_front_of(alone, FOR_REQUESTS, page), f"/fn/app{page}")}


def compare_rates(args: argparse.Namespace,
                  runs: dict[str, tuple[Server, str]]) -> dict[str, list[float]]:
    """Prints the figures of warm servers, and returns their rates in each round."""
    if len({server.ok("GET", path).data for server, path in runs.values()}) != 1:
        raise SystemExit("services.py: the servers give different answers")
    rounds = [{name: load(*run, args.i) for name, run in runs.items()} for _ in range(args.n)]
    print_loads(rounds)
    return {name: [r[name]["rate"] for r in rounds] for name in runs}


def ratio_to(other: str, rates: dict[str, list[float]]) -> float:
    """Compares within each round, because the machine's speed varies between rounds."""
    ratios = [ours / theirs for ours, theirs in zip(rates[INSIDE], rates[other])]
    low, median, high = (lab.percentile(ratios, p) for p in (25, 50, 75))
    lab.say(f"jsl / {other}: {median:.2f}, with the quartiles {low:.2f} and {high:.2f}")
    return median


def tomcat(args: argparse.Namespace) -> None:
    cluster, alone = Cluster(1), Server(29601)
    jar = alone.dir / "shop.jar"
    subprocess.run(["bash", "-ec", '. "$0"; tomcat_jar "$1"', TESTS / "servers/tomcat_jar.sh", jar],
                   check=True)
    alone.lab.start("java", ["env", f"PORT={alone.port}", "java", "-jar", jar], alone.dir)
    wait_for_archives(cluster)  # or their building would fall into the rounds
    cluster.ok("PUT", "/functions/shop", {"archive": upload(cluster, jar), "server": True})
    runs = with_nginx(alone, "/") | {INSIDE: (cluster, "/fn/shop/")}
    for name, run in runs.items():
        warm_up(name, *run)
    rates = compare_rates(args, runs)
    alone.close()
    cluster.close()
    verdict("rate / Tomcat alone", ratio_to(ALONE, rates), 0.4, None)
    verdict("rate / Tomcat behind nginx", ratio_to(PROXIED, rates), 0.9, 1.2)


@functools.cache
def maven_build(project: Path) -> Path:
    """Returns the directory `target` of a built copy."""
    command = [sys.executable, f"{TESTS}/../apps/maven.py", str(project)]
    return Path(subprocess.check_output(command, text=True).strip(), "target")


def spring_jar() -> Path:
    return maven_build(TESTS / "../../examples/spring-boot") / "notes.jar"


def start_spring(alone: Server) -> None:
    alone.lab.start("java", ["java", f"-Xmx{SPRING_HEAP_MB}m", "-jar", spring_jar(),
                             SPRING_IN_MEMORY, f"--server.port={alone.port}"], alone.dir)
    wait_for("Spring Boot", lambda: alone.try_send("GET", SPRING_PATH).status == 200)


def deploy_spring(cluster: Cluster) -> str:
    """Returns the path of a call."""
    jar = shutil.copy(spring_jar(), cluster.dir)
    with zipfile.ZipFile(jar, "a") as archive:
        archive.comment = str(time.time_ns()).encode()  # so that the cluster lacks this file
    subprocess.run([BIN / "jsl-client", "-g", cluster.url(), "deploy", "notes", jar, "--server",
                    "--max-instances=1", f"--memory-mb={SPRING_HEAP_MB}", "--", SPRING_IN_MEMORY],
                   check=True, capture_output=True)
    return "/fn/notes" + SPRING_PATH


def spring_startup(args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    wait_for_archives(cluster)
    times: dict[str, list[float]] = {ALONE: [], INSIDE: []}
    memory: dict[str, list[float]] = {ALONE: [], INSIDE: []}
    deployments = []
    for _ in range(args.n):
        alone = Server(29601)
        times[ALONE].append(timed_ms(lambda: start_spring(alone)))
        memory[ALONE].append(alone.memory_mb("Rss"))
        alone.close()
        deployments.append(timed_ms(lambda: cluster.ok("GET", deploy_spring(cluster))))
        cluster.stop_instances("notes")
        times[INSIDE].append(timed_ms(lambda: cluster.ok("GET", "/fn/notes" + SPRING_PATH)))
        memory[INSIDE].append(cluster.largest_sandbox_mb())
        cluster.ok("DELETE", "/functions/notes")
        time.sleep(3)  # for its shutdown hooks
    cluster.close()
    ms = {name: lab.percentile(values, 50) for name, values in times.items()}
    mb = {name: lab.percentile(values, 50) for name, values in memory.items()}
    lab.row("Spring Boot's first response", "ms", "resident MB")
    for name in times:
        lab.row(name, f"{ms[name]:.0f}", f"{mb[name]:.0f}")
    deployment_ms = lab.percentile(deployments, 50)
    lab.row("jsl, from the deployment", f"{deployment_ms:.0f}")
    verdict("deployment - java -jar, in s", (deployment_ms - ms[ALONE]) / 1000, 4, None, most=True)
    verdict("startup / java -jar", ms[INSIDE] / ms[ALONE], 1.15, None, most=True)
    verdict("memory / java -jar", mb[INSIDE] / mb[ALONE], 1.1, None, most=True)


def spring(args: argparse.Namespace) -> None:
    cluster, alone = Cluster(1), Server(29601)
    wait_for_archives(cluster)
    start_spring(alone)
    java = alone.pids()
    runs = with_nginx(alone, SPRING_PATH)
    ramps = {ALONE: ramp_up(ALONE, *runs[ALONE])}
    warm_up(PROXIED, *runs[PROXIED])
    runs[INSIDE] = cluster, deploy_spring(cluster)
    ramps[INSIDE] = ramp_up(INSIDE, *runs[INSIDE])
    rates = compare_rates(args, runs)
    report_ramps(ramps, rates)
    alone_mb, inside_mb = memory_mb(java, "Rss"), cluster.largest_sandbox_mb()
    alone.close()
    cluster.close()
    lab.row("resident MB: without jsl, jsl", f"{alone_mb:.0f}", f"{inside_mb:.0f}")
    verdict("rate / java -jar", ratio_to(ALONE, rates), None, 0.9)
    verdict("rate / Spring Boot behind nginx", ratio_to(PROXIED, rates), 0.88, 1.1)
    verdict("memory / java -jar", inside_mb / alone_mb, 1.1, None, most=True)


def wildcard(args: argparse.Namespace) -> None:
    """Java caches a name for 30 s by default. Without that, each connection has a new name."""
    if os.getuid() != 0:
        lab.say("skipped: the part wildcard needs root")
        return
    Internet(80).names["feed.test"] = [PUBLIC]
    cluster = Cluster(1, 'functions { network = {"*:80"} }')
    runs = {"listed": ("feed.test:80", 30), "any": ("*:80", 30), "any-uncached": ("*:80", 0)}
    for name, (destination, cache_s) in runs.items():
        cluster.deploy(name, CONNECTIONS % cache_s, network=[destination])
        cluster.ok("GET", f"/fn/{name}/?2")
    rounds = [{name: cluster.ok("GET", f"/fn/{name}/?{args.i}").json for name in runs}
              for _ in range(args.n)]
    cluster.close()
    ratios = {name: lab.percentile([r[name] / r["listed"] for r in rounds], 50) for name in runs}
    lab.row("a connection with one request", "p50 us", "/ listed")
    for name in runs:
        lab.row(name, f"{lab.percentile([r[name] for r in rounds], 50):.0f}", f"{ratios[name]:.2f}")
    verdict("through * / listed", ratios["any"], 1.2, None, most=True)


# The last part stays in its own namespaces.
PARTS = {"database": database, "server": tomcat, "startup": spring_startup, "spring": spring,
         "wildcard": wildcard}


def main() -> int:
    args = parse_arguments(PARTS)
    needs_tools = set(args.parts) != {"wildcard"}
    if needs_tools and not (shutil.which("wrk") and os.path.exists(DRIVER)):
        print(f"skipped: no wrk, or no {DRIVER}")
        return 0
    if {"startup", "spring"} & set(args.parts):
        spring_jar()  # while Maven still has a network
    # In a user namespace this would be root, which PostgreSQL refuses.
    if os.getuid() == 0:
        lab.isolate()
    else:
        exit_on_signals()
        lab.say("no network namespace of its own: the ports of the benchmark have to be free")
    for part in args.parts:
        PARTS[part](args)
    return 0


if __name__ == "__main__":
    sys.exit(main())
