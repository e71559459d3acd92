# SPDX-License-Identifier: BSD-2-Clause
"""A directory that stands for the remote location of a grown cluster, and the backups in it."""

import json
import os
import secrets
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any

from fixture import BIN, SOURCE
from grown import Machine

from cheap_repository import write_repository  # grown has put its directory into the path


class RemoteLocation:
    def __init__(self, parent: Path) -> None:
        self.dir, self.password_file = parent / "remote", parent / "password"
        self.password, self.series = secrets.token_hex(16), secrets.token_hex(8)
        self.password_file.write_text(f"{self.password}\n")
        write_repository(parent / "empty", self.password)
        self.erase()

    def erase(self) -> None:
        shutil.rmtree(self.dir / "cluster", ignore_errors=True)
        shutil.copytree(self.dir.with_name("empty"), self.dir / "cluster")

    def settings(self) -> str:
        return f'volumes {{ repository = "{self.dir}"  password-file = "{self.password_file}" }}'

    def enable(self, machine: Machine) -> None:
        (machine.etc / "shared").mkdir()
        (machine.etc / "shared/backup-series").write_text(f"{self.series}\n")

    def back_up(self, machine: Machine, by_timer: bool = False,
                program: Path = SOURCE / "deploy/setup/remote_backup.sh"
                ) -> subprocess.CompletedProcess[str]:
        """Does what the service does on that machine."""
        if not (machine.dir / "jsl").exists():
            (machine.dir / "jsl").symlink_to(machine.etc)
            (machine.dir / "default").mkdir()
            for node in machine.peer, machine.gateway:
                (machine.dir / f"default/jsl-{node.kind}").write_text(
                    f'JSL_{node.kind.upper()}_ARGS="--id {node.id}"\n')
        return subprocess.run(
            [program, machine.dir], text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env=os.environ | {"PATH": f"{BIN}:{os.environ['PATH']}",
                              "STATE_DIRECTORY": str(machine.dir / "state"),
                              "TRIGGER_UNIT": "jsl-remote-backup.timer" if by_timer else ""})

    def restic(self, *arguments: str | Path) -> str:
        return subprocess.check_output(["restic", "--no-cache", "-r", self.dir / "cluster", "-p",
                                        self.password_file, *arguments], text=True)

    def snapshots(self) -> list[Any]:
        return list(json.loads(self.restic("snapshots", "--no-lock", "--json")))

    def add_backup(self, series: str, age_s: int) -> None:
        """It claims to have a function, but has only a tag."""
        made = int(time.time()) - age_s
        self.restic("backup", "--host", f"jsl-{series}", "--tag", f"jsl:{made}:{series}:0:1:0",
                    "--time", time.strftime("%F %T", time.localtime(made)), self.password_file)

    def age(self, seconds: int) -> None:
        """Leaves only the newest backup, and makes it older."""
        *older, newest = self.snapshots()
        prefix, made, rest = newest["tags"][0].split(":", 2)
        if older:
            self.restic("forget", *(snapshot["id"] for snapshot in older))
        self.restic("tag", "--set", f"{prefix}:{int(made) - seconds}:{rest}", newest["id"])
