#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""What users see of replicated disks: jsl-client, the routes, health, metrics and the backup."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path
from typing import Any

from disk_cluster import Disk, DiskCluster, Ledger
from fixture import BIN, SOURCE, wait_for
from separate_disks import volumes_of

sys.path.append(str(SOURCE / "tests/integration/api"))

from api_client import Client  # noqa: E402

cluster = DiskCluster(2, token="token-of-the-test")
cluster.gateway.settings = "change-voters = yes"
# This client checks each response against /openapi.json.
api = Client(cluster.start().gateway.http).with_token(cluster.gateway.token)
ENVIRONMENT = os.environ | {"JSL_GATEWAY": api.url(), "JSL_TOKEN": api.token,
                            "PATH": f"{BIN}:{os.environ['PATH']}"}
DEFINITION = f"--driver test --size-gb 1 --option dir={cluster.storage}"


def client(words: str, status: int = 0) -> str:
    """Returns its standard error, and then its standard output."""
    done = subprocess.run(["jsl-client", *words.split()], stdin=subprocess.DEVNULL, text=True,
                          capture_output=True, env=ENVIRONMENT, cwd=cluster.dir)
    assert done.returncode == status, (words, done.returncode, done.stderr)
    return done.stderr + done.stdout


def problems() -> dict[tuple[str, str], str]:
    listed = api.send("GET", "/health").json["problems"]
    return {(problem["code"], problem.get("disk")): problem["detail"] for problem in listed}


def other_than(disk: Disk) -> int:
    return 3 - disk.owner().id


class Case(unittest.TestCase):
    def hook(self, name: str, script: str) -> None:
        cluster.hook(name, script)
        self.addCleanup((cluster.storage / name).unlink, missing_ok=True)

    def create(self, name: str) -> Disk:
        self.addCleanup(api.send, "DELETE", f"/disks/{name}?accept_loss=true")
        return Disk(cluster, name).create()


class Commands(Case):
    def test_the_life_of_a_disk(self) -> None:
        disk = Disk(cluster, "life")
        identity = client(f"disk life create {DEFINITION}").split()[-1]
        self.assertEqual(identity, api.expect(200, "GET", disk.path)["id"])
        self.assertIn(identity, client(f"disk life create {DEFINITION}"))
        target = other_than(disk.create())
        self.assertIn(f"is on worker {target}", client(f"disk life move {target}"))
        self.assertIn("has 2 GB", client("disk life resize 2"))
        self.assertIn("cannot shrink", client("disk life resize 1", 125))
        self.assertRegex(client("disks"), rf"\nlife +ready +{target} +{3 - target} +2 +\d+\.\d ")
        self.assertRegex(client("disk life"), f"\noptions +dir={cluster.storage}\n")
        self.assertEqual(json.loads(client("disk life --json"))["size_gb"], 2)
        self.assertRegex(client("machines"), rf"\n{target} .*life")

        self.assertIn("add --yes", client("disk life delete", 2))
        self.assertIn(f"{identity} stays", client("disk life delete --accept-loss --yes"))
        self.assertIn("--id", client("disk life adopt --yes", 125))
        self.assertIn("cuts off", client(f"disk life adopt --id {identity} {DEFINITION}", 2))
        client(f"disk life adopt --id {identity} {DEFINITION} --yes")
        client("disk life delete --yes")
        self.assertFalse((cluster.storage / identity).exists())
        self.assertIn("there is no disk life", client("disk life", 125))
        log = api.ok("GET", "/logs/summary").text
        for verb in "created", "sent to another worker", "resized", "forgotten", "adopted":
            self.assertIn(f"disk life {verb} by the administrator", log)

    def test_a_failed_creation_leaves_nothing_or_can_be_deleted(self) -> None:
        self.assertIn("no driver tset", client("disk bad create --driver tset --size-gb 1", 125))
        api.expect(404, "GET", "/disks/bad")
        self.hook("create", "echo the pool is full >&2; exit 1")
        self.assertIn("the pool is full", client(f"disk bad create {DEFINITION}", 125))
        wait_for("the problem", problems, lambda found: ("disk_unavailable", "bad") in found)
        self.assertEqual(api.metrics()['jsl_disk_up{disk="bad"}'], 0)
        client("disk bad delete --yes")

    def test_a_failed_change_is_explained(self) -> None:
        disk = self.create("hard")
        self.hook("resize", '[ "$JSL_DISK_SIZE_GB" -lt 9 ] || { echo too large >&2; exit 1; }')
        self.assertIn("too large", client("disk hard resize 9", 125))
        client("disk hard resize 2")
        self.assertIn("worker 7 cannot take", client("disk hard move 7", 125))
        target = other_than(disk)
        self.hook(f"attach-{target}", "echo no key >&2; exit 1")
        self.assertRegex(client(f"disk hard move {target}", 125), "no key|could not take")

    def test_a_drain_hands_the_disk_over(self) -> None:
        disk = self.create("drained")
        owner = disk.owner()
        client(f"machine {owner.id} drain")
        self.addCleanup(client, f"machine {owner.id} resume")
        self.assertNotEqual(api.expect(200, "GET", disk.path)["worker"], owner.id)

    def test_wrong_usage_is_explained(self) -> None:
        for words, text in [("disk create safe", "the name comes first"),
                            ("disk a move", "move WORKER"), ("disk a move two", "not the ID"),
                            ("disk a resize 1G", "gigabytes"), ("disk a create", "a driver"),
                            (f"disk a create {DEFINITION} --option pool", "with a value"),
                            (f"disk a create {DEFINITION} --option dir=b", "given once"),
                            (f"disk a create {DEFINITION} --id 1", "no option --id"),
                            ("volume a move 2 --volume-disk b", "either a worker")]:
            self.assertIn(text, client(words, 2))


class Routes(Case):
    def test_bad_input_is_refused(self) -> None:
        good: dict[str, Any] = {"driver": "test", "size_gb": 1}
        cases: list[tuple[str, Any, str]] = [
            ("PUT /disks/Safe", good, "the name of a disk"), ("PUT /disks/none", good, "reserved"),
            ("PUT /disks/a", None, "driver"), ("PUT /disks/a", "[]", "a JSON object"),
            ("PUT /disks/a", good | {"driver": "../x"}, "the name of a driver"),
            ("PUT /disks/a", good | {"size_gb": 1.5}, "a whole number"),
            ("PUT /disks/a", good | {"size_gb": 2**32 + 1}, "a whole number"),
            ("PUT /disks/a", good | {"id": "1" * 16}, "'id' is unknown"),
            ("PUT /disks/a", good | {"options": {"a": 1}}, "options.a must be a string"),
            ("PUT /disks/a", good | {"options": {"a": "b\0c"}}, "no NUL"),
            ("PUT /disks/a", good | {"options": {"a": "b\nc"}}, "one line"),
            ("PUT /disks/a", good | {"options": {"A=": ""}}, "the name of an option"),
            ("PUT /disks/a", good | {"options": {f"k{i}": "" for i in range(17)}}, "at most 16"),
            ("POST /disks/a/adopt", good | {"id": "12"}, "16 hexadecimal digits"),
            ("POST /disks/a/move", None, "worker"), ("PATCH /disks/a", {"size_gb": 0}, "size_gb"),
            ("POST /volumes/a/move", {}, "a worker"),
            ("POST /volumes/a/move", {"worker": 1, "volume_disk": "a"}, "together")]
        for route, body, text in cases:
            method, path = route.split()
            self.assertIn(text, api.refusal(400, method, path, body))
        self.assertNotIn("a", [disk["name"] for disk in api.expect(200, "GET", "/disks")["disks"]])
        api.with_new_key("eve", hosting=True).expect(403, "GET", "/disks")

    def test_health_and_metrics_name_a_disk_without_a_standby(self) -> None:
        self.hook("check-2", "echo no route to the storage >&2; exit 1")
        client(f"disk lonely create {DEFINITION}")
        self.addCleanup(client, "disk lonely delete --yes")
        found = wait_for("the warning", problems, lambda p: ("disk_at_risk", "lonely") in p)
        self.assertIn("no route to the storage", found["disk_at_risk", "lonely"])
        self.assertIn("no route to the storage", client("disks"))
        epoch = api.expect(200, "GET", "/disks/lonely")["epoch"]
        for node in cluster.nodes:
            wait_for(f"the metrics of {node.name}", node.client.metrics, lambda metrics: [
                metrics.get(f'jsl_disk_{name}{{disk="lonely"}}')
                for name in ("up", "owner", "epoch", "size_bytes")] == [1, 1, epoch, 2**30])


class Volumes(Case):
    def back_up(self, disk: Disk) -> Path:
        """On the machine of the owner. Returns the directory of the backup."""
        for name in "jsl", "default":
            (cluster.dir / name).mkdir()
        (cluster.dir / "jsl/jsl.conf").write_text(
            f'volumes {{ dir = "{volumes_of(disk.owner())}" }} peer {disk.owner().id} {{ }}')
        (cluster.dir / "default/jsl-peer").write_text(f'JSL_PEER_ARGS="--id {disk.owner().id}"\n')
        subprocess.check_call([SOURCE / "deploy/setup/backup.sh", cluster.dir],
                              env=ENVIRONMENT | {"JSL_BACKUP_DIR": f"{cluster.dir}/backups"})
        return cluster.dir / "backups/latest"

    def test_a_volume_needs_a_grant_is_backed_up_and_moves(self) -> None:
        disk = self.create("safe")
        ann = cluster.gateway.client.with_new_key("ann", hosting=True)
        (cluster.dir / "ann").write_text(ann.token)
        wiki = Ledger(ann, "wiki")
        (cluster.dir / "Ledger.java").write_text(str(wiki.fields["source"]))
        project = {"name": "wiki", "artifact": "Ledger.java", "server": True, "args": ["v1"],
                   "health_path": "/", "volume": "data", "volume_mb": 8, "volume_disk": "safe"}
        (cluster.dir / "jsl.json").write_text(json.dumps(project))
        self.assertIn("--allow-disk safe", client("deploy --token-file ann", 125))
        client("key ann --allow-disk safe")
        self.assertRegex(client("keys"), r"\nann .* safe\n")
        client("deploy --token-file ann")
        wiki.add("page")
        self.assertEqual(api.expect(200, "GET", "/volumes/wiki")["disk"], "safe")
        self.assertEqual(api.expect(200, "GET", "/functions/wiki")["volume_disk"], "safe")
        self.assertRegex(client("volumes"), r"\nwiki .* safe\n")
        self.assertIn("such as wiki", client("disk safe delete --yes", 125))
        self.assertTrue((self.back_up(disk) / "snapshots" / wiki.volume()["id"]).is_dir())

        owner = disk.owner().id
        output = client(f"volume wiki move {owner}")
        self.assertEqual(output, f"jsl-client: the volume wiki is now on worker {owner}\n")
        self.assertNotIn("disk", wiki.volume())
        client("key ann --allow-disk none")
        self.assertIn("may not use", client("volume wiki move --volume-disk safe", 125))
        client("key ann --allow-disk safe")
        self.assertIn("now on the disk safe", client("volume wiki move --volume-disk safe"))
        wiki.await_rows("page")
        client("undeploy wiki")
        client("volume wiki delete --yes")


with cluster:
    unittest.main()
