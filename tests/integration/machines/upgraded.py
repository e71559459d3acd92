#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
"""A cluster of 0.5 that has grown by editing its configuration is upgraded, and then invites."""

import secrets
import time
import unittest

from fixture import BIN, release_programs, wait_for
from grown import GATEWAY_PORT_OFFSET, GrownCluster, Machine
from ledger_function import Ledger

cluster = GrownCluster()
cluster.programs = release_programs("0.5.0")
old = [Machine(cluster) for _ in range(3)]
first, secret = old[0], secrets.token_hex(32)


def configure(machine: Machine, bootstrap: str, vote: str) -> None:
    """Writes the files of the recipe "Grow from one voter"."""
    token = f'token-file = "{machine.etc}/token"'
    machine.write_credentials(secret)
    machine.conf.write_text(f"""
        cluster {{ secret-file = "{machine.etc}/secret"  bootstrap = {bootstrap} }}
        peer 1 {{ address = "{old[0].address}"  {token} }}
        peer 2 {{ address = "{old[1].address}"  {token}  vote = {vote} }}
        peer 3 {{ address = "{old[2].address}"  {token}  vote = {vote} }}
        gateway 100 {{ address = "{cluster.host}:{first.port + GATEWAY_PORT_OFFSET}"
                      http = "{first.http}"  {token}  change-voters = true }}
        runner {{ slots = 1 }}""")


def await_health() -> None:
    wait_for("good health", lambda: first.api.try_send("GET", "/health"),
             lambda health: health.status == 200 and not health.json["problems"]
             and all(voter["journal"] == "open" for voter in health.json["voters"]))


def found_as_before() -> None:
    for id, machine in enumerate(old, 1):
        configure(machine, "yes" if machine is first else "no", vote="no")
        machine.peer = machine.add_node("peer", id)
    first.gateway = first.add_node("gateway", 100)
    first.start()


def grow_as_before() -> None:
    configure(first, "no", vote="no")
    first.stop()
    first.start()
    for machine in old[1:]:
        machine.peer.start()
        wait_for("the peer", lambda: machine.address in first.client("status"))
        first.client(f"voters add {machine.id}")
    for machine in old:
        configure(machine, "no", vote="yes")


class Upgraded(unittest.TestCase):
    """The tests share one cluster, and run in the order of their names."""

    def test_1_it_invites_once_all_voters_are_upgraded(self) -> None:
        found_as_before()
        shop = Ledger(first.api, "shop").release("v1").add("old")
        grow_as_before()
        for node in first.gateway, *(machine.peer for machine in reversed(old)):
            if node is not first.gateway:
                self.assertIn("upgrade", first.client("invite", 125))
            node.stop()
            node.programs = BIN
            node.start()
            await_health()
        cluster.programs, before = BIN, first.conf.read_text()
        new = cluster.add_machine()
        self.assertEqual((new.id, new.gateway.id), (4, 101))
        new.await_voters(1, 2, 3)
        new.client("machine 2 remove --yes")
        new.await_voters(1, 3, 4)
        Ledger(new.api, "shop").await_rows(*shop.lines())
        self.assertEqual((shop.lines(), first.conf.read_text()), (["old"], before))

    def test_a_guesser_may_try_again_after_a_minute(self) -> None:
        new, revoked, token = Machine(cluster), first.invite(), first.invite()
        invitations = first.api.ok("GET", "/invitations").json["invitations"]
        first.client(f"invite revoke {invitations[-2]['id']}")
        began = time.monotonic()
        for _ in range(10):
            new.enroll(revoked, 1)
        self.assertIn("wait for a minute", new.enroll(token, 1))
        wait_for("the end of the minute", lambda: "wait" not in new.enroll(token, None),
                 timeout_s=90)
        self.assertGreater(time.monotonic() - began, 60)
        self.assertTrue(new.conf.exists())


with cluster:
    unittest.main()
