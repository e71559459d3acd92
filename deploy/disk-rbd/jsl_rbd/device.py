# SPDX-License-Identifier: BSD-2-Clause
"""Maps an image to a block device, through a new Ceph client that no other image shares."""

import contextlib
import errno
import os
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Iterator, NamedTuple

from .image import CLIENT_TIMERS, Image
from .request import Request
from .system import Refusal, remove_mount_point, run, source_of

KERNEL_DEVICES = Path("/sys/bus/rbd/devices")
# The client serves one image, asks for news about a silent server each second, and does not wait
# for udev.
KERNEL_OPTIONS = "noshare,osdkeepalive=1,noudev"
POLL_S = 0.003
UMOUNT_FAILED = 32
FUSE_WRITE_KB = "128"  # FUSE would split a larger write, which could then succeed in part


class Device(NamedTuple):
    path: str
    address: str  # of its client


def credentials(request: Request) -> list[str]:
    return ["--conf", request.config.ceph_conf, "--id", request.config.ceph_user]


class KernelMapper:
    def __init__(self, request: Request) -> None:
        self.request, self.spec = request, f"{request.pool}/{request.image}"

    def check(self) -> None:
        pass

    @contextlib.contextmanager
    def map(self, image: Image) -> Iterator[Device]:
        """The kernel tries one monitor at a time, and would wait 3 s for a dead one."""
        monitors = image.live_monitors()
        path = run("rbd", "map", *credentials(self.request), "--options", KERNEL_OPTIONS,
                   *([f"--mon-host={monitors}"] if monitors else []), self.spec)
        entry = KERNEL_DEVICES / path.removeprefix("/dev/rbd")
        yield Device(path, (entry / "client_addr").read_text().strip())

    def unmap(self) -> None:
        for entry in KERNEL_DEVICES.iterdir():
            with contextlib.suppress(FileNotFoundError):  # another disk is being unmapped
                spec = "/".join((entry / name).read_text().strip() for name in ("pool", "name"))
                if spec == self.spec:
                    self.remove(entry.name)

    def remove(self, number: str) -> None:
        """udev may have the device open for a moment."""
        control = max(KERNEL_DEVICES.parent.glob("remove*"))  # remove_single_major, if it exists
        end = time.monotonic() + self.request.config.timeout_s
        while True:
            try:
                control.write_text(number)
                return
            except OSError as error:
                if error.errno != errno.EBUSY:
                    raise
                if time.monotonic() > end:
                    raise Refusal(f"/dev/rbd{number} is still in use") from None
            time.sleep(POLL_S)

    def grow(self) -> None:
        run("rbd", "resize", *credentials(self.request), "--no-progress",
            f"--size={self.request.size_bytes}B", self.spec)

    def refresh(self, path: str) -> None:
        (KERNEL_DEVICES / path.removeprefix("/dev/rbd") / "refresh").write_text("1")


class FuseMapper:
    """rbd-fuse shows the image as a file, which becomes a loop device."""

    def __init__(self, request: Request) -> None:
        self.request, self.mount_point = request, request.directory / "fuse"
        self.file = self.mount_point / request.image

    def check(self) -> None:
        if not shutil.which("rbd-fuse"):
            raise Refusal("the kernel has no RBD driver; use Debian's kernel, or install rbd-fuse")

    def start(self) -> None:
        """rbd-fuse ignores a failed flush, and takes a failed read for the end of the file.

        It must therefore have neither a cache nor a timeout.
        """
        log = self.request.directory / "fuse.log"
        self.mount_point.mkdir(exist_ok=True)
        with log.open("w") as output:
            fuse = subprocess.Popen(
                ["rbd-fuse", *credentials(self.request), "--rbd-cache=false",
                 "--rados-osd-op-timeout=0", "-f",
                 *(f"--{name}={value}" for name, value in CLIENT_TIMERS.items()),
                 "-p", self.request.pool, "-r", self.request.image, self.mount_point],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
        end = time.monotonic() + self.request.config.timeout_s
        while source_of(self.mount_point) is None:
            if fuse.poll() == -signal.SIGSEGV:
                raise Refusal("rbd-fuse has crashed, which is a known defect in Debian 13; use a "
                              f"kernel with the RBD driver, such as Debian's, or see {log}")
            if fuse.returncode is not None or time.monotonic() > end:
                fuse.kill()
                raise Refusal(f"rbd-fuse has not started; see {log}")
            time.sleep(POLL_S)

    @contextlib.contextmanager
    def map(self, image: Image) -> Iterator[Device]:
        earlier = image.local_clients()
        self.start()
        path = run("losetup", "--find", "--show", self.file)
        with open(path, "rb"):
            run("losetup", "--detach", path)  # takes effect when its last user has gone
            Path(f"/sys/block/{Path(path).name}/queue/max_sectors_kb").write_text(FUSE_WRITE_KB)
            clients = image.local_clients() - earlier
            if len(clients) != 1:
                raise Refusal(f"{image} has {len(clients)} new clients on this machine; try again")
            yield Device(path, clients.pop())

    def abort(self) -> None:
        """Fails all I/O at once, even if the mount is busy and so stays."""
        run("umount", "--force", "--no-canonicalize", self.mount_point, accepted=(0, UMOUNT_FAILED))

    def unmap(self) -> None:
        """The kernel releases the file of a loop device a moment after its last use."""
        end = time.monotonic() + self.request.config.timeout_s
        while source_of(self.mount_point) is not None:
            run("umount", "--no-canonicalize", self.mount_point,
                accepted=(0, UMOUNT_FAILED) if time.monotonic() < end else (0,))
            time.sleep(POLL_S)
        remove_mount_point(self.mount_point)

    def grow(self) -> None:
        os.truncate(self.file, self.request.size_bytes)

    def refresh(self, path: str) -> None:
        run("losetup", "--set-capacity", path)


def mapper(request: Request) -> KernelMapper | FuseMapper:
    if not KERNEL_DEVICES.exists():
        with contextlib.suppress(OSError, Refusal):
            run("modprobe", "rbd")
    fuse = FuseMapper(request)
    if KERNEL_DEVICES.exists() and source_of(fuse.mount_point) is None:
        return KernelMapper(request)
    return fuse
