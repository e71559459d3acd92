#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: files.py [TEST...]

POST /files and GET /files/SHA256 at a gateway with one voter.
"""

import base64
import json
import os
import re
import unittest
from contextlib import ExitStack

from api_client import Client
from file_client import MB, Request, name_of, parts
from fixture import Cluster, wait_for

cluster = Cluster(settings="jobs { file-mb = 2 files-mb = 16 }").start()
api = Client(cluster.gateway.http)
files = cluster.peers[0].data / "files"


def new_key(name: str) -> str:
    return f"Bearer {api.expect(201, 'PUT', '/keys/' + name, {})['secret']}"


def store(data: bytes, **headers: str) -> str:
    answer = api.send("POST", "/files", data, **headers)
    assert (answer.status, answer.body) == (201, {"sha256": name_of(data), "size": len(data)})
    return str(answer.headers["Location"])


def announce(size: int, **headers: str) -> Request:
    return Request(api.address, "POST /files", Content_Length=size, Expect="100-continue",
                   **headers)


def tearDownModule() -> None:
    cluster.stop()
    line = "file [0-9a-f]{64} stored by the key ann from .*: 3 bytes"
    assert re.search(line, cluster.logs()), "the log does not name the key that has stored a file"


class Uploads(unittest.TestCase):
    def refused(self, request: Request, status: int, code: str, cause: str) -> None:
        self.assertEqual(request.first_status(), status)
        problem = json.load(request.answer())
        self.assertEqual(problem["code"], code)
        self.assertIn(cause, problem["detail"])

    def test_takes_chunks_and_the_largest_file(self) -> None:
        data = os.urandom(2 * MB)
        chunks = iter([data[:1], data[1:MB], data[MB:]])
        self.assertEqual(api.expect(201, "POST", "/files", chunks)["sha256"], name_of(data))
        self.assertEqual(api.expect(200, "GET", store(data)), data)

    def test_refuses_an_empty_file(self) -> None:
        for body in b"", iter(list[bytes]()):
            self.assertIn("empty", api.expect(400, "POST", "/files", body)["detail"])

    def test_refuses_a_large_file(self) -> None:
        self.refused(announce(2 * MB + 1), 413, "too_large", "file-mb")
        chunks = iter([bytes(MB), bytes(MB), b"1"])
        self.assertIn("file-mb", api.expect(413, "POST", "/files", chunks)["detail"])
        wait_for("no part", lambda: not parts(files))

    def test_checks_an_announced_hash(self) -> None:
        good, bad = b"announced", b"other"
        encoded = base64.b64encode(bytes.fromhex(name_of(good))).decode()
        digest = f"sha-512=:AA==:, sha-256=:{encoded}:"
        for path, header in ((f"/files?sha256={name_of(good)}", "X-Ignored"),
                             ("/files", "Content-Digest"), ("/files", "Repr-Digest")):
            headers = {header: digest}
            detail = api.expect(400, "POST", path, bad, **headers)["detail"]
            self.assertRegex(detail, f"{name_of(bad)}.*{name_of(good)}")
            api.expect(201, "POST", path, good, **headers)
        self.assertFalse((files / name_of(bad)).exists())
        api.expect(400, "POST", f"/files?sha256={name_of(bad)}", bad, Content_Digest=digest)
        api.expect(400, "POST", "/files?sha256=12", bad)
        api.expect(400, "POST", "/files", bad, Content_Digest="sha-256=:AA==:")
        api.expect(415, "POST", "/files", bad, Content_Encoding="gzip")

    def test_counts_an_unfinished_upload_until_it_is_cut(self) -> None:
        key = new_key("cut")
        store(os.urandom(MB), Authorization=key)
        cut = announce(2 * MB, Authorization=key)
        self.assertEqual(cut.first_status(), 100)
        cut.send(bytes(MB))
        wait_for("a part", lambda: parts(files))
        self.refused(announce(2 * MB, Authorization=key), 429, "quota", "files-mb")
        cut.socket.close()
        wait_for("no part", lambda: not parts(files))
        store(os.urandom(2 * MB), Authorization=key)

    def test_refuses_a_file_while_the_store_is_full(self) -> None:
        with ExitStack() as uploads:
            for _ in range(9):
                upload = announce(2 * MB)
                uploads.enter_context(upload.socket)
                if upload.first_status() != 100:
                    break
            self.refused(upload, 503, "full", "files-mb")
        wait_for("room", lambda: api.send("POST", "/files", bytes(2 * MB)).status == 201)

    def test_ends_with_its_key(self) -> None:
        upload = announce(MB, Authorization=new_key("deleted"))
        self.assertEqual(upload.first_status(), 100)
        api.expect(204, "DELETE", "/keys/deleted")
        self.assertEqual(upload.answer().status, 401)


class Downloads(unittest.TestCase):
    def test_sends_ranges(self) -> None:
        data = os.urandom(MB + 10)
        path, etag = store(data), f'"{name_of(data)}"'
        for text, first, end in ("0-0", 0, 1), ("7-", 7, MB + 10), ("-3", MB + 7, MB + 10):
            answer = api.send("GET", path, Range=f"bytes={text}", If_Range=etag)
            self.assertEqual((answer.status, answer.body), (206, data[first:end]))
            self.assertEqual(answer.headers["Content-Range"], f"bytes {first}-{end - 1}/{MB + 10}")
        self.assertEqual(api.expect(200, "GET", path, Range="bytes=0-0", If_Range='"x"'), data)
        answer = api.send("GET", path, Range=f"bytes={MB + 10}-")
        self.assertEqual(answer.status, 416)
        self.assertEqual(answer.headers["Content-Range"], f"bytes */{MB + 10}")
        with api.open("HEAD", path) as head:
            self.assertEqual((head.status, head.headers["Content-Length"], head.headers["ETag"]),
                             (200, str(len(data)), etag))

    def test_does_not_hash_the_file_for_each_range(self) -> None:
        data = os.urandom(MB)
        path, copy = store(data), files / name_of(data)
        api.expect(206, "GET", path, Range="bytes=0-0")
        copy.chmod(0o644)
        with open(copy, "r+b") as stream:
            stream.write(b"damaged")  # a second check would find this
            stream.flush()
            answer = api.send("GET", path, Range="bytes=-1")
            stream.seek(0)
            stream.write(data)
        self.assertEqual((answer.status, answer.body), (206, data[-1:]))

    def test_hides_the_files_of_others(self) -> None:
        ann, bob = new_key("ann"), new_key("bob")
        missing = api.expect(404, "GET", "/files/" + name_of(b"ann"), Authorization=bob)
        path = store(b"ann", Authorization=ann)
        self.assertEqual(api.expect(404, "GET", path, Authorization=bob), missing)
        self.assertEqual(api.expect(404, "GET", path), missing)
        store(b"ann", Authorization=bob)
        self.assertEqual(api.expect(200, "GET", path, Authorization=bob), b"ann")
        self.assertIn("64", api.expect(404, "GET", "/files/abc")["detail"])

    def test_refuses_a_damaged_file_until_it_is_sent_again(self) -> None:
        path, copy = store(b"intact"), files / name_of(b"intact")
        copy.chmod(0o644)
        copy.write_bytes(b"broken")
        self.assertIn(api.send("GET", path, Range="bytes=0-1").status, (404, 503))
        wait_for("the leader to miss the file", lambda: api.send("GET", path).status == 404)
        self.assertEqual(api.expect(200, "GET", store(b"intact")), b"intact")


with cluster:
    unittest.main()
