#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""V9 to V12 with a real restic: no copy that a user relies on is lost.

JSL_TEST_ROUNDS is the number of manual snapshots, of restores and of commands in a search.
"""

import os
import re
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).parent.parent / "background"))

from fixture import wait_for  # noqa: E402
from ledger_function import Ledger, problem  # noqa: E402
from repositories import RESTIC  # noqa: E402
from script_function import FOREVER, Script  # noqa: E402
from snapshot_case import Case  # noqa: E402
from tar_bytes import unpack  # noqa: E402

ROUNDS = int(os.environ.get("JSL_TEST_ROUNDS", "2"))


def undo_in(output: str) -> str:
    found = re.search(r"jsl-client volume \S+ restore ([0-9a-f]{8})", output)
    assert found, output
    return found[1]


class Retention(Case):
    def test_a_search_for_a_good_snapshot_costs_nothing(self) -> None:
        def add(row: str) -> list[str]:
            return shop.add(row).lines()

        self.restart()
        owner = self.api.with_new_key("ann", hosting=True)
        shop, commands = Ledger(owner, "shop").release("v1"), Script(owner, "shop")
        states = {}
        for number in range(ROUNDS):
            rows = add(f"manual-{number}")
            states[commands.client("volume", "snapshot").strip()] = rows
        manual, rows = list(states), add("newest")
        for snapshot in reversed(manual):
            undo = undo_in(commands.client("volume", f"restore {snapshot} --yes"))
            self.assertEqual(states.setdefault(undo, rows), rows)
            rows = states[snapshot]
        for number in range(ROUNDS):
            undo = undo_in(commands.client("exec", f"-- command command-{number}"))
            self.assertEqual(states.setdefault(undo, rows), rows)
            rows = [*rows, f"command-{number}"]
        states[undo_in(commands.client("exec", "-- command"))] = rows
        self.assertIn(undo_in(commands.client("exec", "-- command")), states)
        for snapshot, rows in states.items():
            self.assertEqual(shop.restore(snapshot).lines(), rows)

        self.assertIn("only manual", commands.client("volume", f"forget {undo}", 125))
        commands.client("volume", f"forget {manual[0]}")
        self.api.expect(204, "DELETE", f"/volumes/shop/snapshots/{undo}")
        for snapshot in manual[0], undo:
            self.api.expect(404, "DELETE", f"/volumes/shop/snapshots/{snapshot}")

    def plant(self, tags: str) -> None:
        """Adds a snapshot that is eight days old."""
        directory = self.repository.dir / self.shop.volume()["id"]
        when = time.strftime("%F %T", time.gmtime(time.time() - 8 * 86400))
        subprocess.run([RESTIC, "--repo", directory, "--password-file",
                        self.repository.password_file, "--no-cache", "backup", "--quiet",
                        "--stdin", "--tag", tags, "--time", when],
                       input=b"text", check=True, env={"TZ": "UTC"})
        subprocess.check_call(["chown", "-R", f"--reference={directory}", directory])

    def test_only_an_old_undo_of_this_version_expires(self) -> None:
        self.start()
        self.shop.snapshot()
        for tags in "command,generation=1", "replaced,other,generation=1", "release":
            self.plant(tags)
        self.shop.snapshot()
        wait_for("the expiry", lambda: sorted(s["kind"] for s in self.shop.snapshots()),
                 lambda kinds: kinds == ["manual", "manual", "release", "replaced"])


class Faults(Case):
    def test_a_wrong_password(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        self.repository.password_file.write_text("another password\n")
        self.assert_fails("the password does not open the repository")
        self.assertEqual(problem(self.shop.try_restore(earlier)), (502, "repository_failed"))
        self.repository.password_file.unlink()
        self.assert_fails("cannot open the password file")
        self.repository.password_file.write_text(f"{self.repository.password}\r\n", "utf-16")
        self.restart()
        self.assert_recovers(earlier)

    def test_replaced_data_stays_until_a_snapshot_or_an_export_has_it(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        with self.repository.spoiled("backup", "echo Fatal: read-only >&2; exit 1"):
            self.shop.add("second").restore(earlier)
            self.assertIn("--data replaced", self.shop.try_restore(earlier).text)
            self.assertIn(b"second", self.api.ok("GET", "/volumes/shop/export?data=replaced").data)
            self.shop.restore(earlier)

    def test_failed_releases_keep_the_last_good_data_of_a_service(self) -> None:
        def saved_rows() -> list[bytes]:
            archive = self.api.ok("GET", "/volumes/bot/export?data=previous").data
            return unpack(archive)["rows"].split()

        self.restart()
        bot = Script(self.api, "bot")
        bot.deploy(f"--background --volume data -- add=one {FOREVER}")
        with self.repository.spoiled("backup", "echo Fatal: read-only >&2; exit 1"):
            bot.client("update", f"-- add=two {FOREVER}")
            for _ in range(2):
                self.assertIn("--data previous", bot.client("update", "-- add=ruin exit=1", 1))
            self.api.ok("GET", "/volumes/bot/export")
            self.peer.kill()
            self.cluster.start()
            wait_for("the volume", lambda: "previous" in self.api.retry("GET", "/volumes/bot").json)
            self.assertEqual(saved_rows(), [b"one", b"two"])
        bot.client("volume", "snapshot")
        good = undo_in(wait_for("the advice", lambda: self.api.send("GET", "/health").text,
                                lambda text: "volume bot restore" in text))
        self.assertIn("last good data", bot.client("volume", f"forget {good}", 125))
        self.assertEqual(self.repository.restic(self.api.ok("GET", "/volumes/bot").json["id"],
                                                "dump", good, "/rows").split(), ["one", "two"])

    def test_a_missing_mount_costs_no_copy_and_shows_in_health(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        directory = self.repository.dir / self.shop.volume()["id"]
        aside = self.cluster.dir / "aside"
        directory.rename(aside)
        self.shop.add("second").release("v2")
        self.shop.await_warning("snapshot_failing", f"volume shop forget {earlier}")
        self.shop.snapshot()
        self.assertEqual(self.shop.volume()["pending_snapshots"], 1)
        directory.rename(self.cluster.dir / "hidden")
        aside.rename(directory)
        self.shop.snapshots()
        self.assertEqual(self.rows_of("release"), [["first", "second"]])
        wait_for("the warning to end", lambda: not self.shop.warnings())

    def test_an_administrator_accepts_the_loss_of_a_repository(self) -> None:
        self.start()
        earlier = self.shop.snapshot()
        (self.repository.dir / self.shop.volume()["id"]).rename(self.cluster.dir / "gone")
        self.shop.snapshot()
        self.shop.await_warning("snapshot_failing", "has lost its earlier snapshots")
        self.api.expect(204, "DELETE", f"/volumes/shop/snapshots/{earlier}")
        wait_for("the warning to end", lambda: not self.shop.warnings())


unittest.main()
