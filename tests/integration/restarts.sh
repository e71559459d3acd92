#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# The units restart a daemon after a temporary failure, but not after one that needs an operator.
# The test compares real exit statuses with the settings of the units.
. "$(dirname "$0")/cluster.sh"

cluster_init 1 'runner { slots = 1 archive = false }'
export NOTIFY_SOCKET=$dir/notify

# restarts PROGRAM STATUS: the unit restarts the program after this exit status.
restarts() { grep -qx "RestartForceExitStatus=$2" "$JSL_SRC/systemd/jsl-$1.service.in"; }

# status_of PROGRAM OPTION...: prints the exit status of a start that fails.
status_of() {
	local status=0
	timeout 60 "$JSL_BIN/jsl-$1" --config "$conf" "${@:2}" >&2 || status=$?
	echo $status
}


# expect_restart PROGRAM NODE REASON: the node has exited for this reason, and would be restarted.
expect_restart() {
	local status=0
	wait "${pids[$2]}" || status=$?
	unset "pids[$2]"
	tail -n 1 "$dir/$2.out" | grep "$3" || fail "the $1 has stopped for another reason"
	restarts "$1" $status || fail "the $1 stays down after exit status $status"
}

peer_start 1
gateway_start
wait_for "readiness" is_ready

echo "an address is in use"
restarts peer "$(status_of peer --id 1 --data-dir "$dir/other")" || fail "the peer stays down"
restarts gateway "$(status_of gateway --id "$GATEWAY_ID" --data-dir "$dir/other")" ||
	fail "the gateway stays down"
same "the status without a service manager" 1 \
	"$(NOTIFY_SOCKET='' status_of peer --id 1 --data-dir "$dir/other")"

echo "mistakes of the operator"
same "the status for an unknown id" 1 "$(status_of peer --id 7 --data-dir "$dir/other")"
same "the status for a locked directory" 1 "$(status_of peer --id 1 --data-dir "$dir/data")"

echo "a running peer runs out of memory"
# The allocators of the sanitizers abort instead of returning NULL.
if grep -qE '__(asan|tsan)_init' "/proc/${pids[peer-1]}/exe"; then exit 0; fi
echo 'class A {}' >"$dir/A.java"
head -c 20000 /dev/zero | tr '\0' x >"$dir/input"
stores_job() {
	curl -sf -m 2 -o /dev/null -H 'JSL-Delay-Ms: 86400000' -F "source=@$dir/A.java" \
		-F "stdin=@$dir/input" "$url/jobs"
}
is_exhausted() { ! stores_job && has_exited peer-1; }
wait_for "a stored job" stores_job
prlimit --pid "${pids[peer-1]}" --data=4096
wait_for "the end of the peer" is_exhausted
expect_restart peer peer-1 memory

echo "an idle gateway has no memory left for connections"
node_kill gateway
gateway_start
wait_for "the gateway" curl -sf -m 5 -o /dev/null "$url/healthz"
prlimit --pid "${pids[gateway]}" --data=4096
wait_for "the end of the gateway" has_exited gateway
expect_restart gateway gateway 'the process is out of memory'
