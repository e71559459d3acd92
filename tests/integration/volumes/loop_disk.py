# SPDX-License-Identifier: BSD-2-Clause
"""A file system in a file, whose power a test can cut."""

import fcntl
import os
import shutil
import struct
import subprocess
import sys
from pathlib import Path

from fixture import Cluster, same, skip, wait_for

FS_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587d, 2
INSIDE = "JSL_TEST_MOUNT_NAMESPACE"


def restart_in_mount_namespace() -> None:
    """However the test ends, its mounts and their loop devices disappear with its processes."""
    if os.environ.pop(INSIDE, None):
        return
    if (os.getuid() != 0 or not os.access("/dev/loop-control", os.W_OK)
            or not shutil.which("mkfs.ext4") or subprocess.call(["unshare", "--mount", "true"])):
        skip("mounting a file system needs root, loop devices and mkfs.ext4")
    os.execvpe("unshare", ["unshare", "--mount", sys.executable, "-u", *sys.argv],
               os.environ | {INSIDE: "yes"})


def compile_archive(source: Path, directory: Path) -> Path:
    """With a source file, the peer would start a compiler after each power cut."""
    subprocess.check_call(["javac", "-d", directory, source])
    return Path(shutil.make_archive(str(directory), "zip", directory))


class LoopDisk:
    def __init__(self, directory: Path, size: str, kind: str = "ext4") -> None:
        self.directory, self.image = directory, directory.with_suffix(f".{kind}")
        directory.mkdir()
        subprocess.check_call(["truncate", "--size", size, self.image])
        subprocess.check_call([f"mkfs.{kind}", "-q", self.image], stdout=subprocess.DEVNULL)

    def devices(self) -> list[str]:
        command = ["losetup", "--noheadings", "--output", "NAME", "--associated", str(self.image)]
        return subprocess.check_output(command, text=True).split()

    def mount(self) -> None:
        subprocess.check_call(["mount", "-o", "loop", self.image, self.directory])

    def unmount(self) -> None:
        """A dying sandbox keeps the file system alive, so this also waits for the loop device."""
        subprocess.check_call(["umount", "--lazy", self.directory])
        wait_for(f"the loop device of {self.image} to be free", lambda: not self.devices())

    def cut_power(self) -> None:
        """Everything that was not synced is lost, and each later write fails."""
        directory = os.open(self.directory, os.O_RDONLY)
        try:
            # Without the mount, this would shut down a file system of the machine.
            same(f"the device of {self.directory}",
                 [os.stat(device).st_rdev for device in self.devices()],
                 [os.fstat(directory).st_dev])
            fcntl.ioctl(directory, FS_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        finally:
            os.close(directory)

    def cut_power_of(self, cluster: Cluster) -> None:
        """Also ends the nodes, and mounts the disk again."""
        for node in cluster.nodes:
            node.check_alive()
        self.cut_power()
        for node in cluster.nodes:  # a node may already have exited without its disk
            node.should_run = False
            node.process.end()
        self.unmount()
        self.mount()
