#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""M5 and M6: machines are drained, restarted, resumed and lost while a client writes."""

import contextlib
import itertools
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

from fixture import same, wait_for
from grown import GrownCluster, Machine
from ledger_function import Ledger
from repositories import RESTIC
from tar_bytes import unpack

cluster = GrownCluster()
(cluster.dir / "repository").mkdir()
local = f'volumes {{ restic = "{RESTIC}" }}'
# Beside other tests, a leader can lose the default lease, which the cluster reports as a problem.
first = cluster.found(f"""election {{ lease-ms = 3000 }}
    volumes {{ restic = "{RESTIC}"  repository = "{cluster.dir}/repository"
    password-file = "{cluster.write_secret("password", "sesame")}" }}""")
shop = Ledger(first.api, "shop").release("v1")
Ledger(first.api, "page", volume=None, volume_mb=None).release("v1")
second, third = cluster.add_machine(local), cluster.add_machine(local)
third.await_voters(1, 2, 3)
entries = threading.Lock()  # a load balancer lets its requests end before a machine stops


def is_ready(machine: Machine) -> bool:
    return machine.api.with_token("").try_send("GET", "/ready").status == 200


@contextlib.contextmanager
def client_that_follows_the_probe() -> Iterator[None]:
    def work() -> list[str]:
        rows = []
        for row in map(str, itertools.takewhile(lambda _: not done.wait(0.05), range(10 ** 5))):
            with entries:
                api = next(filter(is_ready, cluster.machines)).api
                api.ok("GET", "/fn/page/")
                api.ok("POST", f"/fn/shop/add?{row}")
            rows.append(row)
        return rows

    done, before = threading.Event(), shop.lines()
    with ThreadPoolExecutor() as threads:
        client = threads.submit(work)
        try:
            yield
        finally:
            done.set()
        rows = client.result()
    same("the rows", before + rows, shop.lines())


class Draining(unittest.TestCase):
    """The tests share one cluster, and run in the order of their names."""

    def test_1_a_machine_is_emptied_and_stays_so_through_a_restart(self) -> None:
        with client_that_follows_the_probe():
            self.assertIn("is drained", second.client("machine 1 drain"))
            listed = second.machines()[1]
            self.assertEqual((listed["volumes"], listed["functions"]), ([], 0))
            self.assertNotIn("leader", listed["roles"])
            self.assertEqual(second.problems(), [])
            with entries:
                first.stop()
            first.start()
            self.assertFalse(is_ready(first))
            wait_for("the refusal", lambda: second.client("volume shop move 1", 125),
                     lambda text: "has been drained" in text)
            second.client("machine 1 resume")
            wait_for("the probe", lambda: is_ready(first))

    def test_2_the_last_worker_stays(self) -> None:
        home = shop.volume()["worker"]
        others = [machine.id for machine in cluster.machines if machine.id != home]
        for id in others:
            first.api.expect(202, "POST", f"/machines/{id}/drain")
        self.assertIn("last worker", first.client(f"machine {home} drain", 125))
        self.assertEqual(first.machines()[home]["state"], "active")
        for id in others:
            first.client(f"machine {id} resume")

    def test_3_a_lost_machine_returns_only_for_an_export(self) -> None:
        lost = cluster.machines[shop.volume()["worker"] - 1]
        rows = shop.add("saved").lines()
        snapshot = shop.snapshot()
        shop.add("late")
        lost.kill()
        wait_for("the loss", lambda: not first.machines()[lost.id]["up"])
        self.assertIn("remove --lost", first.client(f"machine {lost.id} remove --yes", 125))
        self.assertRegex(first.client(f"machine {lost.id} remove --lost --yes"),
                         f"(?s)shop: returns to the snapshot {snapshot}.*switched off")
        shop.await_rows(*rows)
        lost.start()
        self.assertIn("has been removed", lost.api.send("GET", "/fn/page/").text)
        copy = wait_for("the old copy", lambda: [
            v["id"] for v in first.api.ok("GET", "/volumes").json["volumes"] if v.get("old_copy")])
        wait_for("the gateway to see it", lambda: lost.address in first.client("status"))
        archive = first.api.ok("GET", f"/volumes/{copy[0]}/export").data
        self.assertEqual(unpack(archive)["rows"].split()[-1], b"late")
        self.assertEqual(first.machines()[lost.id]["functions"], 0)


with cluster:
    unittest.main()
