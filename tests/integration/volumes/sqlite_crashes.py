#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: ext4 maven
"""usage: sqlite_crashes.py [--releases N] [--seed S] [--without-syncs]

SQLite on a volume takes writes through 100 releases, and every third release damages the database
and fails (V2, V4). The peer is killed, or the power is cut, between releases, at a random moment of
a release, and directly after the damage. An interrupted release is repeated.

After each release and each fault, every acknowledged row must be there, the integrity check must
pass, and no failed release may have left a trace. A release without a fault must fail no call.

The journal and the volume share the disk that loses its power. With --without-syncs SQLite does not
sync, and the test must fail. The seed determines the faults, but not their exact timing.
"""

import argparse
import itertools
import random
import subprocess
import sys
import threading
import time
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from fixture import SOURCE, WAIT_S, Client, Cluster, Response, expect, same, wait_for
from loop_disk import LoopDisk, compile_archive, restart_in_mount_namespace

FUNCTION, SQL = "/functions/ledger", "/fn/ledger/sql"
DAMAGES = ["rows", "table", "pages", "length", "file"]
KILL, POWER_CUT = "kill -9", "power cut"
BETWEEN, DURING, DAMAGED = "between releases", "during a release", "after the damage"
FAULT_CHANCE = 0.3  # for each release
WRITERS, WRITE_PAUSE_S, ROWS_PER_RELEASE = 4, 0.01, 20
LINGER_MS, LONG_LINGER_MS = 50, 700  # the long time lets a fault arrive before the exit


def sqlite_jar() -> Path:
    apps = SOURCE / "tests/apps"
    project = subprocess.check_output([sys.executable, apps / "maven.py", apps / "libraries"])
    return next(Path(project.decode().strip()).glob("target/lib/sqlite-jdbc*.jar"))


class Load:
    """Clients that insert rows. They never repeat a token, so a lost row cannot come back."""

    def __init__(self, api: Client) -> None:
        self.api, self.is_stopped = api, False
        self.acknowledged: list[str] = []
        self.failures: list[Response] = []
        self.threads = [threading.Thread(target=self.write, args=(number,), daemon=True)
                        for number in range(WRITERS)]

    def start(self) -> None:
        for thread in self.threads:
            thread.start()

    def write(self, writer: int) -> None:
        for number in itertools.takewhile(lambda _: not self.is_stopped, itertools.count()):
            token, failures = f"{writer}-{number}", self.failures
            response = self.api.try_send(
                "POST", SQL, f"insert into entries values ('{token}', randomblob({number % 900}))")
            if response.status == 200:
                self.acknowledged.append(token)
            else:
                failures.append(response)
            time.sleep(WRITE_PAUSE_S)

    def forgive(self) -> None:
        """Ignores the failures of all calls that have begun so far."""
        self.failures = []

    def await_rows(self) -> None:
        count = len(self.acknowledged) + ROWS_PER_RELEASE
        wait_for("more rows", lambda: len(self.acknowledged) >= count or self.failures,
                 interval_s=0.01)
        same("the failed calls", [], self.failures[:3])

    def stop(self) -> None:
        self.is_stopped = True
        for thread in self.threads:
            thread.join()


class Scenario:
    def __init__(self, cluster: Cluster, disk: LoopDisk, args: argparse.Namespace) -> None:
        self.cluster, self.disk, self.api = cluster, disk, cluster.gateway.client
        self.dice, self.load = random.Random(args.seed), Load(self.api)
        self.synchronous = "off" if args.without_syncs else "full"
        server = compile_archive(Path(__file__).with_name("SqlServer.java"),
                                 cluster.dir / "classes")
        self.code = {"archive": self.upload(server), "jars": [self.upload(sqlite_jar())],
                     "main": "SqlServer"}
        self.succeeded: set[int] = set()
        self.release_s = 0.0  # of the last successful release
        self.faults: Counter[str] = Counter()

    def upload(self, path: Path) -> str:
        return str(self.api.ok("POST", "/files", path.read_bytes(),
                               Content_Type="application/octet-stream").json["sha256"])

    def deploy(self, number: int, damage: str, linger_ms: int = LINGER_MS) -> Response:
        """Even numbers are new versions, and odd numbers change only environment variables."""
        env = {"RELEASE": str(number), "DAMAGE": damage, "LINGER_MS": str(linger_ms),
               "SYNCHRONOUS": self.synchronous}
        if number % 2:
            return self.api.try_send("PATCH", FUNCTION, {"env": env})
        return self.api.try_send("PUT", FUNCTION, self.code | {
            "server": True, "native": True, "health_path": "/health", "volume": "/data",
            "volume_mb": 100, "jvm_options": ["-XX:TieredStopAtLevel=1"], "args": [str(number)],
            "env": env})

    def check_outcome(self, number: int, damage: str, response: Response) -> None:
        if damage == "none":
            expect(response.status in (200, 201), f"the release has failed: {response!r:.2000}")
            self.succeeded.add(number)
        else:
            expect(response.status == 422 and "is damaged" in response.json["job"]["stdout"],
                   f"the release has not failed after its damage: {response!r:.2000}")

    def query(self, sql: str) -> list[str]:
        response = self.api.retry("POST", SQL, sql)
        expect(response.status == 200, f"{sql}: {response!r:.2000}")
        return response.text.splitlines()

    def verify(self, in_doubt: int | None = None) -> None:
        acknowledged = set(self.load.acknowledged)
        same("the integrity check", ["ok"], self.query("pragma integrity_check"))
        lost = acknowledged - set(self.query("select token from entries"))
        expect(not lost, f"{len(lost)} of {len(acknowledged)} acknowledged rows are lost")
        migrations = set(map(int, self.query("select number from releases")))
        same("the lost migrations", set(), self.succeeded - migrations)
        same("the migrations of failed releases", set(), migrations - self.succeeded - {in_doubt})

    def strike(self, fault: str, moment: str) -> None:
        print(f"  {fault} {moment}")
        self.faults[f"{fault} {moment}"] += 1
        if fault == KILL:
            self.cluster.peers[0].kill()
        else:
            self.disk.cut_power_of(self.cluster)
        self.cluster.start()

    def await_damage(self, deployment: Future[Response]) -> None:
        wait_for("the damage", lambda: deployment.done()
                 or "is damaged" in self.api.send("GET", f"{FUNCTION}/rollout").text,
                 interval_s=0.02)

    def interrupt_release(self, number: int, damage: str, fault: str, moment: str) -> None:
        linger_ms = LONG_LINGER_MS if moment == DAMAGED else LINGER_MS
        with ThreadPoolExecutor(1) as thread:
            deployment = thread.submit(self.deploy, number, damage, linger_ms)
            if moment == DAMAGED:
                self.await_damage(deployment)
            else:
                time.sleep(self.dice.uniform(0, self.release_s))
            self.strike(fault, "at the end of a release" if deployment.done() else moment)
            response = deployment.result(WAIT_S)
        if response.status // 100 == 2:
            self.check_outcome(number, damage, response)
        self.verify(in_doubt=number if damage == "none" else None)

    def release(self, number: int, damage: str) -> None:
        began = time.monotonic()
        self.check_outcome(number, damage, self.deploy(number, damage))
        if damage == "none":
            self.release_s = time.monotonic() - began
        self.verify()

    def run_round(self, number: int) -> None:
        damage = DAMAGES[number // 3 % len(DAMAGES)] if number % 3 == 0 else "none"
        fault = self.dice.choice([KILL, POWER_CUT])
        moments = [BETWEEN, DURING, DURING] + [DAMAGED, DAMAGED] * (damage != "none")
        moment = self.dice.choice(moments) if self.dice.random() < FAULT_CHANCE else None
        print(f"release {number}, damage: {damage}")
        if moment == BETWEEN:
            self.strike(fault, moment)
            self.verify()
        elif moment:
            self.interrupt_release(number, damage, fault, moment)
        if moment:
            self.load.forgive()
            self.load.await_rows()
        self.release(number, damage)
        self.load.await_rows()

    def run(self, releases: int) -> None:
        self.release(0, "none")
        self.load.start()
        self.load.await_rows()
        for number in range(1, releases + 1):
            self.run_round(number)
        self.load.stop()
        self.strike(POWER_CUT, BETWEEN)
        self.verify()
        print(f"ok: {len(self.load.acknowledged)} acknowledged rows, {releases} releases")
        for name, count in sorted(self.faults.items()):
            print(f"{count:4} times {name}")


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--releases", type=int, default=100)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 16))
    parser.add_argument("--without-syncs", action="store_true")
    args = parser.parse_args()
    restart_in_mount_namespace()
    print(f"sqlite_crashes.py --releases {args.releases} --seed {args.seed}")
    with Cluster(settings="jobs { journal-mb = 16 } functions { allow-native = yes }") as cluster:
        disk = LoopDisk(cluster.data, "2G")
        disk.mount()
        Scenario(cluster.start(), disk, args).run(args.releases)
        cluster.stop()
        disk.unmount()


if __name__ == "__main__":
    main()
