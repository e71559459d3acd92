# SPDX-License-Identifier: BSD-2-Clause
"""usage: files_faults.py HOST:PORT DIRECTORY [TEST...]

Runs the voters 1 to 3 and the gateway 100 of DIRECTORY/jsl.conf, and disturbs their transfers.
"""

import http.client
import json
import os
import re
import signal
import subprocess
import sys
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from file_client import MB, WAIT_S, Request, name_of, parts, wait_for

address = sys.argv.pop(1)
top = Path(sys.argv.pop(1))
VOTERS, GATEWAY = (1, 2, 3), 100
SIZE = 24 * MB  # more than the sockets and the windows hold
nodes: dict[int, "subprocess.Popen[bytes]"] = {}


def files(voter: int) -> Path:
    return top / f"data/peer-{voter}/files"


def roles() -> dict[int, str]:
    try:
        with urllib.request.urlopen(f"http://{address}/cluster-info", timeout=5) as info:
            found = re.findall(r"Server (\d+) - (LEADING|FOLLOWING)", info.read().decode())
    except OSError:
        return {}
    return {int(node): role for node, role in found if int(node) in VOTERS}


def leader() -> int:
    return next((node for node, role in roles().items() if role == "LEADING"), 0)


def heal() -> None:
    for node in *VOTERS, GATEWAY:
        if node in nodes:
            nodes[node].send_signal(signal.SIGCONT)
            continue
        program = f"{os.environ['JSL_BIN']}/jsl-{'gateway' if node == GATEWAY else 'peer'}"
        with open(top / f"node-{node}.out", "ab") as log:
            nodes[node] = subprocess.Popen(
                [program, "--config", top / "jsl.conf", "--id", str(node), "--data-dir",
                 top / "data"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    wait_for("all voters", lambda: len(roles()) == 3 and leader() and reaches_all())


def kill(node: int) -> None:
    nodes[node].kill()
    nodes.pop(node).wait()


def begin(data: bytes) -> Request:
    return Request(address, "POST /files", Content_Length=len(data))


def reaches_all() -> bool:
    data = os.urandom(8)
    upload = begin(data)
    upload.send(data)
    with upload.answer() as answer:
        return answer.status == 201 and all((files(v) / name_of(data)).exists() for v in VOTERS)


def open_files(voter: int) -> int:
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


def peak_mb(node: int) -> int:
    status = Path(f"/proc/{nodes[node].pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) >> 10


def tearDownModule() -> None:
    for node in nodes.values():
        node.send_signal(signal.SIGCONT)
    try:
        for number in sorted(nodes, reverse=True):
            nodes[number].terminate()
            assert nodes[number].wait(WAIT_S) == 0, f"node {number} did not stop cleanly"
    finally:
        for node in nodes.values():
            node.kill()


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        heal()
        self.data = os.urandom(SIZE)
        self.followers = [voter for voter in VOTERS if voter != leader()]

    def test_many_uploads_at_once(self) -> None:
        contents = [self.data[:n * MB + n] for n in (1, 2, 3, 3, 3, 3)]
        with ThreadPoolExecutor(len(contents)) as pool:
            for data in pool.map(store, contents):
                self.assertTrue(download(data).read() == data)
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_passes_a_stopped_voter(self) -> None:
        upload = half_sent(self.data)
        nodes[self.followers[0]].send_signal(signal.SIGSTOP)
        finish(upload, self.data)
        heal()
        wait_for("the repair", lambda: is_everywhere(self.data))
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_outlives_the_leader(self) -> None:
        upload = begin(self.data)
        upload.send(self.data[:-1])
        wait_for("parts", lambda: sum(map(open_files, VOTERS)) == 3)
        kill(leader() or 1)
        finish(upload, self.data, SIZE - 1)  # the file is sealed before there is a new leader
        self.assertTrue(download(self.data).read() == self.data)
        heal()
        wait_for("the repair", lambda: is_everywhere(self.data))
        wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_upload_fails_without_a_majority(self) -> None:
        upload = half_sent(self.data)
        for voter in self.followers:
            kill(voter)
        upload.send(self.data[SIZE // 2:SIZE // 2 + MB])
        answer = upload.answer()
        self.assertEqual(answer.status, 503)
        self.assertIn("no majority", json.load(answer)["detail"])
        wait_for("no part", lambda: not any(open_files(v) for v in VOTERS if v in nodes))

    def test_voters_drop_the_upload_of_a_dead_gateway(self) -> None:
        with half_sent(self.data).socket:
            kill(GATEWAY)
            wait_for("no part", lambda: not any(map(open_files, VOTERS)))

    def test_download_goes_on_at_another_voter(self) -> None:
        store(self.data)
        answers = [download(self.data) for _ in range(6)]  # they begin at random voters
        nodes[self.followers[0]].send_signal(signal.SIGSTOP)
        kill(self.followers[1])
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
        before = {node: peak_mb(node) for node in nodes}
        upload, stalled = half_sent(self.data), download(store(large))
        self.assertTrue(download(store(b"small")).read() == b"small")
        finish(upload, self.data)
        self.assertTrue(stalled.read() == large)
        makefile = Path(os.environ["JSL_BUILD"], "Makefile").read_text()
        if not re.search("^JSL_SANITIZE = .*-fsanitize", makefile, re.M):  # ASan keeps freed memory
            for node in nodes:
                self.assertLess(peak_mb(node) - before[node], 64, node)


if __name__ == "__main__":
    unittest.main()
