#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The volume commands with wrong usage, a terminal and a failing gateway.

tests/integration/volumes/volume_client.py uses them on a real cluster.
"""

import contextlib
import os
import tempfile
import unittest
from pathlib import Path

from scripted import LOST, NO_FUNCTION, answer, client, problem

ID = "0123456789abcdef"
FIELDS = {"name": "f", "id": ID, "state": "ready", "worker": 2, "volume_mb": 10, "deployed": False}
VOLUME = answer(FIELDS)
UNAVAILABLE = problem(503, "volume_unavailable", "the worker is down")
CUT_OFF = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nnew\r\n"


class Volumes(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.file = Path("a.tar")
        self.file.write_text("old")

    def test_wrong_usage_sends_nothing(self) -> None:
        Path("packed").write_bytes(b"PK\3\4")
        for words, message in [
                ("f exprot a", "did you mean export?"), ("export a", "name of the volume comes"),
                ("f export", "takes one argument"), ("f delete now", "takes no argument"),
                ("f resize 2G", "number of megabytes"), ("f resize 0", "positive"),
                ("f export a --yes", "no option --yes"), ("f --owner k", "no option --owner"),
                ("f export a.zip", ".tar.zst"), ("f export .", "not a regular file"),
                ("f export a --data discard", "did you mean discarded?"),
                ("f import .", "tar -C . -c . |"), ("f import packed", "is a zip file"),
                ("f import missing", "No such file")]:
            self.assertIn(message, client(f"volume {words}", code=2).err)

    def test_no_archive_passes_through_a_terminal(self) -> None:
        self.assertIn(b"is binary", client("volume f export -", terminal=True, code=2).out)
        self.assertIn(b"a terminal", client("volume f import - --yes", terminal=True, code=2).out)

    def test_only_a_complete_export_replaces_the_file(self) -> None:
        for failure in CUT_OFF, answer(b""), problem(409, "volume_conflict", "busy"):
            client("volume f export a.tar", VOLUME, failure, code=125)
            self.assertEqual((["a.tar"], "old"), (os.listdir(), self.file.read_text()))
        self.assertIn("discard", client("volume f export -", VOLUME, CUT_OFF, code=125).err)
        client("volume f export a.tar", VOLUME, UNAVAILABLE, answer(b"new"))
        self.assertEqual(("new", 0o600), (self.file.read_text(), self.file.stat().st_mode & 0o777))

    def test_an_import_is_sent_once(self) -> None:
        for failure in LOST, UNAVAILABLE:
            run = client("volume f import a.tar --yes", VOLUME, failure, code=125)
            self.assertIn("check whether the import has replaced", run.err)

    def test_a_terminal_is_asked_before_data_is_discarded(self) -> None:
        for action, done in ("delete", answer(b"", 204)), ("import a.tar", answer({"bytes": 1})):
            client(f"volume f {action}", VOLUME, terminal=True, stdin=b"\n", code=1)
            run = client(f"volume f {action}", VOLUME, done, terminal=True, stdin=b"y\n")
            self.assertIn(f" /volumes/{ID}", run.requests[1].line)
            self.assertIn("add --yes", client(f"volume f {action}", VOLUME, code=2).err)

    def test_latest_passes_over_the_snapshots_of_an_abandoned_directory(self) -> None:
        listed = answer({"worker": 2, "snapshots": [
            {"id": id * 8, "time": "2026-01-01T00:00:00Z", "current_generation": id == "b"}
            for id in "ab"]})
        run = client("volume f restore latest --yes", VOLUME, listed, answer({"bytes": 1}))
        self.assertEqual({"snapshot": "b" * 8}, run.requests[2].json())
        self.assertIn("days old", run.err)
        self.assertIn("no snapshot c", client("volume f restore c --yes", VOLUME, listed,
                                              code=125).err)

    def test_a_move_shows_its_progress_and_its_failure(self) -> None:
        moving = answer(FIELDS | {"move": {"worker": 3, "snapshot": None},
                                  "progress_bytes": 3 << 20, "progress_total": 8 << 20}, 202)
        failed = answer(FIELDS | {"move_problem": "no route"})
        run = client("volume f move 3", VOLUME, moving, failed, terminal=True, code=125)
        self.assertRegex(run.out, b"on the old worker: 3 MB of 8 MB.*because of no route")

    def test_adopt_names_the_owner(self) -> None:
        request = client("volume f adopt --owner ann", VOLUME, VOLUME).requests[1]
        self.assertEqual((f"POST /volumes/{ID}/adopt", {"owner": "ann"}),
                         (request.line, request.json()))

    def test_a_volume_without_its_worker_has_no_use(self) -> None:
        run = client("volumes", answer({"volumes": [FIELDS | {"problem": "worker 2 is down"}]}))
        self.assertEqual(["USED_MB", "-"], run.column(2))
        self.assertIn("f: worker 2 is down", run.err)

    def test_an_old_gateway_is_named(self) -> None:
        self.assertIn("older than 0.5", client("volumes", answer(b"", 404), code=125).err)
        self.assertNotIn("older", client("volume f", NO_FUNCTION, code=125).err)


if __name__ == "__main__":
    unittest.main()
