#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S46, S47: services while a cluster of 0.3 is upgraded, and when old nodes return.

JSL_PREVIOUS may name an existing build of 0.3.
"""

from fixture import BIN, Cluster, Node, expect, release_programs, same, wait_for
from service_caller import CALLER, call, deploy

SHOP = {**CALLER, "services": ["stock"], "min_instances": 3, "max_instances": 3}

cluster = Cluster(gateways=2, programs=release_programs("0.3.0"))
voter, worker = cluster.peers[0], cluster.add_peer("vote = no")
cluster.add_peer("vote = no")  # stays at 0.3
gateway, old_gateway = cluster.gateways
gateway.programs = BIN
api = gateway.client


def upgrade(node: Node) -> None:
    node.stop()
    node.programs = BIN
    node.start()


def check_refusal() -> None:
    response = wait_for("a leader", lambda: api.send("PUT", "/functions/shop", SHOP),
                        lambda response: response.json.get("code") != "no_leader")
    same("the refusal", "upgrading", response.json.get("code"))
    expect("services" in response.json["detail"], f"the field is not named: {response.text}")


with cluster.start():
    deploy(api, "stock", min_instances=2, max_instances=2)
    old_gateway.client.expect(400, "PUT", "/functions/shop", SHOP)
    check_refusal()
    upgrade(voter)
    old_gateway.client.retry("GET", "/functions")
    check_refusal()
    upgrade(worker)
    check_refusal()
    old_gateway.stop()
    response = api.retry("PUT", "/functions/shop", SHOP)
    expect(response.status in (200, 201), f"the deployment: {response.text}")

    old_gateway.start()
    same("a call through the old gateway", 200,
         old_gateway.client.retry("GET", "/fn/stock/").status)
    for _ in range(4):
        text = call(api, "shop", "stock", body="GET / HTTP/1.0\r\n\r\n", via="socket")
        expect("jsl-caller=shop" in text, f"a call on a new connection: {text}")
    job = api.ok("POST", "/jobs", {"function": "shop"}, Prefer="wait=100").json
    same("a job of the caller", ("ok", worker.id), (job["status"], job["worker"]))
