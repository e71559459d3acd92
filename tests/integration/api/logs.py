#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""A function's log has its start, its calls and its jobs, and survives kill -9 (W17)."""

from fixture import Cluster, expect, same, wait_for
from log_client import deploy, folders, output, read, run_job, shipped, wait_for_line

STARTING = "starting with ********"
ODD = 'a "quote", \\, \x00 and \x1b'

with Cluster().start() as cluster:
    api, peer = cluster.gateway.client, cluster.peers[0]
    deploy(api, "shop", env={"SECRET": "hunter22"})
    api.ok("POST", "/fn/shop", ODD)
    before = wait_for_line(api, "shop", ODD)
    same("the lines of the instance", [STARTING, ODD], output(before["lines"]))
    same("their versions", {1}, {line["version"] for line in before["lines"]})

    job = run_job(api, "shop", stdin="queued")
    wait_for("the files", lambda: output(shipped(peer, "shop")),
             lambda texts: texts == [STARTING, ODD, STARTING, "queued"])
    peer.kill()
    peer.start()

    after = wait_for_line(api, "shop", "queued", f"since={before['next']}")
    same("the lines after the cursor", [STARTING, "queued"], output(after["lines"]))
    same("their origin", {(job["id"], 0)},
         {(line["request_id"], line["instance"]) for line in after["lines"]})
    expect(after["missed"], "the crash is not reported")
    same("all lines", before["lines"] + after["lines"], read(api, "shop", "from=1h")["lines"])
    same("the lines from a time", after["lines"],
         read(api, "shop", f"from={after['lines'][0]['time']}")["lines"])
    api.expect(400, "GET", "/functions/shop/logs?from=yesterday")

    api.retry("DELETE", "/functions/shop")
    wait_for("the deletion of the files", lambda: not folders(peer, "shop"))
