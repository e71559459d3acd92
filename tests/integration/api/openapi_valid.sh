#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: npm
# /openapi.json is valid OpenAPI 3.1. Debian 12 has no schema for that version, so the validator
# comes from npm, into a temporary directory. validator/package-lock.json pins it.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/../../lib/npm.sh"

npm_install "$(dirname "$0")/validator"
cluster_init 1
gateway_start
wait_for "the document" curl -sf -m 5 -o "$dir/openapi.json" "$url/openapi.json"
node_kill gateway TERM
validate=$dir/node_modules/.bin/validate-api
"$validate" "$dir/openapi.json" || fail "the document is not valid"
for damage in 's/"in": "query"/"in": "body"/' 's|schemas/Case"|schemas/None"|'; do
	sed "$damage" "$dir/openapi.json" >"$dir/damaged.json"
	if "$validate" "$dir/damaged.json" >/dev/null 2>&1; then
		fail "the validator accepts the document after $damage"
	fi
done
