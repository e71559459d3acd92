# SPDX-License-Identifier: BSD-2-Clause
"""An image in Ceph, and the label that says who may write to it (O5).

The label is an object beside the image, which changes only by compare-and-swap. A client writes
only after the label lists it, and stays listed until it is fenced or has disconnected.
"""

import contextlib
import dataclasses
import errno
import json
import secrets
from typing import Any, Callable, Iterator

import rados  # type: ignore
import rbd  # type: ignore

from .request import Request
from .system import Refusal

FENCE_S = 20 * 365 * 86400.0  # Ceph's default is an hour, and a frozen machine may return later
FULL_TRY = 64  # a flag of librados: fail on a full pool instead of waiting
# With Ceph's defaults, a client can wait 10 s for the news that a server is down, and 30 s for a
# monitor that has died.
CLIENT_TIMERS = {"objecter_timeout": "0.5", "objecter_tick_interval": "0.5",
                 "mon_client_hunt_interval": "1", "mon_client_ping_interval": "1",
                 "mon_client_ping_timeout": "3"}
LABEL_MAX_BYTES = 65536
SWAPS_MAX = 20
STATES = {"creating": "has no file system yet; create the disk again",
          "ready": "has just been created by another worker; try again",
          "deleted": "has been deleted"}


@dataclasses.dataclass
class Label:
    state: str = "creating"
    epoch: int = 0
    attempt: str = ""  # tells two attempts of the same epoch apart
    clients: list[str] = dataclasses.field(default_factory=list)


class Image:
    def __init__(self, request: Request, cluster: Any, pool: Any) -> None:
        self.request, self.cluster, self.pool = request, cluster, pool
        self.name, self.label_name = request.image, f"{request.image}.label"
        self.attempt = secrets.token_hex(16)

    def __str__(self) -> str:
        return f"the image {self.request.pool}/{self.name}"

    # ---- the label

    def find_label(self) -> Label | None:
        try:
            return Label(**json.loads(self.pool.read(self.label_name, LABEL_MAX_BYTES)))
        except rados.ObjectNotFound:
            if self.exists():
                raise Refusal(f"{self} was not created by jsl, and stays as it is") from None
            return None
        except (TypeError, ValueError):
            raise Refusal(f"the object {self.label_name} beside {self} is damaged") from None

    def label(self) -> Label:
        if label := self.find_label():
            return label
        raise Refusal(f"{self} does not exist; check the pool and {self.request.config.ceph_conf}")

    def swap(self, label: Label, version: int | None) -> bool:
        """Fails unless the object has that version. None stands for a missing object."""
        with rados.WriteOpCtx() as operation:
            if version is None:
                operation.new(rados.LIBRADOS_CREATE_EXCLUSIVE)
            else:
                operation.assert_version(version)
            operation.write_full(json.dumps(dataclasses.asdict(label)).encode())
            try:
                self.pool.operate_write_op(operation, self.label_name, flags=FULL_TRY)
            except rados.OSError as error:
                if error.errno in (errno.EEXIST, errno.EOVERFLOW, errno.ERANGE):
                    return False
                raise
        return True

    def update(self, change: Callable[[Label], None]) -> Label:
        for _ in range(SWAPS_MAX):
            label, version = self.label(), self.pool.get_last_version()
            change(label)
            if self.swap(label, version):
                return label
        raise Refusal(f"other workers keep changing {self}; try again")

    def check_epoch(self, label: Label) -> None:
        if label.epoch > self.request.epoch:
            raise Refusal(f"{self} has a newer owner: its epoch is {label.epoch}, and this "
                          f"request has {self.request.epoch}")

    # ---- the steps of a takeover

    def raise_epoch(self, *states: str) -> list[str]:
        """Returns the clients that must be fenced."""
        def change(label: Label) -> None:
            self.check_epoch(label)
            if label.state not in states:
                raise Refusal(f"{self} {STATES[label.state]}")
            label.epoch, label.attempt = self.request.epoch, self.attempt

        return self.update(change).clients

    def fence(self, clients: list[str]) -> None:
        for address in clients:
            status, _, text = self.cluster.mon_command(json.dumps({
                "prefix": "osd blocklist", "blocklistop": "add", "addr": address,
                "expire": FENCE_S}), b"")
            if status != 0:
                raise Refusal(f"Ceph has not fenced the earlier owner {address}: {text or status}; "
                              "check its monitors, and that the user has mon 'profile rbd'")

    def confirm(self, state: str, clients: list[str]) -> None:
        """Replaces the fenced clients, unless another attempt has begun since raise_epoch()."""
        def change(label: Label) -> None:
            if label.attempt != self.attempt:
                raise Refusal(f"{self} has a newer owner, with the epoch {label.epoch}")
            label.state, label.clients = state, clients

        self.update(change)

    def forget(self, address: str) -> None:
        """A client that has disconnected needs no entry in the blocklist."""
        def change(label: Label) -> None:
            label.clients = [client for client in label.clients if client != address]

        self.update(change)

    def live_monitors(self) -> str:
        """The monitors of the quorum, in the form of mon_host. Empty if Ceph does not tell."""
        status, output, _ = self.cluster.mon_command(json.dumps({"prefix": "quorum_status"}), b"")
        if status != 0:
            return ""
        quorum = json.loads(output)
        lists = (",".join(f"{address['type']}:{address['addr']}"
                          for address in monitor["public_addrs"]["addrvec"])
                 for monitor in quorum["monmap"]["mons"] if monitor["rank"] in quorum["quorum"])
        return ",".join(f"[{addresses}]" for addresses in lists)

    # ---- the image

    def exists(self) -> bool:
        return self.name in rbd.RBD().list(self.pool)

    def allocate(self) -> None:
        """It has no exclusive lock, because a late client could break it and fence the owner."""
        with contextlib.suppress(rbd.ImageExists):
            rbd.RBD().create(self.pool, self.name, self.request.size_bytes, old_format=False,
                             features=rbd.RBD_FEATURE_LAYERING)

    def remove(self) -> None:
        self.cluster.wait_for_latest_osdmap()  # fenced clients then no longer count as users
        with contextlib.suppress(rbd.ImageNotFound):
            rbd.RBD().remove(self.pool, self.name)

    def size_bytes(self) -> int:
        with rbd.Image(self.pool, self.name, read_only=True) as image:
            return int(image.size())

    def local_clients(self) -> set[str]:
        """The addresses, as IP:0/NONCE, with which this machine has the image open."""
        own_ip = self.cluster.get_addrs().rpartition(":")[0]
        with rbd.Image(self.pool, self.name, read_only=True) as image:
            return {watcher["addr"] for watcher in image.watchers_list()
                    if watcher["addr"].rpartition(":")[0] == own_ip}


def explain(request: Request, error: Any) -> str:
    user = f"client.{request.config.ceph_user}"
    if error.errno in (errno.ENOSPC, errno.EDQUOT):
        return f"the pool {request.pool} is full; add disks to Ceph, or raise the pool's quota"
    if error.errno in (errno.EPERM, errno.EACCES):
        return f"{user} may not use the pool {request.pool}; check: ceph auth get {user}"
    return f"Ceph has failed with {request.pool}/{request.image}: {error}; check: ceph status"


def connect_cluster(request: Request) -> Any:
    config = request.config
    timeouts = "client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"
    try:
        cluster = rados.Rados(conffile=config.ceph_conf, rados_id=config.ceph_user,
                              conf=CLIENT_TIMERS | dict.fromkeys(timeouts, str(config.timeout_s)))
        cluster.connect()
    except rados.Error as error:
        raise Refusal(f"cannot connect to Ceph: {error}; check the monitors in {config.ceph_conf} "
                      f"and the key of client.{config.ceph_user}") from None
    return cluster


class Session:
    """The steps of a request share one connection, which the first of them makes."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self.cluster: Any = None

    @contextlib.contextmanager
    def image(self) -> Iterator[Image]:
        request = self.request
        self.cluster = self.cluster or connect_cluster(request)
        try:
            if not self.cluster.pool_exists(request.pool):
                raise Refusal(f"Ceph has no pool {request.pool}; create it with: "
                              "ceph osd pool create")
            with self.cluster.open_ioctx(request.pool) as pool:
                yield Image(request, self.cluster, pool)
        except (rados.OSError, rbd.OSError) as error:
            raise Refusal(explain(request, error)) from None

    def close(self) -> None:
        if self.cluster:
            self.cluster.shutdown()
