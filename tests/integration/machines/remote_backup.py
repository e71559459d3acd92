#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: restic
"""When the machines upload a remote backup, which ones they delete, and how they show a failure."""

import hashlib
import json
import os
import shutil
import subprocess
import time
import unittest
from pathlib import Path
from typing import Any

from fixture import SOURCE
from grown import GrownCluster, Machine
from remote_location import RemoteLocation

cluster = GrownCluster()
remote = RemoteLocation(cluster.dir)
# Fewer backups then reach the limits. Below a limit, newer versions of restic keep the oldest, too.
scripts = Path(shutil.copytree(SOURCE / "deploy/setup", cluster.dir / "setup"))
program = scripts / "remote_backup.sh"
program.write_text(program.read_text().replace("--keep-last 48 --keep-daily 30",
                                               "--keep-last 2 --keep-daily 2"))
first = cluster.found(remote.settings())
remote.enable(first)
second = cluster.add_machine()
DAY_S = 86400


class Backups(unittest.TestCase):
    def setUp(self) -> None:
        remote.erase()
        for machine in first, second:
            shutil.rmtree(machine.dir / "state", ignore_errors=True)

    def uploads(self, machine: Machine, by_timer: bool = True) -> bool:
        done = remote.back_up(machine, by_timer, program)
        self.assertEqual(done.returncode, 0, done.stdout)
        return "are saved" in done.stdout

    def change_store(self) -> None:
        first.api.expect(201, "PUT", f"/keys/key-{time.monotonic_ns()}")

    def test_only_a_change_is_uploaded_and_by_only_one_machine(self) -> None:
        self.assertEqual([self.uploads(m) for m in (first, second)], [True, True])
        self.assertFalse(self.uploads(first, by_timer=False))
        self.change_store()
        self.assertFalse(self.uploads(first))
        remote.age(3000)
        self.assertEqual([self.uploads(m) for m in (second, first)], [True, False])
        remote.age(3000)
        self.assertFalse(self.uploads(first))
        (first.etc / "own.caddy").touch()
        self.assertTrue(self.uploads(first))

    def test_a_cluster_deletes_only_its_own_backups(self) -> None:
        for series in remote.series, "0ther":
            for minute in range(3):
                remote.add_backup(series, 40 * DAY_S - 60 * minute)
        self.assertTrue(self.uploads(first))
        os.utime(first.dir / "state/upkeep", (0, 0))
        self.assertFalse(self.uploads(first))
        hosts = [snapshot["hostname"] for snapshot in remote.snapshots()]
        self.assertEqual((hosts.count("jsl-0ther"), hosts.count(f"jsl-{remote.series}")), (3, 2))

    def test_a_backup_from_the_future_stops_no_other(self) -> None:
        self.assertTrue(self.uploads(first))
        remote.age(-400 * DAY_S)
        self.assertEqual([self.uploads(first) for _ in range(2)], [True, False])

    def test_a_store_with_a_lost_file_is_saved_apart_and_fails(self) -> None:
        name = hashlib.sha256(b"contents").hexdigest()
        first.api.ok("POST", "/files", b"contents")
        self.addCleanup(first.api.ok, "POST", "/files", b"contents")
        self.assertEqual([self.uploads(first, by_timer=False) for _ in range(2)], [True, False])
        self.change_store()
        next(first.data.glob(f"peer-1/files/**/*{name[2:]}")).unlink()
        self.assertIn("newest backup lacks stored files", remote.back_up(first).stdout)
        self.assertEqual([snapshot["hostname"] for snapshot in remote.snapshots()],
                         [f"jsl-{remote.series}", f"jsl-{remote.series}-incomplete"])

    def test_the_second_failure_is_a_problem_until_a_success(self) -> None:
        problem = second.dir / "state/problem"
        password = second.etc / "snapshot-password"
        password.write_text("another")
        for is_problem in False, True:
            done = remote.back_up(second)
            self.assertEqual((done.returncode, problem.exists()), (1, is_problem))
            self.assertIn("wrong password", done.stdout)
        self.assertIn(f"fails on machine {second.id}", problem.read_text())
        password.write_text(f"\ufeff{remote.password}\r\n")
        self.assertTrue(self.uploads(second))
        self.assertFalse(problem.exists())


class Access(unittest.TestCase):
    def run_restic(self, location: str, variables: bytes = b"") -> Any:
        """Returns the environment that restic gets, or the error."""
        (cluster.dir / "variables").write_bytes(variables)
        printer, conf = cluster.dir / "printer", cluster.dir / "access.conf"
        printer.write_text("#!/bin/sh\nenv -0")
        printer.chmod(0o755)
        conf.write_text(f"""volumes {{ repository = {json.dumps(location)}  restic = "{printer}"
            password-file = "{remote.password_file}"  environment-file = "{cluster.dir}/variables"
            }}""")
        done = subprocess.run([scripts / "restic.sh", conf], capture_output=True)
        entries = done.stdout.decode().split("\0")[:-1]
        return done.stderr.decode() or dict(entry.split("=", 1) for entry in entries)

    def test_variables_have_the_spellings_that_the_peer_accepts(self) -> None:
        text = ("# comment\r\n\r\n export  A = a b # c\r\nB=x#y\nC='$(id) \"\\n' # c\n"
                'D="it\'s\\n\\"\\$\\\\\\q\n2"\nE=\nF= # c\nexport=é\nRESTIC_PASSWORD=no\nG=`id`')
        expected = {"A": "a b", "B": "x#y", "C": '$(id) "\\n', "D": 'it\'s\n"$\\\\q\n2', "E": "",
                    "F": "", "export": "é", "RESTIC_PASSWORD": None, "G": "`id`"}
        for encoding in "utf-8", "utf-8-sig", "utf-16":
            found = self.run_restic("/dir", text.encode(encoding))
            self.assertEqual({name: found.get(name) for name in expected}, expected)
        for bad in b"A=1\nB", b"A=1\nB='x", b'A=1\nB="x"y':
            self.assertIn("line 2 of the environment file", self.run_restic("/dir", bad))

    def test_the_repository_is_beside_those_of_the_volumes(self) -> None:
        for base, rest in (("s3:host", "/"), ("b2:bucket", ":"), ("b2:bucket:dir", "/"),
                           ("rclone:remote:", ""), ("sftp:ann@host:/dir", "/")):
            self.assertEqual(self.run_restic(base)["RESTIC_REPOSITORY"], f"{base}{rest}cluster")


with cluster:
    unittest.main()
