#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# test-needs: strace
# Each sync takes longer than the default lease. A new cluster with the default settings still ends a
# stored job, and its next leader does so, too (R18).
. "$(dirname "$0")/cluster.sh"

SYNC_US=800000

cluster_init 3 'runner { slots = 1 archive = false }'
# strace also delays jsl-writer, which ignores the environment. With -D the peer keeps its pid.
for i in 1 2 3; do
	start peer-$i strace -D -f --seccomp-bpf -qq -o "$dir/syncs-$i" -e signal=none \
		-e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_exit=$SYNC_US \
		"$JSL_BIN/jsl-peer" --config "$conf" --id $i --data-dir "$dir/data" --log-dir "$dir/log"
done
gateway_start
stored_job_ends first curl "$url"
for i in 1 2 3; do grep -q 'fdatasync.*DELAYED' "$dir/syncs-$i" || fail "peer $i has fast syncs"; done

wait_for "a leader with two workers" led_with 2
node_kill "peer-$leading"
stored_job_ends second curl "$url"
