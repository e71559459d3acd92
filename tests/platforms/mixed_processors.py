#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms alone
# test-needs: git qemu
"""An arm64 peer joins an x86-64 cluster, and both run the jobs of both gateways."""

from fixture import same
from guest import booted, eventually
from installation import install_cluster
from systems import ARM64, DEBIAN_12
from workloads import Jobs

with booted(DEBIAN_12, ARM64) as guests:
    jobs = Jobs()
    for api in install_cluster(guests, voters=1):
        eventually("both workers", lambda: api.ok("GET", "/about"),
                   lambda about: sum(bool(node["slots"]) for node in about.json["nodes"]) == 2)
        started = [jobs.start(api) for _ in range(4)]
        same("the processors", {"amd64", "aarch64"}, {jobs.finish(api, job) for job in started})
