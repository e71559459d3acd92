#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: npm
# The official client library of the Model Context Protocol uses jsl-client mcp with
# jsl-gateway --dev. The library asks for Node 20; the parts used here also work with Node 18.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/../../lib/npm.sh"

npm_install "$(dirname "$0")/mcp_official"
cp "$(dirname "$0")/mcp_official/session.mjs" "$dir"
cluster_init 1
start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
timeout 900 node "$dir/session.mjs" "$JSL_BIN/jsl-client" "$url" || fail "a session failed"
node_kill dev TERM
