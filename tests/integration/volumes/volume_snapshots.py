#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""V6: a volume gets snapshots without configuration, and jsl-client restores them."""

import os
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).parent.parent / "api"))

from api_client import Client  # noqa: E402
from fixture import BIN, Cluster, wait_for  # noqa: E402
from ledger_function import Ledger, problem  # noqa: E402
from repositories import RESTIC, plain_restic  # noqa: E402

cluster = Cluster(settings=f'volumes {{ restic = "{RESTIC}" }}', token="t" * 32).start()
api = cluster.gateway.client
owner = api.with_new_key("ann", hosting=True)
shop = Ledger(owner, "shop")
# The responses to this client must fit /openapi.json.
checked = Ledger(Client(api.address).with_token(owner.token), "shop")
repositories = cluster.data / "volumes/snapshots"


def client(words: str, status: int = 0) -> subprocess.CompletedProcess[str]:
    done = subprocess.run([BIN / "jsl-client", "-g", api.url(), *words.split()], text=True,
                          stdin=subprocess.DEVNULL, capture_output=True,
                          env=os.environ | {"JSL_TOKEN": owner.token})
    assert done.returncode == status, (words, done.returncode, done.stderr)
    return done


def newest(kind: str) -> str:
    shop.await_uploads()
    return str(next(found["id"] for found in checked.snapshots() if found["kind"] == kind))


class Snapshots(unittest.TestCase):
    """The tests share one function, and run in the order of their names."""

    def test_1_plain_restic_reads_a_snapshot(self) -> None:
        shop.release("v1")
        self.assertEqual(shop.snapshots(), [])
        self.assertEqual(client("volume shop snapshot --if-changed").stdout, "")
        shop.add("first")
        taken = client("volume shop snapshot").stdout.strip()
        self.assertEqual(plain_restic(repositories / shop.volume()["id"], repositories / "password",
                                      "dump", taken, "/rows"), "first\n")
        self.assertRegex(client("volume shop snapshots").stdout, rf"\n{taken} .* manual +1 ")
        self.assertIn("local only", client("volumes").stdout)
        self.assertIn(f"the last one is {taken}", client("volume shop").stdout)
        self.assertEqual(
            checked.api.expect(200, "POST", "/volumes/shop/snapshots", {"if_changed": True}),
            {"changed": False, "snapshot": checked.volume()["last_snapshot"]})

    def test_2_a_rollback_names_the_snapshot_from_before_the_release(self) -> None:
        shop.add("second").release("v2").add("third")
        before = newest("release")
        self.assertIn(f"jsl-client volume shop restore {before}", client("rollback shop").stderr)
        self.assertIn("add --yes", client(f"volume shop restore {before}", 2).stderr)
        self.assertIn("seconds old", client(f"volume shop restore {before} --yes").stderr)
        self.assertEqual(shop.lines(), ["first", "second"])

    def test_3_a_restore_can_be_undone(self) -> None:
        checked.restore(newest("replaced"))
        self.assertEqual(shop.lines(), ["first", "second", "third"])
        self.assertEqual(shop.warnings(), [])

    def test_4_mistakes_change_nothing(self) -> None:
        self.assertEqual(problem(shop.try_restore("0123abcd")), (404, "not_found"))
        self.assertEqual(problem(shop.try_restore("--help")), (400, "bad_request"))
        self.assertEqual(problem(shop.try_restore("0123abcd", worker=1)), (400, "bad_request"))
        self.assertEqual(shop.try_restore("0123abcd", accept_loss=True).status, 403)
        self.assertIn("is not lost",
                      Ledger(api, "shop").try_restore("0123abcd", accept_loss=True).text)
        self.assertIn("already on worker 1", client("volume shop move 1", 125).stderr)
        self.assertIn("not the ID of a worker", client("volume shop move peer-2", 2).stderr)
        stranger = api.with_new_key("bob", hosting=True)
        stranger.expect(404, "GET", "/volumes/shop/snapshots")
        stranger.expect(404, "POST", "/volumes/shop/snapshots")
        stranger.expect(404, "POST", "/volumes/shop/restore", {"snapshot": "0123abcd"})
        stranger.expect(404, "POST", "/volumes/shop/move", {"worker": 2})
        self.assertEqual(shop.lines(), ["first", "second", "third"])

    def test_5_the_local_repository_is_deleted_with_the_volume(self) -> None:
        client("undeploy shop")
        client("volume shop delete --yes")
        wait_for("the deletion", lambda: os.listdir(repositories) == ["password"])


with cluster:
    unittest.main()
