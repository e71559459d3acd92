#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: maven
"""Profiles examples/spring-boot under load, and opens its heap dump with NetBeans' reader."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import maven
from fixture import BIN, SOURCE, Cluster, expect, same
from fixture.jdks import choose_jdks, prefix_for
from harness import APPS


def client(cluster: Cluster, *words: str | Path) -> None:
    subprocess.run([BIN / "jsl-client", "-g", cluster.gateway.client.url(), *words],
                   cwd=cluster.dir, check=True)


def capture(cluster: Cluster) -> str:
    """Returns the collapsed stacks."""
    client(cluster, "heap-dump", "notes", "notes.hprof")
    client(cluster, "profile", "notes", "notes.jfr", "--seconds", "3")
    return cluster.gateway.client.ok(
        "POST", "/functions/notes/profile?seconds=5&format=collapsed").text


def check(cluster: Cluster, jdk: Path, reader: Path) -> None:
    with ThreadPoolExecutor() as pool:
        capturing = pool.submit(capture, cluster)
        while not capturing.done():
            cluster.gateway.client.ok("GET", "/fn/notes/login")
    stacks = capturing.result()
    expect(";org.springframework." in stacks and "[truncated]" not in stacks, stacks)
    samples = subprocess.check_output(
        [jdk / "bin/jfr", "print", "--events", "jdk.ExecutionSample", cluster.dir / "notes.jfr"])
    expect(b"org.springframework." in samples, "the recording has no sample of Spring")
    same("the controllers", b"1", subprocess.check_output(
        ["java", "-cp", reader / "lib/*", reader / "CountObjects.java",
         cluster.dir / "notes.hprof", "example.notes.NoteController"]))


def main() -> None:
    jar = maven.package(SOURCE / "examples/spring-boot") / "target/notes.jar"
    reader = maven.package(APPS / "heap-reader")
    for jdk in choose_jdks(None):
        with Cluster() as cluster:
            cluster.peers[0].prefix = prefix_for(jdk)
            client(cluster.start(), "deploy", "notes", jar, "--server", "--max-instances", "1",
                   "--env", "SPRING_PROFILES_ACTIVE=memory")
            check(cluster, jdk, reader)


if __name__ == "__main__":
    main()
