#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
"""real_pods.py DIR: runs deploy/kubernetes on a real kubelet, and keeps its files in DIR.

A function, stored jobs and the data of a volume must survive each disruption.
doc/internals/releasing.md lists what the test needs.
"""

import ipaddress
import json
import os
import re
import secrets
import shutil
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Callable, Iterator

import machine
from fixture import SOURCE, Client, Response, exit_on_signals, expect, same, wait_for
from machine import HERE, TIMEOUT_S, kubectl, run, try_kubectl

WORKERS = "deployment/jsl-worker"
SOURCES = {
    "Diary": """import java.nio.file.*;
    public class Diary implements com.sun.net.httpserver.HttpHandler {
        public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
            Path file = Files.write(Path.of("/data/text"), x.getRequestBody().readAllBytes(),
                StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
            x.sendResponseHeaders(200, 0);
            try (var out = x.getResponseBody()) { Files.copy(file, out); }
        }
    }""",
    "Hello": """public class Hello implements com.sun.net.httpserver.HttpHandler {
        public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
            x.sendResponseHeaders(200, 5);
            try (var out = x.getResponseBody()) { out.write("hello".getBytes()); }
        }
    }""",
    "Echo": """public class Echo {
        public static void main(String[] args) throws Exception {
            Thread.sleep(10_000);
            System.out.print(args[0]);
        }
    }""",
    "Hog": """public class Hog {
        public static void main(String[] args) {
            var blocks = new java.util.ArrayList<byte[]>();
            while (true) blocks.add(new byte[1 << 24]);
        }
    }"""}


def eventually(what: str, probe: Callable[[], Any], accept: Callable[[Any], object] = bool) -> Any:
    return wait_for(what, probe, accept, timeout_s=TIMEOUT_S, interval_s=3)


def pods(app: str) -> Any:
    return json.loads(kubectl("get", "pods", f"--selector=app={app}", "--output=json"))["items"]


def containers(*apps: str) -> list[Any]:
    return [pod["status"]["containerStatuses"][0] for app in apps for pod in pods(app)]


def workloads() -> list[str]:
    return kubectl("get", "statefulset,deployment", "--output=name").split()


def wait_for_pods() -> None:
    """Waits until all pods are up to date and ready, and the pods that they replace are gone."""
    for workload in workloads():
        kubectl("rollout", "status", workload, f"--timeout={TIMEOUT_S}s")
    eventually("all pods", lambda: kubectl("get", "pods", "--no-headers").splitlines(),
               lambda lines: all(line.split()[1:3] == ["1/1", "Running"] for line in lines))


def add_persistent_volumes(name: str, count: int, size: str) -> None:
    for n in range(count):
        Path("volume.json").write_text(json.dumps({
            "apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"{name}-{n}"},
            "spec": {"capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"],
                     "hostPath": {"path": f"/srv/{name}-{n}", "type": "DirectoryOrCreate"}}}))
        kubectl("apply", "--filename=volume.json")


def install() -> Client:
    add_persistent_volumes("voter", 3, "16Gi")
    token = secrets.token_hex(32)
    kubectl("apply", f"--kustomize={HERE}")
    kubectl("create", "secret", "generic", "jsl", f"--from-literal=token={token}",
            f"--from-literal=secret={secrets.token_hex(32)}")
    wait_for_pods()
    return machine.Service("jsl", token)


def deploy(api: Client, name: str, **headers: str) -> None:
    """Deploys a jar, which each new worker has to fetch from the voters."""
    Path(f"{name}.java").write_text(SOURCES[name])
    run("javac", "--release", "17", f"{name}.java")
    run("jar", "cfe", f"{name}.jar", name, f"{name}.class")
    api.ok("PUT", f"/functions/{name.lower()}", Path(f"{name}.jar").read_bytes(),
           Content_Type="application/java-archive", **headers)


def submit(api: Client, function: str) -> str:
    """Returns the path of a new job."""
    return f"/jobs/{api.expect(202, 'POST', '/jobs', {'function': function, 'args': ['x']})['id']}"


def result(api: Client, job: str) -> Any:
    ended = eventually(job, lambda: api.retry("GET", job).json, lambda state: state["ended"])
    same(f"the result of {ended}", ("ok", "x"), (ended["status"], ended["stdout"]))
    return ended


def wait_for_health(api: Client) -> None:
    wait_for_pods()
    eventually("a healthy cluster", lambda: api.try_send("GET", "/health"),
               lambda response: response.status == 200 and response.json["status"] == "ok")


def call_until(api: Client, done: threading.Event) -> list[Response]:
    responses = []
    while not done.wait(1):
        responses.append(api.try_send("GET", "/fn/hello/"))
    return responses


@contextmanager
def under_load(api: Client) -> Iterator[None]:
    """No call may fail during the block, and the jobs that were submitted before it must finish."""
    jobs = [submit(api, "echo") for _ in range(3)]
    done = threading.Event()
    logs = machine.follow_logs()
    with ThreadPoolExecutor() as pool:
        calls = pool.submit(call_until, api, done)
        try:
            yield
            wait_for_health(api)
            for job in jobs:
                result(api, job)
        finally:
            done.set()
            logs.end()
    print(f"{len(calls.result())} calls")
    same("the failed calls", [], [call for call in calls.result() if call.data != b"hello"])
    same("the restarted containers", [], [
        c for c in containers("jsl-peer", "jsl-worker", "jsl-gateway") if c["restartCount"]])


def workers_have_user_namespaces(_api: Client) -> None:
    uid_map = kubectl("exec", WORKERS, "--", "cat", "/proc/self/uid_map")
    expect(uid_map.split()[1] != "0", f"the worker is root on its host: {uid_map}")


def workers_recognise_their_empty_dir(_api: Client) -> None:
    """jsl-node.sh keeps volumes off this disk by the name of its mount."""
    root = kubectl("exec", WORKERS, "--", "findmnt", "-no", "FSROOT", "-T", "/var/lib/jsl")
    expect("kubernetes.io~empty-dir" in root, f"the data directory is a mount of {root}")


def work_survives_a_deleted_leader(api: Client) -> None:
    before = api.ok("GET", "/cluster-info", Accept="application/json").json
    with under_load(api):
        kubectl("delete", "pod", f"jsl-peer-{before['leader'] - 1}")
    after = api.ok("GET", "/cluster-info", Accept="application/json").json
    expect(after["epoch"] > before["epoch"], f"there was no election: {after}")


def work_survives_a_rollout(api: Client) -> None:
    def uids() -> set[str]:
        return set(kubectl("get", "pods", "--output=jsonpath={.items[*].metadata.uid}").split())

    before = uids()
    with under_load(api):
        kubectl("rollout", "restart", *workloads())
    same("the pods that were not replaced", set(), before & uids())


def work_survives_scaling(api: Client) -> None:
    used: set[int] = set()

    def run_jobs() -> set[int]:
        used.update(result(api, job)["worker"] for job in [submit(api, "echo") for _ in range(3)])
        return used

    with under_load(api):
        kubectl("scale", WORKERS, "--replicas=3")
    eventually("jobs on three workers", run_jobs, lambda workers: len(workers) == 3)
    with under_load(api):
        kubectl("scale", WORKERS, "--replicas=1")
    same("the number of workers", 1, len(pods("jsl-worker")))


def a_memory_hog_spares_the_voters(api: Client) -> None:
    before = containers("jsl-peer")
    job = submit(api, "hog")
    eventually("the kernel to kill the worker", lambda: json.dumps(containers("jsl-worker")),
               lambda status: "OOMKilled" in status)
    api.ok("POST", f"{job}/cancel")
    wait_for_health(api)
    same("the containers of the voters", before, containers("jsl-peer"))
    result(api, submit(api, "echo"))
    same("the response of the function", "hello", api.retry("GET", "/fn/hello/").text)


def expect_diary(api: Client, text: str) -> None:
    wait_for_health(api)
    response = eventually("the diary", lambda: api.try_send("GET", "/fn/diary/"),
                          lambda response: response.status == 200)
    same("the diary", text, response.text)


def wait_for_volume(api: Client) -> Any:
    return eventually("the volume", lambda: api.retry("GET", "/volumes/diary").json,
                      lambda v: v["state"] == "ready" and not v.get("pending_snapshots"))


def a_volume_follows_its_claim(api: Client) -> None:
    add_persistent_volumes("worker", 2, "50Gi")
    Path("overlay").mkdir()
    Path("overlay/kustomization.yaml").write_text(json.dumps({
        "resources": [os.path.relpath(HERE, "overlay")],
        "components": [os.path.relpath(SOURCE / "deploy/kubernetes/volumes", "overlay")]}))
    kubectl("delete", WORKERS, "--cascade=foreground")
    kubectl("apply", "--kustomize=overlay")
    wait_for_health(api)
    deploy(api, "Diary", JSL_Handler="Diary", JSL_Memory_Mb="64", JSL_Volume="/data")
    api.ok("POST", "/fn/diary/", "one")
    first = wait_for_volume(api)["worker"]
    kubectl("delete", "pod", "jsl-worker-0")
    expect_diary(api, "one")
    expect(wait_for_volume(api)["worker"] != first, "the new pod has the ID of the old one")


def a_volume_is_restored_and_moved(api: Client) -> None:
    snapshot = api.ok("POST", "/volumes/diary/snapshots", {}).json["snapshot"]["id"]
    api.ok("POST", "/fn/diary/", " mistake")
    first = wait_for_volume(api)["worker"]
    api.ok("POST", "/volumes/diary/restore", {"snapshot": snapshot})
    expect_diary(api, "one")
    kubectl("scale", "statefulset/jsl-worker", "--replicas=2")
    wait_for_health(api)
    second, = {int(ipaddress.ip_address(pod["status"]["podIP"]))
               for pod in pods("jsl-worker")} - {first}
    wait_for_volume(api)
    api.ok("POST", "/volumes/diary/move", {"worker": second})
    same("the worker of the volume", second, wait_for_volume(api)["worker"])
    api.ok("POST", "/fn/diary/", " two")
    kubectl("rollout", "restart", "statefulset/jsl-worker")
    expect_diary(api, "one two")


def a_backup_is_restored_by_the_manual(api: Client) -> None:
    page = (SOURCE / "doc/operations/backups.md").read_text()
    section = page.partition("### Restore on Kubernetes\n")[2].partition("\n#")[0]
    commands = "".join(re.findall(r"```sh\n(.*?) *```", section, re.S))
    Path("jsl.backup").write_bytes(api.ok("GET", "/backup").data)
    api.ok("DELETE", "/functions/echo")
    run("env", "KUBECONFIG=kubeconfig", "KUBECACHEDIR=cache", "timeout", str(TIMEOUT_S),
        "bash", "-ec", commands)
    expect_diary(api, "one two")
    result(api, submit(api, "echo"))


def run_tests(api: Client) -> None:
    wait_for_health(api)
    deploy(api, "Echo")
    deploy(api, "Hog")
    deploy(api, "Hello", JSL_Handler="Hello", JSL_Memory_Mb="64", JSL_Min_Instances="1")
    first = submit(api, "echo")
    ended = result(api, first)["ended"]
    for test in (workers_have_user_namespaces, workers_recognise_their_empty_dir,
                 work_survives_a_deleted_leader, work_survives_a_rollout, work_survives_scaling,
                 a_memory_hog_spares_the_voters, a_volume_follows_its_claim,
                 a_volume_is_restored_and_moved, a_backup_is_restored_by_the_manual):
        start = time.monotonic()
        test(api)
        same("the end of the first job", ended, result(api, first)["ended"])
        print(f"ok {test.__name__} ({time.monotonic() - start:.0f} s)", flush=True)


def main(directory: Path) -> None:
    if missing := [program for program in machine.PROGRAMS if not shutil.which(program)]:
        sys.exit(f"not in PATH: {' '.join(missing)}; see doc/internals/releasing.md")
    if os.geteuid() != 0:
        sys.exit("this test needs root")
    exit_on_signals()
    subprocess.run([HERE / "images.sh", directory], check=True)
    shutil.rmtree(directory / "run", ignore_errors=True)
    (directory / "run").mkdir(0o700)
    os.chdir(directory / "run")
    print(f"the logs are in {Path.cwd()}", flush=True)
    machine.start(directory / "node")
    try:
        run_tests(install())
    finally:
        Path("pods.log").write_text(try_kubectl("describe", "pods") + try_kubectl(
            "logs", "--selector=app", "--prefix", "--tail=-1", "--ignore-errors"))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).absolute())
