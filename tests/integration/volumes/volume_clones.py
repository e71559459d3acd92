#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""jsl-client clone and deploy --name, on a real cluster.

tests/unit/test_store_clones.c has the rules of the leader.
"""

import json
import os
import signal
import subprocess
import unittest
from pathlib import Path
from typing import Any

from fixture import BIN, WAIT_S, Cluster, wait_for
from ledger_function import SOURCE, Ledger, problem

PROJECT = {"name": "shop", "artifact": "Ledger.java", "server": True, "health_path": "/",
           "args": ["one"], "volume": "data", "volume_mb": 8, "access": "public",
           "domains": ["shop.test"], "network": ["db.test:5432"], "services": ["shop"],
           "schedules": [{"times": "0 3 29 2 *", "path": "/add?tick"}]}

cluster = Cluster(settings='functions { network = {"db.test:5432"} }', token="t" * 32).start()
admin = cluster.gateway.client
rights = {"hosting": True, "domains": ["shop.test"]}
secret = admin.expect(201, "PUT", "/keys/ann", rights)["secret"]
api = admin.with_token(secret)
shop, staging = Ledger(api, "shop"), Ledger(api, "staging")


def spawn(words: str) -> subprocess.Popen[str]:
    return subprocess.Popen([BIN / "jsl-client", "-g", api.url(), *words.split()], text=True,
                            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, env=os.environ | {"JSL_TOKEN": secret},
                            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))


def client(words: str, status: int = 0) -> str:
    process = spawn(words)
    output = process.communicate()[0]
    assert process.returncode == status, (words, process.returncode, output)
    return output


def deploy(options: str = "", **fields: object) -> str:
    Path("jsl.json").write_text(json.dumps(PROJECT | fields))
    return client(f"deploy {options}")


def reach(name: str) -> list[Any]:
    function = api.expect(200, "GET", f"/functions/{name}")
    assert not function.get("schedules"), function
    return [function.get(field) or None for field in ("access", "domains", "network", "services")]


def volumes() -> list[str]:
    return [volume["name"] for volume in api.expect(200, "GET", "/volumes")["volumes"]]


def await_only(*names: str) -> None:
    wait_for("the unfinished volume to go", volumes, lambda found: found == list(names))
    functions = api.expect(200, "GET", "/functions")["functions"]
    assert [function["name"] for function in functions] == list(names), functions


class Clones(unittest.TestCase):
    """The tests share their functions, and run in the order of their names."""

    def test_1_a_clone_has_the_data_and_says_what_it_lacks(self) -> None:
        deploy("--env TOKEN=secret")
        api.ok("PUT", "/functions/shop/password", {"password": "open sesame"})
        shop.add("tea")
        output = client("clone shop staging")
        for text in ("staging@1\n", "copied from shop: code, settings, variables, password, data",
                     'left out: domains ["shop.test"]', "only its owner (ann) can call staging",
                     'left out: network ["db.test:5432"], which needs --with-network',
                     "left out: all schedules",
                     'left out: services ["shop"], which needs --with-services'):
            self.assertIn(text, output)
        self.assertEqual(["owner", None, None, None], reach("staging"))
        staging.add("milk")
        self.assertEqual((["tea"], ["tea", "milk"]), (shop.lines(), staging.lines()))
        self.assertEqual([], shop.lines("hooks"))

    def test_2_one_project_file_serves_both(self) -> None:
        output = deploy("--name staging", args=["two"])
        self.assertIn("domains: the value in jsl.json is not applied to staging", output)
        self.assertNotIn("--reset", output)
        self.assertEqual(["owner", None, None, None], reach("staging"))
        self.assertEqual(("one", "two"), (shop.text(), staging.text()))

    def test_3_a_refused_clone_changes_nothing(self) -> None:
        self.assertIn("the function staging already exists", client("clone shop staging", 125))
        self.assertIn("name must be", client("clone shop a/b", 125))
        self.assertIn("without a version", client("clone shop@1 old", 2))
        for fields in {"hosting": True}, {"submit_only": True}:
            other = api.with_token(admin.expect(201, "PUT", "/keys/bob", fields)["secret"])
            response = other.send("POST", "/functions/shop/clone", {"name": "mine"})
            self.assertEqual((403, "forbidden"), problem(response))
            admin.ok("DELETE", "/keys/bob")
        await_only("shop", "staging")
        self.assertEqual(["tea", "milk"], staging.lines())

    def test_4_an_interrupted_clone_leaves_nothing(self) -> None:
        """The export waits for a release that hangs."""
        with spawn("update shop -- damage hang") as release:
            wait_for("the release", shop.volume, lambda v: v["state"] == "releasing")
            clone = spawn("clone shop old")
            wait_for("the new volume", Ledger(api, "old").volume,
                     lambda v: v.get("state") == "ready")
            clone.send_signal(signal.SIGINT)
            self.assertIn("repeat the command", clone.communicate(timeout=WAIT_S)[0])
            await_only("shop", "staging")
            release.terminate()
        shop.await_rows("tea")

    def test_5_a_clone_can_start_from_a_snapshot(self) -> None:
        snapshot = shop.snapshot()
        shop.add("jam")
        self.assertRegex(client("clone shop old --snapshot 0123abcd", 125),
                         "snapshot.*\n.*no clone was created")
        output = client(f"clone shop old --snapshot {snapshot} --no-env --with-network")
        self.assertIn(f"code, settings, password, data of the snapshot {snapshot}", output)
        self.assertIn('left out: env ["TOKEN"]', output)
        self.assertIn('warning: the clone can reach what shop reaches: network', output)
        self.assertEqual(["owner", None, ["db.test:5432"], None], reach("old"))
        self.assertEqual(["tea"], Ledger(api, "old").lines())
        api.ok("PUT", "/functions/bare", {"source": "class A { static void run() { } }"})
        self.assertIn("has no volume", client("clone bare b --snapshot latest", 125))

    def test_6_holes_stay_holes(self) -> None:
        with open("map", "wb") as file:
            file.seek(4 << 20)
            file.write(b"end")
        archive = subprocess.check_output(["tar", "--sparse", "-c", "map"])
        api.ok("PUT", "/volumes/old/import", archive)
        client("clone old sparse")
        [copy] = cluster.data.glob(f"**/{Ledger(api, 'sparse').volume()['id']}/*/map")
        self.assertEqual(Path("map").read_bytes(), copy.read_bytes())
        self.assertLess(copy.stat().st_blocks * 512, 1 << 20)


with cluster:
    os.chdir(cluster.dir)
    Path("Ledger.java").write_text(SOURCE)
    unittest.main(failfast=True)
