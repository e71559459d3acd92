# SPDX-License-Identifier: BSD-2-Clause
"""The verbs of the driver. Each can be repeated, and can be interrupted or delayed at any step."""

import contextlib
import fcntl
import os
import pwd
import uuid
from typing import Iterator

from .device import Device, FuseMapper, mapper
from .image import STATES, Image, Label, Session
from .request import Request
from .system import Refusal, remove_mount_point, run, source_of

# With _netdev, systemd unmounts what is left at a shutdown before it stops Ceph and the network.
MOUNT_OPTIONS = "nosuid,nodev,errors=remount-ro,_netdev"
EXT4_UUID_OFFSET = 1024 + 0x68
BLKID_FOUND_NOTHING = 2
E2FSCK_CORRECTED = 1


class Disk:
    def __init__(self, request: Request) -> None:
        self.request, self.mount_point = request, request.directory / "mount"
        self.data = self.mount_point / "data"  # the user cannot replace it with a link
        self.note = request.directory / "attachment"  # "EPOCH ADDRESS" of its client
        self.session = Session(request)

    # ---- steps

    def attachment(self) -> tuple[int, str]:
        words = self.note.read_text().split() if self.note.exists() else []
        return (int(words[0]), words[1]) if words else (0, "")

    def is_attached(self, label: Label) -> bool:
        epoch, address = self.attachment()
        return (label.epoch == epoch == self.request.epoch and address in label.clients
                and source_of(self.mount_point) is not None)

    def abort_fenced_client(self) -> None:
        """A fenced rbd-fuse can hold its I/O instead of failing it, which blocks its users."""
        before, fuse = self.attachment(), FuseMapper(self.request)
        if not before[1] or source_of(fuse.mount_point) is None:
            return
        with contextlib.suppress(Refusal), self.session.image() as image:
            if before[1] not in image.label().clients and self.attachment() == before:
                fuse.abort()

    def release(self) -> str:
        """Returns the address of the client, which has then disconnected."""
        _, address = self.attachment()
        if source_of(self.mount_point) is not None:
            run("umount", "--no-canonicalize", self.mount_point)
        remove_mount_point(self.mount_point)
        mapper(self.request).unmap()
        self.note.unlink(missing_ok=True)
        return address

    @contextlib.contextmanager
    def sole_access(self, image: Image, state: str) -> Iterator[Device]:
        """O5. A client that connects after the fence makes each server learn of that fence."""
        self.release()
        image.fence(image.raise_epoch(state))
        try:
            with mapper(self.request).map(image) as device:
                image.confirm(state, [device.address])
                self.note.write_text(f"{self.request.epoch} {device.address}")
                yield device
        except Exception:
            with contextlib.suppress(Refusal):
                self.release()
            raise

    def has_file_system(self, image: Image, device: Device) -> bool:
        """blkid reads many places, each with a round trip to Ceph, so it comes second."""
        own = uuid.UUID(self.request.file_system_uuid).bytes
        with open(device.path, "rb") as content:
            if os.pread(content.fileno(), len(own), EXT4_UUID_OFFSET) == own:
                return True
        found = run("blkid", "--probe", "--output", "export", device.path,
                    accepted=(0, BLKID_FOUND_NOTHING)).splitlines()
        if found and not {"TYPE=ext4", f"UUID={self.request.file_system_uuid}"} <= set(found):
            raise Refusal(f"{image} has a foreign file system, and stays as it is")
        return bool(found)

    def give_to_user(self) -> None:
        """The user has other IDs on each machine. chown changes the top directory last."""
        try:
            user = pwd.getpwnam(self.request.config.user)
        except KeyError:
            raise Refusal(f"this machine has no user {self.request.config.user}") from None
        top = os.lstat(self.data)
        if (top.st_uid, top.st_gid) != (user.pw_uid, user.pw_gid):
            self.mount_point.chmod(0o700)
            run("chown", "-R", "-P", f"+{user.pw_uid}:+{user.pw_gid}", self.data)
        self.mount_point.chmod(0o755)

    def format(self, device: Device) -> None:
        """A new image reads as zeros, so the kernel need not clear 1/64 of it after the mount."""
        template = self.request.directory / "template"
        (template / self.data.name).mkdir(0o700, parents=True, exist_ok=True)
        run("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "nodiscard,assume_storage_prezeroed=1",
            "-U", self.request.file_system_uuid, "-d", template, device.path)

    def mount(self, image: Image, device: Device) -> None:
        if not self.has_file_system(image, device):
            raise Refusal(f"the file system of {image} cannot be read; check Ceph, and that image")
        run("e2fsck", "-p", device.path, accepted=(0, E2FSCK_CORRECTED))
        self.mount_point.mkdir(exist_ok=True)
        run("mount", "-t", "ext4", "-o", MOUNT_OPTIONS, device.path, self.mount_point)

    # ---- verbs

    def check(self) -> None:
        mapper(self.request).check()
        with self.session.image() as image:
            image.find_label()

    def create(self) -> None:
        """It is fenced like an owner, so a late attempt cannot format a disk that is in use."""
        with self.session.image() as image:
            if image.find_label() is None:
                image.swap(Label(), None)
            state = image.label().state
            if state == "deleted":
                raise Refusal(f"{image} {STATES[state]}")
            if state == "ready":
                return
            image.allocate()
            with self.sole_access(image, "creating") as device:
                self.has_file_system(image, device)  # refuses a foreign one
                self.format(device)
            self.release()
            image.confirm("ready", [])

    def attach(self) -> None:
        with self.session.image() as image:
            label = image.label()
            image.check_epoch(label)  # before the release of a newer attachment on this machine
            if not self.is_attached(label):
                with self.sole_access(image, "ready") as device:
                    self.mount(image, device)
        self.give_to_user()

    def detach(self) -> None:
        if self.attachment()[0] <= self.request.epoch and (address := self.release()):
            with contextlib.suppress(Refusal), self.session.image() as image:
                image.forget(address)

    def resize(self) -> None:
        with self.session.image() as image:
            path, size_bytes = source_of(self.mount_point), image.size_bytes()
            if path is None or not self.is_attached(image.label()):
                raise Refusal(f"only the owner of {image} can resize it")
            if size_bytes > self.request.size_bytes:
                raise Refusal(f"{image} has {size_bytes >> 30} GB, and cannot shrink")
            if size_bytes < self.request.size_bytes:
                mapper(self.request).grow()
            mapper(self.request).refresh(path)
            run("resize2fs", path)

    def delete(self) -> None:
        """The label stays, so that a late attempt cannot bring the image back."""
        with self.session.image() as image:
            if image.find_label() is None:
                return
            clients = image.raise_epoch(*STATES)
            self.release()
            image.fence(clients)
            image.confirm("deleted", [])
            image.remove()


VERBS = {"check": Disk.check, "create": Disk.create, "attach": Disk.attach,
         "detach": Disk.detach, "resize": Disk.resize, "delete": Disk.delete}


def carry_out(request: Request) -> str:
    """A verb does not wait for a stalled one, because such processes would pile up."""
    if request.verb not in VERBS:
        raise Refusal(f"there is no verb {request.verb!a:.80}; the verbs are: {', '.join(VERBS)}")
    disk = Disk(request)
    request.directory.mkdir(parents=True, exist_ok=True)
    disk.abort_fenced_client()
    with (contextlib.closing(disk.session),
          open(os.open(request.directory / "lock", os.O_CREAT, 0o600)) as lock):
        try:
            if request.verb != "check":
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal("an earlier request for this disk is still running on this machine; "
                          "check: ceph status") from None
        VERBS[request.verb](disk)
    return str(disk.data) if request.verb == "attach" else ""
