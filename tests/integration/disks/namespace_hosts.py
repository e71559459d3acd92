# SPDX-License-Identifier: BSD-2-Clause
"""Machines in namespaces, which a test can kill, cut off, freeze and bring back.

Each has its own mounts, and a link to each of two bridges. Machines reach each other over the inner
bridge, and clients use the outer one, so that they still reach a machine that is cut off.
"""

import contextlib
import glob
import os
import signal
import subprocess
import sys
from pathlib import Path

from fixture import Process, read_proc, skip, wait_for, with_descendants

NETWORKS = {"inner": "10.98.0", "outer": "10.98.1"}
INSIDE = "JSL_TEST_MACHINES"


def ip(*commands: str, prefix: tuple[str, ...] = ()) -> None:
    subprocess.run([*prefix, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def restart_in_namespaces() -> None:
    """No route leads out of them, and no mount or process outlives them. sh reaps the orphans."""
    if os.getuid() != 0 or not all(map(os.path.exists, ["/dev/fuse", "/dev/loop-control"])):
        skip("the machines need root, FUSE and loop devices")
    if not os.environ.pop(INSIDE, None):
        os.execvpe("unshare", ["unshare", "--net", "--pid", "--kill-child", "--mount-proc",
                               "sh", "-c", '"$@"; exit', "sh", sys.executable, "-u", *sys.argv],
                   os.environ | {INSIDE: "yes"})
    ip("link set lo up")
    for index, (bridge, network) in enumerate(NETWORKS.items()):
        ip(f"link add {bridge} address 02:00:00:00:0{index}:fe up type bridge",
           f"address add {network}.254/24 dev {bridge}")


def mount_namespace(pid: int | str) -> str | None:
    try:
        return os.readlink(f"/proc/{pid}/ns/mnt")
    except OSError:
        return None


def state_of(pid: int) -> str:
    """The letter that ps shows. A process that has gone counts as a zombie."""
    return read_proc(f"/proc/{pid}/stat").rpartition(") ")[2][:1] or "Z"


def has_threads(pid: int) -> bool:
    """The main thread can be a zombie while another one is still exiting."""
    return state_of(pid) != "Z" or len(glob.glob(f"/proc/{pid}/task/*")) > 1


def send(pids: list[int], number: signal.Signals) -> None:
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Host:
    anchor: Process  # keeps the namespaces of the latest boot

    def __init__(self, number: int, directory: Path) -> None:
        self.number, self.dir, self.boots = number, directory, 0
        self.address, self.outer_address = (f"{net}.{number}" for net in NETWORKS.values())
        self.frozen: list[int] = []
        directory.mkdir()

    def __str__(self) -> str:
        return f"machine {self.number}"

    @property
    def prefix(self) -> tuple[str, ...]:
        return "nsenter", f"--target={self.anchor.pid}", "--net", "--mount"

    def path(self, inside: str) -> Path:
        return Path(f"/proc/{self.anchor.pid}/root{inside}")

    def link(self, bridge: str) -> str:
        return f"{bridge}{self.number}-{self.boots}"

    def power_on(self) -> None:
        self.boots += 1
        self.anchor = Process(["unshare", "--net", "--mount", "sh", "-c",
                               "mount -t tmpfs -o mode=755 run /run && exec sleep infinity"],
                              self.dir / "boot.log")
        wait_for(f"the namespaces of {self}",
                 lambda: read_proc(f"/proc/{self.anchor.pid}/comm") == "sleep\n")
        for index, (bridge, network) in enumerate(NETWORKS.items()):
            ip(f"link add {self.link(bridge)} master {bridge} up type veth peer name {bridge}"
               f" address 02:00:00:00:0{index}:0{self.number} netns {self.anchor.pid}")
            ip("link set lo up", f"link set {bridge} up",
               f"address add {network}.{self.number}/24 dev {bridge}", prefix=self.prefix)

    def spawn(self, name: str, *command: str | Path) -> Process:
        return Process([*self.prefix, *command], self.dir / f"{name}.log")

    def pids(self) -> list[int]:
        """A sandbox has other namespaces, but descends from a process of the machine."""
        own = mount_namespace(self.anchor.pid)
        found = [int(pid) for pid in os.listdir("/proc")
                 if pid.isdigit() and own and mount_namespace(pid) == own]
        return list(dict.fromkeys(with_descendants(found)))

    def cut(self) -> None:
        """The others hear nothing, not even a reset."""
        ip(f"link set {self.link('inner')} nomaster")

    def reconnect(self) -> None:
        ip(f"link set {self.link('inner')} master inner")

    def freeze(self) -> None:
        """A process that jsl has paused is left alone, so that thaw() does not resume it.

        While rbd-fuse is frozen, sync(1) and `mount -o loop` can hang on the real machine.
        """
        self.cut()
        while running := [pid for pid in self.pids()
                          if pid not in self.frozen and state_of(pid) != "T"]:
            send(running, signal.SIGSTOP)
            self.frozen += running

    def thaw(self) -> None:
        """The machine stays cut off."""
        send(self.frozen[::-1], signal.SIGCONT)
        self.frozen = []

    def power_off(self) -> None:
        """No process sees the death of another, and the page cache of its disks is lost.

        The last process of a mount namespace unmounts its disks. That must not be rbd-fuse, which
        would wait for itself forever.
        """
        self.freeze()
        pids, self.frozen = [pid for pid in self.pids() if pid != self.anchor.pid], []
        send(pids, signal.SIGKILL)
        wait_for(f"the end of the processes of {self}",
                 lambda: list(filter(has_threads, pids)), lambda left: not left)
        self.anchor.end()
        for bridge in NETWORKS:  # unless the kernel has already removed it with the namespace
            subprocess.call(["ip", "link", "delete", self.link(bridge)], stderr=subprocess.DEVNULL)
