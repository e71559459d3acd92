#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S17, W26: hibernation while a cluster of 0.3 is upgraded.

The cluster has one voter, a worker without a vote, and a gateway of each version.
JSL_PREVIOUS may name an existing build of 0.3.
"""

from fixture import BIN, Cluster, expect, release_programs, same, wait_for
from sleeping_counter import COUNTER, Counter, count_starts, join

cluster = Cluster(gateways=2, programs=release_programs("0.3.0"))
voter, worker = cluster.peers[0], cluster.add_peer("vote = no")
cluster.gateway.programs = BIN
new, old = (gateway.client for gateway in cluster.gateways)


def check_refusal(path: str, field: str, body: dict[str, object]) -> None:
    problem = wait_for("a leader", lambda: new.send("PUT", path, body),
                       lambda response: "no_leader" not in response.text).json
    same(f"the refusal of {field}", "upgrading", problem.get("code"))
    expect(field in problem["detail"], f"{field} is not named: {problem}")


def check_old_workers() -> None:
    old.retry("PUT", "/functions/plain", {name: COUNTER[name] for name in ("source", "handler")})
    response = new.retry("GET", "/fn/plain/")
    same("a call at an old worker", ("1", None), (response.text, response.headers["JSL-Woken"]))


def check_both_gateways(f: Counter) -> None:
    f.wake(new)
    same("the worker", voter.id, f.wait_for_sleep()["worker"])
    same("JSL-Cold at the old gateway", "false", f.call(old).headers["JSL-Cold"])


with cluster.start():
    check_old_workers()
    check_refusal("/functions/refused", "hibernate", COUNTER)
    check_refusal("/keys/ann", "sleeping", {"sleeping": 5})

    worker.stop()
    voter.stop()
    voter.programs = BIN
    voter.start()
    join(worker)
    # The old worker is the first in the order for this name; see wake_routing.py.
    counter = Counter(cluster, "solo")
    counter.call(old)
    check_both_gateways(counter)
    same("the starts of the old worker", 0, count_starts(worker))

    worker.stop()
    worker.programs = BIN
    join(worker)
    counter.wake(new)
    same("the starts of the upgraded worker", 0, count_starts(worker))
    same("a call at the old gateway, which does not search", 200,
         old.send("GET", f"/fn/{counter.name}/").status)
