#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: npm
# Two client libraries for Piston work unchanged with jsl-gateway --dev; see piston_clients.mjs.
# piston/package-lock.json pins them.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/../../lib/npm.sh"

npm_install "$(dirname "$0")/piston"
cp "$(dirname "$0")/piston_clients.mjs" "$dir"
cluster_init 1
TMPDIR=$dir start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
node "$dir/piston_clients.mjs" "$url" || fail "piston_clients.mjs"
node_kill dev TERM
