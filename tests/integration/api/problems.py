#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: problems.py [TEST...]

Each problem of a function appears as a warning in a real cluster, and clears again (W18).
"""

import socket
import subprocess
import threading
import unittest
from pathlib import Path
from typing import Any

from api_client import Client
from fixture import BIN, Cluster, same, wait_for

SOURCE = Path(__file__).with_name("Moody.java").read_text()
database = socket.create_server(("127.0.0.1", 0))
database_is_up = threading.Event()
PORT = database.getsockname()[1]
SETTINGS = f'network = {{"localhost:{PORT}"}} allow-native = true'
cluster = Cluster(settings=f"functions {{ {SETTINGS} }}").start()
admin = Client(cluster.gateway.http)


def serve_database() -> None:
    while True:
        with database.accept()[0] as connection:
            if database_is_up.is_set():
                connection.send(b"!")


def restart_worker(settings: str) -> None:
    cluster.peers[0].stop()
    cluster.settings = f"functions {{ {settings} }}"
    cluster.start()
    admin.retry("GET", "/functions")


def warnings(function: str) -> dict[str, str]:
    listed = admin.send("GET", "/health").json["warnings"]
    return {w["code"]: w["detail"] for w in listed if w["function"] == function}


def await_warning(function: str, code: str) -> str:
    found = wait_for(code, lambda: warnings(function), lambda codes: code in codes)
    same("the status", "ok", admin.expect(200, "GET", "/health")["status"])
    admin.expect(503, "GET", "/health?strict=true")
    return found[code]


def call_until_warning(code: str, *functions: str) -> str:
    """Calls the functions in turn, until the first one has this warning and no other."""
    def call() -> dict[str, str]:
        for function in functions:
            admin.send("POST", f"/fn/{function}")
        return warnings(functions[0])

    return wait_for(code, call, lambda found: list(found) == [code])[code]


def await_no_warning(function: str) -> None:
    wait_for("no warning", lambda: warnings(function), lambda codes: not codes)


def states(function: str) -> list[str]:
    listed = admin.expect(200, "GET", f"/functions/{function}/instances")["instances"]
    return [instance["state"] for instance in listed]


class Problems(unittest.TestCase):
    def deploy(self, name: str, api: Client = admin, **fields: Any) -> None:
        kind = {} if "server" in fields else {"handler": "Moody"}
        api.expect(201, "PUT", f"/functions/{name}", {"source": SOURCE} | kind | fields)
        self.addCleanup(admin.retry, "DELETE", f"/functions/{name}")

    def test_a_database_outage(self) -> None:
        database_is_up.set()
        self.deploy("shop", server=True, health_path="/health", min_instances=1,
                    network=[f"localhost:{PORT}"], env={"DB": str(PORT)})
        database_is_up.clear()
        await_warning("shop", "function_unhealthy")
        self.assertIn("unhealthy", states("shop"))
        database_is_up.set()
        await_no_warning("shop")

    def test_a_minimum_above_the_quota(self) -> None:
        owner = admin.with_new_key("small", hosting=True, instances=1)
        self.deploy("first", owner, min_instances=1)
        self.deploy("second", owner, min_instances=1, force=True)
        self.assertIn("quota of instances", await_warning("second", "function_below_minimum"))
        admin.expect(200, "PUT", "/keys/small", {"instances": 2})
        await_no_warning("second")

    def test_a_minimum_without_memory_or_worker(self) -> None:
        self.deploy("native", native=True, min_instances=1)
        restart_worker("memory-mb = 64")  # a first start reserves all of it
        self.deploy("idle", idle_ms=3600000)
        admin.ok("POST", "/functions/idle")
        self.deploy("needy", min_instances=1, force=True)
        self.assertIn("no running worker", await_warning("native", "function_below_minimum"))
        self.assertIn("functions.memory-mb", await_warning("needy", "function_below_minimum"))
        restart_worker(SETTINGS)
        await_no_warning("native")
        await_no_warning("needy")

    def test_rollouts_and_slow_starts_are_no_problems(self) -> None:
        self.deploy("quiet", min_instances=1)
        admin.expect(201, "PATCH", "/functions/quiet", {"idle_ms": 50000})
        admin.expect(422, "PATCH", "/functions/quiet", {"env": {"MOOD": "bad"}})
        late = admin.expect(200, "PUT", "/functions/quiet", {"env": {"MOOD": "slow"}})
        self.assertIn("successors are not ready yet", late["warnings"][0])
        self.assertIn("starting", states("quiet"))
        self.assertIn("Moody.<init>", admin.ok("GET", "/functions/quiet/threads").text)
        self.assertNotRegex(cluster.logs(), r"function_\w+: quiet@")

    def test_repeated_crashes(self) -> None:
        self.deploy("quitter", server=True, env={"MOOD": "quitting"})
        call_until_warning("function_crashing", "quitter")
        admin.expect(200, "PUT", "/functions/quitter", {"env": {"MOOD": "fine"}})
        await_no_warning("quitter")

    def test_repeated_lack_of_memory(self) -> None:
        fields: dict[str, Any] = {"env": {"MOOD": "leaky"},
                                  "limits": {"memory_mb": 64, "wall_ms": 3000}}
        self.deploy("handler", **fields)
        self.deploy("server", server=True, **fields)
        for name in "handler", "server":
            self.assertIn("--memory-mb", call_until_warning("function_out_of_memory", name))

    def test_repeated_evictions(self) -> None:
        owner = admin.with_new_key("narrow", instances=1)
        self.deploy("left", owner)
        self.deploy("right", owner)
        self.assertIn("--instances", call_until_warning("function_evicted", "left", "right"))

    def test_a_new_leader_learns_of_refusals(self) -> None:
        owner = admin.with_new_key("single", calls=1)
        self.deploy("full", owner)
        slow = owner.connect().begin("POST", "/fn/full", Content_Length="1")
        self.addCleanup(slow.close)
        wait_for("the warning",
                 lambda: owner.send("GET", "/fn/full").status == 429 and warnings("full"))
        restart_worker(SETTINGS)
        wait_for("the report", lambda: admin.retry("GET", "/functions/full").text,
                 lambda text: "function_refusing_calls" in text)

    def test_schedules(self) -> None:
        owner = admin.with_new_key("blocked", hosting=True)
        self.deploy("refused", owner)
        admin.expect(200, "PUT", "/keys/blocked", {"waiting": 1})
        owner.ok("POST", "/jobs", {"function": "refused", "delay_ms": 3600000})
        owner.expect(200, "PUT", "/functions/refused", {"schedule": "* * * * *"})
        self.deploy("report", schedule="* * * * *", env={"MOOD": "sick"})

        self.assertIn("HTTP status 500", await_warning("report", "schedule_failing"))
        self.assertGreater(admin.expect(200, "GET", "/functions/report")["counts"]["errors"], 0)
        self.assertIn(b"(HTTP 500)",
                      subprocess.check_output([f"{BIN}/jsl-client", "-g", admin.url(), "jobs"]))
        self.assertIn("1 jobs may wait", await_warning("refused", "schedule_refused"))
        admin.expect(200, "PUT", "/keys/blocked", {"waiting": 2})
        await_no_warning("refused")


threading.Thread(target=serve_database, daemon=True).start()
with cluster:
    unittest.main()
