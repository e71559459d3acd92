#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A backup of a full store under load is restored three times: into the same three voters, beside a
# gateway that keeps running; as one voter; and as five with bootstrap = no. Each has the same jobs,
# functions and keys. JSL_TEST_STORE_MB=256 takes the default size of a store.
. "$(dirname "$0")/../cluster.sh"

settings="runner { slots = 1 archive = false wall-ms = 3600000 }
jobs { journal-mb = ${JSL_TEST_STORE_MB:-12} }"
contents() { python3 -u "$(dirname "$0")/contents.py" "$1" "$http" "$dir/record" "${@:2}" || fail "$1"; }

start_voters() {
	local i
	for ((i = 1; i <= $1; i++)); do peer_start $i; done
}

# restore VOTERS ID: follows jsl-peer(8).
restore() {
	rm -r "$dir"/data/peer-[1-5]
	"$JSL_BIN/jsl-peer" --restore "$dir/backup" --config "$conf" --id "$2" --data-dir "$dir/data"
	start_voters "$1"
}

cluster_init 3 "$settings"
start_voters 3
gateway_start
wait_for "the gateway" is_ready
contents fill
contents load "$JSL_BIN/jsl-client" -g "$url" backup "$dir/backup"
late=$(curl -sf -X PUT "$url/keys/late" | sed -n 's/.*"secret": *"\([^"]*\)".*/\1/p')
as_late() { curl -s -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $late" "$url/cluster-info"; }
same "a key that is newer than the backup" 200 "$(as_late)"

for i in 1 2 3; do node_kill peer-$i; done
restore 3 1
contents compare
same "that key after the restore" 401 "$(as_late)"

for voters in 1 5; do
	for name in "${!pids[@]}"; do node_kill "$name"; done
	cluster_init $voters "$settings"
	sed -i 's/^cluster {.*/cluster { name = "restored" bootstrap = no }/' "$conf"
	rm -r "$dir/data/peer-$GATEWAY_ID" # its record names the old cluster
	restore $voters $(((voters + 1) / 2))
	gateway_start
	wait_for "the gateway" is_ready
	contents compare
done
