#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The access log masks secret variables (W32), although only the voters know them."""

import unittest

import log_client
from fixture import Cluster, wait_for

FUNCTIONS = 8  # without a preference for voters, about half would log at the other peer
ENV = {"TOKEN": "12345:secret\n", "OVERLAP": "secret-and-more", "SHORT": "bot",
       "PLAIN": "no-secret"}

cluster = Cluster(token="the-admin-token-of-this-test-run")
cluster.add_peer("vote = false")
api = cluster.start().gateway.client


class Secrets(unittest.TestCase):
    def test_a_call_that_reaches_no_instance_is_masked_too(self) -> None:
        wait_for("both peers", lambda: cluster.peers_in_role("OBSERVING"))
        for name in (f"hook{i}" for i in range(FUNCTIONS)):
            api.ok("PUT", f"/functions/{name}", {"cases": [{}], "env": ENV, "plain_env": ["PLAIN"],
                                                 "access_log": True})
            api.with_token("").expect(401, "GET", f"/fn/{name}/bot12345:secret-and-more/no-secret")
            line, = wait_for("the line", lambda: list(log_client.read(api, name)["lines"]))
            self.assertIn(f" /fn/{name}/bot{'*' * 21}/no-secret 401 ", line["text"])


with cluster:
    unittest.main()
