#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""The CPU weights of jobs and instances (W8), and the priorities of a server's threads."""

import glob
import unittest
from pathlib import Path

from fixture import Cluster, read_proc, wait_for, with_descendants

HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    public void handle(HttpExchange x) { for (;;) java.util.concurrent.locks.LockSupport.park(); }
}"""
SERVER = """public class S {
    public static void main(String[] args) throws Exception {
        var address = new java.net.InetSocketAddress(8080);
        com.sun.net.httpserver.HttpServer.create(address, 0).start();
    }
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


def nice_values() -> set[tuple[str, int]]:
    """The names of the threads in the peer's only server, each with its nice value."""
    for pid in with_descendants([cluster.peers[0].process.pid]):
        stats = [read_proc(f"{task}/stat") for task in glob.glob(f"/proc/{pid}/task/*")]
        if any("(HTTP-Dispatcher)" in stat for stat in stats):
            parts = [stat.partition("(")[2].rpartition(")") for stat in stats if stat]
            return {(name, int(fields.split()[16])) for name, _, fields in parts}
    return set()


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

    def test_the_jit_compilers_have_priority_in_a_ready_server(self) -> None:
        api.ok("PUT", "/functions/site", {"source": SERVER, "server": True})
        if not weights():
            self.skipTest("no control groups for the CPU")
        expected = {("C1 CompilerThre", 5), ("C2 CompilerThre", 10), ("HTTP-Dispatcher", 15)}
        wait_for("the priorities", nice_values, expected.issubset)


with cluster:
    unittest.main()
