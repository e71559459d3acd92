#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# deploy/jsl-node.sh without Kubernetes. Each pod is a loopback address, and a file has the names.
#  - Nodes that start before all names are known find each other.
#  - The nodes find a voter that moves to another address.
#  - An edit of their files replaces the secret and the token without a restart, also while a node
#    waits for its turn to restart. An invalid token changes nothing.
#  - A node that dies ends its pod.
#  - The script waits until a node is ready before it restarts it. A second signal does not reach
#    the node. A fake node shows both.
. "$(dirname "$0")/cluster.sh"

script=$JSL_SRC/deploy/jsl-node.sh
names=$dir/names secrets=$dir/secrets slow=$dir/slow
cluster_init 0

# node_of PID: prints the pid of the node in this pod. It is the oldest child of the script; the
# others are runs of sleep.
node_of() { cut -d ' ' -f 1 "/proc/$1/task/$1/children" 2>/dev/null || true; }

# end_pods: stops all pods, and kills the nodes that do not end. The script of a pod ends with its
# node. A kill of the script would leave the node running, because no container is around them.
end_pods() {
	local pid end=$((SECONDS + WAIT_S))
	: >"$slow/go"
	for pid in "${pids[@]}"; do kill -TERM "$pid" 2>/dev/null; done
	for pid in "${pids[@]}"; do
		while kill -0 "$pid" 2>/dev/null && [ $SECONDS -lt $end ]; do sleep 0.05; done
		! kill -0 "$pid" 2>/dev/null || kill -KILL "$(node_of "$pid")"
	done
}
trap 'rc=$?; set +e; end_pods; (exit $rc); at_exit' EXIT

mkdir "$dir/path" "$secrets" "$slow"
cat >"$dir/path/getent" <<SCRIPT
#!/bin/sh
[ "\$1" = ahostsv4 ] || exit 1
sed -n "s/^\$2 \(.*\)/\1 STREAM/p" "$names" | grep . || exit 2
SCRIPT
chmod +x "$dir/path/getent"
export PATH=$dir/path:$JSL_BIN:$PATH
export JSL_VOTERS=3 JSL_SECRETS=$secrets JSL_PORT=$((port_base + 1)) JSL_EVERY_S=0.2 \
	JSL_TURN_S=1 JSL_FIRST_TRIES=50 JSL_CONFIG=$dir/rest.conf
# As in cluster.sh: a busy machine must not cost the leader its lease.
echo 'runner { slots = 1 }  election { lease-ms = 2000 }' >"$JSL_CONFIG"
secret() { (umask 077 && printf '%s\n' "$@" >"$secrets/secret.new" && mv "$secrets/secret.new" "$secrets/secret"); }
tokens() { printf '%s\n' "$@" >"$secrets/token.new" && mv "$secrets/token.new" "$secrets/token"; }
one=$(printf '%032d' 1) two=$(printf '%032d' 2)
secret "$one"
tokens first-token

# name N [ADDRESS]: gives the name of voter N this address, or removes the name.
name() {
	{
		grep -v "^jsl-peer-$(($1 - 1))\." "$names" || true
		[ $# = 1 ] || echo "jsl-peer-$(($1 - 1)).jsl-peers $2"
	} >"$names.new"
	mv "$names.new" "$names"
}

# pod KIND ID ADDRESS: starts a pod. KIND is peer or gateway.
pod() {
	local http=$((port_base + 4))
	[ "$1" = peer ] || http=$((port_base + 8))
	JSL_ADDRESS=$3 JSL_ID=$2 JSL_HTTP=$http JSL_DATA=$dir/pod-$2 JSL_RUN=$dir/run-$2 \
		start "pod-$2" "$script" "$1"
}
net=127.$((192 + $$ % 60)).$(($$ / 60 % 256)) # the addresses of this script
gateway=$net.9
probe() {
	JSL_RUN=$dir/run-1000 JSL_ADDRESS=$gateway JSL_HTTP=$((port_base + 8)) "$script" probe "$1" 2>/dev/null
}
cluster_info() {
	curl -s -m 5 -H "Authorization: Bearer $(head -n 1 "$secrets/token")" \
		"http://$gateway:$((port_base + 8))/cluster-info"
}
all_follow() {
	[ "$(cluster_info | grep -cE '^Server [123] - (LEADING|FOLLOWING)$')" = 3 ] && has_leader
}
# all_answer TOKEN CODE: every node answers a request with this token with this status code.
all_answer() {
	local at
	for at in $net.1:$((port_base + 4)) $net.2:$((port_base + 4)) \
		$net.33:$((port_base + 4)) $gateway:$((port_base + 8)); do
		[ "$(curl -s -m 5 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $1" \
			"http://$at/healthz")" = "$2" ] || return 1
	done
}
# anew N [TIMES]: the script of this pod has restarted its node at least TIMES (1) times.
anew() { [ "$(grep -c 'restarting the node' "$dir/pod-$1.out")" -ge "${2:-1}" ]; }
# read_anew SECRETS: prints how often the nodes, all together, have read their secrets again and
# found this number of them. They do this for a new token, too.
read_anew() { cat "$dir"/pod-*/log/*summary.log | grep -c "read anew, $1 accepted" || true; }
reads_anew() { [ "$(read_anew "$1")" -ge "$2" ]; }

: >"$names"

# slow_pod NAME: starts a pod with a fake node. After SIGTERM this node ends once the file `go`
# exists. A second SIGTERM ends it at once, with failure. It is ready once the file `ready` exists.
cat >"$slow/jsl-gateway" <<SCRIPT
#!/bin/bash
echo >>"$slow/starts"
terms=0
trap 'terms=\$((terms + 1))' TERM
trap ': >"$slow/reload"' HUP
until [ \$terms = 1 ] && [ -e "$slow/go" ]; do
	[ \$terms = 0 ] || : >"$slow/ending"
	[ \$terms -lt 2 ] || exit 1
	sleep 0.05
done
SCRIPT
cat >"$slow/curl" <<SCRIPT
#!/bin/sh
: >"$slow/asked"
if [ -e "$slow/ready" ]; then echo 200; else echo 503; fi
SCRIPT
chmod +x "$slow/jsl-gateway" "$slow/curl"
slow_pod() {
	PATH=$slow:$PATH JSL_SECRETS=$slow JSL_ADDRESS=$net.8 JSL_RUN=$dir/run-$1 JSL_READY_TRIES=1000 \
		start "$1" "$script" gateway
}
gone() { ! kill -0 "${pids[$1]}" 2>/dev/null; }
# pod_ends NAME: waits for the end of the pod, and fails if its exit code is not 0.
pod_ends() {
	local code=0
	wait_for "the end of $1" gone "$1"
	wait "${pids[$1]}" || code=$?
	unset "pids[$1]"
	same "exit code of $1" 0 $code
}
naps() { [ "$(cat "/proc/$(node_of "${pids[$1]}")/comm" 2>/dev/null)" = sleep ]; }

JSL_EVERY_S=$((WAIT_S * 2)) slow_pod nameless
wait_for "a pod to wait for names" naps nameless
napper=$(node_of "${pids[nameless]}")
kill -TERM "${pids[nameless]}"
pod_ends nameless
kill "$napper"

cp -p "$secrets/secret" "$secrets/token" "$slow"
: >"$slow/ready"
JSL_FIRST_TRIES=1 JSL_ID=1000 JSL_TURN_S=1000 slow_pod late
wait_for "the late node to start" test -e "$slow/starts"
name 1 $net.1
wait_for "the late node to wait for its turn" grep -q 'restarting in [1-9]' "$dir/late.out"
echo second-token >"$slow/token"
wait_for "SIGHUP for the late node before its turn" test -e "$slow/reload"
[ ! -e "$slow/ending" ] || fail "the late node was stopped before its turn"
kill -TERM "${pids[late]}"
: >"$slow/go"
pod_ends late
(cd "$slow" && rm -f go ready starts asked reload ending)
name 1
cp -p "$secrets/token" "$slow"

JSL_FIRST_TRIES=1 slow_pod slow
wait_for "the slow node to start" test -e "$slow/starts"
name 1 $net.1
wait_for "a check whether the slow node is ready" test -e "$slow/asked"
echo second-token >"$slow/token"
wait_for "SIGHUP for the slow node before it is ready" test -e "$slow/reload"
[ ! -e "$slow/ending" ] || fail "the slow node was stopped before it was ready"
: >"$slow/ready"
wait_for "SIGTERM for the slow node" test -e "$slow/ending"
kill -TERM "${pids[slow]}"
wait_for "the script to log the second signal" \
	grep -q "got a signal: the node will not start again" "$dir/slow.out"
: >"$slow/go"
pod_ends slow
same "starts of the slow node" 1 "$(wc -l <"$slow/starts")"

name 1 $net.1
name 2 $net.2
pod peer 1 $net.1
pod peer 2 $net.2
pod gateway 1000 $gateway
name 3 $net.3
pod peer 3 $net.3
wait_for "all to follow" all_follow
wait_for "readiness" probe /readyz
if probe /nothing; then fail "the probe of a path that does not exist succeeds"; fi

node_kill pod-3 TERM
name 3
wait_for "another leader" leader_is 2
name 3 $net.33
pod peer 3 $net.33
wait_for "all to follow after 3 has moved" all_follow
wait_for "peer 1 to restart" anew 1
wait_for "peer 2 to restart" anew 2
if anew 3; then fail "peer 3 has restarted, though no other voter has moved"; fi
wait_for "the gateway to restart" anew 1000
wait_for "all to follow again" all_follow

tokens second-token first-token
wait_for "the second token" all_answer second-token 200
all_answer first-token 200 || fail "the first token is refused, though it is still in the file"
tokens short
for i in 1 2 3 1000; do
	wait_for "$i to refuse the invalid token" grep -q "refuses the new token" "$dir/pod-$i.out"
done
probe /readyz || fail "the probe fails after an invalid token"
tokens second-token
wait_for "the first token to be refused" all_answer first-token 401
wait_for "readiness with the second token" probe /readyz
all_answer second-token 200 || fail "the second token is refused, though it is in the file"
for i in 1 2 1000; do
	if anew $i 2; then fail "node $i has restarted for a new token"; fi
done

secret "$one" "$two"
wait_for "all nodes to accept both secrets" reads_anew 2 4
secret "$two" "$one"
wait_for "all nodes to use the second secret" reads_anew 2 8
left=$(read_anew 1)
secret "$two"
wait_for "all nodes to accept the second secret alone" reads_anew 1 $((left + 4))
wait_for "all to follow with the new secret" all_follow

kill -KILL "$(node_of "${pids[pod-1]}")"
code=0
wait "${pids[pod-1]}" || code=$?
unset "pids[pod-1]"
same "exit code of a pod whose node was killed" 137 $code
echo ok
