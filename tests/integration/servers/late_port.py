#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
"""W13: the agent reaches a server on all addresses by IPv4, whenever that server opens its port."""

import subprocess
from pathlib import Path

from fixture import BUILD, same
from fixture.proxies import isolate_network

isolate_network()
found = subprocess.check_output(["java", "-cp", BUILD / "lib/runner/jsl-agent.jar",
                                 Path(__file__).with_name("LatePort.java")], text=True)
same("the addresses that the agent has chosen", {"127.0.0.1"}, set(found.split()))
