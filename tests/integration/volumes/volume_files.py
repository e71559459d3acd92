#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""usage: volume_files.py [TEST...]

Lists, gets, puts and removes single files of a volume on a real cluster (V13). The test itself
changes the live directory where an application would.
"""

import ctypes
import io
import json
import os
import random
import subprocess
import tarfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from fixture import BIN, Cluster, wait_for
from fixture.sleep import instances
from ledger_function import Ledger
from tar_bytes import pack

MB = 1 << 20
FILE = "/volumes/shop/file?path="
AT_FDCWD, RENAME_EXCHANGE = -100, 2

cluster = Cluster().start()
api = cluster.gateway.client
shop = Ledger(api, "shop")


def client(*words: str, status: int = 0, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    done = subprocess.run([BIN / "jsl-client", "-g", api.url(), "volume", "shop", *words],
                          input=stdin, capture_output=True)
    assert done.returncode == status, (words, done.returncode, done.stderr)
    return done


def listing(*words: str) -> dict[str, Any]:
    lines = client("ls", "--json", *words).stdout.splitlines()
    return {entry["name"]: entry for entry in map(json.loads, lines)}


def live() -> Path:
    """The directory that gets a new file."""
    api.ok("PUT", FILE + "probe", b"")
    probe, = cluster.data.glob("volumes/*/[0-4]/probe")
    api.ok("DELETE", FILE + "probe")
    return probe.parent


def staged() -> list[Path]:
    return list(cluster.data.glob("volumes/*/index/staged"))


def tree(top: Path) -> dict[str, object]:
    return {str(p.relative_to(top)): p.readlink() if p.is_symlink()
            else p.is_file() and hash(p.read_bytes()) for p in top.rglob("*")}


def instance_ids() -> list[str]:
    return [instance["id"] for instance in instances(cluster, "shop")]


def wait_for_state(state: str) -> None:
    wait_for(f"the state {state}", lambda: str(shop.volume()["state"]) == state)


def wait_for_audit(text: str) -> None:
    wait_for(text, lambda: text in api.ok("GET", "/logs/summary").text)


class Files(unittest.TestCase):
    """The tests share one function, and run in the order of their names."""

    @classmethod
    def setUpClass(cls) -> None:
        shop.release("v1").add("first")

    def test_1_a_file_changes_while_the_instance_serves(self) -> None:
        before = instance_ids()
        Path("a.txt").write_text("one")
        client("put", "a.txt", "new/dir/")
        self.assertEqual(shop.text("read?new/dir/a.txt"), "one")
        (live() / "new/dir/a.txt").chmod(0o600)
        client("put", "-", "new/dir/a.txt", stdin=b"two!")
        self.assertEqual(client("get", "new/dir/a.txt", "-").stdout, b"two!")
        self.assertEqual((live() / "new/dir/a.txt").stat().st_mode & 0o777, 0o600)
        self.assertRegex(client("ls", "new/dir").stdout, rb"\nfile +4 +20\S+Z +a\.txt\n")
        self.assertEqual(list(listing("new/dir/a.txt")), ["a.txt"])
        client("put", "-", "new/dir/a.txt")
        client("get", "new/dir/a.txt", ".")
        self.assertEqual(Path("a.txt").read_bytes(), b"")
        client("rm", "new/dir/a.txt")
        client("rm", "new/dir")
        self.assertIn(b"no file or directory", client("get", "new/dir", "b", status=125).stderr)
        self.assertEqual((listing("new"), instance_ids()), ({}, before))
        wait_for_audit("volume shop path '/new/dir/a.txt' written by")

    def test_2_a_directory_is_replaced_only_with_consent(self) -> None:
        site = Path("site")
        (site / "empty").mkdir(parents=True)
        for name in "é\n[*]", os.fsdecode(b"\xff" * 120), "page":
            (site / name).write_bytes(random.randbytes(200_000))
        (site / "link").symlink_to("/etc/passwd")
        client("put", "site/", ".")
        client("get", "site", "copy")
        self.assertEqual(tree(Path("copy")), tree(site))
        self.assertIn("\\xff" * 120, listing("site"))
        self.assertIn(b"already exists", client("get", "site", ".", status=2).stderr)
        (site / "page").rename(site / "moved")
        for words in ("put", "site", "site"), ("rm", "site"):
            self.assertIn(b"add --yes", client(*words, status=2).stderr)
        for method, query in ("PUT", "site&directory=true"), ("DELETE", "site"), ("PUT", "site"):
            body = pack(other=b"") if method == "PUT" else None
            self.assertEqual(api.expect(409, method, FILE + query, body)["code"], "path_conflict")
        self.assertEqual(tree(live() / "site"), tree(Path("copy")))
        client("put", "site", "site", "--yes")
        self.assertEqual(tree(live() / "site"), tree(site))

    def test_3_a_snapshot_is_read_without_a_restore(self) -> None:
        self.assertIn(b"has no snapshots", client("ls", "--snapshot=0123abcd", status=125).stderr)
        os.link(live() / "rows", live() / "same")
        (holes := live() / "new/holes").touch()
        os.truncate(holes, 32 * MB)
        snapshot = shop.snapshot()
        holes.unlink()
        shop.add("second")
        client("rm", "site", "--yes")
        self.assertEqual(client("get", "rows", "-", "--snapshot", snapshot).stdout, b"first\n")
        self.assertEqual(client("get", "site/é\n[*]", "-", "--snapshot", snapshot).stdout,
                         Path("site/é\n[*]").read_bytes())
        client("get", "site", "old", "--snapshot", snapshot)
        self.assertEqual(tree(Path("old")), tree(Path("site")))
        self.assertEqual(list(listing("--snapshot", snapshot)), ["new", "rows", "same", "site"])
        self.assertEqual(listing("site", "--snapshot", snapshot)["moved"]["bytes"], 200_000)
        archive = client("export", "-", "--snapshot", snapshot).stdout
        with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
            self.assertEqual(tar.getmember("./same").linkname, "./rows")
            self.assertEqual(tar.getmember("./new/holes").size, 32 * MB)
        self.assertLess(len(archive), 2 * MB)
        for route in "file", "files":
            for query, text in ((f"path=r*&snapshot={snapshot}", "no file or directory"),
                                ("snapshot=00000000", "no such snapshot")):
                problem = api.expect(404, "GET", f"/volumes/shop/{route}?{query}")
                self.assertIn(text, problem["detail"])
        api.expect(400, "GET", f"/volumes/shop/export?data=live&snapshot={snapshot}")
        client("rm", "same")
        self.assertEqual(shop.lines(), ["first", "second"])
        wait_for("the restored files to go", lambda: not staged())

    def test_4_no_path_leads_outside_the_volume(self) -> None:
        top = live()
        for name, target in ("up", ".."), ("root", "/"), ("state", "../state"):
            (top / name).symlink_to(target)
        os.mkfifo(top / "fifo")
        for method, route in ("GET", "files"), ("GET", "file"), ("PUT", "file"), ("DELETE", "file"):
            for path, status in [("../state", 400), ("%2e%2e/state", 400), ("rows%00", 400),
                                 ("up/state", 409), ("root/jsl-volume", 409), ("fifo/a", 409)]:
                api.expect(status, method, f"/volumes/shop/{route}?path={path}")
        for name in "state", "fifo":
            api.expect(409, "GET", FILE + name)
        for method in "PUT", "DELETE":
            api.expect(400, method, FILE + "/&recursive=true")
        api.expect(400, "PUT", FILE + "a&directory=true", pack(**{"../rows": b""}))
        deep = "a/" * 150
        api.expect(400, "PUT", f"{FILE}{deep}&directory=true", pack(**{deep + "b": b""}))
        self.assertEqual(listing()["state"]["target"], "../state")
        api.ok("PUT", FILE + "state", "mine")
        self.assertNotEqual((top.parent / "state").read_bytes(), b"mine")
        for name in "up", "root", "state", "fifo":
            api.ok("DELETE", FILE + name + "&recursive=true")
        self.assertEqual(list(listing()), ["new", "rows"])

    def test_5_a_directory_that_turns_into_a_link_is_not_followed(self) -> None:
        def swap() -> None:
            while not requests.done():
                ctypes.CDLL(None).renameat2(AT_FDCWD, bytes(top / "new"), AT_FDCWD,
                                            bytes(top / "link"), RENAME_EXCHANGE)

        def request_until_both_outcomes() -> None:
            for method in "PUT", "GET", "DELETE":
                statuses: list[int] = []
                while len(statuses) < 10 or len(set(statuses)) < 2:
                    response = api.send(method, FILE + "new/state")
                    statuses.append(response.status)
                    self.assertIn(response.status, (200, 204, 404, 409), response.text)
                    self.assertLess(len(statuses), 200)
                    self.assertNotEqual((top.parent / "state").read_bytes(), b"")
                    if (method, response.status) == ("GET", 200):
                        self.assertEqual(response.data, b"")

        top = live()
        (top / "link").symlink_to("..")
        with ThreadPoolExecutor(1) as thread:
            requests = thread.submit(request_until_both_outcomes)
            swap()
            requests.result()
        for name in "new", "link":
            client("rm", name, "--yes")

    def test_6_an_interrupted_put_changes_nothing(self) -> None:
        top = live()
        before = tree(top)
        for query, body in ("rows", bytes(MB)), ("a/b&directory=true", pack(c=bytes(MB))):
            connection = api.connect().begin("PUT", FILE + query, body,
                                             Content_Length=str(len(body) + 1))
            wait_for("the staged entry", staged)
            wait_for_state("editing")
            self.assertEqual(tree(top), before)
            connection.close()
            wait_for_state("ready")
            wait_for("the staged entry to go", lambda: not staged())
        self.assertEqual(tree(top), before)

    def test_7_a_put_respects_the_size_of_the_volume(self) -> None:
        for _ in range(2):
            api.ok("PUT", FILE + "large", random.randbytes(5 * MB))
        for size in 4 * MB, 20 * MB:
            Path("more").write_bytes(random.randbytes(size))
            self.assertIn(b"size of 8 MB", client("put", "more", "more", status=125).stderr)
        shop.call("fill?4096")
        wait_for_state("unavailable")
        for name in "large", "filler":
            client("rm", name)
        shop.await_rows("first", "second")

    def test_8_changes_wait_for_a_pending_undo(self) -> None:
        top = live()
        api.ok("PUT", FILE + "doomed", "")
        with ThreadPoolExecutor(1) as thread:
            release = thread.submit(shop.try_release, "v2", "damage", "hang")
            wait_for("the damage", lambda: (top / "rows").read_text() == "damaged\n")
            put, removal, left = (api.connect().begin(method, FILE + path, body)
                                  for method, path, body in [("PUT", "kept", "yes"),
                                                             ("DELETE", "doomed", None),
                                                             ("PUT", "left", "no")])
            self.assertEqual(list(listing()), ["doomed", "hooks", "rows"])
            left.close()
            wait_for_audit("path '/left' may have been written")
            self.assertEqual(list(listing()), ["doomed", "hooks", "rows"])
            (top / "exit").touch()
            self.assertNotIn(release.result().status, (200, 201))
        self.assertEqual((put.finish().status, removal.finish().status), (200, 204))
        shop.await_rows("first", "second")
        live()  # follows any earlier put
        self.assertEqual(list(listing()), ["hooks", "kept", "rows"])

    def test_9_a_crash_leaves_nothing_and_a_put_alone_causes_a_snapshot(self) -> None:
        def await_snapshot_after(earlier: object) -> object:
            return wait_for("a snapshot", lambda: dict(shop.volume().get("last_snapshot", {})),
                            lambda last: last not in ({}, earlier))

        api.ok("DELETE", "/functions/shop")  # so that no instance can have changed the data
        earlier = shop.volume()["last_snapshot"]
        connection = api.connect().begin("PUT", FILE + "kept", bytes(MB),
                                         Content_Length=str(2 * MB))
        wait_for("the staged file", lambda: [f for top in staged() for f in top.glob("kept")])
        cluster.peers[0].kill()
        self.assertIn("complete or not made", connection.finish().json["detail"])
        cluster.settings = "volumes { snapshot-interval-ms = 1000 }"
        cluster.start()
        earlier = await_snapshot_after(earlier)
        self.assertEqual((api.ok("GET", FILE + "kept").text, staged()), ("yes", []))
        api.ok("PUT", FILE + "kept", "again")
        await_snapshot_after(earlier)
        self.assertEqual(client("get", "kept", "-", "--snapshot", "latest").stdout, b"again")


with cluster:
    os.chdir(cluster.dir)
    unittest.main()
