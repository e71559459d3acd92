#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: npm
# A client that openapi-typescript generates from /openapi.json compiles and works; see
# generated/client.mts. generated/package-lock.json pins the tools.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/../../lib/npm.sh"

npm_install "$(dirname "$0")/generated"
cp "$(dirname "$0")/generated/client.mts" "$dir"
cluster_init 1
TMPDIR=$dir start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
cd "$dir" || exit
curl -sf -m 5 -o openapi.json "$url/openapi.json" || fail "no document"
node_modules/.bin/openapi-typescript openapi.json -o api.d.ts || fail "openapi-typescript"
node_modules/.bin/tsc --strict --module nodenext --target es2022 client.mts || fail "tsc"
GATEWAY_URL=$url node client.mjs || fail "client.mts"
node_kill dev TERM
