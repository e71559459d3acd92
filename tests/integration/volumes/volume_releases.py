#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""V4, V5: a volume keeps its data through releases, failures and its size limit."""

import itertools
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from fixture import CONNECTION_ERRORS, Cluster, read_events, wait_for
from fixture.sleep import wait_for_state
from ledger_function import Ledger
from repositories import Repository
from tar_bytes import unpack

cluster = Cluster()
cluster.settings = Repository(cluster).settings()
api = cluster.start().gateway.client


def exported_rows(name: str, query: str = "") -> list[str]:
    return unpack(api.ok("GET", f"/volumes/{name}/export{query}").body)["rows"].decode().split()


class Releases(unittest.TestCase):
    def ledger(self, name: str, **fields: object) -> Ledger:
        self.addCleanup(api.send, "DELETE", f"/functions/{name}")
        return Ledger(api, name, **fields).release("v1").add("first")

    def test_no_call_fails_and_no_row_is_lost_in_good_and_bad_releases(self) -> None:
        shop, done = self.ledger("shop"), threading.Event()

        def write() -> list[str]:
            rows = ["first"]
            for row in map(str, itertools.takewhile(lambda _: not done.is_set(), range(10 ** 5))):
                response = shop.call(f"add?{row}")
                self.assertEqual(response.status, 200, response.text)
                self.assertEqual(response.text, "v" + response.headers["JSL-Version"])
                rows.append(row)
            return rows

        with ThreadPoolExecutor() as threads:
            writer = threads.submit(write)
            try:
                shop.release("v2", volume=None, volume_mb=None)
                refusal = shop.try_release("bad", "damage")
                self.assertEqual(refusal.status, 422, refusal.text)
                self.assertEqual(shop.text(), "v2")
                shop.release("v3")
            finally:
                done.set()
            self.assertEqual(writer.result(), shop.lines())
        self.assertEqual(shop.lines("hooks"), ["v1", "v2", "v2"])
        self.assertEqual(exported_rows("shop", "?data=discarded"), ["damaged"])

    def test_variables_and_forced_versions_are_undone_too(self) -> None:
        wiki = self.ledger("wiki")
        api.expect(422, "PATCH", "/functions/wiki", {"env": {"DAMAGE": "yes"}})
        self.assertEqual(wiki.lines(), ["first"])
        wiki.release("bad", "damage", force=True)
        self.assertEqual(wiki.call().status, 502)
        self.assertEqual(exported_rows("wiki"), ["first"])
        api.ok("POST", "/functions/wiki/rollback", {})
        self.assertEqual((wiki.text(), wiki.lines()), ("v1", ["first"]))

    def test_a_killed_worker_undoes_the_release(self) -> None:
        blog = self.ledger("blog")
        gateway = cluster.gateway
        release = api.connect().begin("PUT", "/functions/blog",
                                      {**blog.fields, "args": ["bad", "damage", "hang"]})
        wait_for("the damage", lambda: [path.read_text() for path in
                                        cluster.data.glob("volumes/*/*/rows")],
                 lambda texts: "damaged\n" in texts)
        gateway.kill()  # it would repeat the deployment
        cluster.peers[0].kill()
        release.close()
        cluster.start()
        self.assertEqual((blog.text(), blog.lines()), ("v1", ["first"]))

    def test_a_release_wakes_the_instance_for_its_hooks_and_closes_streams(self) -> None:
        news = self.ledger("news", hibernate=True, idle_ms=1000)
        wait_for_state(cluster, "news", "sleeping")
        self.assertEqual(exported_rows("news"), ["first"])
        news.release("v2")
        self.assertEqual(news.lines("hooks"), ["v1"])
        with api.open("GET", "/fn/news/events") as stream:
            events = read_events(stream)
            self.assertEqual(next(events)["data"], "open")
            news.release("v3")
            with self.assertRaises((StopIteration, *CONNECTION_ERRORS)):
                next(events)
        news.await_log("a release needs its volume")

    def test_without_a_health_path_a_migration_may_fail_after_the_port_is_open(self) -> None:
        slow = self.ledger("slow")
        for when in "late", "background":
            refusal = slow.try_release("bad", when, health_path="none")
            self.assertEqual(refusal.status, 422, f"{when}: {refusal.text}")
            self.assertEqual(slow.lines(), ["first"])

    def test_a_call_of_the_starting_function_itself_fails_at_once(self) -> None:
        loop = self.ledger("loop")
        loop.release("v2", "http://loop.jsl.internal/", services=["loop"], start_ms=20000)
        self.assertEqual(loop.lines("calls"), ["503"])

    def test_a_full_volume_stops_its_function_until_it_is_resized(self) -> None:
        pile = self.ledger("pile", volume_mb=1)
        pile.text("fill?900")
        pile.await_warning("volume_full", "more than 80 %")
        pile.text("fill?1100")
        pile.await_log("the volume is full")
        refusal = pile.call()
        self.assertEqual((refusal.status, refusal.json["code"]), (503, "volume_unavailable"))
        pile.await_warning("volume_full", "jsl-client volume pile resize")
        labels = f'{{function="pile",volume="{pile.volume()["id"]}"}}'
        self.assertGreater(cluster.peers[0].client.metrics()["jsl_volume_used_bytes" + labels],
                           1100 << 10)
        api.ok("PATCH", "/volumes/pile", {"volume_mb": 4})
        wait_for("the function to serve", lambda: pile.call().status == 200)
        self.assertEqual(pile.lines(), ["first"])

    def test_lost_synced_files_are_mentioned(self) -> None:
        memo = self.ledger("memo", volume=None, volume_mb=None, idle_ms=1000)
        memo.await_log("deploy with --volume PATH")


with cluster:
    unittest.main()
