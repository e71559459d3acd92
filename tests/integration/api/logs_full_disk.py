#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""Calls succeed while the disk for their logs is full, and the loss is reported (W17)."""

import os
import subprocess
import sys

from fixture import Cluster, expect, same, skip, wait_for
from log_client import deploy, directory, output, read, shipped, wait_for_line

DROPPED = "jsl_instance_log_dropped_lines_total"

if sys.argv[1:] != ["--inside"]:
    if subprocess.call(["unshare", "--mount", "true"]) != 0:
        skip("mounting a file system needs root")
    os.execvp("unshare", ["unshare", "--mount", sys.executable, sys.argv[0], "--inside"])

with Cluster(settings="jobs { journal-mb = 4 }") as cluster:  # the reserve is 80 MB
    api, peer = cluster.gateway.client, cluster.peers[0]
    disk = directory(peer)
    disk.mkdir(parents=True)
    subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=80m", "tmpfs", disk])
    cluster.start()
    ann = api.with_new_key("ann")
    deploy(ann, "quiet")
    deploy(api, "flood")
    ann.ok("POST", "/fn/quiet", "precious")

    def flood() -> float:
        api.ok("POST", "/fn/flood", "line\n" * 2000)
        return peer.client.metrics()[DROPPED]

    wait_for("dropped lines", flood)
    wait_for("the warning", lambda: "cannot write function logs" in cluster.logs())
    expect(read(api, "flood", "since=")["missed"], "the reader does not learn of the loss")
    wait_for_line(ann, "quiet", "precious")
    same("the files in the reserve", [], os.listdir(disk))

    subprocess.check_call(["mount", "-o", "remount,size=200m", disk])
    wait_for("the recovery", lambda: "function logs are written again" in cluster.logs())
    dropped = peer.client.metrics()[DROPPED]
    cluster.stop()
    same("the line for the gap", dropped, shipped(peer, "flood")[0]["dropped"])
    expect("precious" in output(shipped(peer, "quiet")), "another owner has lost a line")
    subprocess.check_call(["umount", disk])
