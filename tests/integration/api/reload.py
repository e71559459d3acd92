#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""SIGHUP reloads the egress allowlist, and names the changes that need a restart (W12)."""

import re
import signal
import socket
import unittest

from fixture import WAIT_S, Cluster, wait_for

HANDLER = """import com.sun.net.httpserver.*;
public class H implements HttpHandler {
    java.net.Socket kept;
    int calls;
    public void handle(HttpExchange x) throws java.io.IOException {
        kept = new java.net.Socket("localhost", %d);
        x.sendResponseHeaders(200 + calls++, -1);
        x.close();
    }
}"""
SETTINGS = "log { keep = 3 } cache { size-mb = 8 } "

cluster = Cluster(settings=SETTINGS, secret=True).start()
api = cluster.gateway.client


def reload(settings: str) -> list[str]:
    """Waits until each node has reread its secret, and returns their new log lines."""
    cluster.settings = settings
    cluster.configure()
    logs = []
    for node in cluster.nodes:
        log = cluster.dir / f"log/{node.name}.summary.log"
        start = len(log.read_text())
        node.process.send_signal(signal.SIGHUP)
        wait_for("the reload", lambda: "read anew" in log.read_text()[start:])
        logs.append(log.read_text()[start:])
    return logs


class Reload(unittest.TestCase):
    def test_the_allowlist_changes_without_a_restart(self) -> None:
        database = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        database.settimeout(WAIT_S)
        port = database.getsockname()[1]
        function = {"source": HANDLER % port, "network": [f"localhost:{port}"]}
        allowed = SETTINGS + f'functions {{ network = {{"localhost:{port}"}} }}'

        api.expect(403, "PUT", "/functions/shop", function)
        self.assertNotIn("needs a restart", "".join(reload(allowed)))
        for log in reload("functions { network = {} typo = 1 }"):
            self.assertRegex(log, r"jsl.conf:2: .*typo.*; no setting has changed")
        api.ok("PUT", "/functions/shop", function)
        api.expect(200, "GET", "/fn/shop")
        with database.accept()[0] as connection:
            connection.settimeout(WAIT_S)
            reload(SETTINGS)
            self.assertRaises(ConnectionResetError, connection.recv, 1)
        api.expect(403, "PUT", "/functions/other", function)
        reload(allowed)
        api.expect(201, "GET", "/fn/shop")  # the second call of the same instance
        database.accept()[0].close()

    def test_the_log_names_changes_that_need_a_restart(self) -> None:
        self.addCleanup(setattr, cluster.gateway, "settings", "")
        cluster.gateway.settings = "page = no"
        for log in reload("log { keep = 4 }"):
            self.assertCountEqual(re.findall("the change of (.*) needs a restart", log),
                                  ["cache { size-mb }", "log { keep }", "gateway 100 { page }"])


with cluster:
    unittest.main()
