#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# The events of /compileandrun across failures. The death of the leader does not show in them. After
# the death of the worker the output starts again. A gateway that stops finishes the stream.
# shellcheck source=tests/integration/jobs_cluster.sh
. "$(dirname "$0")/jobs_cluster.sh"

# The program waits for files, which a sandbox would hide.
copy_helpers
jobs_cluster 'runner { slots = 1 isolation = "none" wall-ms = 3600000 }'
java_program "$dir/Steps.java" Steps 'for (int i = 1; i <= 3; i++) {
	while (!new java.io.File(args[0] + "." + i).exists()) Thread.sleep(20);
	(i == 2 ? System.err : System.out).print(i); }'

has_store() { [ "$(curl -s -m 15 -o /dev/null -w '%{http_code}' "$url/jobs")" = 200 ]; }

# step NAME N EVENTS: lets the program print N, and waits until the stream has so many events.
step() {
	touch "$dir/$1.$2"
	wait_for "event $3 of $1" has_lines "$dir/$1.out" "$3" '^data'
}

begin() {
	wait_for "a leader with two workers" is_whole
	wait_for "the store" has_store
	start "$1" curl -sN -H 'Accept: text/event-stream' -F "source=@$dir/Steps.java" \
		--form-string "arg=$dir/$1" "$url/compileandrun"
	step "$1" 1 1
}

# finish NAME EVENTS: fails unless the stream has these events, and then ends with ok.
finish() {
	touch "$dir/$1".{2,3}
	client_ends "$1"
	same "the events of $1" "$2 end" \
		"$(sed -n 's/^event: //p; s/^data: {"text":"\(.*\)"}$/\1/p' "$dir/$1.out" | xargs)"
	grep -q '"status":"ok"' "$dir/$1.out" || fail "the result of $1"
}

# kill_worker: kills the peer that runs the only program.
kill_worker() {
	for i in 1 2 3; do
		[ "$(metric "$(peer_http $i)" jsl_runner_running)" != 1 ] || break
	done
	nodes_crash "peer-$i"
}

begin leader
nodes_crash "peer-$leading"
step leader 2 2
finish leader "stdout 1 stderr 2 stdout 3"

begin worker
kill_worker
wait_for "the second start" has_lines "$dir/worker.out" 3 '^data'
step worker 2 4
finish worker "stdout 1 restart stdout 1 stderr 2 stdout 3"

begin drain
kill -TERM "${pids[gateway-100]}"
is_draining() { ! curl -sf -m 5 -o /dev/null "$url/healthz"; }
wait_for "the gateway to drain" is_draining
step drain 2 2
finish drain "stdout 1 stderr 2 stdout 3"
reap gateway-100
same "the exit status of the gateway" 0 "$exit_status"
