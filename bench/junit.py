#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The time from a new solution to the results of its 40 JUnit tests, through a gateway and three
peers. javac and JUnit's console on the same machine take turns with them.

    junit.py [-n ROUNDS] [-j JOBS] [-c CLIENTS]      (20 rounds, 60 jobs, 6 clients)

Run by make bench-junit, as java.py is; needs Debian's junit5. The tests are the support of a
function. A job either follows a pause, in which a JVM can rehearse, or another job. CPU time is
that of the whole machine under load: with other work on the machine it means nothing.
"""

import argparse
import os
import subprocess
import sys
import time

import java
import lab
from fixture import Client

TESTS, PAUSE_S, WARM_ROUNDS = 40, 1, 5
JARS = ":".join(f"/usr/share/java/{name}.jar" for name in (
    "junit-jupiter-api", "junit-jupiter-engine", "junit-platform-console",
    "junit-platform-reporting", "opentest4j-reporting-events", "opentest4j-reporting-schema"))
SOLUTION = """public class Digits {
    static final long SERIAL = %dL;

    static int sum(int n) {
        return Integer.toString(n).chars().map(c -> c - '0').sum();
    }
}
"""
SUITE = """import static org.junit.jupiter.api.Assertions.assertEquals;
import org.junit.jupiter.api.Test;

class DigitsTest {
%s}
""" % "".join(f"    @Test void sum{n}() {{ assertEquals({sum(map(int, str(n * 37)))}, "
              f"Digits.sum({n * 37})); }}\n" for n in range(TESTS))


def with_jsl(api: Client) -> float:
    """Seconds until all tests have passed."""
    start = time.monotonic()
    job = api.ok("POST", "/jobs", {"function": "digits", "source": SOLUTION % time.time_ns()}).json
    if job.get("message") != f"{TESTS} of {TESTS} cases are ok":
        raise SystemExit(f"junit.py: wrong answer: {job}")
    return time.monotonic() - start


def with_console(directory: str) -> float:
    os.makedirs(directory, exist_ok=True)
    start = time.monotonic()
    for name, text in ("Digits", SOLUTION % time.time_ns()), ("DigitsTest", SUITE):
        with open(f"{directory}/{name}.java", "w") as f:
            f.write(text)
    subprocess.run(["javac", "-cp", JARS, "Digits.java", "DigitsTest.java"], cwd=directory,
                   check=True, stderr=subprocess.DEVNULL)
    got = subprocess.run(["java", "-cp", JARS + ":.", "org.junit.platform.console.ConsoleLauncher",
                          "--details=summary", "--select-class=DigitsTest"], cwd=directory,
                         check=True, text=True, stdout=subprocess.PIPE).stdout
    if f" {TESTS} tests successful" not in got:
        raise SystemExit(f"junit.py: wrong answer of the console: {got}")
    return time.monotonic() - start


def main() -> int:
    parser = argparse.ArgumentParser(description="see the head of this file")
    parser.add_argument("-n", type=int, default=20)
    parser.add_argument("-j", type=int, default=60)
    parser.add_argument("-c", type=int, default=6)
    args = parser.parse_args()
    if not all(map(os.path.exists, JARS.split(":"))):
        print("skipped: junit5 is not installed")
        return 0
    lab.isolate()
    scratch = lab.Lab()
    cluster = java.Cluster()
    api = Client(cluster.api.address, Prefer=f"wait={java.WAIT_S}")
    cluster.first_answer(java.Programs().make())
    api.ok("PUT", "/functions/digits", {"junit": True, "support": [{"text": SUITE}]})
    first = java.crowd(args.c, args.c, lambda i: with_jsl(api))
    cluster.wait_for_archives(3)
    time.sleep(java.REST_S)  # the other workers find the archive
    java.crowd(args.c, args.j, lambda i: with_jsl(api))

    rested, console = [], []
    for _ in range(args.n + WARM_ROUNDS):
        rested.append(with_jsl(api))
        time.sleep(PAUSE_S)
        console.append(with_console(scratch.dir))
    in_a_row = [with_jsl(api) for _ in range(args.n + WARM_ROUNDS)]
    fast = java.crowd(args.c, args.j, lambda i: with_jsl(api))
    time.sleep(java.REST_S)
    slow = java.crowd(os.cpu_count(), args.j // 4, lambda i: with_console(f"{scratch.dir}/{i}"))
    cluster.close()

    lab.row(f"{TESTS} tests, {args.n} rounds", "jsl", "javac, console", "ratio")
    java.show_times("after a pause", rested[WARM_ROUNDS:], console[WARM_ROUNDS:])
    java.show_times("one after the other", in_a_row[WARM_ROUNDS:], console[WARM_ROUNDS:])
    lab.row(f"jobs/s, {args.c} clients, {os.cpu_count()} javac",
            f"{fast[0]:.2f}", f"{slow[0]:.2f}", f"{fast[0] / slow[0]:.1f}")
    lab.row("CPU ms a job", f"{fast[1] * 1000:.0f}", f"{slow[1] * 1000:.0f}",
            f"1/{slow[1] / fast[1]:.1f}")
    lab.row(f"the first {args.c} jobs together, s", f"{args.c / first[0]:.2f}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
