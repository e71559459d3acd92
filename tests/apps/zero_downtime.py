#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps alone
# test-needs: maven postgresql
"""examples/spring-boot serves a logged-in user through every kind of release, on three peers.

It gets up to 50 requests a second, of which every fifth adds a note to PostgreSQL. No request may
fail or wait for a JVM to start. As the guide advises, the sessions are in the database.
"""

import math
import os
import re
import shutil
import signal
import subprocess
import tempfile
import threading
import time
import urllib.parse
import zipfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Iterator

import maven
from fixture import (BIN, SOURCE, WAIT_S, Client, Cluster, Process, Response,
                     enter_network_namespace, expect, same, skip, wait_for)
from server_rows import PASSWORD, query

RATE, POST_EVERY, STEP_MAX_S, MARGIN_REQUESTS = 50, 5, 900, 150
WARM_UP_REQUESTS = 2000
# The three peers share this machine, so a start competes with up to three other JVMs.
# It may then take three times start_ms.
HANDOVER_MS = 200_000
SESSIONS = """<dependencies><dependency><groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-session-jdbc</artifactId></dependency>"""
FORM = "application/x-www-form-urlencoded"
ENVIRONMENT = {
    "SPRING_DATASOURCE_URL": "jdbc:postgresql://localhost:5432/postgres",
    "SPRING_DATASOURCE_USERNAME": "shop", "SPRING_DATASOURCE_PASSWORD": PASSWORD,
    "SPRING_SECURITY_USER_PASSWORD": PASSWORD, "SPRING_SESSION_JDBC_INITIALIZESCHEMA": "always"}


def build() -> Path:
    with tempfile.TemporaryDirectory() as directory:
        project = Path(directory, "shared-sessions")
        shutil.copytree(SOURCE / "examples/spring-boot", project)
        pom = project / "pom.xml"
        pom.write_text(pom.read_text().replace("<dependencies>", SESSIONS, 1))
        return maven.package(project) / "target/notes.jar"


class User:
    """A browser that has logged in."""

    def __init__(self, cluster: Cluster, password: str) -> None:
        self.site = Client(cluster.gateway.http, Accept="text/html",
                           Host=f"notes.fn.localhost:{cluster.gateway.http_port}")
        self._open("/login")
        self._keep_cookie(self.post("/login", username="user", password=password))
        self._open("/")

    def _keep_cookie(self, response: Response) -> None:
        if cookie := response.headers["Set-Cookie"]:
            self.site.headers["Cookie"] = cookie.split(";")[0]

    def _open(self, path: str) -> None:
        page = self.site.ok("GET", path)
        self._keep_cookie(page)
        self.csrf = re.findall(r'name="_csrf"[^>]* value="([^"]+)"', page.text)[0]

    def post(self, path: str, **fields: str) -> Response:
        form = urllib.parse.urlencode(fields | {"_csrf": self.csrf})
        return self.site.try_send("POST", path, form, Content_Type=FORM)


class Traffic:
    """Sends requests at a fixed rate, whether or not the earlier ones have a response."""

    def __init__(self, cluster: Cluster) -> None:
        self.user, self.api = User(cluster, PASSWORD), cluster.gateway.client
        self.notes: list[int] = []
        self.seconds: list[float] = []
        self.faults: list[str] = []
        self.rate = RATE

    def _request(self, number: int, due: float) -> None:
        if number % POST_EVERY == 0:
            self.notes.append(number)
            status, response = 302, self.user.post("/notes", text=f"note {number}")
        elif number % POST_EVERY == 1:
            status, response = 200, self.api.try_send("GET", "/fn/notes@prod/actuator/health")
        else:
            status, response = 200, self.user.site.try_send("GET", "/")
        self.seconds.append(time.monotonic() - due)
        if response.status != status or response.headers["JSL-Cold"] == "true":
            self.faults.append(f"{response!r:.300}, {response.headers['Server-Timing']}")

    def warm_up(self) -> None:
        """On a slow or busy machine, the rate falls to what this single client has reached."""
        began = time.monotonic()
        for number in range(WARM_UP_REQUESTS):
            self._request(number, time.monotonic())
        self.rate = min(RATE, math.ceil(WARM_UP_REQUESTS / (time.monotonic() - began)))
        print(f"sending {self.rate} requests a second", flush=True)

    def _send(self, done: threading.Event) -> None:
        began = time.monotonic()
        with ThreadPoolExecutor(10 * RATE) as pool:
            for number in range(self.rate * STEP_MAX_S):
                due = began + number / self.rate
                if done.wait(max(0, due - time.monotonic())):
                    return
                pool.submit(self._request, number, due)

    def _await_responses(self) -> None:
        wanted = len(self.seconds) + MARGIN_REQUESTS
        wait_for("further responses", lambda: len(self.seconds) >= wanted)

    @contextmanager
    def during(self, step: str) -> Iterator[None]:
        done = threading.Event()
        sender = threading.Thread(target=self._send, args=(done,))
        self.seconds = []
        sender.start()
        try:
            self._await_responses()
            yield
            self._await_responses()
        finally:
            done.set()
            sender.join()
        print(f"{step}: {len(self.seconds)} requests, the slowest {max(self.seconds):.2f} s",
              flush=True)
        expect(not self.faults, f"{len(self.faults)} failed or cold requests: {self.faults[:5]}")
        same("the number of notes", len(self.notes), int(query("SELECT count(*) FROM note")))


class Service:
    """The application with its database, as its operator sees it."""

    def __init__(self, cluster: Cluster, jar: Path) -> None:
        self.cluster, self.api, self.jar = cluster, cluster.gateway.client, jar
        self.database = self.start_database()

    def start_database(self) -> Process:
        server = self.cluster.spawn("postgresql", [
            f"{SOURCE}/tests/integration/outside/postgres.sh", f"{self.cluster.dir}/database",
            "5432", PASSWORD])
        wait_for("PostgreSQL", lambda: query("SELECT 1"), interval_s=0.5)
        return server

    def client(self, *arguments: str | Path, fails: bool = False) -> str:
        result = subprocess.run([BIN / "jsl-client", "-g", self.api.url(), *arguments], text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT)
        expect((result.returncode != 0) == fails, f"{arguments}: {result.stdout}")
        return result.stdout

    def jar_with(self, setting: str) -> Path:
        jar = Path(shutil.copy(self.jar, self.cluster.dir))
        with zipfile.ZipFile(jar, "a") as archive:
            archive.writestr("BOOT-INF/classes/config/application.properties", setting)
        return jar

    def version(self, name: str = "notes") -> int:
        return int(self.api.ok("GET", f"/fn/{name}/actuator/health").headers["JSL-Version"])

    def problems(self) -> list[str]:
        function = self.api.expect(200, "GET", "/functions/notes")
        return [problem["code"] for problem in function.get("problems", [])]

    def log(self) -> list[Any]:
        page = self.api.retry("GET", "/functions/notes/logs?limit=1000&since=").json
        lines = []
        while page["lines"]:
            lines += page["lines"]
            page = self.api.retry(
                "GET", f"/functions/notes/logs?limit=1000&since={page['next']}").json
        return lines


def change_the_function(service: Service, traffic: Traffic) -> None:
    with traffic.during("a new version"):
        service.client("update", "notes", service.jar_with("spring.application.name=second"))
        same("the version", 2, service.version())
    with traffic.during("a broken version"):
        broken = service.jar_with("spring.jpa.database-platform=NoSuchDialect")
        output = service.client("update", "notes", broken, fails=True)
        expect("NoSuchDialect" in output, output)
    with traffic.during("a changed secret"):
        service.client("update", "notes", "--env", "SPRING_SECURITY_USER_PASSWORD=the-next-one")
        User(service.cluster, "the-next-one")
    with traffic.during("a wrong secret"):
        output = service.client("update", "notes", "--env", "SPRING_DATASOURCE_PASSWORD=mistyped",
                                fails=True)
        expect("password authentication failed" in output, output)
    with traffic.during("an alias move"):
        service.client("alias", "notes", "prod", "2")
        same("the version of the alias", 2, service.version("notes@prod"))
    with traffic.during("a rollback"):
        service.client("rollback", "notes")
        same("the version", 3, service.version())
    with traffic.during("an alias move to a version without instances"):
        service.client("alias", "notes", "prod", "1")
        same("the version of the alias", 1, service.version("notes@prod"))


def restart_the_peers(cluster: Cluster) -> None:
    for peer in cluster.peers:
        peer.process.terminate()
        peer.process.wait(HANDOVER_MS / 1000 + WAIT_S)
        peer.wait_for_exit()
        peer.start()
        wait_for(f"{peer.name} to be ready",
                 lambda: peer.client.try_send("GET", "/readyz").status == 200)


def interrupt_the_database(service: Service, user: User) -> None:
    wait_for("no problems", lambda: not service.problems(), interval_s=0.5)
    service.database.end(signal.SIGINT)
    wait_for("the problem", lambda: "function_unhealthy" in service.problems(), interval_s=0.5)
    print(wait_for("health to name the function", lambda: service.client("health"),
                   lambda text: "notes" in text, interval_s=0.5))
    service.database, began = service.start_database(), time.monotonic()
    wait_for("the page", lambda: user.site.send("GET", "/").status == 200, interval_s=0.5)
    print(f"it served again after {time.monotonic() - began:.1f} s")
    wait_for("health to recover", lambda: "notes" not in service.client("health"), interval_s=0.5)
    print(f"the warning was gone after {time.monotonic() - began:.1f} s")


def kill_the_worker(service: Service) -> None:
    worker = service.api.expect(200, "GET", "/functions/notes/instances")["instances"][0]["worker"]
    before = [line for line in service.log() if line["worker"] == worker]
    expect(any("Started NotesApplication" in line["text"] for line in before), "no startup line")
    files = f"function-logs-{worker}/*/*.jsonl"
    wait_for("the lines to be written", lambda: len(before) <= sum(
        path.read_bytes().count(b"\n") for path in service.cluster.data.glob(files)))
    service.cluster.peers[worker - 1].kill()
    service.cluster.peers[worker - 1].start()
    wait_for("the earlier lines", lambda: [x for x in service.log() if x["worker"] == worker],
             lambda lines: lines[:len(before)] == before, interval_s=1)
    print(f"all {len(before)} lines of the killed worker are still there")


def run(service: Service) -> None:
    # A new JVM falls behind the rate for a while. Instances on the other peers would make that
    # worse, because all peers have the same cores here.
    service.client("deploy", "notes", service.jar, "--server",
                   "--min-instances", "1", "--max-instances", "1",
                   "--health-path", "/actuator/health", "--network", "localhost:5432",
                   *(f"--env={name}={value}" for name, value in ENVIRONMENT.items()))
    service.client("alias", "notes", "prod", "1")
    traffic = Traffic(service.cluster)
    traffic.warm_up()
    change_the_function(service, traffic)
    with traffic.during("a rolling restart"):
        restart_the_peers(service.cluster)
    interrupt_the_database(service, traffic.user)
    kill_the_worker(service)


def main() -> None:
    if not shutil.which("pg_ctlcluster"):
        skip("postgresql is not installed")
    os.umask(0o022)  # under root, the database runs as another user
    jar = build()
    try:
        enter_network_namespace()
    except OSError as error:
        skip(f"network namespaces are not available here: {error}")
    functions = f'network = {{"localhost:5432"}} handover-ms = {HANDOVER_MS}'
    cluster = Cluster(peers=3, settings=f"runner {{ }} functions {{ {functions} }}")
    cluster.gateway.settings = 'functions-domain = "fn.localhost"'
    with cluster.start():
        service = Service(cluster, jar)
        try:
            run(service)
        finally:
            service.database.end(signal.SIGINT)


if __name__ == "__main__":
    main()
