#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-machine alone
# test-needs: maven postgresql
"""Real applications with default limits on one peer, through a crash and a database outage."""

import os
import signal
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Sequence

import maven
from fixture import BIN, SOURCE, Client, Cluster, Process, enter_network_namespace, wait_for
from fixture.sleep import instances
from server_rows import PASSWORD, query

APPS = SOURCE / "tests/apps"
SPRING: list[object] = [maven.package(SOURCE / "examples/spring-boot") / "target/notes.jar",
                        "--env=SPRING_PROFILES_ACTIVE=memory"]
QUARKUS = [maven.package(APPS / "quarkus") / "target/quarkus-app", "--main-jar=quarkus-run.jar"]
PRODUCTS = maven.package(APPS / "products") / "target"
FUSEKI = [PRODUCTS / "jena-fuseki-server.jar", "--port=3030", "--", "--mem", "/ds"]
H2 = [PRODUCTS / "h2.jar", "--main=org.h2.tools.Server", "--port=8082", "--", "-web"]
TWENTY = [SPRING] * 4 + [QUARKUS] * 8 + [FUSEKI] * 4 + [H2] * 4
DATABASE = ["--min-instances=1", "--health-path=/actuator/health", "--network=localhost:5432",
            "--env=SPRING_DATASOURCE_URL=jdbc:postgresql://localhost:5432/postgres",
            "--env=SPRING_DATASOURCE_USERNAME=shop", f"--env=SPRING_DATASOURCE_PASSWORD={PASSWORD}"]
PATIENT = "--env=SPRING_DATASOURCE_HIKARI_INITIALIZATIONFAILTIMEOUT=600000"
ALL_STARTS_S = 900


class OneMachine(unittest.TestCase):
    def setUp(self) -> None:
        settings = 'runner { } functions { memory-mb = 4096 network = {"localhost:5432"} }'
        self.cluster = self.enterContext(Cluster(settings=settings, token="t" * 32).start())
        self.api = self.cluster.gateway.client

    def deploy(self, owner: Client, name: str, *arguments: object) -> None:
        result = subprocess.run(
            [BIN / "jsl-client", "deploy", name, "--server", *map(str, arguments)],
            env=os.environ | {"JSL_GATEWAY": owner.url(), "JSL_TOKEN": owner.token},
            stdin=subprocess.DEVNULL, capture_output=True, text=True)
        self.assertEqual(0, result.returncode, result.stderr)

    def crash(self) -> None:
        for node in self.cluster.nodes:
            node.kill()
        self.cluster.start()

    def wait_for_states(self, wanted: dict[str, str]) -> None:
        def differences() -> dict[str, list[str]]:
            found = {name: [i["state"] for i in instances(self.cluster, name)] for name in wanted}
            return {name: states for name, states in found.items() if states != [wanted[name]]}

        wait_for("the instances", differences, lambda found: not found, timeout_s=ALL_STARTS_S,
                 interval_s=1)

    def log(self, name: str) -> str:
        return self.api.retry("GET", f"/functions/{name}/logs?limit=1000").text

    def crash_with_twenty(self, owners: list[Client]) -> None:
        states = {f"app{n}": "sleeping" if n % 2 else "idle" for n in range(len(TWENTY))}

        def deploy(owner: Client, name: str, arguments: Sequence[object]) -> None:
            sleep = ["--hibernate", "--idle-ms=5000"] if states[name] == "sleeping" else []
            self.deploy(owner, name, *sleep, *arguments)

        with ThreadPoolExecutor(4) as threads:
            list(threads.map(deploy, owners, states, TWENTY))
        self.wait_for_states(states)
        self.crash()
        began = time.monotonic()
        self.wait_for_states(states)
        print(f"all have returned after {time.monotonic() - began:.0f} s", flush=True)
        starts = self.cluster.peers[0].client.metrics()["jsl_instance_starts_total"]
        self.assertEqual(len(TWENTY), starts)
        for name in states:
            self.assertEqual("false", self.api.send("GET", f"/fn/{name}/").headers["JSL-Cold"])

    def test_twenty_applications_of_one_key(self) -> None:
        self.crash_with_twenty([self.api.with_new_key("team", hosting=True)] * len(TWENTY))

    def test_twenty_applications_of_twenty_keys(self) -> None:
        self.crash_with_twenty([self.api.with_new_key(f"team{n}", hosting=True)
                                for n in range(len(TWENTY))])

    def start_database(self) -> Process:
        server = self.cluster.spawn("postgresql", [
            f"{SOURCE}/tests/integration/outside/postgres.sh", f"{self.cluster.dir}/database",
            "5432", PASSWORD])
        self.addCleanup(server.end, signal.SIGINT)
        wait_for("PostgreSQL", lambda: query("SELECT 1"), interval_s=0.5)
        return server

    def start_bystander(self, when: str) -> None:
        for _ in range(3):
            wait_for("the bystander to stop", lambda: not instances(self.cluster, "bystander"),
                     interval_s=0.5)
            timing = self.api.ok("GET", "/fn/bystander/hello?name=Ann").headers["Server-Timing"]
            print(f"a start {when}: {timing}", flush=True)

    def test_a_database_outage(self) -> None:
        """Two applications wait for their database, and one exits without it."""
        database = self.start_database()
        shops: dict[str, list[str]] = {"waits1": [PATIENT], "waits2": [PATIENT], "exits": []}
        for name, options in shops.items():
            self.deploy(self.api, name, *SPRING, *DATABASE, *options)
        self.deploy(self.api, "bystander", "--idle-ms=1000", *QUARKUS)
        self.start_bystander("with the database")
        database.end(signal.SIGINT)
        self.crash()
        for name in shops:
            wait_for(f"{name} to connect", lambda: self.log(name),
                     lambda log: log.count("HikariPool-1 - Starting") > 1, interval_s=1)
        self.assertNotIn("did not start", self.log("waits1") + self.log("waits2"))
        self.start_bystander("without the database")
        self.start_database()
        began = time.monotonic()
        self.wait_for_states(dict.fromkeys(shops, "idle"))
        print(f"all have recovered after {time.monotonic() - began:.0f} s", flush=True)
        for name in shops:
            self.api.ok("GET", f"/fn/{name}/actuator/health")


os.umask(0o022)  # under root, the database runs as another user
enter_network_namespace()
unittest.main()
