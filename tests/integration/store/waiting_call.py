#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W1: a call that waits during a restore of the store runs in the restored revision."""

import http.client
import shutil
import subprocess
import unittest

from fixture import WAIT_S, Cluster

SOURCE = """public class Word implements com.sun.net.httpserver.HttpHandler {
    public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
        x.sendResponseHeaders(200, 0);
        x.getResponseBody().write(System.getenv("WORD").getBytes());
        x.close();
    }
}"""

cluster = Cluster().start()
api, peer = cluster.gateway.client, cluster.peers[0]


class Restore(unittest.TestCase):
    def test_a_waiting_call_names_a_revision_that_the_backup_lacks(self) -> None:
        api.ok("PUT", "/functions/word", {"source": SOURCE, "env": {"WORD": "saved"}})
        backup = cluster.dir / "backup"
        backup.write_bytes(api.ok("GET", "/backup").data)
        api.ok("PATCH", "/functions/word", {"env": {"WORD": "lost"}})
        peer.stop()

        waiting = http.client.HTTPConnection(cluster.gateway.http, timeout=WAIT_S)
        self.addCleanup(waiting.close)
        waiting.request("POST", "/fn/word/")
        shutil.rmtree(peer.data)
        subprocess.run([*peer.command(), "--restore", backup], check=True)
        peer.start()
        response = waiting.getresponse()
        self.assertEqual((response.status, response.read()), (200, b"saved"))


with cluster:
    unittest.main()
