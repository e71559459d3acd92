#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Files and jars on three voters with a gateway, all on this machine and the disk of TMPDIR.

    files.py [-n ROUNDS] [PART...]      (5 rounds; all parts)

Run by make bench-files; needs curl and a JDK. A figure is the median of the rounds. The parts:

    upload  250 MB by curl, beside three synced copies by dd, one after another. A handler
            gets a hundred calls a second meanwhile. The memory is the most that the
            resident set of a node grows. Without a secret, and with one
    first   the first call of a new zip with Debian's Jackson, beside java -cp of the same code
    scale   1000 small files and ten of 25 MB; then ten times as many, and as large. The
            memory of a voter, its time from the start to the first file that it serves, and
            the repair of a voter that has lost its disk. It needs 10 GB of disk
"""

import concurrent.futures
import json
import os
import shutil
import subprocess
import sys
import threading
import time
import zipfile
from pathlib import Path
from typing import Callable

import lab
from fixture import WAIT_S, Node, wait_for
from functions import parse_arguments, timed_ms, verdict, wait_for_archives
from functions_systems import Cluster

MB = 1 << 20
UPLOAD_MB = 250
REPAIR_S = 1800
JACKSON = [Path(f"/usr/share/java/jackson-{name}.jar")
           for name in ("annotations", "core", "databind")]
ECHO = """import java.io.*;

public class Echo {
    public void echo(InputStream in, OutputStream out) throws IOException {
        var json = new com.fasterxml.jackson.databind.ObjectMapper();
        json.writeValue(out, json.readValue(in, java.util.Map.class));
    }

    public static void main(String[] args) throws IOException {
        new Echo().echo(System.in, System.out);
    }
}
"""
PAYLOAD = '{"name":"world"}'


def median(values: list[float]) -> float:
    return float(lab.percentile(values, 50))


def random_file(path: Path, size_mb: int) -> Path:
    with path.open("wb") as file:
        for _ in range(size_mb):
            file.write(os.urandom(MB))
        file.flush()
        os.fsync(file.fileno())
    return path


def upload_file(cluster: Cluster, path: Path) -> str:
    """Returns its hash."""
    answer = subprocess.check_output(["curl", "-sS", "--fail-with-body", "--noproxy", "*", "-X",
                                      "POST", "-T", str(path), cluster.url("/files")])
    return str(json.loads(answer)["sha256"])


def copy_thrice(path: Path) -> None:
    for i in range(3):
        subprocess.run(["dd", f"if={path}", f"of={path}.{i}", "bs=1M", "conv=fsync",
                        "status=none"], check=True)


def beside(background: Callable[[], None], action: Callable[[], object]) -> float:
    """The time of @action in ms, while @background runs a hundred times a second."""
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(0.01):
            background()

    with concurrent.futures.ThreadPoolExecutor() as threads:
        repeated = threads.submit(repeat)
        try:
            return timed_ms(action, 0)
        finally:
            done.set()
            repeated.result()


def upload_rounds(label: str, cluster: Cluster, rounds: int) -> None:
    call = cluster.deploy("hello")
    cluster.ok("GET", call)
    epoch = cluster.metrics()["jsl_leader_epoch"]
    before = [node.rss_kb() for node in cluster.lab.processes]
    calls: list[float] = []
    growth: list[float] = []
    uploads, copies = [], []

    def watch() -> None:
        calls.append(timed_ms(lambda: cluster.ok("GET", call), 0))
        growth.extend((node.rss_kb() - kb) / 1024
                      for node, kb in zip(cluster.lab.processes, before))

    for _ in range(rounds):
        path = random_file(cluster.dir / "upload", UPLOAD_MB)
        copies.append(timed_ms(lambda: copy_thrice(path)))
        for copy in cluster.dir.glob("upload.*"):
            copy.unlink()
        os.sync()
        uploads.append(beside(watch, lambda: upload_file(cluster, path)))
    elections = cluster.metrics()["jsl_leader_epoch"] - epoch
    cluster.close()
    lab.row(label, *(f"{UPLOAD_MB * 1000 / median(ms):.0f}" for ms in (uploads, copies)),
            f"{max(growth):.1f}", f"{median(calls):.1f}", f"{max(calls):.1f}", f"{elections:.0f}")
    verdict("rate / that of dd", median(copies) / median(uploads), 0.5, None)
    verdict("further MB in a node", max(growth), 64, None, most=True)


def upload(rounds: int) -> None:
    lab.row("250 MB", "MB/s", "dd MB/s", "further MB", "call p50 ms", "worst ms", "elections")
    upload_rounds("without a secret", Cluster(3), rounds)
    upload_rounds("with a secret", Cluster(3, secret=True), rounds)


def fresh_zip(work: Path) -> Path:
    """A zip that differs from all before."""
    with zipfile.ZipFile(work / "echo.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        archive.write(work / "Echo.class", "Echo.class")
        archive.writestr("built", str(time.time_ns()))
        for jar in JACKSON:
            archive.write(jar, f"lib/{jar.name}")
    return work / "echo.zip"


def first(rounds: int) -> None:
    if not all(jar.exists() for jar in JACKSON):
        print("skipped: no libjackson2-databind-java")
        return
    cluster = Cluster(3)
    class_path = ":".join(str(path) for path in [cluster.dir, *JACKSON])
    (cluster.dir / "Echo.java").write_text(ECHO)
    subprocess.run(["javac", "-cp", class_path, str(cluster.dir / "Echo.java")], check=True)
    wait_for_archives(cluster)
    calls, runs = [], []
    for i in range(3 * rounds):
        fields = {"archive": upload_file(cluster, fresh_zip(cluster.dir)), "handler": "Echo::echo"}
        cluster.ok("PUT", f"/functions/echo{i}", fields)
        cluster.stop_instances(f"echo{i}")
        calls.append(timed_ms(lambda: cluster.ok("POST", f"/fn/echo{i}/", PAYLOAD)))
        runs.append(timed_ms(lambda: subprocess.check_output(
            ["java", "-cp", class_path, "Echo"], input=PAYLOAD.encode())))
    cluster.close()
    lab.row("with Jackson", "p50 ms", "worst ms")
    for name, times in ("first call of a zip", calls), ("java -cp", runs):
        lab.row(name, f"{median(times):.0f}", f"{max(times):.0f}")


def wait_s(what: str, until: Callable[[], bool], limit_s: int) -> float:
    begin = time.monotonic()
    wait_for(what, until, timeout_s=limit_s)
    return time.monotonic() - begin


def scale_once(small: int, large_mb: int) -> None:
    cluster = Cluster(3)
    with concurrent.futures.ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda i: cluster.ok("POST", "/files", f"{i:4096}"), range(small)))
    hashes = [upload_file(cluster, random_file(cluster.dir / "upload", large_mb))
              for _ in range(10)]

    def is_whole(voter: Node) -> bool:
        names = (voter.data / "files").rglob("?" * 64)
        return sum(1 for _ in names) == small + len(hashes)

    wait_s("all copies", lambda: all(is_whole(voter) for voter in cluster.peers), REPAIR_S)
    memory_mb = max(voter.process.rss_kb() for voter in cluster.peers) / 1024
    for voter in cluster.peers:
        voter.kill()
    for voter in cluster.peers:
        voter.start()
    start_s = wait_s("a file",
                     lambda: cluster.try_send("HEAD", f"/files/{hashes[0]}").status == 200, WAIT_S)
    lost = cluster.peers[0]
    lost.kill()
    shutil.rmtree(lost.data)
    lost.start()
    repair_s = wait_s("the repair", lambda: is_whole(lost), REPAIR_S)
    cluster.close()
    lab.row(f"{small} files, and 10 of {large_mb} MB", f"{memory_mb:.1f}", f"{start_s:.2f}",
            f"{repair_s:.1f}")


def scale(_rounds: int) -> None:
    lab.row("", "voter MB", "start s", "repair s")
    scale_once(1000, 25)
    scale_once(10000, 250)


PARTS = {"upload": upload, "first": first, "scale": scale}


def main() -> int:
    args = parse_arguments(PARTS)
    lab.isolate()
    for part in args.parts:
        PARTS[part](args.n)
    return 0


if __name__ == "__main__":
    sys.exit(main())
