#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The routes of files at a real gateway with one voter; see files.py.
. "$(dirname "$0")/../cluster.sh"

cluster_init 1 'jobs { file-mb = 2 files-mb = 16 }'
peer_start 1
gateway_start
wait_for "a leader" has_leader
python3 -B "$(dirname "$0")/files.py" "$http" "$dir/data/peer-1/files" "$@" || fail "files.py"
node_kill gateway TERM
peers_stop
grep -rqE 'file [0-9a-f]{64} stored by the key ann from .*: 3 bytes' "$dir/log" ||
	fail "the log does not name the key that has stored a file"
