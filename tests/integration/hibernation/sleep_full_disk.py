#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
# test-needs: ext4
"""W24, W25: images leave the journal's reserve free, and a full disk only freezes an instance."""

import os
import shutil
import subprocess
import sys

from fixture import Cluster, expect, skip, wait_for
from sleeping_function import Function, require_images

RESERVE = 68 << 20  # for a journal of 1 MB

require_images()
if sys.argv[1:] != ["--inside"]:
    if not os.access("/dev/loop-control", os.W_OK) or not shutil.which("mkfs.ext4"):
        skip("mounting a file system needs root, loop devices and mkfs.ext4")
    os.execvp("unshare", ["unshare", "--mount", sys.executable, sys.argv[0], "--inside"])

with Cluster() as cluster:
    disk, ballast = cluster.dir / "disk", cluster.dir / "disk/ballast"
    disk.mkdir()
    subprocess.check_call(["mkfs.ext4", "-q", "-m0", f"{disk}.ext4", "200M"])
    subprocess.check_call(["mount", "-o", "loop", f"{disk}.ext4", disk])
    empty = shutil.disk_usage(disk).free
    cluster.settings = f'jobs {{ journal-mb = 1 }} functions {{ hibernation-dir = "{disk}" }}'
    cluster.start()

    subprocess.check_call(["fallocate", "-l", str(empty - RESERVE - (4 << 20)), ballast])
    f = Function(cluster, "f", first="/fill?8")
    f.expect_wake("frozen")
    f.await_state("frozen")
    expect("disk" in f.log(), f"the log does not name the cause: {f.log()}")

    ballast.unlink()
    f.expect_wake("sleeping")

    f.await_state("sleeping")
    expect(shutil.disk_usage(disk).free < empty - (8 << 20), "the image is on another disk")
    cluster.peers[0].kill()
    wait_for("the disk to be empty", lambda: shutil.disk_usage(disk).free == empty)
    subprocess.check_call(["umount", "--lazy", disk])
