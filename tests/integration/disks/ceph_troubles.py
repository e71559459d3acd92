#!/usr/bin/python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks alone
# test-needs: ceph ext4 iproute2 maven restic
"""On a real Ceph, a stalled disk disturbs nothing else, and bad input gets a clear error."""

import itertools
import subprocess
import time
import unittest
from pathlib import Path

from cluster_lab import POOL, Disk, Lab
from fixture import paused, wait_for
from namespace_hosts import restart_in_namespaces
from rows_function import Clients, Rows, deploy, libraries, upload_code

STALL_S = 75  # longer than the periods of the driver's check and of the measurement of volumes


def drop_caches() -> None:
    """Waits for each mount in progress, so Ceph must be running."""
    Path("/proc/sys/vm/drop_caches").write_text("3")


class Stall(unittest.TestCase):
    def test_other_functions_and_the_vote_of_the_owner_are_unaffected(self) -> None:
        """A peer that touches the disk in its event loop would hang for the whole stall."""
        disk, clients = Disk(lab, "stalled"), Clients()
        local = Rows(lab, "local", "local", code)
        owner = lab.servers[api.ok("GET", "/volumes/local").json["worker"] - 1]
        if disk.owner(owner) is not owner:
            disk.move(owner)
        busy, idle, doomed = (Rows(lab, disk.name, name, code) for name in ("busy", "idle", "gone"))
        for rows in busy, idle, doomed:
            rows.await_commit(owner)
        api.ok("DELETE", doomed.path)
        absent, witness = lab.others(owner)
        absent.peer.stop()  # each change now needs the owner's vote
        witness.api.retry("PUT", "/keys/before")
        drop_caches()
        with paused(*(server.daemons["osd"].pid for server in lab.servers)):
            clients.once(busy.add, witness)
            clients.once(idle.release, witness)
            clients.once(deploy, witness, disk.name, "new", code)
            clients.once(witness.api.try_send, "GET", "/volumes/busy/export")
            clients.once(witness.api.try_send, "POST", "/volumes/busy/snapshots")
            clients.once(witness.api.try_send, "DELETE", "/volumes/gone")
            ends = [time.monotonic()]
            while ends[-1] - ends[0] < STALL_S:
                self.assertTrue(local.add(owner), local.outcomes)
                witness.api.ok("PUT", f"/keys/key-{len(ends)}")
                for path in "/volumes", "/disks", "/metrics":
                    owner.api.ok("GET", path)
                time.sleep(0.2)
                ends.append(time.monotonic())
            self.assertEqual(local.release(owner).status, 201)
            self.assertEqual(len(busy.acknowledged), 1, "the disk has not stalled")
        longest_s = max(b - a for a, b in itertools.pairwise(ends))
        print(f"{len(ends) - 1} rounds during the stall; the longest took {longest_s:.1f} s")
        absent.peer.start()
        lab.await_health()
        clients.stop()
        for rows in local, busy, idle:
            rows.await_commit(witness)
            rows.verify(witness)


class BadInput(unittest.TestCase):
    def await_problem(self, name: str, text: str) -> None:
        wait_for(f"the problem '{text}'", lambda: api.ok("GET", f"/disks/{name}"),
                 lambda r: text in (r.json.get("problem") or "") and r.json["state"] != "ready")
        wait_for("health to name it", lambda: api.send("GET", "/health").text,
                 lambda health: text in health)

    def assert_not_created(self, name: str, pool: str, text: str) -> None:
        images = lab.ceph.run("rbd", "ls", POOL)
        api.ok("PUT", f"/disks/{name}", {"driver": "rbd", "size_gb": 1, "options": {"pool": pool}})
        self.await_problem(name, text)
        response = deploy(first, name, name, code)
        self.assertGreaterEqual(response.status, 400)
        self.assertIn(f"disk {name}", response.text.replace("'", ""))
        self.assertEqual(lab.ceph.run("rbd", "ls", POOL), images)

    def delete(self, name: str) -> None:
        api.ok("DELETE", f"/disks/{name}")
        wait_for("the deletion", lambda: api.send("GET", f"/disks/{name}"),
                 lambda response: response.status == 404)

    def test_an_unknown_pool(self) -> None:
        self.assert_not_created("forbidden", "x; true", "is not allowed")
        self.assert_not_created("absent", "absent", "Ceph has no pool absent")
        for name in "forbidden", "absent":
            self.delete(name)

    def test_a_missing_key(self) -> None:
        for server in lab.servers:
            server.configure_service(ceph_user="ann")
        try:
            self.assert_not_created("keyless", POOL, "the key of client.ann")
        finally:
            for server in lab.servers:
                server.configure_service()
        Disk(lab, "keyless")
        self.delete("keyless")

    def test_a_full_pool(self) -> None:
        def set_full(is_full: bool) -> None:
            for limit in "nearfull", "backfillfull", "full":
                lab.ceph.admin(f"osd set-{limit}-ratio {0.0001 if is_full else 0.95}")
            wait_for("the pool's flag",
                     lambda: (",full" in lab.ceph.admin("osd pool ls detail")) == is_full)

        set_full(True)
        try:
            self.assert_not_created("full", POOL, f"the pool {POOL} is full")
        finally:
            set_full(False)
        Disk(lab, "full")
        self.delete("full")

    def test_a_foreign_file_system_is_not_formatted_and_nothing_starts_on_it(self) -> None:
        disk, foreign = Disk(lab, "foreign"), lab.ceph.dir / "foreign"

        def replace_image(saved: str) -> None:
            lab.cluster.stop()
            lab.ceph.run("rbd", "rename", disk.image, f"{POOL}/{saved}")

        rows = Rows(lab, disk.name, "tenant", code)
        rows.await_commit(first)
        subprocess.check_call(["mkfs.ext4", "-q", foreign, "8M"])
        replace_image("original")
        lab.ceph.run("rbd", "import", "--no-progress", "--image-feature=layering", foreign,
                     disk.image)
        lab.cluster.start()
        self.await_problem(disk.name, "foreign file system")
        self.assertEqual(rows.call(first, "has?0").status, 503)

        replace_image("foreign")
        lab.ceph.run("rbd", "export", "--no-progress", f"{POOL}/foreign", f"{foreign}.after")
        self.assertTrue(Path(f"{foreign}.after").read_bytes() == foreign.read_bytes())
        lab.ceph.run("rbd", "rename", f"{POOL}/original", disk.image)
        lab.cluster.start()
        rows.await_commit(first)
        rows.verify(first)


libraries()  # while Maven still has a network
restart_in_namespaces()
with Lab().running() as lab:
    first = lab.servers[0]
    api, code = first.api, upload_code(lab)
    unittest.main(verbosity=2)
