#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms alone
# test-needs: git qemu
"""Three machines under load. The leader's clock is set an hour off, and a leader is paused.

The paused machine's clocks stop, so it resumes within its lease, a minute after it was replaced.
"""

import time
from functools import partial

from fixture import Client, expect, same
from guest import booted, eventually, say
from installation import install_cluster
from systems import DEBIAN_12
from workloads import Jobs, Ledger, Rows, repeating

PAUSE_S = 60


def leader_other_than(api: Client, old: int | None = None) -> int:
    about = eventually("a leader", lambda: api.retry("GET", "/about"),
                       lambda response: response.json["leader"] not in (None, old))
    return int(about.json["leader"])


def await_progress() -> None:
    rows_before, jobs_before = len(rows.acknowledged), len(jobs.delayed)
    jobs.finish(clients[0], jobs.start(clients[0]))
    eventually("more rows and jobs", lambda: rows.acknowledged[rows_before + 10:]
               and jobs.delayed[jobs_before + 10:])


def step_clock(number: int, change: str) -> None:
    jobs.start(clients[0])
    guests[number - 1].run(f"date -s '{change}'")
    await_progress()
    say(f"the cluster works after the clock of guest {number} has changed by {change}")


def pause_leader(old: int) -> None:
    """Both leaders are asked to create the same API key, and only the new one may succeed."""
    stale, current = clients[old - 1].connect(), clients[old % 3]
    jobs.start(clients[old - 1])
    same("the leader", old, stale.begin("GET", "/about").receive().json["leader"])
    with guests[old - 1].paused():
        end = time.monotonic() + PAUSE_S
        stale.begin("PUT", "/keys/contested")  # the first packet that the guest will receive
        say(f"guest {leader_other_than(current, old)} has replaced the paused leader {old}")
        created = current.retry("PUT", "/keys/contested")
        same("the new leader's status", 201, created.status)
        jobs.start(current)
        time.sleep(max(0, end - time.monotonic()))
    response = stale.finish()
    expect(response.status in (200, 503), f"the old leader's machine has responded {response}")
    await_progress()
    for api in clients:
        about = api.with_token(created.json["secret"]).ok("GET", "/about").json
        same("the key of the new leader's secret", "contested", about["key"]["name"])
    say(f"the stale request got {response.status}")


with booted(DEBIAN_12, DEBIAN_12, DEBIAN_12) as guests:
    clients = install_cluster(guests, voters=3)
    rows, jobs = Rows(Ledger(clients[0], "ledger", start_ms=600_000).release("only")), Jobs()
    with repeating(*(partial(write, api) for write in (rows.write, jobs.write) for api in clients),
                   pause_s=2):
        await_progress()
        leader = leader_other_than(clients[0])
        step_clock(leader, "+1 hour")
        pause_leader(leader)
        step_clock(leader_other_than(clients[0]), "-1 hour")
    rows.verify()
    for client in clients:
        client.await_health()
        jobs.verify(client)
