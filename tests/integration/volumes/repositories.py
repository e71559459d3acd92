# SPDX-License-Identifier: BSD-2-Clause
"""Repositories for snapshots, and a restic whose commands a test can delay or spoil.

JSL_TEST_RESTIC names another restic than the one in PATH, such as that of another Debian release.
"""

import contextlib
import hashlib
import os
import secrets
import shutil
import subprocess
from pathlib import Path
from typing import Iterator

from cheap_repository import write_repository
from fixture import Cluster, Node, read_proc, skip, wait_for, with_descendants

RESTIC = os.environ.get("JSL_TEST_RESTIC") or shutil.which("restic") or skip("restic is missing")
# It runs in the sandbox, whose home directory is the credentials-dir. A local repository with the
# usual password begins as a copy of one that opens quickly.
WRAPPER = """#!/bin/sh
for word; do
    while [ -e "$HOME/hold-$word" ]; do sleep 0.05; done
    [ ! -e "$HOME/before-$word" ] || . "$HOME/before-$word"
done
case "$RESTIC_REPOSITORY $* " in
/*" init "*)
    empty=$HOME/empty-$(tr -d '\\n' <"$RESTIC_PASSWORD_FILE" | sha256sum | cut -c -64)
    [ ! -d "$empty" ] || exec cp -R "$empty/." "$RESTIC_REPOSITORY"
esac
exec "$HOME/restic" "$@"
"""


class Repository:
    """A directory that all peers of the cluster share, unless `location` is changed."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.home = cluster, cluster.dir / "restic-home"
        self.dir = cluster.dir / "repository"
        self.location = str(self.dir)
        for directory in self.home, self.dir:
            directory.mkdir()
            directory.chmod(0o755)
        shutil.copy(RESTIC, self.home / "restic")
        (self.home / "wrapper").write_text(WRAPPER)
        (self.home / "wrapper").chmod(0o755)
        self.password = secrets.token_hex(16)
        write_repository(self.home / f"empty-{hashlib.sha256(self.password.encode()).hexdigest()}",
                         self.password)
        self.password_file = cluster.write_secret("snapshot-password", self.password)
        self.environment_file = cluster.write_secret("snapshot-environment")

    def settings(self, more: str = "") -> str:
        return f"""volumes {{ repository = "{self.location}" restic = "{self.home}/wrapper"
            password-file = "{self.password_file}" environment-file = "{self.environment_file}"
            credentials-dir = "{self.home}" {more} }}"""

    @contextlib.contextmanager
    def held(self, command: str) -> Iterator[None]:
        """Such commands wait until the end of the block."""
        (self.home / f"hold-{command}").touch()
        try:
            yield
        finally:
            (self.home / f"hold-{command}").unlink()

    @contextlib.contextmanager
    def spoiled(self, command: str, script: str) -> Iterator[None]:
        """The wrapper runs this script before such commands."""
        (self.home / f"before-{command}").write_text(script)
        try:
            yield
        finally:
            (self.home / f"before-{command}").unlink()

    def restic(self, volume_id: str, *arguments: str | Path) -> str:
        return plain_restic(f"{self.location}/{volume_id}", self.password_file, *arguments)


def plain_restic(location: str | Path, password_file: Path, *arguments: str | Path,
                 **environment: str) -> str:
    """Takes no lock, because that would leave a file of another user in the repository."""
    command = [RESTIC, "--repo", location, "--password-file", password_file, "--no-cache",
               "--no-lock", *arguments]
    return subprocess.check_output(command, text=True, env={"PATH": os.defpath, **environment})


def command_lines(node: Node) -> dict[int, list[str]]:
    """Of the node and of all processes that it has started."""
    return {pid: read_proc(f"/proc/{pid}/cmdline").split("\0")
            for pid in with_descendants([node.process.pid])}


def await_restic(node: Node, command: str) -> int:
    """Waits until the node runs this command of restic, and returns its process."""
    return wait_for(f"restic {command} on {node.name}",
                    lambda: [pid for pid, words in command_lines(node).items()
                             if command in words
                             and any(word.endswith("restic") for word in words[:2])])[0]
