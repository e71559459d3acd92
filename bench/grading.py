#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""An exam, and a task with large data.

    grading.py [-n SUBMISSIONS] [PART...]      (300 submissions; all parts)

Run by make bench-grading; needs a JDK. The parts, one run each:

    exam   one peer and a gateway. Students with keys of their own send different sources for a
           private task with 20 cases, 300 a minute. Beside it, a shell loop of javac, java and
           cmp on all cores, which has all sources from the start
    large  three voters, a worker without a vote, and a gateway. Twelve jobs run a task with
           200 MB of data, without and with a checker. It counts the bytes between the nodes,
           and the largest resident set of a node, of one of its helpers, or of the client
"""

import argparse
import json
import os
import random
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import lab
from files import MB, beside, wait_s
from fixture import BIN, read_proc, wait_for
from functions import parse_arguments, verdict, wait_for_archives
from functions_systems import Cluster

CASES, PER_MINUTE, EXAM_S = 20, 300, 3600
SOLUTION = """import java.util.*;

public class Main {
    static final String STUDENT = "%d";

    public static void main(String[] args) {
        Scanner in = new Scanner(System.in);
        List<Integer> numbers = new ArrayList<>();
        for (int n = in.nextInt(); n > 0; n--)
            numbers.add(in.nextInt());
        Collections.sort(numbers);
        System.out.println("median " + numbers.get(numbers.size() / %d));
    }
}
"""
LOOP = """cd "$1" && javac Main.java && for input in ../cases/*.in; do
    java Main <"$input" | cmp -s - "${input%.in}.out" && echo ok
done; true"""
LARGE_MB, LARGE_JOBS = 50, 12
COPY = """public class Main {
    public static void main(String[] args) throws Exception { System.in.transferTo(System.out); }
}
"""
CHECKER = """import java.io.*;

public class Check {
    public static void main(String[] args) throws IOException {
        try (var answer = new FileInputStream(args[1])) {
            for (byte[] a; (a = answer.readNBytes(1 << 16)).length > 0;)
                if (!java.util.Arrays.equals(a, System.in.readNBytes(a.length)))
                    System.exit(43);
        }
        System.exit(System.in.read() < 0 ? 42 : 43);
    }
}
"""


def client(cluster: Cluster, *words: str) -> None:
    command = [BIN / "jsl-client", "-g", cluster.url(), *words]
    if cluster.lab.start("client", command, cluster.dir).wait() != 0:
        raise SystemExit(f"jsl-client {' '.join(words)} fails; see {cluster.dir}/stderr")


def write_cases(folder: Path) -> None:
    folder.mkdir()
    draw = random.Random(1)
    for case in range(CASES):
        numbers = draw.sample(range(10 ** 6), 10 * case + 11)
        (folder / f"{case}.in").write_text(f"{len(numbers)}\n{' '.join(map(str, numbers))}\n")
        (folder / f"{case}.out").write_text(f"median {sorted(numbers)[len(numbers) // 2]}\n")


def source_of(student: int) -> str:
    """Every tenth student is wrong."""
    return SOLUTION % (student, 2 if student % 10 else 3)


def loop(work: Path, students: int) -> int:
    """Returns the number of cases that are ok."""
    for student in range(students):
        (work / str(student)).mkdir()
        (work / str(student) / "Main.java").write_text(source_of(student))
    return subprocess.check_output(
        ["xargs", "-n1", f"-P{len(os.sched_getaffinity(0))}", "sh", "-c", LOOP, "sh"], cwd=work,
        input=" ".join(map(str, range(students))), text=True).count("ok")


def hold_exam(students: list[Cluster]) -> list[str]:
    """Returns the ids of the jobs."""
    begin, ids = time.monotonic(), []
    for i, student in enumerate(students):
        time.sleep(max(0.0, begin + i * 60 / PER_MINUTE - time.monotonic()))
        request = json.dumps({"function": "exam", "source": source_of(i)})
        ids.append(student.ok("POST", "/jobs", request, Prefer="wait=0").json["id"])
    return ids


def ended(cluster: Cluster, job_id: str) -> Any:
    return wait_for(f"the end of job {job_id}", lambda: cluster.ok("GET", f"/jobs/{job_id}").json,
                    lambda job: job["status"] not in ("waiting", "running"),
                    timeout_s=EXAM_S, interval_s=0)


def exam(args: argparse.Namespace) -> None:
    cluster = Cluster(1)
    write_cases(cluster.dir / "cases")
    client(cluster, "deploy", "exam", "--cases", "cases", "--private")
    students = [cluster.with_new_key(f"student-{i}") for i in range(args.n)]
    wait_for_archives(cluster)
    runs_before = cluster.peers[0].client.metrics()["jsl_runner_jobs_total"]
    begin = time.monotonic()
    for job_id in hold_exam(students):
        ended(cluster, job_id)
    jsl_s = time.monotonic() - begin
    runs = cluster.peers[0].client.metrics()["jsl_runner_jobs_total"] - runs_before
    rows = [student.ok("GET", "/functions/exam/results").json["results"][0]
            for student in students]
    for node in cluster.nodes:
        node.kill()
    begin = time.monotonic()
    loop_ok = loop(cluster.dir, args.n)
    loop_s = time.monotonic() - begin
    cluster.close()
    lab.row(f"{args.n} x {CASES} cases", "s", "ok", "runs")
    lab.row("jsl", f"{jsl_s:.1f}", sum(row["ok"] for row in rows), f"{runs:.0f}")
    lab.row("shell loop", f"{loop_s:.1f}", loop_ok, args.n * CASES)
    verdict("most attempts in a row", max(row["attempts"] for row in rows), 1, None, most=True)
    verdict("time / that of the loop", jsl_s / loop_s, None, 0.5, most=True)


def peak_mb(cluster: Cluster) -> float:
    """Of the processes of jsl that live now. JVMs belong to the programs."""
    states = [dict(line.split(":", 1) for line in read_proc(f"/proc/{pid}/status").splitlines())
              for pid in cluster.pids()]
    return max(int(state["VmHWM"].split()[0]) for state in states
               if "VmHWM" in state and "jsl-" in state["Name"]) / 1024


def large_round(label: str, cluster: Cluster, *options: str) -> None:
    peaks = [peak_mb(cluster)]
    workers: set[int] = set()

    def watch() -> None:
        peaks.append(peak_mb(cluster))

    def run_jobs() -> None:
        request = json.dumps({"function": "large", "source": COPY})
        for _ in range(LARGE_JOBS):
            job = ended(cluster, cluster.ok("POST", "/jobs", request).json["id"])
            if job["status"] != "ok":
                raise SystemExit(f"grading.py: a job has the status {job['status']}")
            workers.update(case["worker"] for case in job["cases"])

    beside(watch, lambda: client(cluster, "deploy", "large", "--cases", "cases", *options))
    wait_s("all copies", lambda: cluster.metrics()["jsl_files_incomplete"] == 0, EXAM_S)
    before = lab.datagrams_and_bytes()[1]
    seconds = beside(watch, run_jobs) / 1000
    lab.row(label, f"{seconds / LARGE_JOBS:.2f}", len(workers),
            f"{(lab.datagrams_and_bytes()[1] - before) / MB:.0f}", f"{max(peaks):.1f}")
    verdict("MB in a process", max(peaks), LARGE_MB, None, most=True)


def large(_args: argparse.Namespace) -> None:
    cluster = Cluster(3, workers=1)
    (cluster.dir / "cases").mkdir()
    (cluster.dir / "Check.java").write_text(CHECKER)
    for case in "a", "b":
        text = os.urandom(LARGE_MB * MB // 2).hex("\n", 32)[:LARGE_MB * MB] + "\n"
        (cluster.dir / "cases" / f"{case}.in").write_text(text)
        (cluster.dir / "cases" / f"{case}.out").write_text(text)
    lab.row(f"{4 * LARGE_MB} MB of data", "s a job", "workers", "MB sent", "largest MB")
    large_round("compared", cluster)
    large_round("then with a checker", cluster, "--checker", "Check.java")
    cluster.close()


PARTS = {"exam": exam, "large": large}


def main() -> int:
    args = parse_arguments(PARTS, n=300)
    lab.isolate("other traffic on loopback counts, too")
    for part in args.parts:
        PARTS[part](args)
    return 0


if __name__ == "__main__":
    sys.exit(main())
