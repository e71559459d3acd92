#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""What the relay adds to a query, and what jsl adds to a server.

    services.py [-n ROUNDS] [-i SECONDS] [PART...]      (5 rounds of 2 s; all parts)

Run by make bench-services; needs wrk, a JDK, PostgreSQL with its JDBC driver, and Tomcat's
embedded jars. One peer and a gateway. The systems take turns after a warm-up, and a figure is
the median of the rounds. The parts:

    database  a handler sends `select 1` over one kept connection, and measures each query.
              Beside it, the same class in the JDK's server, without a sandbox
    server    wrk with 64 connections and with one calls a jar with Tomcat: as a function with
              "server": true, and as `java -jar`
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import lab
import wrk
from fixture import exit_on_signals
from functions import load, parse_arguments, print_loads, verdict, wait_for_archives
from functions_systems import Bare, Cluster, Server

TESTS = Path(__file__).resolve().parent.parent / "tests/integration"
DRIVER = "/usr/share/java/postgresql.jar"
DATABASE_PORT, PASSWORD = 29603, "benchmark"
WARM_UP_S = 40  # the JIT needs that long for Tomcat while the load takes both cores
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
ALONE, INSIDE = "without jsl", "jsl"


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


def tomcat(args: argparse.Namespace) -> None:
    cluster, alone = Cluster(1), Server(29601)
    jar = alone.dir / "shop.jar"
    subprocess.run(["bash", "-ec", '. "$0"; tomcat_jar "$1"', TESTS / "servers/tomcat_jar.sh", jar],
                   check=True)
    alone.lab.start("java", ["env", f"PORT={alone.port}", "java", "-jar", jar], alone.dir)
    alone.wait_until_up()
    cluster.ok("PUT", "/functions/shop", {"archive": upload(cluster, jar), "server": True})
    runs: dict[str, tuple[Server, str]] = {ALONE: (alone, "/"), INSIDE: (cluster, "/fn/shop/")}
    if len({server.ok("GET", path).data for server, path in runs.values()}) != 1:
        raise SystemExit("services.py: the two servers give different answers")
    wait_for_archives(cluster)  # or their building would fall into the rounds
    for server, path in runs.values():
        wrk.run(WARM_UP_S, 64, server.url(path))
    rounds = [{name: load(*run, args.i) for name, run in runs.items()} for _ in range(args.n)]
    alone.close()
    cluster.close()
    mid = print_loads(rounds)
    verdict("rate / Tomcat alone", mid[INSIDE]["rate"] / mid[ALONE]["rate"], 0.4, None)


PARTS = {"database": database, "server": tomcat}


def main() -> int:
    args = parse_arguments(PARTS)
    if not shutil.which("wrk") or not os.path.exists(DRIVER):
        print(f"skipped: no wrk, or no {DRIVER}")
        return 0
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
