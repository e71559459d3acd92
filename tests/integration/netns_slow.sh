#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A round trip takes longer than the default lease. A cluster with the default settings still ends a
# stored job (R18), and two peers never lead at once.
. "$(dirname "$0")/netns.sh"

ONE_WAY_US=300000
gateway_curl() { in_space 4 curl "$@"; }

netns_configure 3 1
net delay $ONE_WAY_US $ONE_WAY_US
for i in 1 2 3; do netns_peer_start $i; done
netns_gateway_start 1
stored_job_ends far gateway_curl http://127.0.0.1:8881
leaders_check
