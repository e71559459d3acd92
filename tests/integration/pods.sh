#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# deploy/jsl-node.sh without Kubernetes. Each pod is a loopback address, and a private /etc/hosts has
# the names.
#  - Nodes that start before the names are known find each other, and become ready.
#  - A rollout gives each voter another address. No other node restarts, and nothing is lost.
#  - A voter is not ready while it lacks entries.
#  - All pods restart with each other's addresses, and become ready.
#  - Further options accept a loss, and restore a backup.
#  - Probes use no proxy.
#  - An edit of their files replaces the secret and the token. An invalid token changes nothing.
#  - A gateway takes further settings, and reloads its certificate.
#  - Pure voters start no JVM. Workers fit their pods, and scale up and down without a failed call.
#  - A worker takes no volumes on a disk that is deleted with its pod.
#  - A node that dies ends its pod. A second signal does not reach a node.
. "$(dirname "$0")/needs.sh"
OWN_HOSTS='127.0.0.1 localhost # of pods.sh'
grep -qxF "$OWN_HOSTS" /etc/hosts ||
	exec bwrap --dev-bind / / --bind-data 3 /etc/hosts --ro-bind-data 4 /etc/nsswitch.conf \
		"$0" 3<<<"$OWN_HOSTS" 4<<<'hosts: files'
. "$(dirname "$0")/cluster.sh"

script=$JSL_SRC/deploy/jsl-node.sh
secrets=$dir/secrets slow=$dir/slow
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
trap 'rc=$?; set +e; [ $rc = 0 ] || end_pods; (exit $rc); at_exit' EXIT

mkdir "$secrets" "$slow"
export PATH=$JSL_BIN:$PATH
export JSL_VOTERS=3 JSL_SECRETS=$secrets JSL_PORT=$((port_base + 1)) JSL_HTTP=$((port_base + 4)) \
	JSL_EVERY_S=0.2 JSL_CONFIG=$dir/rest.conf
echo 'runner { slots = 1 }' >"$JSL_CONFIG"
secret() { (umask 077 && printf '%s\n' "$@" >"$secrets/secret.new" && mv "$secrets/secret.new" "$secrets/secret"); }
tokens() { printf '%s\n' "$@" >"$secrets/token.new" && mv "$secrets/token.new" "$secrets/token"; }
one=$(printf '%032d' 1) two=$(printf '%032d' 2)
secret "$one"
tokens first-token

net=127.$((192 + $$ % 60)).$(($$ / 60 % 256)) # the addresses of this script
declare -A at=()                              # the address of each pod
url=http://$net.9:$JSL_HTTP

# publish: gives the names of the voters their current addresses.
publish() {
	local i lines=("$OWN_HOSTS")
	for i in 1 2 3; do lines+=("${at[$i]} jsl-peer-$((i - 1)).jsl-peers"); done
	printf '%s\n' "${lines[@]}" >/etc/hosts
}

# in_pod ID COMMAND...: runs the command with the environment of this pod. Nothing listens at the
# address of the proxy.
in_pod() {
	JSL_ADDRESS=${at[$1]} JSL_ID=$1 JSL_DATA=$dir/pod-$1 JSL_RUN=$dir/run-$1 \
		http_proxy=http://$net.7:$JSL_HTTP "${@:2}"
}
# pod KIND ID HOST [OPTION...]: starts a pod at the address $net.HOST. KIND is its role.
pod() {
	at[$2]=$net.$3
	in_pod "$2" start "pod-$2" "$script" "$1" "${@:4}"
}
probe() { in_pod "$1" "$script" probe "$2" 2>/dev/null; }
ready() { in_pod "$1" "$script" ready 2>/dev/null; }
all_ready() { for i in 1 2 3; do wait_for "voter $i to be ready $1" ready $i; done; }

ask() { curl -sf -m "$WAIT_S" -H "Authorization: Bearer $(head -n 1 "$secrets/token")" "$@"; }
cluster_info() { ask "$url/cluster-info"; }
all_follow() {
	[ "$(cluster_info | grep -cE '^Server [123] - (LEADING|FOLLOWING)$')" = 3 ] && has_leader
}
# store NAME: stores a key with this name.
store() { wait_for "the key $1 to be stored" ask -o /dev/null -X PUT "$url/keys/$1"; }
# all_answer TOKEN CODE: every node answers a request with this token with this status code.
all_answer() {
	local host
	for host in "${at[@]}"; do
		[ "$(curl -s -m 5 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $1" \
			"http://$host:$JSL_HTTP/healthz")" = "$2" ] || return 1
	done
}
# read_anew SECRETS: prints how often the nodes, all together, have read their secrets again and
# found this number of them. They do this for a new token, too.
read_anew() { cat "$dir"/pod-*/log/*summary.log | grep -c "read anew, $1 accepted" || true; }
reads_anew() { [ "$(read_anew "$1")" -ge "$2" ]; }

# ---- A fake node, which ends after SIGTERM once the file `go` exists. It notes each SIGTERM.
cat >"$slow/jsl-gateway" <<SCRIPT
#!/bin/bash
trap 'echo >>"$slow/terms"' TERM
echo "\$*" >"$slow/started"
until [ -e "$slow/terms" ] && [ -e "$slow/go" ]; do sleep 0.05; done
SCRIPT
chmod +x "$slow/jsl-gateway"
PATH=$slow:$PATH pod gateway 999 8 --further
wait_for "the fake node to get its option" grep -qs -- ' --further$' "$slow/started"
kill -TERM "${pids[pod-999]}"
wait_for "SIGTERM for the fake node" test -e "$slow/terms"
kill -TERM "${pids[pod-999]}"
: >"$slow/go"
wait "${pids[pod-999]}" || fail "the pod of the fake node ended with $?"
unset "pids[pod-999]" "at[999]"
same "signals that reached the node" 1 "$(wc -l <"$slow/terms")"

JSL_ADDRESS=$net.8 JSL_ID=4 JSL_RUN=$dir/run-4 "$script" peer 2>&1 | grep -q 'set replicas to 3' ||
	fail "a fourth pod of three voters is not refused"

# ---- volumes_of DISK CONFIG: prints what a worker with its data in $dir/DISK makes of the section.
volumes_of() {
	mkdir -p "$dir/$1" "$dir/mounted"
	echo "$2" >"$dir/volumes.conf"
	JSL_ADDRESS=$net.8 JSL_DATA=$dir/mounted JSL_RUN=$dir/run-4 JSL_CONFIG=$dir/volumes.conf \
		bwrap --dev-bind / / --bind "$dir/$1" "$dir/mounted" "$script" worker --version >&2
	grep '^volumes' "$dir/run-4/node.conf" | tr -s ' '
}
empty_dir=kubernetes.io~empty-dir/data
same "no section" 'volumes { enabled = no }' "$(volumes_of claim '')"
same "a section" 'volumes { snapshots = no }' "$(volumes_of claim 'volumes { snapshots = no }')"
same "a section on an emptyDir" 'volumes { enabled = no snapshots = no }' \
	"$(volumes_of $empty_dir 'volumes { snapshots = no }')"
for section in 'volumes { enabled = yes }' 'volumes { dir = "/mnt" }'; do
	same "$section on an emptyDir" "$section" "$(volumes_of $empty_dir "$section")"
done

# ---- The first start. Kubernetes publishes the names whether the pods are ready or not.
for i in 1 2 3; do pod peer $i $i; done
pod gateway 1000 9
wait_for "voter 1 to be alive" probe 1 /healthz
if ready 1; then fail "voter 1 is ready before it has found the others"; fi
if probe 1 /nothing; then fail "the probe of a path that does not exist succeeds"; fi
publish
all_ready "at the first start"
wait_for "the gateway to be ready" probe 1000 /readyz
wait_for "the readiness probe of the manifests" probe 1000 "/readyz?for=traffic"
store first
gateway=$(node_of "${pids[pod-1000]}")

# ---- A rollout. Each key needs the voter that was replaced before.
for i in 3 2 1; do
	node_kill pod-$i TERM
	store without-$i
	pod peer $i 1$i
	publish
	wait_for "voter $i to be ready at its new address" ready $i
done
wait_for "all to follow after the rollout" all_follow
same "the process of the gateway" "$gateway" "$(node_of "${pids[pod-1000]}")"

# ---- All pods restart, and each gets the address that another voter had.
for i in 1 2 3; do node_kill pod-$i TERM; done
pod peer 1 12
pod peer 2 13
pod peer 3 11
publish
all_ready "after a restart of all"
for key in first without-1 without-2 without-3; do
	wait_for "the key $key" ask -o /dev/null "$url/keys/$key"
done

# ---- Two volumes are lost. There is a leader, but no voter is ready until the loss is accepted.
for i in 1 2 3; do node_kill pod-$i TERM; done
rm -r "$dir/pod-1" "$dir/pod-2"
for i in 1 2 3; do pod peer $i "${at[$i]##*.}"; done
wait_for "a leader with a worker" probe 1 /readyz
if ready 1; then fail "voter 1 is ready, though it lacks entries"; fi
for i in 1 2 3; do node_kill pod-$i TERM; done
for i in 1 2 3; do pod peer $i "${at[$i]##*.}" --accept-loss; done
all_ready "after the accepted loss"
wait_for "the key of the third voter" ask -o /dev/null "$url/keys/without-1"

# ---- A backup is restored into new volumes, by a pod that ends afterwards.
wait_for "a backup" ask -o "$dir/backup" "$url/backup"
for i in 1 2 3; do node_kill pod-$i TERM; done
rm -r "$dir"/pod-[123]
pod peer 1 12 --restore "$dir/backup"
wait "${pids[pod-1]}" || fail "the pod that restores ended with $?"
unset "pids[pod-1]"
for i in 1 2 3; do pod peer $i "${at[$i]##*.}"; done
all_ready "after the restore"
wait_for "the key of the backup" ask -o /dev/null "$url/keys/without-1"

# ---- Tokens and secrets
tokens second-token first-token
wait_for "the second token" all_answer second-token 200
all_answer first-token 200 || fail "the first token is refused, though it is still in the file"
tokens short
for i in 1 2 3 1000; do
	wait_for "$i to refuse the invalid token" grep -q "refuses the new token" "$dir/pod-$i.out"
done
probe 1000 /healthz || fail "the probe fails after an invalid token"
tokens second-token
wait_for "the first token to be refused" all_answer first-token 401
wait_for "readiness with the second token" probe 1000 /readyz
all_answer second-token 200 || fail "the second token is refused, though it is in the file"

secret "$one" "$two"
wait_for "all nodes to accept both secrets" reads_anew 2 4
secret "$two" "$one"
wait_for "all nodes to use the second secret" reads_anew 2 8
left=$(read_anew 1)
secret "$two"
wait_for "all nodes to accept the second secret alone" reads_anew 1 $((left + 4))
wait_for "all to follow with the new secret" all_follow

# ---- The settings of a gateway, in a file from Windows.
certify() {
	openssl req -x509 -newkey ed25519 -nodes -subj /CN=jsl -addext "subjectAltName=IP:$net.10" \
		-keyout "$dir/tls.key" -out "$dir/tls.crt" 2>/dev/null
}
certify
printf '\357\273\277tls-cert = "%s"  tls-key="%s"\r\npage = no # tls-cert = x' "$dir"/tls.{crt,key} \
	>"$dir/gateway.conf"
JSL_GATEWAY_CONFIG=$dir/gateway.conf pod gateway 1001 10
wait_for "the probe of a gateway with TLS" probe 1001 /readyz
if probe 1001 /; then fail "the gateway ignores page = no"; fi
certify
wait_for "the new certificate" ask -o /dev/null --cacert "$dir/tls.crt" "https://$net.10:$JSL_HTTP/healthz"
node_kill pod-1001 TERM

# ---- A rollout turns the peers into pure voters.
client() { jsl-client -g "$url" --token-file "$secrets/token" "$@"; }
has() { ask "$url$1" | jq -e "$2" >/dev/null; }
lacks_worker() { [[ $(client health) == *no_worker* ]]; }
for i in 3 2 1; do
	node_kill pod-$i TERM
	pod voter $i "${at[$i]##*.}"
	wait_for "the pure voter $i to be ready" ready $i
done
wait_for "the problem no_worker" lacks_worker
store without-workers
job=$(ask "$url/jobs" --data-binary 'class A { public static void main(String[] a) {} }' | jq -r .id)

# ---- Workers
# worker HOST CPUS MEMORY_MB CONFIG SLOTS: starts a worker, which must have this number of slots.
worker() {
	printf '%b' "$4" >"$dir/worker-$1.conf"
	JSL_CPUS=$2 JSL_MEMORY_MB=$3 JSL_CONFIG=$dir/worker-$1.conf pod worker "$1" "$1"
	wait_for "worker $1 to be ready" in_pod "$1" "$script" ready worker 2>/dev/null
	wait_for "$5 slots at worker $1" has /about "any(.nodes[]; .id == $1 and .slots == $5)"
}
# has_sandbox ID: the node has a child other than the writer of its journal.
has_sandbox() {
	local node
	node=$(node_of "${pids[pod-$1]}")
	xargs -d ' ' -I PID cat /proc/PID/comm <"/proc/$node/task/$node/children" |
		grep -vx jsl-writer >/dev/null
}
call_until_done() {
	until [ -e "$dir/done" ]; do
		ask "$url/fn/hello/" || return
		sleep 0.05
	done
}
worker 21 1 8192 '# runner { slots = 9 }' 1
wait_for "the job that has waited for a worker" has "/jobs/$job" '.status == "ok"'
cat >"$dir/Hello.java" <<'JAVA'
public class Hello implements com.sun.net.httpserver.HttpHandler {
	public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
		x.sendResponseHeaders(204, -1);
		x.close();
	}
}
JAVA
client deploy hello "$dir/Hello.java" --min-instances 3
start caller call_until_done
worker 22 8 5000 'log { keep = 1 } runner # ours\r\n{ memory-mb = 256 }' 3
worker 23 8 8192 'runner {slots=1}' 1
node_kill pod-21 TERM
node_kill pod-22 TERM
wait_for "one worker to remain" has /about '.queue.slots == 1'
wait_for "a healthy cluster after scaling down" has /health \
	'all(.problems[]; .code == "timing_stretched") and .warnings == []'
: >"$dir/done"
wait "${pids[caller]}" || fail "a call failed while the workers were scaled"
unset "pids[caller]"
for i in 1 2 3; do
	if has_sandbox $i; then fail "voter $i has started a JVM"; fi
done
wait_for "a sandbox of the last worker" has_sandbox 23

kill -KILL "$(node_of "${pids[pod-1]}")"
code=0
wait "${pids[pod-1]}" || code=$?
unset "pids[pod-1]"
same "exit code of a pod whose node was killed" 137 $code
echo ok
