# SPDX-License-Identifier: BSD-2-Clause
"""The part `cold` of wake.py: starts of examples/spring-boot with and without a class archive."""

import argparse
import subprocess
from pathlib import Path
from typing import Callable

import lab
from fixture import expect, wait_for
from fixture.jdks import choose_jdks, java_version
from fixture.sleep import instances
from functions import timed_ms, verdict
from functions_systems import Cluster, Server, memory_mb
from services import SPRING_HEAP_MB, SPRING_IN_MEMORY, SPRING_PATH, spring_jar, upload

HEAP = f"-Xmx{SPRING_HEAP_MB}m"
AOT_SINCE_JDK = 25  # for -XX:AOTCacheOutput
INSTANCES = 10
PLAIN, RECIPE = "java -jar", "the JDK's recipe"
ORDINARY, FIRST, LATER = "jsl, no archive", "jsl, first start", "jsl, later start"


def follow_recipe(jdk: Path, directory: Path) -> list[str]:
    """Follows Spring Boot's manual, and returns the command that uses the cache or archive."""
    java, jar, cache = f"{jdk}/bin/java", f"{directory}/{spring_jar().name}", f"{directory}/cache"
    if java_version(jdk) >= AOT_SINCE_JDK:
        train, use = f"-XX:AOTCacheOutput={cache}", ["-XX:AOTMode=on", f"-XX:AOTCache={cache}"]
    else:
        train = f"-XX:ArchiveClassesAtExit={cache}"
        use = ["-Xshare:on", f"-XX:SharedArchiveFile={cache}"]
    for arguments in (
            ["-Djarmode=tools", "-jar", str(spring_jar()), "extract",
             "--destination", str(directory)],
            [HEAP, train, "-Dspring.context.exit=onRefresh", "-jar", jar, SPRING_IN_MEMORY]):
        subprocess.run([java, *arguments], check=True, capture_output=True)
    return [java, HEAP, *use, "-jar", jar]


def startup_ms(command: list[str]) -> float:
    server = Server(29601)

    def start() -> None:
        server.lab.start("java", [*command, SPRING_IN_MEMORY, f"--server.port={server.port}"],
                         server.dir)
        wait_for("Spring Boot", lambda: server.try_send("GET", SPRING_PATH).status == 200,
                 interval_s=0.01)

    ms = timed_ms(start)
    server.close()
    return ms


def await_health(cluster: Cluster, name: str) -> None:
    """Spring reports DOWN for a moment after it has opened its port."""
    wait_for("Spring Boot", lambda: cluster.try_send("GET", f"/fn/{name}{SPRING_PATH}").status,
             lambda status: status == 200, timeout_s=600, interval_s=0.01)


def await_archive(cluster: Cluster) -> None:
    wait_for("a class archive", lambda: list(cluster.fixture.data.glob("archive/*/*.jsa")),
             timeout_s=600)


def obtain_archive(cluster: Cluster, name: str) -> None:
    """Replaces the first instance of the function by one that has the archive."""
    cluster.stop_instances(name)
    await_archive(cluster)
    await_health(cluster, name)
    expect(instances(cluster.fixture, name)[0]["class_archive"], "the start had no archive")


def store(cluster: Cluster, name: str, **fields: object) -> None:
    cluster.ok("PUT", f"/functions/{name}", {
        "archive": upload(cluster, spring_jar()), "args": [SPRING_IN_MEMORY], "server": True,
        "jdk": "own", "start_ms": 180_000, "limits": {"memory_mb": SPRING_HEAP_MB},
        "force": True} | fields)


def cold_start_ms(cluster: Cluster, name: str) -> float:
    ms = timed_ms(lambda: await_health(cluster, name))
    cluster.stop_instances(name)
    return ms


def first_start_ms(cluster: Cluster) -> float:
    """Leaves the archive for the next step. No build is running when this returns."""
    for file in cluster.fixture.data.glob("archive/applications/*"):
        file.unlink()
    ms = cold_start_ms(cluster, "archived")
    await_archive(cluster)
    return ms


def instances_mb(cluster: Cluster, name: str) -> float:
    """Pages that the instances share count once."""
    before_mb = memory_mb(cluster.pids(), "Pss")
    cluster.ok("PATCH", f"/functions/{name}",
               {"min_instances": INSTANCES, "max_instances": INSTANCES, "force": True})
    wait_for("the instances", lambda: [each["state"] for each in instances(cluster.fixture, name)],
             lambda states: states == ["idle"] * INSTANCES, timeout_s=900, interval_s=1)
    mb = memory_mb(cluster.pids(), "Pss") - before_mb
    cluster.ok("PATCH", f"/functions/{name}", {"min_instances": 0})
    cluster.stop_instances(name)
    return mb


def judge(jdk: Path, ms: dict[str, float]) -> None:
    if java_version(jdk) < AOT_SINCE_JDK:
        verdict("later start / java -jar", ms[LATER] / ms[PLAIN], 0.7, 0.35, most=True)
    verdict("later start / recipe", ms[LATER] / ms[RECIPE], 1.15, 0.7, most=True)
    verdict("first start / no archive", ms[FIRST] / ms[ORDINARY], 1.1, 0.9, most=True)


def measure(jdk: Path, rounds: int) -> None:
    cluster = Cluster(1, f'functions {{ memory-mb = 8192 }} runner {{ jdk "own" '
                         f'{{ home = "{jdk}" }} }}')
    recipe = follow_recipe(jdk, cluster.dir / "recipe")
    store(cluster, "ordinary", class_archive=False)
    store(cluster, "archived", extract=True)
    starts: dict[str, Callable[[], float]] = {
        PLAIN: lambda: startup_ms([f"{jdk}/bin/java", HEAP, "-jar", str(spring_jar())]),
        RECIPE: lambda: startup_ms(recipe),
        ORDINARY: lambda: cold_start_ms(cluster, "ordinary"),
        FIRST: lambda: first_start_ms(cluster),
        LATER: lambda: cold_start_ms(cluster, "archived")}
    times = [{name: start() for name, start in starts.items()} for _ in range(rounds)]
    lab.row(f"first response, JDK {java_version(jdk)}", "ms", "fastest", "slowest")
    ms = {}
    for name in starts:
        values = [each[name] for each in times]
        ms[name] = lab.percentile(values, 50)
        lab.row(name, *(f"{value:.0f}" for value in (ms[name], min(values), max(values))))
    judge(jdk, ms)
    if jdk in choose_jdks("default"):
        lab.row(f"MB of {INSTANCES} instances, without and with",
                *(f"{instances_mb(cluster, name):.0f}" for name in ("ordinary", "archived")))
    cluster.close()


def cold(args: argparse.Namespace) -> None:
    for jdk in choose_jdks(None):
        measure(jdk, args.n)
