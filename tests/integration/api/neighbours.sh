#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# One key floods each shared resource of a real gateway, while another key and an administrator are
# served; see neighbours.py.
. "$(dirname "$0")/../cluster.sh"

ulimit -Sn 4096 || skip "the test needs 4096 file descriptors"
(umask 077 && echo token-of-the-test >"$dir/token")
cluster_init 1 'runner { slots = 2 } cache { size-mb = 1 }
	election { lease-ms = 10000 } gateway-limits { request-ms = 600000 }'
sed -i "s|^gateway $GATEWAY_ID {|& token-file = \"$dir/token\"|" "$conf"
peer_start 1
gateway_start

is_ready() { curl -sf -m 5 -o /dev/null -H "Authorization: Bearer $(cat "$dir/token")" "$url/readyz"; }
wait_for "readiness" is_ready
python3 -B "$(dirname "$0")/neighbours.py" "$http" "$(cat "$dir/token")" "${pids[peer-1]}" "$@" ||
	fail "neighbours.py"
kill -TERM "${pids[gateway]}"
wait "${pids[gateway]}" || fail "the gateway did not stop cleanly"
unset "pids[gateway]"
[ $# != 0 ] || grep -rq 'the key waits is at its bound for connections' "$dir/log" ||
	fail "the log does not name the key"
peers_stop
