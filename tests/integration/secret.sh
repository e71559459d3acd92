#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A cluster with a secret. It runs programs, and takes a new secret without a restart. Nodes without
# the secret cannot join. A node with the secret cannot take the id of a live node.
. "$(dirname "$0")/cluster.sh"

cluster_init 4 # workers that join use the ports of peer 4
cluster_elect_highest
sed -i '/^peer 4 /d' "$conf"
one=$dir/one two=$dir/two secret=$dir/secret
printf '%064d\n' 1 >"$one"
printf '%064d\n' 2 >"$two"
cp "$one" "$secret"
chmod 600 "$one" "$two" "$secret"
sed "s|^cluster.*|cluster { name = \"test\" secret-file = \"$secret\" }|" "$conf" >"$conf.new"
mv "$conf.new" "$conf"

peer_start 1
peer_start 2
gateway_start
wait_for "a leader" leader_is 2
wait_for "readiness" is_ready
java_program "$dir/A.java" A 'System.out.println("kept secret");'
same "status" 200 "$(post "$dir/A.java" "$dir/a")"
same "output" "kept secret" "$(cat "$dir/a")"

# refusals I NAME CAUSE: prints how many datagrams or links (NAME) peer I refused for this cause.
refusals() { metric "$(peer_http "$1")" "jsl_$2_refused_total{cause=\"$3\"}"; }
# counts I NAME CAUSE [N]: there are more than N (0) of them.
counts() { [ "$(refusals "$@")" -gt "${4:-0}" ]; }

# Peer 3 has another secret, and then none. It cannot join, and the other peers log the reason.
sed "s|$secret|$two|" "$conf" >"$dir/two.conf"
sed "s|^cluster.*|cluster { name = \"test\" }|" "$conf" >"$dir/none.conf"
stranger() {
	local before
	before=$(refusals 1 datagrams "$2")
	start "stranger" "$JSL_BIN/jsl-peer" --config "$1" --id 3 --data-dir "$dir/stranger-$2" \
		--log-dir "$dir/stranger-$2"
	wait_for "peer 1 to refuse datagrams (cause $2)" counts 1 datagrams "$2" "$before"
	lists_not 3 || fail "a stranger is a member"
	node_kill stranger TERM
}
undisturbed "datagrams with another secret" stranger "$dir/two.conf" secret
undisturbed "datagrams without a secret" stranger "$dir/none.conf" clear
grep -q 'dropped a datagram from .*: the sender uses another secret' \
	"$dir/log/peer-1.summary.log" || fail "peer 1 did not log a sender with another secret"
grep -q 'dropped a datagram from .*: the sender uses no secret' \
	"$dir/log/peer-1.summary.log" || fail "peer 1 did not log a sender without a secret"

# A TCP connection without TLS is refused.
exec 3<>"/dev/tcp/$here/$((port_base + 10))"
printf '\0\0\0\6\0\0\0\2hi' >&3
wait_for "peer 1 to refuse the connection" counts 1 links clear
exec 3>&-

# The new secret replaces the old one in three steps: all nodes accept it, then all nodes use it,
# and then no node accepts the old one.
# replace FILE...: writes the secrets in these files to the file of the nodes, and sends SIGHUP.
replace() {
	local node
	cat "$@" >"$secret"
	for node in peer-1 peer-2 gateway; do
		before=$(grep -c 'read anew' "$dir"/log/"${node/gateway/gateway-100}".summary.log || true)
		kill -HUP "${pids[$node]}"
		wait_for "$node to read its secrets" reread "${node/gateway/gateway-100}" "$before"
	done
	same "status after a new secret" 200 \
		"$(post "$dir/A.java" "$dir/a" -H 'JSL-Wall-Ms: 50000')"
}
reread() { [ "$(grep -c 'read anew' "$dir/log/$1.summary.log")" -gt "$2" ]; }
undisturbed "the first step" replace "$one" "$two"
undisturbed "the second step" replace "$two" "$one"
undisturbed "the third step" replace "$two"

# A peer keeps its secrets if it may not use the file.
chmod 644 "$secret"
kill -HUP "${pids[peer-1]}"
wait_for "peer 1 to log the wrong permissions" grep -q 'chmod 600' "$dir/log/peer-1.summary.log"
chmod 600 "$secret"

# Peer 3 joins with the new secret.
third_joins() {
	[ -z "${pids[peer-3]:-}" ] || node_kill peer-3 TERM
	peer_start 3
	wait_for "peer 3 to be listed" lists 3
}
undisturbed "the start of peer 3" third_joins

# A worker that is not in the configuration cannot join with the old secret, but with the new one.
join() {
	start "peer-$1" "$JSL_BIN/jsl-peer" --join "$here:$((port_base + 10))" --cluster test \
		--id "$1" --listen "$here:$((port_base + 40))" --http "$here:$((port_base + 43))" \
		--secret-file "$2" --data-dir "$dir/joined" --log-dir "$dir/joined"
}
refused=$(refusals 1 datagrams secret)
join 50 "$one"
more() { [ "$(refusals 1 datagrams secret)" -gt "$refused" ]; }
wait_for "the old secret to be refused" more
lists_not 50 || fail "a worker with an old secret is a member"
node_kill peer-50 TERM
join 51 "$two"
wait_for "worker 51 to be listed" lists 51
wait_for "worker 51 to observe" grep -q '^51: switching from LOOKING to OBSERVING$' "$dir/peer-51.out"

# A second process with the id of a live node is turned away, and says why. This holds for the id of
# a worker and of the leader, for any seeds, and for any number of attempts.
# twin ID ADDRESS SEED...: starts such a process. ADDRESS is that of the live node.
twin() {
	local id=$1 at=$2 rc=0 seeds="" i
	shift 2
	for i in "$@"; do seeds="$seeds --join $here:$((port_base + i * 10))"; done
	# shellcheck disable=SC2086
	timeout 30 "$JSL_BIN/jsl-peer" $seeds --cluster test --id "$id" \
		--listen "$here:$((port_base + 46))" --http "$here:$((port_base + 48))" \
		--secret-file "$two" --data-dir "$dir/other" --log-dir "$dir/other" \
		>"$dir/twin.out" 2>"$dir/twin.err" </dev/null || rc=$?
	same "status of a second process $id" 1 $rc
	grep -q "id $id is taken by the node at $at" "$dir/twin.err" ||
		fail "a second process $id said: $(cat "$dir/twin.err")"
	lists "$id" || fail "node $id is gone because a second process used its id"
}
twins() {
	local leading
	leading=$(leader)
	twin 51 "$here:$((port_base + 40))" "$@"
	[ -z "$leading" ] || twin "$leading" "$here:$((port_base + leading * 10))" "$@"
}
for seeds in "1 2 3" 1 3 "1 2 3" "2 3"; do
	# shellcheck disable=SC2086
	undisturbed "second processes" twins $seeds
done
! grep -q 'server \(1\|2\|51\) - SERVER FAILED' "$dir"/peer-*.out ||
	fail "a live node was declared failed"
