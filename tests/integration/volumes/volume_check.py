#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
"""`jsl-peer --check` says whether volumes work, and why not, and leaves nothing behind."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from fixture import BIN
from fixture.environment import require_sandbox


class Check(unittest.TestCase):
    def setUp(self) -> None:
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        self.dir.chmod(0o755)

    def check(self, settings: str, pattern: str, status: int = 0) -> None:
        conf = self.dir / "jsl.conf"
        conf.write_text(f'peer 1 {{ address = "127.0.0.1:8010" }}\nvolumes {{ {settings} }}\n')
        before = sorted(self.dir.rglob("*"))
        run = subprocess.run([BIN / "jsl-peer", "--check", "--config", conf, "--data-dir",
                              self.dir / "state/jsl"], text=True, stdout=subprocess.PIPE)
        self.assertRegex(run.stdout, f"(?m)^{pattern}")
        self.assertEqual(run.returncode, status)
        self.assertEqual(before, sorted(self.dir.rglob("*")))

    def test_before_the_first_start(self) -> None:
        self.check("", f"ok +volumes .* in {self.dir}$")

    def test_an_existing_directory(self) -> None:
        (self.dir / "state/jsl/volumes").mkdir(parents=True)
        self.check("", "ok +volumes .*/state/jsl/volumes$")

    def test_a_missing_parent(self) -> None:
        self.check(f'dir = "{self.dir}/disk/volumes"', "absent +volumes .*/disk .* No such file")

    def test_tmpfs(self) -> None:
        self.check('dir = "/dev/shm/volumes"', "absent +volumes +/dev/shm .* tmpfs")

    def test_disabled(self) -> None:
        self.check("enabled = no", "absent +volumes .* enabled = no")

    def test_a_repository_that_deletes_nothing_fails_the_first_check(self) -> None:
        restic, password = self.dir / "restic", self.dir / "password"
        password.write_text("sesame")
        restic.write_text("""#!/bin/sh
            case $* in
            *backup*) echo '{"message_type": "summary", "snapshot_id": "12345678"}' ;;
            *snapshots*) echo '[{"id": "12345678"}]' ;;
            esac""")
        restic.chmod(0o755)
        self.check(f'repository = "fake:" restic = "{restic}" password-file = "{password}"',
                   "absent +snapshots .* refused to delete.*\n.* cannot use the configured", 1)


require_sandbox()
unittest.main()
