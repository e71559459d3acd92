#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""With the default settings, a thousand WebSockets of one owner do not block page loads."""

import resource
import unittest
from contextlib import ExitStack

from fixture import Client, Cluster, skip, wait_for
from fixture.streams import SERVER, WebSocket

COUNT = 1000

_, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
if most_files < 4 * COUNT:
    skip(f"the hard limit of open files is only {most_files}")
resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))

cluster = Cluster(gateways=2)
cluster.gateway.token = "token-of-the-test"
starved = cluster.gateways[1]
starved.prefix = ["prlimit", "--nofile=2000"]
cluster.start()
admin = cluster.gateway.client
owner = admin.with_new_key("ann", hosting=True)


def open_streams() -> float:
    return admin.metrics()["jsl_http_streams"]


class ManyWebSockets(unittest.TestCase):
    def chat(self, access: str, client: Client) -> None:
        owner.ok("PUT", "/functions/chat", SERVER | {"access": access})
        with ExitStack() as stack:
            sockets = [stack.enter_context(WebSocket(client, "/fn/chat/ws")) for _ in range(COUNT)]
            self.assertEqual({(s.response.status, s.response.text) for s in sockets}, {(101, "")})
            self.assertEqual(open_streams(), COUNT)
            for page in [client.connect().begin("GET", "/fn/chat/") for _ in range(16)]:
                self.assertEqual(page.finish().status, 200)
            for i, socket in enumerate(sockets):
                self.assertEqual(socket.ask(b"%d" % i), b"%d" % i)
        wait_for("the end of the streams", lambda: open_streams() == 0)

    def test_a_public_function(self) -> None:
        self.chat("public", admin.with_token(""))

    def test_a_private_function_refuses_other_sites(self) -> None:
        self.chat("owner", owner)
        with WebSocket(owner, "/fn/chat/ws", Origin="https://other.example") as socket:
            self.assertEqual(socket.response.status, 403)

    def test_few_descriptors_lower_the_limit(self) -> None:
        wait_for("the warning", lambda: "allows only 744 of 4096 streams" in cluster.logs())


with cluster:
    unittest.main()
