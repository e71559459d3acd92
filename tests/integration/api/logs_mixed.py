#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""Gateways of both releases read the logs of a worker before and after its upgrade from 0.3."""

from fixture import BIN, Cluster, expect, release_programs, same
from log_client import deploy, output, read, run_job, wait_for_line

with Cluster(gateways=2, programs=release_programs("0.3.0")) as cluster:
    cluster.gateways[1].programs = BIN
    old, new = (gateway.client for gateway in cluster.start().gateways)
    peer = cluster.peers[0]
    deploy(old, "shop")
    old.ok("POST", "/fn/shop", "before")
    cursor = wait_for_line(new, "shop", "before", "since=&from=1h")["next"]
    same("the lines of the future", [], read(new, "shop", "from=2999-01-01")["lines"])

    peer.stop()
    peer.programs = BIN
    peer.start()
    old.retry("POST", "/fn/shop", "after")
    page = wait_for_line(old, "shop", "after", f"since={cursor}")
    expect(page["missed"], "the loss of the lines in memory is not reported")

    run_job(old, "shop", stdin="queued")
    peer.stop()
    peer.start()
    for api in old, new:
        rest = wait_for_line(api, "shop", "queued", f"since={page['next']}")
        same("the lines after a clean restart", (["starting with null", "queued"], False),
             (output(rest["lines"]), rest["missed"]))
