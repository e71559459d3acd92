#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
"""usage: files_faults.py [TEST...]

F5, F6: uploads and downloads with three voters, while nodes are paused and killed. All tests run
with a secret, and some also without.
"""

import http.client
import json
import os
import re
import shutil
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from file_client import MB, Request, name_of, parts
from fixture import BUILD, Cluster, Node, expect, wait_for

cluster = Cluster(peers=3, settings="gateway-limits { request-ms = 600000 }")
VOTERS, address = cluster.peers, cluster.gateway.http
SIZE = 24 * MB  # more than the sockets and the windows hold


def files(voter: Node) -> Path:
    return voter.data / "files"


def heal() -> None:
    cluster.launch()
    for node in cluster.nodes:
        node.process.send_signal(signal.SIGCONT)
    wait_for("all voters", lambda: cluster.peers_in_role("LEADING", "FOLLOWING") == VOTERS
             and cluster.peers_in_role("LEADING") and reaches_all())


def begin(data: bytes) -> Request:
    return Request(address, "POST /files", Content_Length=len(data))


def reaches_all() -> bool:
    data = os.urandom(8)
    upload = begin(data)
    upload.send(data)
    with upload.answer() as answer:
        return answer.status == 201 and all((files(v) / name_of(data)).exists() for v in VOTERS)


def open_files(voter: Node) -> int:
    return len(parts(files(voter)))


def half_sent(data: bytes) -> Request:
    upload = begin(data)
    upload.send(data[:SIZE // 2])
    wait_for("parts", lambda: sum(map(open_files, VOTERS)) >= 2)
    return upload


def finish(upload: Request, data: bytes, sent: int = SIZE // 2) -> None:
    upload.send(data[sent:])
    with upload.answer() as answer:
        body = json.load(answer)
    assert (answer.status, body) == (201, {"sha256": name_of(data), "size": len(data)}), body


def store(data: bytes) -> bytes:
    finish(begin(data), data, 0)
    return data


def download(data: bytes) -> http.client.HTTPResponse:
    answer = Request(address, f"GET /files/{name_of(data)}").answer()
    assert answer.status == 200, answer.read()
    return answer


def is_everywhere(data: bytes) -> bool:
    copies = [files(voter) / name_of(data) for voter in VOTERS]
    return all(copy.exists() and copy.read_bytes() == data for copy in copies)


def peak_mb(node: Node) -> int:
    return node.process.rss_kb(peak=True) >> 10


def setUpModule() -> None:
    cluster.configure()


def tearDownModule() -> None:
    for node in cluster.nodes:
        node.process.send_signal(signal.SIGCONT)
    cluster.stop()


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        heal()
        self.data = os.urandom(SIZE)
        self.followers = [voter for voter in VOTERS if voter != cluster.leader()]

    def test_many_uploads_at_once(self) -> None:
        contents = [self.data[:n * MB + n] for n in (1, 2, 3, 3, 3, 3)]
        with ThreadPoolExecutor(len(contents)) as pool:
            for data in pool.map(store, contents):
                self.assertTrue(download(data).read() == data)
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_passes_a_stopped_voter(self) -> None:
        upload = half_sent(self.data)
        self.followers[0].process.send_signal(signal.SIGSTOP)
        finish(upload, self.data)
        heal()
        wait_for("the repair", lambda: is_everywhere(self.data))
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_outlives_the_leader(self) -> None:
        upload = begin(self.data)
        upload.send(self.data[:-1])
        wait_for("parts", lambda: sum(map(open_files, VOTERS)) == 3)
        cluster.leader().kill()
        finish(upload, self.data, SIZE - 1)  # the file is sealed before there is a new leader
        self.assertTrue(download(self.data).read() == self.data)
        heal()
        wait_for("the repair", lambda: is_everywhere(self.data))
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_fails_without_a_majority(self) -> None:
        upload = half_sent(self.data)
        for voter in self.followers:
            voter.kill()
        upload.send(self.data[SIZE // 2:SIZE // 2 + MB])
        answer = upload.answer()
        self.assertEqual(answer.status, 503)
        self.assertIn("no majority", json.load(answer)["detail"])
        wait_for("no part", lambda: not any(open_files(v) for v in VOTERS if v.should_run))

    def test_voters_drop_the_upload_of_a_dead_gateway(self) -> None:
        with half_sent(self.data).socket:
            cluster.gateway.kill()
            wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_download_goes_on_at_another_voter(self) -> None:
        store(self.data)
        answers = [download(self.data) for _ in range(6)]  # they begin at random voters
        self.followers[0].process.send_signal(signal.SIGSTOP)
        self.followers[1].kill()
        with ThreadPoolExecutor(len(answers)) as pool:
            self.assertTrue(all(pool.map(lambda answer: answer.read() == self.data, answers)))

    def test_download_is_cut_if_all_copies_are_damaged_meanwhile(self) -> None:
        answer = download(store(self.data))
        for voter in VOTERS:
            copy = files(voter) / name_of(self.data)
            copy.chmod(0o644)
            with open(copy, "r+b") as stream:
                stream.seek(SIZE - MB)
                stream.write(b"damaged")
        self.assertRaises((http.client.IncompleteRead, ConnectionResetError), answer.read)

    def test_slow_clients_hold_up_nobody_and_fill_no_memory(self) -> None:
        large = self.data * 4
        before = {node: peak_mb(node) for node in cluster.nodes}
        upload, stalled = half_sent(self.data), download(store(large))
        self.assertTrue(download(store(b"small")).read() == b"small")
        finish(upload, self.data)
        self.assertTrue(stalled.read() == large)
        makefile = (BUILD / "Makefile").read_text()
        if not re.search("^JSL_SANITIZE = .*-fsanitize", makefile, re.M):  # ASan keeps freed memory
            for node in cluster.nodes:
                self.assertLess(peak_mb(node) - before[node], 64, node.name)


with cluster:
    # The default loader would keep these patterns for the second run.
    plain = unittest.main(argv=[__file__, "-kmany", "-kslow", "-kdead_gateway"], exit=False,
                          testLoader=unittest.TestLoader())
    expect(plain.result.wasSuccessful(), "the tests without a secret")
    shutil.rmtree(cluster.data)
    cluster.secret = True
    unittest.main()
