#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""The shares of API keys become the CPU weights of their jobs and instances (W8)."""

import unittest
from pathlib import Path

from fixture import Cluster, read_proc, wait_for, with_descendants

HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    public void handle(HttpExchange x) { for (;;) java.util.concurrent.locks.LockSupport.park(); }
}"""
PROGRAM = """public class P {
    public static void main(String[] args) throws Exception { Thread.sleep(1000000); }
}"""

cluster = Cluster(settings="runner { slots = 2 } queue { drain-ms = 1 }").start()
api = cluster.gateway.client


def weights() -> list[int]:
    """The weights of the peer's sandboxes, in percent of the default."""
    found = {}
    for pid in with_descendants([cluster.peers[0].process.pid]):
        for line in read_proc(f"/proc/{pid}/cgroup").splitlines():
            _, controllers, group = line.split(":", 2)
            name, default = ("cpu.shares", 1024) if controllers else ("cpu.weight", 100)
            path = Path(f"/sys/fs/cgroup/{controllers}{group}/{name}")
            if "jsl-box" in group and (text := read_proc(str(path))):
                found[path] = int(text) * 100 // default
    return list(found.values())


class Shares(unittest.TestCase):
    def test_jobs_and_instances_divide_their_weights(self) -> None:
        large, small = api.with_new_key("large", share=10), api.with_new_key("small", share=2)
        large.ok("PUT", "/functions/busy", {"source": HANDLER})
        self.addCleanup(large.connect().begin("GET", "/fn/busy").close)
        if not weights():
            self.skipTest("no control groups for the CPU")
        small.ok("PUT", "/functions/idle", {"source": PROGRAM})
        small.ok("POST", "/jobs", {"source": PROGRAM})
        self.addCleanup(small.connect().begin("POST", "/fn/idle").close)
        wait_for("the weights", lambda: 250 in weights() and weights().count(25) == 2)


with cluster:
    unittest.main()
