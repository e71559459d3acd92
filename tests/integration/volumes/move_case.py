# SPDX-License-Identifier: BSD-2-Clause
"""A test that moves the volume of a function `shop`, while a client appends numbered rows.

If a call had reached stale data, an acknowledged row would be missing in the end.
"""

import contextlib
import itertools
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Iterator

from fixture import BIN, Node, wait_for
from ledger_function import Ledger
from separate_disks import SeparateDisks, volumes_of


class MoveCase(unittest.TestCase):
    def start(self, cluster: SeparateDisks) -> None:
        self.cluster, self.api = cluster, cluster.start().gateway.client
        self.shop = Ledger(self.api, "shop").release("v1").add("first")
        self.volume_id = self.shop.volume()["id"]

    def client(self, words: str, status: int = 0) -> str:
        done = subprocess.run([BIN / "jsl-client", "-g", self.api.url(), *words.split()], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def home(self) -> Node:
        return self.cluster.peers[int(self.shop.volume()["worker"]) - 1]

    def next_peer(self) -> Node:
        return self.cluster.peers[self.home().id % len(self.cluster.peers)]

    def holders(self) -> list[int]:
        return [peer.id for peer in self.cluster.peers
                if (volumes_of(peer) / self.volume_id).exists()]

    def begin_move(self, target: Node) -> None:
        wait_for("the start of the move", lambda: self.api.try_send(
            "POST", "/volumes/shop/move", {"worker": target.id}).status == 202)

    def await_move(self) -> Any:
        return wait_for("the end of the move", self.shop.volume, lambda v: "move" not in v)

    @contextlib.contextmanager
    def writes(self, may_fail: bool) -> Iterator[None]:
        def write() -> None:
            for row in map(str, itertools.takewhile(lambda _: not done.wait(0.02), range(10 ** 5))):
                response = self.api.try_send("POST", f"/fn/shop/add?{row}")
                self.assertTrue(may_fail or response.status == 200, response)
                if response.status == 200:
                    rows.append(row)

        def await_write() -> None:
            before = len(rows)
            wait_for("a write", lambda: len(rows) > before or writer.done())

        done, rows = threading.Event(), list[str]()
        with ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                await_write()
                yield
                await_write()
            finally:
                done.set()
        writer.result()
        self.assertEqual(set(rows) - set(self.shop.lines()), set())
