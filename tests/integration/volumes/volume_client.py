#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The commands of jsl-client for volumes, on a real cluster."""

import json
import os
import random
import subprocess
import unittest
from pathlib import Path

from fixture import BIN, Cluster, wait_for
from tar_bytes import Mode, pack, unpack

HANDLER = """import com.sun.net.httpserver.*;
import java.nio.file.*;
public class Notes implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        Path note = Path.of("data/note");
        Files.write(note, x.getRequestBody().readAllBytes(), StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        x.sendResponseHeaders(200, 0);
        Files.copy(note, x.getResponseBody());
        x.close();
    }
}"""

cluster = Cluster().start()
api = cluster.gateway.client


def client(words: str, status: int = 0, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    done = subprocess.run([BIN / "jsl-client", "-g", api.url(), *words.split()], input=stdin,
                          capture_output=True)
    assert done.returncode == status, (words, done.returncode, done.stderr)
    return done


def deploy(**fields: object) -> bytes:
    Path("jsl.json").write_text(json.dumps({"name": "notes", "artifact": "Notes.java"} | fields))
    return client("deploy").stderr


def append(text: str = "") -> str:
    return api.ok("POST", "/fn/notes", text).text


def note_in(archive: bytes, mode: Mode = "r:") -> bytes:
    return unpack(archive, mode)["note"]


class Client(unittest.TestCase):
    """The tests share one function, and run in the order of their names."""

    def test_1_a_project_file_adds_a_volume_and_keeps_it(self) -> None:
        refusal = api.expect(400, "PUT", "/functions/notes", {"source": HANDLER, "volume": "a:/b"})
        self.assertRegex(refusal["detail"], "cannot be 'a:/b'.*such as /data")
        self.assertIn(b'volume: "data"', deploy(volume="data", volume_mb=20))
        append("tea")
        messages = deploy()
        self.assertIn(b"notes is unchanged", messages)
        self.assertNotIn(b"volume", messages)
        volume = json.loads(client("volumes --json").stdout)
        self.assertEqual(("data", 20, "tea"), (volume["path"], volume["volume_mb"], append()))

    def test_2_the_size_and_the_use_are_shown(self) -> None:
        client("update notes --volume-mb 30")
        self.assertRegex(client("volume").stdout, rb"\nused .* of 30 MB\n")
        self.assertRegex(client("volume notes resize 10").stdout, rb"\nused .* of 10 MB\n")
        wait_for("the use", lambda: "used_bytes" in api.expect(200, "GET", "/volumes/notes"))
        self.assertRegex(client("volumes").stdout,
                         rb"\nnotes +ready +0\.0 +10 +0% +1 +local only +yes ")
        self.assertRegex(client("functions notes").stderr,
                         rb"\nvolume_status +ready on worker 1; uses 0\.0 MB .* of 10 MB\n")

    def test_3_an_export_has_the_compression_of_its_name(self) -> None:
        self.assertEqual(b"tea", note_in(client("volume notes export -").stdout))
        client("volume notes export a.tgz")
        self.assertEqual(b"tea", note_in(Path("a.tgz").read_bytes(), "r:gz"))
        client("volume notes export a.tar.zst")
        self.assertEqual(b"\x28\xb5\x2f\xfd", Path("a.tar.zst").read_bytes()[:4])
        client("volume notes export a.tar.zst --data discarded", 125)

    def test_4_a_refused_import_changes_nothing(self) -> None:
        large = pack(note=random.randbytes(30 << 20))
        Path("large.tar").write_bytes(large)
        client("volume notes import a.tgz", 2)
        for source, stdin in ("large.tar", b""), ("-", large), ("-", large[:5000]), ("-", b""):
            messages = client(f"volume notes import {source} --yes", 125, stdin).stderr
            self.assertRegex(messages, rb"^jsl-client: notes: .*\(\w+\)\n$")
        self.assertEqual("tea", append())

    def test_5_an_import_replaces_the_data(self) -> None:
        archive = pack(note=b"milk", more=bytes(3 << 20))
        result = client("volume notes import - --yes --json", stdin=archive)
        self.assertEqual((2, "milk"), (json.loads(result.stdout)["files"], append()))
        self.assertEqual(b"tea", note_in(client("volume notes export - --data replaced").stdout))
        client("volume notes import a.tar.zst --yes")
        self.assertEqual("tea", append())

    def test_6_a_failed_release_says_that_the_data_is_kept(self) -> None:
        Path("Bad.java").write_text(HANDLER.replace("Notes", "Bad").replace(
            "    public void", "    static { System.exit(3); }\n    public void"))
        self.assertIn(b"data from before this release", client("update notes Bad.java", 1).stderr)

    def test_7_a_volume_outlives_its_function(self) -> None:
        self.assertIn(b"undeploy notes", client("volume notes delete --yes", 125).stderr)
        self.assertIn(b"volume notes delete", client("undeploy notes").stderr)
        client("volume notes delete", 2)
        self.assertEqual(b"tea", note_in(client("volume notes export -").stdout))
        client("volume notes delete --yes")
        wait_for("the volume to go", lambda: not client("volumes --json").stdout)


with cluster:
    os.chdir(cluster.dir)
    Path("Notes.java").write_text(HANDLER)
    unittest.main(failfast=True)
