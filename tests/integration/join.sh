#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Workers without a vote that are not in the configuration. They find the cluster by gossip and get
# jobs. If one is killed, the cluster notices, and it can come back. No other process can take the
# id of a live node.
. "$(dirname "$0")/cluster.sh"

# join_port I: prints the port of joined worker I. joined_start I [ARGS...] starts it.
join_port() { echo $((port_base + 40 + ($1 - 50) * 10)); }
joined_start() {
	local i=$1
	shift
	start "peer-$i" "$JSL_BIN/jsl-peer" --join "localhost:$((port_base + 10))" \
		--join "$here:$((port_base + 20))" --cluster test --id "$i" \
		--listen "$here:$(join_port "$i")" --data-dir "$dir/data" \
		--log-dir "$dir/log" "$@"
}
joined_http() { echo "http://127.0.0.1:$(($(join_port "$1") + 3))"; }
says() { grep -q -- "$2" "$dir/$1.out"; }

cluster_init 5 # workers that join use the ports of peers 4 and 5
sed -i '/^peer [45] /d; s/^\(peer 1 .*"\)127[0-9.]*/\1127.0.0.1/' "$conf" # localhost
for i in 1 2 3; do peer_start $i; done
gateway_start
wait_for "a leader" has_leader
for i in 50 51; do joined_start $i; done
for i in 50 51; do
	wait_for "worker $i to observe the leader" says "peer-$i" \
		"^$i: switching from LOOKING to OBSERVING\$"
	wait_for "worker $i to be listed as an observer" lists_as $i OBSERVING
done

# Once the leader has the inventories of all four workers, each of them gets one of four jobs.
wait_for "the leader to have four workers" led_with 4
send_four() {
	round=$((${round:-0} + 1))
	for i in 1 2 3 4; do
		java_program "$dir/J$i.java" "J${i}x$round" "Thread.sleep(5000); System.out.print(\"job $i\");"
		post "$dir/J$i.java" "$dir/answer$i" >"$dir/code$i" &
		jobs[i]=$!
	done
}
send_four
# On a busy machine the programs may end before this function sees one running. Then it sends four
# more.
runs_one() {
	[ "$(metric "$(joined_http 51)" jsl_jobs_running)" != 1 ] || return 0
	kill -0 "${jobs[@]}" 2>/dev/null || send_four
	return 1
}
wait_for "a job on worker 51" runs_one
node_kill peer-51
wait_for "worker 51 to be found failed" says peer-3 \
	'^3: no heartbeat from server 51 - SERVER FAILED$'
attempts="" workers=""
for i in 1 2 3 4; do
	wait "${jobs[i]}"
	same "code $i" 200 "$(cat "$dir/code$i")"
	same "body $i" "job $i" "$(cat "$dir/answer$i")"
	attempts="$attempts $(header "$dir/answer$i" JSL-Attempts)"
	workers="$workers $(header "$dir/answer$i" JSL-Worker)"
done
same "jobs that ran twice" 1 "$(tr ' ' '\n' <<<"$attempts" | grep -c '^2$')"
case "$workers " in *" 50 "*) ;; *) fail "worker 50 ran nothing:$workers" ;; esac
case "$workers " in *" 51 "*) fail "worker 51 was killed:$workers" ;; esac
wait_for "worker 51 to be listed no more" lists_not 51

joined_start 51
wait_for "worker 51 to be back" lists 51
wait_for "the leader to have four workers again" led_with 4
java_program "$dir/Back.java" Back 'Thread.sleep(1000); System.out.print("back");'
works_again() {
	local i
	for i in 1 2 3 4; do
		sed "s/Back/Back$i/" "$dir/Back.java" >"$dir/B$i.java"
		post "$dir/B$i.java" "$dir/b$i" >/dev/null &
		jobs[i]=$!
	done
	for i in 1 2 3 4; do wait "${jobs[i]}"; done
	for i in 1 2 3 4; do
		if [ "$(header "$dir/b$i" JSL-Worker)" = 51 ]; then return 0; fi
	done
	return 1
}
works_again || fail "worker 51 gets no jobs"

# Only the leader can tell such a worker which voters store the files of its jobs.
java_program "$dir/Out.java" Out 'java.nio.file.Files.writeString(java.nio.file.Path.of("out"), "x");'
jq -Rs '{source: ., collect: ["out"]}' "$dir/Out.java" >"$dir/collect"
has_ended() { curl -sf "$url/jobs/$1" | tee "$dir/job" | jq -e .ended >/dev/null; }
collects_on_joined_worker() {
	wait_for "a job with a file" has_ended "$(curl -sf --json @"$dir/collect" "$url/jobs" | jq -r .id)"
	same "the file" x "$(curl -s "$url/files/$(jq -r '.outputs[0].file' "$dir/job")")"
	[ "$(jq .worker "$dir/job")" -ge 50 ]
}
wait_for "a job on a joined worker" collects_on_joined_worker

# A second process with the id of a live node is turned away, and says why.
rc=0
timeout 30 "$JSL_BIN/jsl-peer" --join "$here:$((port_base + 20))" --cluster test \
	--id 50 --listen "$here:$((port_base + 49))" --http "$here:$((port_base + 59))" \
	--data-dir "$dir/other" >"$dir/twin.out" 2>"$dir/twin.err" </dev/null || rc=$?
same "status of a second process 50" 1 $rc
grep -q "id 50 is taken by the node at $here:$(join_port 50)" "$dir/twin.err" ||
	fail "a second process 50 said: $(cat "$dir/twin.err")"
lists 50 || fail "worker 50 is gone because a second process used its id"
! says peer-3 'server 50 - SERVER FAILED' || fail "worker 50 was declared failed"

# A clean stop of a joined worker is not reported as a failure.
node_kill peer-50 TERM
wait_for "worker 50 to be listed no more" lists_not 50
! says peer-3 'server 50 - SERVER FAILED' || fail "a clean stop was reported as a failure"
