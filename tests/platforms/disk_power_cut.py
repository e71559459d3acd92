#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms alone
# test-needs: ceph ext4 git qemu
"""A guest owns a disk through the RBD driver of Debian's kernel, and loses its power under writes.

Ceph, the voter with the second worker, and the gateway run outside the guest. The guest also grows
the disk, returns from a pause after a takeover, and shuts down while it is the owner.
"""

import os
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from fixture import BIN, SOURCE, Cluster, expect, same
from guest import booted, eventually, say
from installation import SLOW_SETTINGS, SlowClient, upload_packages
from systems import WITH_RBD, output_of
from workloads import Ledger, Rows, repeating

sys.path.append(str(SOURCE / "tests/integration/disks"))
from ceph_lab import DRIVER, Ceph, Machine, isolate  # noqa: E402

OUTSIDE, GUEST = 1, 2  # the IDs of the workers
HOST, DEAD_MONITOR = "10.0.0.1", "10.0.0.2"
SETTINGS = SLOW_SETTINGS + "volumes { takeover-ms = 20000  driver-timeout-ms = 600000 }\n"
ROWS_PER_STEP = 30


def start_outside() -> Cluster:
    service = Machine(ceph, "outside")
    stack.callback(service.stop)
    shutil.chown(service.socket, "nobody")
    cluster = Cluster(settings=SETTINGS, secret=True, token="sesame" * 6, host=HOST)
    driver = cluster.dir / "driver"
    driver.write_text(f"#!/bin/sh\nJSL_RBD_SOCKET={service.socket} "
                      f'exec {shutil.copy(DRIVER / "rbd_driver.py", cluster.dir)} "$@"\n')
    driver.chmod(0o755)
    cluster.settings += (f'peer {GUEST} {{ address = "{guest.address}:8010"  vote = no '
                         'http = "127.0.0.1:8013" }\n'
                         f'disk-driver rbd {{ program = "{driver}" }}')
    cluster.peers[0].run_as_nobody()
    cluster.peers[0].token = cluster.gateway.token
    cluster.configure()
    for secret in cluster.dir / "secret", cluster.dir / "peer-1.token":
        shutil.chown(secret, "nobody")
    return cluster.start()


def deploy() -> Ledger:
    """It is a jar, because an emulated Java compiler is slow."""
    classes, jar = ceph.dir / "classes", ceph.dir / "ledger.jar"
    output_of("javac", "--release", "17", "-d", classes,
              SOURCE / "tests/integration/volumes/Ledger.java")
    output_of("jar", "-cfe", jar, "Ledger", "-C", classes, ".")
    output_of("env", f"JSL_TOKEN={cluster.gateway.token}", BIN / "jsl-client",
              "-g", f"http://{cluster.gateway.http}", "deploy", "ledger", jar, "--server",
              "--volume", "data", "--volume-mb", "8", "--volume-disk", "safe",
              "--start-ms", "600000", "--", "only")
    return Ledger(api, "ledger")


def install_in_guest() -> None:
    upload_packages(guest)
    guest.upload("/srv/debs", *guest.system.packages.glob("optional/*.deb"))
    guest.upload(str(cluster.dir), cluster.dir / "secret")
    guest.upload("/etc/ceph", ceph.dir / "client.jsl.key")
    lines = (cluster.dir / "jsl.conf").read_text().splitlines(keepends=True)
    configuration = "".join(line for line in lines if not line.startswith("disk-driver"))
    guest.run(f"""
        systemctl disable --now caddy
        systemctl mask --runtime jsl-peer
        systemctl mask jsl-gateway
        dpkg -i /srv/debs/*.deb </dev/null
        sed 's|{cluster.dir}|/etc/jsl|' >/etc/jsl/jsl.conf
        install -o jsl -m 600 {cluster.dir}/secret /etc/jsl
        echo 'JSL_PEER_ARGS="--id {GUEST}"' >/etc/default/jsl-peer
        mv /etc/ceph/client.jsl.key /etc/ceph/ceph.client.jsl.keyring
        printf '[global]\\nmon_host = {DEAD_MONITOR}, {HOST}\\n' >/etc/ceph/ceph.conf
        systemctl unmask --runtime jsl-peer
        systemctl enable --now jsl-peer
        sync""", configuration.encode())


def check_udev_rule() -> None:
    """The rule of the guide gives Ceph its partition. The machines of disks.sh have no udev."""
    guest.upload("/root", SOURCE / "doc/guides/disks.md")
    same("the owner of a partition of Ceph", "ceph", guest.run("""
        grep '^echo .*/etc/udev/' disks.md | sh >/dev/null
        udevadm control --reload
        echo 'bluestore block device' >partition
        truncate -s 8M partition
        loop=$(losetup --find --show partition)
        udevadm settle
        stat -c %U $loop"""))


def disk() -> Any:
    return api.retry("GET", "/disks/safe").json


def await_owner(worker: int) -> None:
    eventually(f"worker {worker} to own the disk", disk,
               lambda found: (found["state"], found["worker"]) == ("ready", worker))


def await_rows() -> None:
    before = len(rows.acknowledged)
    eventually("more rows", lambda: rows.acknowledged[before + ROWS_PER_STEP:])


@contextmanager
def writes_in_guest() -> Iterator[None]:
    """The block has to take the disk from the guest."""
    eventually("the guest as the standby", disk, lambda found: found["standby"] == GUEST)
    api.ok("POST", "/disks/safe/move", {"worker": GUEST})
    await_owner(GUEST)
    with repeating(*[lambda: rows.write(api)] * 3, pause_s=0.01):
        await_rows()
        yield
        await_owner(OUTSIDE)
        await_rows()
    rows.verify()


def check_mapping() -> None:
    options = guest.run("cat /sys/bus/rbd/devices/0/config_info")
    expect("noshare" in options and DEAD_MONITOR not in options, f"the kernel has got {options}")
    same("the mounted device", "/dev/rbd0", guest.run(f"findmnt -no SOURCE {mount}"))
    guest.run(f"systemctl show -P Before {mount} | grep remote-fs.target | grep -v local-fs")


def grow() -> None:
    api.ok("PATCH", "/disks/safe", {"size_gb": 2})
    eventually("the new size", disk, lambda found: found["size_gb"] == 2)
    size_mb = int(guest.run(f"df -m --output=size {mount} | tail -n 1"))
    expect(size_mb > 1900, f"the file system has {size_mb} MB")
    say(f"the mounted file system has grown to {size_mb} MB")


def cut_power() -> None:
    """The unsynced file proves that the cut loses what the guest's kernel has only cached.

    The interval of the writeback is long, because with 0 the kernel may still write the file soon.
    """
    guest.run("sysctl -q vm.dirty_writeback_centisecs=1000000")
    with writes_in_guest():
        check_mapping()
        grow()
        address = guest.run("cat /sys/bus/rbd/devices/0/client_addr")
        guest.run("echo lost >/root/unsynced")
        await_rows()
        guest.kill()
        began = time.monotonic()
        await_owner(OUTSIDE)
        say(f"the other worker owns the disk {time.monotonic() - began:.1f} s after the power cut")
    same("the fenced clients", [address], list(ceph.blocklist()))
    guest.boot()
    guest.run("test ! -s /root/unsynced")


def pause() -> None:
    """The peer is stopped, so only Ceph can keep the returning kernel from writing."""
    with writes_in_guest():
        guest.run("systemctl kill --kill-whom=main -s STOP jsl-peer")
        with guest.paused():
            await_owner(OUTSIDE)
        guest.run(f"if echo late | dd of={mount}/late conv=fsync; then exit 1; fi")
        guest.run("systemctl kill --kill-whom=main -s CONT jsl-peer")
    eventually("the guest to detach", lambda: guest.run("ls /sys/bus/rbd/devices") == "")
    say("the returning guest could not write, and has detached the disk")


def shut_down() -> None:
    fenced = ceph.blocklist()
    with writes_in_guest():
        guest.run("systemd-run -q --on-active=1 systemctl poweroff")
        eventually("the guest to stop", lambda: guest.qemu.poll() is not None)
    same("the fenced clients after a clean shutdown", fenced, ceph.blocklist())


def check_file_system(image: str) -> None:
    with tempfile.TemporaryDirectory() as directory:
        ceph.run("rbd", "export", "--no-progress", image, f"{directory}/copy")
        say(output_of("e2fsck", "-fn", f"{directory}/copy").splitlines()[-1])


isolate()
with booted(WITH_RBD, real_time=True, processors=2) as (guest,), ExitStack() as stack:
    ceph = Ceph(Path(os.environ["TMPDIR"]), HOST)
    stack.callback(ceph.stop)
    ceph.start()
    with start_outside() as cluster:
        api = SlowClient(cluster.gateway.http, cluster.gateway.token)
        api.ok("PUT", "/disks/safe", {"driver": "rbd", "size_gb": 1, "options": {"pool": "jsl"}})
        await_owner(OUTSIDE)
        id = disk()["id"]
        mount = f"/run/jsl-disk-rbd/{id}/mount"
        rows = Rows(deploy())
        install_in_guest()
        check_udev_rule()
        cut_power()
        pause()
        shut_down()
    check_file_system(f"jsl/jsl-{id}")
