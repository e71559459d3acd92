#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms alone
# test-needs: git qemu
"""An arm64 peer joins an x86-64 cluster, and runs the jobs of both gateways until it leaves."""

from fixture import Client, same
from guest import booted, eventually
from installation import install_cluster
from systems import ARM64, DEBIAN_12
from workloads import Jobs


def jobs_run_on(api: Client, architecture: str, peers: int) -> None:
    eventually(f"{peers} peers", lambda: api.ok("GET", "/about"),
               lambda about: sum(bool(node["slots"]) for node in about.json["nodes"]) == peers)
    for job in jobs.start(api), jobs.start(api):
        same("the processor", architecture, jobs.finish(api, job))


with booted(DEBIAN_12, ARM64) as guests:
    clients, jobs = install_cluster(guests, voters=1), Jobs()
    for client in clients:  # the leader runs no job while it has a worker
        jobs_run_on(client, "aarch64", peers=2)
    guests[1].run("systemctl stop jsl-peer")
    for client in clients:
        jobs_run_on(client, "amd64", peers=1)
        jobs.verify(client)
