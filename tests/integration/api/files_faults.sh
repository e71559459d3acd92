#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# F5, F6: uploads and downloads with three voters, while nodes are stopped and killed; see
# files_faults.py, which starts the nodes. All tests run with a secret, and some also without.
. "$(dirname "$0")/../cluster.sh"

run() { python3 -B "$(dirname "$0")/files_faults.py" "$http" "$dir" "$@"; }

cluster_init 3 'gateway-limits { request-ms = 600000 }'
run -k many -k slow -k dead_gateway || fail "without a secret"
rm -rf "$dir/data"
cluster_secret
run "$@" || fail "with a secret"
