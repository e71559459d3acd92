# SPDX-License-Identifier: BSD-2-Clause
"""A test with its own cluster, a function `shop` with a volume, and a repository to spoil."""

import os
import unittest

from fixture import Cluster, Response, wait_for
from ledger_function import Ledger
from repositories import Repository
from tar_bytes import pack


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(Cluster(token="t" * 32))
        self.repository, self.peer = Repository(self.cluster), self.cluster.peers[0]
        self.api = self.cluster.gateway.client
        self.shop = Ledger(self.api, "shop", volume_mb=400)

    def start(self, settings: str = "", **fields: object) -> None:
        self.restart(settings)
        self.shop.release("v1", **fields).add("first")

    def restart(self, settings: str = "") -> None:
        self.cluster.stop()
        self.cluster.settings = self.repository.settings(settings)
        self.cluster.start()

    def try_snapshot(self) -> Response:
        return self.api.send("POST", "/volumes/shop/snapshots")

    def assert_fails(self, text: str, status: int = 502) -> None:
        response = self.try_snapshot()
        self.assertEqual(response.status, status, response.text)
        self.assertIn(text, response.json["detail"])
        self.shop.await_warning("snapshot_failing", text)

    def assert_recovers(self, earlier: str) -> None:
        self.shop.add("second").snapshot()
        wait_for("the warning to end", lambda: not self.shop.warnings())
        self.assertEqual(self.shop.lines(), ["first", "second"])
        self.assertEqual(self.shop.restore(earlier).lines(), ["first"])

    def rows_of(self, kind: str) -> list[list[str]]:
        self.shop.await_uploads()
        return [self.repository.restic(self.shop.volume()["id"], "dump", s["id"], "/rows").split()
                for s in self.shop.snapshots() if s["kind"] == kind]

    def import_random_data(self, mb: int) -> None:
        self.api.ok("PUT", "/volumes/shop/import",
                    pack(rows=b"first\n", noise=os.urandom(mb << 20)))
