# SPDX-License-Identifier: BSD-2-Clause
"""A Ceph cluster with authentication on loopback, and machines that run the driver against it."""

import json
import os
import signal
import subprocess
import sys
import tempfile
import uuid
from pathlib import Path

from fixture import SOURCE, WAIT_S, Process, skip, wait_for

DRIVER = SOURCE / "deploy/disk-rbd"


def isolate() -> None:
    """Restarts the test in namespaces that no mount and no stalled process outlives."""
    if os.getuid() != 0 or not all(map(os.path.exists, ["/dev/fuse", "/dev/loop-control"])):
        skip("this test needs root, FUSE and loop devices")
    if os.getpid() != 1:
        with tempfile.TemporaryDirectory(prefix="jsl-ceph.") as directory:
            os.chmod(directory, 0o755)
            sys.exit(subprocess.call(
                ["unshare", "--pid", "--kill-child", "--mount-proc", *sys.argv],
                env=os.environ | {"TMPDIR": directory}))


def repair_rbd_fuse(directory: Path) -> Path:
    """Builds the library that the driver's service must preload."""
    library = directory / "fuse_defaults.so"
    subprocess.check_call(["cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library,
                           SOURCE / "tests/integration/disks/fuse_defaults.c"])
    return library


class Ceph:
    """It has one monitor and one OSD, and the user jsl can reach only the pool jsl."""

    def __init__(self, directory: Path, host: str = "127.0.0.1") -> None:
        self.dir, self.conf = directory, directory / "ceph.conf"
        self.daemons: list[Process] = []
        self.preload = repair_rbd_fuse(directory)
        settings = dict(
            fsid=uuid.uuid4(), mon_host=f"[v2:{host}:3300,v1:{host}:6789]", run_dir=directory,
            crash_dir=directory, keyring=f"{directory}/$name.key", log_file="/dev/null",
            mon_cluster_log_file="/dev/null", mon_data=f"{directory}/mon", mon_data_avail_crit=1,
            osd_data=f"{directory}/osd", bluestore_block_size=4 << 30, osd_pool_default_size=1,
            paxos_propose_interval=0.1, osd_mon_report_interval=1, mon_tick_interval=1)
        self.conf.write_text("[global]\n" + "".join(f"{k} = {v}\n" for k, v in settings.items()))

    def run(self, program: str, *words: str | Path) -> str:
        return subprocess.check_output([program, "--conf", self.conf, *words], text=True,
                                       timeout=WAIT_S)

    def admin(self, command: str, *more: str | Path) -> str:
        return self.run("ceph", *command.split(), *more)

    def start_daemon(self, kind: str, id: str, *mkfs_options: str | Path) -> None:
        (self.dir / kind).mkdir()
        self.run(f"ceph-{kind}", "-i", id, "--mkfs", *mkfs_options)
        # Debian's Ceph 18 looks for its object classes at a path that is relative to /.
        self.daemons.append(Process([f"ceph-{kind}", "--conf", self.conf, "-i", id, "-d"],
                                    self.dir / f"{kind}.log", cwd="/"))

    def add_user(self, name: str, mon: str, osd: str) -> None:
        self.admin(f"auth get-or-create {name}", "mon", mon, "osd", osd,
                   "-o", self.dir / f"{name}.key")

    def start(self) -> None:
        keys, osd = self.dir / "client.admin.key", str(uuid.uuid4())
        subprocess.check_call(["ceph-authtool", "-C", keys, "-g", "-n", "mon."])
        subprocess.check_call(["ceph-authtool", keys, "-g", "-n", "client.admin",
                               "--cap", "mon", "allow *", "--cap", "osd", "allow *"])
        self.start_daemon("mon", "a", "--keyring", keys)
        self.admin(f"osd new {osd}")
        self.add_user("osd.0", "allow profile osd", "allow *")
        self.start_daemon("osd", "0", "--osd-uuid", osd)
        for pool in "jsl", "other":
            self.admin(f"osd pool create {pool} 8")
        self.run("rbd", "pool", "init", "jsl")
        self.add_user("client.jsl", "profile rbd", "profile rbd pool=jsl")

    def stop(self) -> None:
        for daemon in self.daemons:
            daemon.end()

    def blocklist(self) -> dict[str, str]:
        """The end of each entry, by its address."""
        return dict(json.loads(self.admin("osd dump --format json"))["blocklist"])


class Machine:
    """A root service with its own directory. Programs in `bin` replace those of the system."""

    def __init__(self, ceph: Ceph, name: str, **settings: object) -> None:
        self.dir = ceph.dir / name
        self.bin, self.conf, self.socket = (self.dir / n for n in ("bin", "conf", "socket"))
        self.bin.mkdir(parents=True)
        settings = dict(pools=["jsl", "other", "absent"], ceph_conf=str(ceph.conf),
                        directory=str(self.dir), user="nobody") | settings
        self.conf.write_text("".join(f"{k} = {json.dumps(v)}\n" for k, v in settings.items()))
        self.service = Process(
            ["systemd-socket-activate", "--listen", self.socket, "--setenv", "LD_PRELOAD",
             "/usr/bin/python3", "-B", "-m", "jsl_rbd", self.conf], self.dir / "log", cwd=DRIVER,
            env={"PATH": f"{self.bin}:/usr/sbin:/usr/bin", "LD_PRELOAD": str(ceph.preload)})
        wait_for("the service", self.socket.exists)

    def stop(self) -> None:
        self.service.end(signal.SIGTERM)

    def begin(self, verb: str, variables: dict[str, str]) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [DRIVER / "rbd_driver.py", verb], text=True, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, env=variables | {"JSL_RBD_SOCKET": str(self.socket)})

    def hold(self, program: str) -> Path:
        """Its next run waits until the returned FIFO has been opened and closed."""
        gate = self.dir / f"gate-{uuid.uuid4()}"
        os.mkfifo(gate)
        (self.bin / program).write_text(f'#!/bin/sh\nrm "$0"\ncat {gate}\nexec {program} "$@"\n')
        (self.bin / program).chmod(0o755)
        return gate
