#!/usr/bin/python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks
# test-needs: ceph ext4
"""O5 on a real Ceph: the driver for RBD fences earlier owners, and never formats data."""

import contextlib
import json
import os
import pwd
import secrets
import subprocess
import sys
import time
import unittest
from concurrent.futures import Future, ThreadPoolExecutor, wait
from pathlib import Path
from typing import Any, Iterator

from ceph_lab import DRIVER, Ceph, Machine, isolate
from fixture import WAIT_S, enter_network_namespace, wait_for

sys.path.append(str(DRIVER))

from jsl_rbd import image, request, system  # noqa: E402

CAP_SYS_RESOURCE = 1 << 24
STALL_S = 5  # enough for a client that is not fenced to do harm
ROWS_MAX = 100_000
threads = ThreadPoolExecutor()


def append(file: Path, text: str) -> None:
    with file.open("ab", buffering=0) as output:
        output.write(text.encode())
        os.fsync(output.fileno())


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.disk = secrets.token_hex(8)
        self.spec = f"jsl/jsl-{self.disk}"
        for machine in first, second:
            self.addCleanup(self.ok, machine, "detach", 99)

    def variables(self, epoch: object, **more: object) -> dict[str, str]:
        values = dict(ID=self.disk, EPOCH=epoch, SIZE_GB=1, OPTION_POOL="jsl") | more
        return {f"JSL_DISK_{name}": str(value) for name, value in values.items()}

    def result(self, driver: subprocess.Popen[str], status: int) -> str:
        text = driver.communicate(timeout=WAIT_S)[0].strip()
        self.assertEqual(driver.returncode, status, text)
        return text

    def ok(self, machine: Machine, verb: str, epoch: int = 0, **more: object) -> Path:
        return Path(self.result(machine.begin(verb, self.variables(epoch, **more)), 0))

    def refuses(self, text: str, machine: Machine, verb: str, epoch: object = 0,
                **more: object) -> None:
        self.assertRegex(self.result(machine.begin(verb, self.variables(epoch, **more)), 1), text)

    def new_rows(self, machine: Machine, epoch: int) -> Path:
        self.ok(machine, "create")
        rows = self.ok(machine, "attach", epoch) / "rows"
        append(rows, "a")
        return rows

    @contextlib.contextmanager
    def delayed(self, verb: str, epoch: int, before: str) -> Iterator[None]:
        """The verb of the first machine continues after the block, and must then fail."""
        gate, driver = first.hold(before), first.begin(verb, self.variables(epoch))
        with gate.open("w"):
            yield
        self.await_fenced(first, threads.submit(driver.wait))
        self.result(driver, 1)

    def await_fenced(self, machine: Machine, work: Future[Any]) -> BaseException | None:
        """Fenced I/O may stall instead of failing, but only until the machine's next verb."""
        if wait([work], STALL_S).not_done:
            self.ok(machine, "check")
        return work.exception(WAIT_S)

    def assert_fenced(self, rows: Path) -> None:
        self.assertIsInstance(self.await_fenced(first, threads.submit(append, rows, "x")), OSError)

    def attempt(self, epoch: int) -> Any:
        """Lets the test take the steps of a driver one by one."""
        line = json.dumps(self.variables(epoch)).encode()
        session = image.Session(request.parse(request.read_config(first.conf), line))
        self.addCleanup(session.close)
        return self.enterContext(session.image())

    def exported(self) -> Path:
        copy = ceph.dir / secrets.token_hex(4)
        ceph.run("rbd", "export", "--no-progress", self.spec, copy)
        self.addCleanup(copy.unlink)
        return copy

    def assert_stored(self, text: str) -> None:
        for machine in first, second:
            self.ok(machine, "detach", 99)
        copy = self.exported()
        system.run("e2fsck", "-fn", copy)
        self.assertEqual(system.run("debugfs", "-R", "cat data/rows", copy), text)


class Ownership(Case):
    def test_a_handover_keeps_unsynced_data_and_fences_nobody(self) -> None:
        fenced, rows = ceph.blocklist(), self.new_rows(first, 1)
        with rows.open("a") as unsynced:
            unsynced.write("b")
            for verb in "check", "create", "attach":
                self.ok(first, verb, 1)
        (rows.parent / "link").symlink_to(ceph.conf)
        self.ok(first, "detach", 1)
        data, flags = self.ok(second, "attach", 2), os.ST_NOSUID | os.ST_NODEV
        self.assertEqual((data / "rows").stat().st_uid, pwd.getpwnam("daemon").pw_uid)
        self.assertEqual(ceph.conf.stat().st_uid, 0)
        self.assertEqual(os.statvfs(data).f_flag & flags, flags)
        self.assertEqual(ceph.blocklist(), fenced)
        self.assert_stored("ab")

    def test_a_private_copy_of_the_mount_does_not_keep_the_disk(self) -> None:
        self.new_rows(first, 1)
        holder = self.enterContext(subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", "echo; read -r _"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout
        holder.stdout.readline()
        self.ok(first, "detach", 1)
        self.assertNotIn(self.disk, Path(f"/proc/{holder.pid}/mounts").read_text())
        self.assert_stored("a")

    def test_a_busy_owner_is_fenced_and_loses_no_synced_row(self) -> None:
        def write(rows: Path) -> None:
            for _ in range(ROWS_MAX):
                append(rows, "a")
                synced.append("a")

        synced: list[str] = ["a"]
        rows = self.new_rows(first, 1)
        for epoch, (old, new) in enumerate([(first, second), (second, first)] * 3, 2):
            before, writer = len(synced), threads.submit(write, rows)
            wait_for("new rows", lambda: len(synced) > before)
            rows = self.ok(new, "attach", epoch) / "rows"
            self.assertIsInstance(self.await_fenced(old, writer), OSError)
            self.assertIn(len(rows.read_text()) - len(synced), (0, 1))
            synced[:] = rows.read_text()
        self.assert_stored("".join(synced))

    def test_the_fence_of_an_idle_owner_lasts_and_spares_its_other_disks(self) -> None:
        other = secrets.token_hex(8)
        self.ok(first, "create", ID=other)
        self.addCleanup(self.ok, first, "detach", 1, ID=other)
        spared, rows = self.ok(first, "attach", 1, ID=other), self.new_rows(first, 1)
        self.ok(second, "attach", 2)
        self.assert_fenced(rows)
        append(spared / "rows", "a")
        self.assertGreater(int(min(ceph.blocklist().values())[:4]), time.gmtime().tm_year + 10)
        self.assert_stored("a")

    def test_old_epochs_change_nothing(self) -> None:
        rows = self.new_rows(second, 5)
        for machine in first, second:
            for verb in "attach", "delete":
                self.refuses("newer owner: its epoch is 5", machine, verb, 4)
            self.refuses("only the owner", machine, "resize", 4, SIZE_GB=2)
            self.ok(machine, "detach", 4)
        append(rows, "b")
        self.assert_stored("ab")

    def test_an_attempt_that_continues_after_the_next_takeover_does_no_harm(self) -> None:
        self.new_rows(second, 1)
        for epoch, program in (2, "rbd-fuse"), (4, "losetup"), (6, "e2fsck"), (8, "mount"):
            with self.delayed("attach", epoch, before=program):
                self.refuses("still running", first, "detach", epoch)
                rows = self.ok(second, "attach", epoch + 1) / "rows"
            append(rows, "b")
        self.assert_stored("abbbb")

    def test_an_attempt_that_stalls_before_its_fence_leaves_it_to_the_next_one(self) -> None:
        stale, late = self.new_rows(first, 1), self.attempt(2)
        clients = late.raise_epoch("ready")
        rows = self.ok(second, "attach", 3) / "rows"
        self.assert_fenced(stale)
        late.fence(clients)
        self.assertRaisesRegex(system.Refusal, "newer owner", late.confirm, "ready", [])
        append(rows, "b")
        self.assert_stored("ab")

    def test_a_label_that_changes_meanwhile_is_read_again(self) -> None:
        def change(label: Any) -> None:
            if not epochs:
                self.attempt(7).raise_epoch("ready")
            epochs.append(label.epoch)

        epochs: list[int] = []
        self.ok(first, "create")
        self.attempt(1).update(change)
        self.assertEqual(epochs, [0, 7])

    def test_a_late_creation_formats_no_data(self) -> None:
        with self.delayed("create", 0, before="mkfs.ext4"):
            self.refuses("no file system yet", second, "attach", 1)
            self.new_rows(second, 1)
            self.ok(second, "detach", 1)
        self.assert_stored("a")

    def test_nothing_is_mounted_without_the_fence(self) -> None:
        ceph.add_user("client.weak", "allow r", "profile rbd pool=jsl")
        rows, weak = self.new_rows(first, 1), Machine(ceph, "weak", ceph_user="weak")
        self.addCleanup(weak.stop)
        self.refuses("has not fenced", weak, "attach", 2)
        self.assertNotIn(str(weak.dir), Path("/proc/mounts").read_text())
        append(rows, "b")
        self.assert_stored("ab")


class Changes(Case):
    def test_a_mounted_disk_grows(self) -> None:
        capabilities = Path("/proc/self/status").read_text().split("CapEff:")[1].split()[0]
        if not int(capabilities, 16) & CAP_SYS_RESOURCE:
            print("SKIPPED: growing a mounted ext4 needs CAP_SYS_RESOURCE")
            self.skipTest("see above")
        rows = self.new_rows(first, 1)
        for _ in range(2):
            self.ok(first, "resize", 1, SIZE_GB=2)
        self.assertGreater(os.statvfs(rows).f_bavail * os.statvfs(rows).f_frsize, 1800 << 20)
        self.refuses("cannot shrink", first, "resize", 1)
        self.assert_stored("a")

    def test_a_deleted_disk_does_not_return(self) -> None:
        self.new_rows(first, 1)
        for _ in range(2):
            self.ok(second, "delete", 2)
        for verb in "create", "attach":
            self.refuses("has been deleted", first, verb, 3)
        self.assertNotIn(self.disk, ceph.run("rbd", "ls", "jsl"))


class BadInput(Case):
    def test_each_mistake_is_named(self) -> None:
        for text, variables in (("is not allowed", {"OPTION_POOL": "--conf=x; true"}),
                                ("Ceph has no pool absent", {"OPTION_POOL": "absent"}),
                                ("may not use the pool other", {"OPTION_POOL": "other"}),
                                ("no option 'keyring'", {"OPTION_KEYRING": "x"}),
                                ("16 hexadecimal digits", {"ID": "../0123456789abc"}),
                                ("from 1 to 65536", {"SIZE_GB": "-1"}),
                                ("too long", {"NAME": "x" * 20000})):
            self.refuses(text, first, "create", 0, **variables)
        self.refuses("no verb 'format'", first, "format")
        self.refuses("does not exist", first, "attach", 1)
        keyless = Machine(ceph, "keyless", ceph_user="ann")
        self.refuses("the key of client.ann", keyless, "check")
        keyless.stop()
        self.refuses("cannot reach the service", keyless, "check")
        self.assertNotIn(self.disk, ceph.run("rados", "-p", "jsl", "ls"))

    def test_a_crash_of_rbd_fuse_is_named(self) -> None:
        program = first.bin / "rbd-fuse"
        program.write_text('#!/bin/sh\nrm "$0"\nulimit -c 0\nkill -SEGV $$\n')
        program.chmod(0o755)
        self.refuses("rbd-fuse has crashed.* RBD driver", first, "create")
        self.new_rows(first, 1)

    def test_an_image_of_someone_else_stays(self) -> None:
        ceph.run("rbd", "create", "--size", "8M", self.spec)
        for verb in "check", "create", "attach", "delete":
            self.refuses("was not created by jsl", first, verb, 1)
        self.assertEqual(self.exported().read_bytes().strip(b"\0"), b"")

    def test_a_foreign_or_missing_file_system_is_neither_formatted_nor_mounted(self) -> None:
        def replace_image() -> None:
            ceph.run("rbd", "rm", "--no-progress", self.spec)
            ceph.run("rbd", "import", "--no-progress", foreign, self.spec)

        foreign: Path = ceph.dir / "foreign"
        foreign.write_bytes(bytes(8 << 20))
        self.ok(first, "create")
        replace_image()
        self.ok(first, "create")
        self.refuses("cannot be read", first, "attach", 1)
        system.run("mkfs.ext4", foreign)
        replace_image()
        self.refuses("foreign file system", first, "attach", 2)
        self.attempt(2).update(lambda label: setattr(label, "state", "creating"))
        self.refuses("foreign file system", first, "create", 2)
        self.assertTrue(self.exported().read_bytes() == foreign.read_bytes())

    def test_a_full_pool_is_named(self) -> None:
        def set_full(is_full: bool) -> None:
            for limit in "nearfull", "backfillfull", "full":
                ceph.admin(f"osd set-{limit}-ratio {0.0001 if is_full else 0.95}")
            wait_for("the pool's flag",
                     lambda: (",full" in ceph.admin("osd pool ls detail")) == is_full)

        self.addCleanup(set_full, False)
        set_full(True)
        self.refuses("the pool jsl is full", first, "create")


isolate()
enter_network_namespace()
with contextlib.ExitStack() as stack:
    ceph = Ceph(Path(os.environ["TMPDIR"]))
    stack.callback(ceph.stop)
    ceph.start()
    first, second = Machine(ceph, "first"), Machine(ceph, "second", user="daemon")
    stack.callback(first.stop)
    stack.callback(second.stop)
    unittest.main(verbosity=2)
