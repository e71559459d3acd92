#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The volume commands with wrong usage, a terminal and a failing gateway.

tests/integration/volumes/volume_client.py uses them on a real cluster.
"""

import contextlib
import gzip
import json
import os
import tarfile
import tempfile
import unittest
from pathlib import Path

from scripted import LOST, NO_FUNCTION, answer, client, problem, stream

ID = "0123456789abcdef"
FIELDS = {"name": "f", "id": ID, "state": "ready", "worker": 2, "volume_mb": 10, "deployed": False}
VOLUME = answer(FIELDS)
UNAVAILABLE = problem(503, "volume_unavailable", "the worker is down")
CUT_OFF = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nnew\r\n"
FILE_HEAD = (b"HTTP/1.1 200 OK\r\nContent-Type: application/octet-stream\r\n"
             b"Content-Length: %d\r\n\r\n")
DONE = answer({"bytes": 1})
EARLIER, NOW = "2026-01-01T00:00:00.000Z", "2026-01-01T00:00:01.000Z"


def described(**fields: object) -> bytes:
    return answer(FIELDS | {"repository": "external"} | fields)


def undo(snapshot: str | None, time: str = NOW, cause: str = "import") -> dict[str, object]:
    return {"time": time, "cause": cause, "snapshot": snapshot}


UNDOABLE = described(undo=undo("c" * 8))


def listed(*entries: tuple[str, int, bool]) -> bytes:
    """Each entry has the letter of its ID, its day, and whether its generation is current."""
    return answer({"worker": 2, "snapshots": [
        {"id": letter * 8, "time": f"2026-01-0{day}T00:00:00Z", "current_generation": current}
        for letter, day, current in entries]})


def tar_of_zeros() -> bytes:
    """The size of the second file is only in its pax record, as for a file of 8 GB or more."""
    first, second = tarfile.TarInfo("a"), tarfile.TarInfo("b")
    first.size, first.pax_headers = 2048, {"comment": "\n14 size=9999\n"}
    second.pax_headers = {"comment": "x" * 600, "size": "199999"}
    return first.tobuf() + bytes(2048) + second.tobuf() + bytes(200192) + bytes(1024)


def member(name: str, kind: bytes = tarfile.REGTYPE, target: str = "") -> bytes:
    entry = tarfile.TarInfo(name)
    entry.type, entry.linkname = kind, target
    return entry.tobuf()


def zstd(data: bytes) -> bytes:
    """A frame whose blocks are raw, or repeat one byte."""
    frame = b"\x28\xb5\x2f\xfd\x00\x38"
    pieces = [data[at:at + 100000] for at in range(0, len(data), 100000)]
    for n, piece in enumerate(pieces, 1):
        repeats = not any(piece)
        frame += (len(piece) << 3 | repeats << 1 | (n == len(pieces))).to_bytes(3, "little")
        frame += piece[:1] if repeats else piece
    return frame


TAR = tar_of_zeros()


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        self.file = Path("a.tar")
        self.file.write_text("old")


class Volumes(InFolder):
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
                ("f import missing", "No such file"), ("f forget", "takes one argument"),
                ("f get a", "takes two arguments"), ("f ls a b", "takes one argument"),
                ("f rm a/../b", "without '..'"), ("f put a b --snapshot c", "no option --snapshot"),
                ("f restore empty --yes", "needs --accept-loss")]:
            self.assertIn(message, client(f"volume {words}", code=2).err)

    def test_no_archive_passes_through_a_terminal(self) -> None:
        self.assertIn(b"is binary", client("volume f export -", terminal=True, code=2).out)
        self.assertIn(b"a terminal", client("volume f import - --yes", terminal=True, code=2).out)

    def test_only_a_complete_export_replaces_the_file(self) -> None:
        for failure in CUT_OFF, answer(b""), problem(409, "volume_conflict", "busy"):
            client("volume f export a.tar", VOLUME, failure, code=125)
            self.assertEqual((["a.tar"], "old"), (os.listdir(), self.file.read_text()))
        self.assertIn("discard", client("volume f export -", VOLUME, CUT_OFF, code=125).err)
        client("volume f export a.tar", VOLUME, UNAVAILABLE, answer(TAR))
        self.assertEqual((TAR, 0o600), (self.file.read_bytes(), self.file.stat().st_mode & 0o777))

    def test_an_export_is_incomplete_even_if_a_proxy_ends_the_response(self) -> None:
        for size in 100, 1536, 2560, 3584, 8192, len(TAR) - 1024, len(TAR) - 512, len(TAR) - 1:
            run = client("volume f export a.tar", VOLUME, answer(TAR[:size]), code=125)
            self.assertIn("no archive was written", run.err)
        self.assertEqual((["a.tar"], "old"), (os.listdir(), self.file.read_text()))
        run = client("volume f export -", VOLUME, answer(TAR[:-1]), code=125)
        self.assertIn("discard", run.err)
        self.assertEqual(TAR, client("volume f export -", VOLUME, answer(TAR)).out)

    def test_a_compressed_export_needs_the_ends_of_its_stream_and_its_archive(self) -> None:
        for name, whole, cut in [("a.tgz", gzip.compress(TAR), gzip.compress(TAR[:-512])),
                                 ("a.tzst", zstd(TAR), zstd(TAR[:-512]))]:
            client(f"volume f export {name}", VOLUME, answer(whole))
            for broken in whole[:40], whole[:-1], cut, TAR:
                client(f"volume f export {name}", VOLUME, answer(broken), code=125)
            self.assertEqual(whole, Path(name).read_bytes())

    def test_an_absolute_path_may_begin_with_the_mount(self) -> None:
        for path, sent in ("/data/a", "a"), ("data/a", "data%2Fa"), ("/database", "database"):
            run = client(f"volume f rm {path} --yes", described(path="/data"), answer(b"", 204))
            self.assertIn(f"/file?path={sent}&recursive=true", run.requests[1].line)

    def test_only_a_complete_download_replaces_the_file(self) -> None:
        for failure in FILE_HEAD % 9 + b"new", CUT_OFF, answer(TAR[:-512]):
            client("volume f get a a.tar", VOLUME, failure, code=125)
            self.assertEqual((["a.tar"], "old"), (os.listdir(), self.file.read_text()))

    def test_a_downloaded_directory_stays_in_its_place(self) -> None:
        outside = Path.cwd() / "a.tar"
        link = member("link", tarfile.SYMTYPE, str(Path.cwd()))
        for members in (member("../a.tar"), member(str(outside)), link + member("link/a.tar"),
                        member("null", tarfile.CHRTYPE),
                        member("hard", tarfile.LNKTYPE, "../a.tar")):
            client("volume f get a new", VOLUME, answer(members + bytes(1024)), code=125)
            self.assertEqual((["a.tar"], "old"), (os.listdir(), self.file.read_text()))

    def test_names_and_contents_of_files_stay_text_on_a_terminal(self) -> None:
        hostile = "a\x1b[2J\u202eb"
        listing = answer({"files": [{"name": hostile + "\n", "type": "link", "target": hostile}]})
        content = FILE_HEAD % 6 + b"a\x1b[2Jb"
        for words, response in ("ls", listing), ("ls --json", listing), ("get a -", content):
            shown = client(f"volume f {words}", VOLUME, response, terminal=True).out
            self.assertIn(b"[2J", shown)
            self.assertNotRegex(shown.decode(), "[\x1b\u202e]")

    def test_an_import_is_sent_once(self) -> None:
        for failure in LOST, UNAVAILABLE:
            run = client("volume f import a.tar --yes", VOLUME, failure, code=125)
            self.assertIn("check whether the import has replaced", run.err)

    def test_a_terminal_is_asked_before_data_is_discarded(self) -> None:
        for action, done in ("delete", [answer(b"", 204)]), ("import a.tar", [DONE, UNDOABLE]):
            client(f"volume f {action}", VOLUME, terminal=True, stdin=b"\n", code=1)
            run = client(f"volume f {action}", VOLUME, *done, terminal=True, stdin=b"y\n")
            self.assertIn(f" /volumes/{ID}", run.requests[1].line)
            self.assertIn("add --yes", client(f"volume f {action}", VOLUME, code=2).err)

    def test_the_question_about_an_old_copy_offers_its_export(self) -> None:
        copy = described(state="unclaimed", old_copy=True)
        run = client(f"volume {ID} delete", copy, answer(b"", 204), terminal=True, stdin=b"y\n")
        self.assertRegex(run.out.decode(), f"(?s)volume {ID} export FILE.*an old copy.*Continue")
        self.assertNotRegex(run.out, b"all data|restic")

    def test_a_deletion_names_the_repository_that_remains(self) -> None:
        for repository in "external", "local", "none":
            run = client("volume f delete --yes", described(repository=repository),
                         answer(b"", 204))
            self.assertEqual(repository == "external", f"restic -r REPOSITORY/{ID} " in run.err)

    def test_latest_is_the_newest_snapshot(self) -> None:
        for case, snapshots in {
                "just after a move or a recovery": listed(("a", 2, False), ("b", 1, False)),
                "later, or after an aborted move": listed(("a", 2, True), ("b", 1, False)),
                "within a second of a move": listed(("b", 1, False), ("a", 1, True))}.items():
            run = client("volume f restore latest --yes", VOLUME, snapshots, DONE, UNDOABLE)
            self.assertEqual({"snapshot": "a" * 8}, run.requests[2].json(), case)
            self.assertIn("days old", run.err)
        self.assertIn("no snapshot c", client("volume f restore c --yes", VOLUME, snapshots,
                                              code=125).err)

    def test_latest_is_refused_if_another_generation_is_newer(self) -> None:
        snapshots = listed(("a", 4, False), ("b", 3, False), ("c", 2, True), ("d", 1, True))
        options = "--accept-loss --worker 3"
        run = client(f"volume f restore latest --yes {options}", VOLUME, snapshots, code=125)
        for id in "a" * 8, "c" * 8:
            self.assertRegex(run.err, f"{id} from .* days old.* volume f restore {id} {options}\n")
        self.assertEqual(["GENERATION", "other", "other", "current", "current"],
                         client("volume f snapshots", VOLUME, snapshots).column(6))

    def test_a_lost_volume_without_snapshots_can_start_empty(self) -> None:
        command = "volume f restore empty --accept-loss"
        self.assertIn(command, client("volume f restore latest", VOLUME, listed(), code=125).err)
        self.assertIn("all its data is lost", client(command, VOLUME, code=2).err)
        self.assertEqual({"snapshot": "empty", "accept_loss": True},
                         client(f"{command} --yes", VOLUME, VOLUME).requests[1].json())

    def test_a_snapshot_is_forgotten_without_a_question(self) -> None:
        for terminal in False, True:
            run = client("volume f forget 3f9c21ab", VOLUME, answer(b"", 204), terminal=terminal)
            self.assertEqual(f"DELETE /volumes/{ID}/snapshots/3f9c21ab", run.requests[1].line)
        for refusal, text in [(problem(403, "forbidden", "only manual ones"), "only manual"),
                              (answer(b"", 404), "older than 0.6")]:
            self.assertIn(text, client("volume f forget 3f9c21ab", VOLUME, refusal, code=125).err)

    def test_a_resize_waits_until_the_worker_has_the_new_size(self) -> None:
        full = described(state="unavailable", problem="the volume is full")
        run = client("volume f resize 50", full, full, full, VOLUME)
        self.assertEqual((True, ""), (b"ready" in run.out, run.err))

    def test_the_description_names_each_copy_with_its_cause(self) -> None:
        volume = described(discarded=NOW, discarded_by="command", replaced=NOW, previous=NOW,
                           replaced_by="release", undo=undo("c" * 8))
        self.assertRegex(client("volume f", volume).out.decode(),
                         "\ndiscarded .* failed command .*\nreplaced .* last release .*\n"
                         "previous .*--data previous.*\nundo .* volume f restore cccccccc\n")
        self.assertIn(b"not stored yet", client("volume f", described(undo=undo(None))).out)
        run = client("volume f export - --data previous", volume, answer(TAR))
        self.assertIn("data=previous", run.requests[1].line)

    def test_the_list_ends_with_the_age_of_the_last_snapshot(self) -> None:
        saved = FIELDS | {"last_snapshot": {"id": "a" * 8, "time": EARLIER}}
        run = client("volumes", answer({"volumes": [FIELDS, saved]}))
        self.assertRegex(" ".join(run.column(11)), r"^SNAPSHOT_AGE - \d+d")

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
        request = client(f"volume {ID} adopt --accept-loss", VOLUME, VOLUME).requests[1]
        self.assertEqual({"accept_loss": True}, request.json())

    def test_a_volume_without_its_worker_has_no_use(self) -> None:
        run = client("volumes", answer({"volumes": [FIELDS | {"problem": "worker 2 is down"}]}))
        self.assertEqual(["USED_MB", "-"], run.column(2))
        self.assertIn("f: worker 2 is down", run.err)

    def test_an_old_gateway_is_named(self) -> None:
        self.assertIn("older than 0.5", client("volumes", answer(b"", 404), code=125).err)
        self.assertNotIn("older", client("volume f", NO_FUNCTION, code=125).err)


class Undo(InFolder):
    BEFORE = described(deployed=True, undo=undo("a" * 8, EARLIER), replaced=EARLIER)

    def messages(self, *later: bytes) -> str:
        return client("volume f import a.tar --yes", self.BEFORE, DONE, *later).err

    def test_the_client_waits_for_the_snapshot_of_the_new_undo(self) -> None:
        messages = self.messages(self.BEFORE, described(undo=undo(None)), UNDOABLE)
        self.assertIn("to undo this import, run: jsl-client volume f restore cccccccc\n", messages)

    def test_json_stays_alone_on_standard_output(self) -> None:
        result = {"bytes": 1, "warning": "one folder"}
        run = client("volume f import a.tar --yes --json", VOLUME, answer(result), UNDOABLE)
        self.assertEqual(result, json.loads(run.out))
        self.assertRegex(run.err, "warning: f: one folder\n.*restore cccccccc")

    def test_without_a_snapshot_the_client_says_where_the_data_is(self) -> None:
        messages = self.messages(described(undo=undo(None), replaced=NOW, snapshot_problem="down"))
        self.assertRegex(messages, "(?s)down.*only on the worker's disk.*--data replaced")
        self.assertRegex(self.messages(described(repository="none", replaced=NOW)),
                         "next import, command, or release of a background service.*data replaced")
        self.assertNotRegex(self.messages(LOST), "replaced|restore")

    def test_a_command_has_an_undo_unless_it_was_undone(self) -> None:
        ended = stream(("end", {"status": "nonzero_exit", "exit_code": 3}))
        run = client("exec f@2", self.BEFORE, ended, described(undo=undo("c" * 8, cause="command")),
                     volume=None, code=3)
        self.assertEqual(("GET /volumes/f", b""), (run.requests[0].line, run.out))
        self.assertIn("to undo this command, run: jsl-client volume f restore cccccccc", run.err)
        stopped = stream(("end", {"status": "time_limit"}))
        run = client("exec f", self.BEFORE, stopped, described(discarded=NOW), volume=None,
                     code=124)
        self.assertNotIn("volume", run.err)


class Deployments(InFolder):
    DEPLOYED = answer({"name": "f", "version": 2})

    def setUp(self) -> None:
        super().setUp()
        Path("A.java").write_text("class A {}")

    def test_only_a_volume_that_has_such_a_path_gets_the_forms_of_docker(self) -> None:
        for options, path, text in [("--volume ./data:/data", "data:/data", "import"),
                                    ("--volume db --volume files", "files", "'db' and 'files'")]:
            for words in f"deploy f A.java {options}", f"update f {options}":
                for volume in NO_FUNCTION, described(path="/data"):
                    self.assertIn(text, client(words, volume=volume, code=2).err)
                client(words, self.DEPLOYED, volume=described(path=path))
            self.assertIn(text, client(f"init f A.java {options}", code=2).err)
        Path("jsl.json").write_text('{"name": "f", "artifact": "A.java",\n"volume": "/data:ro"}')
        self.assertIn("jsl.json:2", client("deploy", code=2).err)

    def test_a_changed_path_gets_a_warning(self) -> None:
        for path in "/other", "/data/":
            run = client(f"update f --volume {path}", self.DEPLOYED, volume=described(path="/data"))
            self.assertEqual(path == "/other", "volume from /data to" in run.err)

    def test_a_failed_first_deployment_keeps_no_volume(self) -> None:
        for fate in "", ", and the data of its volume is put back as it was":
            failure = problem(422, "does_not_start", f"it was not stored{fate}",
                              job={"status": "exception"})
            run = client("deploy f A.java --volume /data", failure, code=1,
                         volume=described(path="/data"))
            self.assertEqual(fate != "", "is kept" in run.err)

    def test_undeploy_says_what_stays(self) -> None:
        for volume, had_password, text in [
                (described(has_password=True), True, "is kept.*\n.*password stays"),
                (VOLUME, True, "is kept.*\n.*password is deleted"),
                (VOLUME, False, "is kept.*\n$"),
                (described(state="deleting"), True, "logs\n$")]:
            run = client("undeploy f", problem(400, "bad_request", "no task"),
                         answer({"has_password": had_password}), answer(b"", 204), volume=volume)
            self.assertRegex(run.err, text)


if __name__ == "__main__":
    unittest.main()
