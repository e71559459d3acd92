#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A worker replaces its damaged copies of files (F5), and readers learn of the log lines that it
# loses.
. "$(dirname "$0")/workloads.sh"

cluster_init 1 'runner { slots = 1 archive = false }'
echo "peer 2 { address = \"$here:$((port_base + 20))\" vote = false }" >>"$conf"
peer_start 1
peer_start 2
gateway_start
wait_for "the worker" lists 2
overwrite() { chmod u+w "$1" && printf %s "$2" >"$1"; }

echo "a cached file"
store_word right
has_cached() { echoes right && [ -f "$dir/data/cache-2/$(hash_of right)" ]; }
wait_for "a job on worker 2" has_cached
overwrite "$dir/data/cache-2/$(hash_of right)" wrong
echoes right

echo "log lines"
deploy_shop shop || fail "no deployment"
cursor=
# read_log: reads on from the cursor, and sets gaps to the fields missed and unreachable.
read_log() {
	curl -s -m 30 -o "$dir/lines" "$url/functions/shop/logs?since=$cursor"
	cursor=$(jq -r .next "$dir/lines")
	gaps=$(jq -r '"\(.missed) \(.unreachable)"' "$dir/lines")
}
all_respond() { read_log && [ "${gaps#* }" = 0 ]; }
wait_for "the logs of all workers" all_respond
same "gaps of a new reader" "false 0" "$gaps"
node_kill peer-2
wait_for "the failure of the worker" lists_not 2
read_log
same "gaps while the worker is down" "false 1" "$gaps"

echo "an unpacked archive"
deploy_shop cafe --force || fail "no deployment" # it leaves no running instance
overwrite "$(grep -lx cafe "$dir"/data/unpacked/*/task/name)" fake
serves cafe
wait_for "a line about the damage" logs 1 'unpacking them again'

echo "log lines after a restart"
peer_start 2
wait_for "the logs of all workers" all_respond
same "gaps after the restart" "true 0" "$gaps"
wait_for "the logs of all workers" all_respond
same "gaps of the next page" "false 0" "$gaps"
