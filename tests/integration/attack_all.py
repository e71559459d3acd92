#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner alone
"""jsl-client attack accepts a cluster with default settings, for all hostile programs."""

import subprocess

from fixture import BIN, SOURCE, DevCluster

with DevCluster().start() as cluster:
    subprocess.check_call([BIN / "jsl-client", "-g", cluster.gateway.client.url(), "attack",
                           SOURCE / "share/hostile"])
