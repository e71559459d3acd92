#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# One key floods each resource of the store, while another key and an administrator are served; see
# floods.py. The log names the administrator of each change.
. "$(dirname "$0")/../cluster.sh"

cluster_init 3 'jobs { journal-mb = 64 }'
cluster_second_gateway
cluster_change_voters
(umask 077 && printf 'first-token\nsecond-token\n' >"$dir/tokens" && echo second-token >"$dir/token")
sed -i "/^gateway /s| }\$| token-file = \"$dir/tokens\" }|" "$conf"
for i in 1 2 3; do peer_start $i; done
gateway_start
start other "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" \
	--log-dir "$dir/log"

as_admin() { curl -sf -m 70 -o /dev/null -H 'Authorization: Bearer first-token' "$@"; }
wait_for "the store" as_admin "$url/jobs"
wait_for "the store at the other gateway" as_admin "http://$other/jobs"

read -ra exam < <(sed -n 's/^    jsl-client \(key exam .*\)/\1/p' "${JSL_SRC:?}/doc/operations/api-keys.md")
"$JSL_BIN/jsl-client" -g "$url" --token-file "$dir/token" "${exam[@]}" >"$dir/exam.key"
# The processes that write for the voters have their directories open.
mapfile -t writers < <(find /proc/[0-9]*/fd -lname "$dir/data/peer-?" 2>/dev/null | cut -d / -f 3 |
	sort -u | grep -vx -e "${pids[peer-1]}" -e "${pids[peer-2]}" -e "${pids[peer-3]}")
python3 -B "$(dirname "$0")/floods.py" "$http" "$other" first-token "$(cat "$dir/exam.key")" \
	"${pids[other]}" "${writers[@]}" || fail "floods.py"

wait_for "a new leader" as_admin -d 'lead 2' "$url/voters"
for line in 'key exam created by the administrator with token 2 from 127' \
	'voters: "lead 2" by the administrator with token 1 from 127.*: done'; do
	wait_for "the line $line" grep -rq "$line" "$dir/log"
done
! grep -r -e -token -e jsl_ "$dir"/log/*summary* || fail "a log has a secret"
