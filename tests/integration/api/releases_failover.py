#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""S40, W14: the leader is killed at each stage of a rollout, with and without the client.

Afterwards the old or the new revision serves, and its instance is the only JVM of the function.
"""

import glob
from contextlib import ExitStack
from pathlib import Path

from fixture import Cluster, expect, paused, read_proc, same, wait_for
from gated import Gate, wait_for_rollout

PATH = "/functions/shop"
STAGES = "requested", "starting", "listening", "committing", "committed"
gate = Gate()
cluster = Cluster(peers=3, settings=gate.settings)
api = cluster.gateway.client


def journal_writers() -> set[int]:
    """They are no children of their peers, but have the files of this cluster open."""
    return {int(Path(fd).parts[2]) for process in glob.glob("/proc/[0-9]*")
            if read_proc(f"{process}/comm") == "jsl-writer\n"
            for fd in glob.glob(f"{process}/fd/*")
            if Path(fd).resolve().is_relative_to(cluster.data.resolve())}


def version() -> int:
    return int(api.retry("GET", PATH).json["version"])


def advance(stage: str, label: str, pauses: ExitStack) -> None:
    wait_for("the candidate", lambda: label in gate.alive)
    if stage == "starting":
        return
    before = version()
    if stage != "committed":
        pauses.enter_context(paused(*journal_writers()))
    gate.held.clear()
    if stage == "listening":
        wait_for_rollout(api, "shop", "output", "listening")
    elif stage == "committing":
        wait_for_rollout(api, "shop", "state", "committing")
    else:
        wait_for("the commit", lambda: version() > before)


def kill_leader_at(stage: str, client_stays: bool) -> None:
    label, before, leader = f"{stage}-{client_stays}", version(), cluster.leader()
    gate.held.add(label)
    pending = api.connect().begin("PUT", PATH, gate.function(label, min_instances=1))
    with ExitStack() as pauses:
        if stage != "requested":
            advance(stage, label, pauses)
        leader.kill()
        if not client_stays:
            pending.close()
    gate.held.clear()
    if client_stays:
        same("the version in the response", before + 1, pending.finish().json.get("version"))
    wait_for("the next leader", lambda: cluster.leader() is not leader)
    function = api.retry("GET", PATH).json
    expect(function["version"] in (before, before + 1), f"the versions: {function}")
    current = function["request"]["args"]
    wait_for("a single JVM", lambda: gate.alive, lambda alive: alive == current)
    same("the revision that serves", current, api.ok("GET", "/fn/shop/").text.split()[:1])
    print(f"{stage}, the client {'stays' if client_stays else 'leaves'}:",
          "new" if current == [label] else "old", flush=True)
    leader.start()
    wait_for("three voters", lambda: len(cluster.peers_in_role("LEADING", "FOLLOWING")) == 3
             and leader.client.try_send("GET", "/readyz").status == 200)


with cluster.start():
    api.expect(201, "PUT", PATH, gate.function("first", min_instances=1))
    for each_stage in STAGES:
        kill_leader_at(each_stage, client_stays=True)
        kill_leader_at(each_stage, client_stays=False)
