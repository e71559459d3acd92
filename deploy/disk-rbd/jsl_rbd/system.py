# SPDX-License-Identifier: BSD-2-Clause
"""Runs the programs of the system, and reads its table of mounts."""

import contextlib
import subprocess
from pathlib import Path


class Refusal(Exception):
    """Its text is the reason that the operator sees."""


def run(*command: str | Path, accepted: tuple[int, ...] = (0,)) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, errors="replace")
    if done.returncode not in accepted:
        cause = " ".join((done.stderr or done.stdout).split())[-300:]
        raise Refusal(f"{command[0]} has failed with the exit code {done.returncode}: {cause}")
    return done.stdout.strip()


def source_of(mount_point: Path) -> str | None:
    """Unlike stat(), this works while the file system is stalled or broken."""
    for line in Path("/proc/self/mounts").read_text(errors="replace").split("\n"):
        words = line.split(" ")
        if words[1:2] == [str(mount_point)]:
            return words[0]
    return None


def remove_mount_point(mount_point: Path) -> None:
    """This also ends the copies of the mount in namespaces that umount has not reached."""
    with contextlib.suppress(FileNotFoundError):
        mount_point.rmdir()
