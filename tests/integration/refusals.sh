#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Wrong options, configurations, secrets and data directories. The programs report each error in one
# line that says where it is, and end with the right exit status.
. "$(dirname "$0")/cluster.sh"

# refused STATUS PATTERN COMMAND...: the command ends with this status, and prints one line on
# stderr, which matches the pattern.
refused() {
	local status=$1 pattern=$2 rc=0
	shift 2
	timeout 20 "$@" >"$dir/stdout" 2>"$dir/stderr" </dev/null || rc=$?
	same "status of '$*'" "$status" "$rc"
	same "lines of '$*'" 1 "$(wc -l <"$dir/stderr")"
	grep -qE "$pattern" "$dir/stderr" ||
		fail "the error of '$*' does not match '$pattern': $(cat "$dir/stderr")"
}

cluster_init 1
peer=$JSL_BIN/jsl-peer gateway=$JSL_BIN/jsl-gateway
data=(--data-dir "$dir/data")

refused 2 "unknown option '--frobnicate'" "$peer" --frobnicate
refused 2 "unknown option '--frobnicate'" "$gateway" --frobnicate
refused 2 "unexpected argument 'x'" "$peer" --config "$conf" --id 1 x
refused 2 "did you mean --data-dir" "$gateway" --datadir=x
refused 2 "check takes no value" "$peer" --check=yes
refused 2 "unknown option '--bogus'" "$peer" foo --bogus
refused 2 "unknown option '-vx'" "$gateway" foo -vx
refused 2 "unknown option '--dev'" "$peer" --dev
refused 2 "unknown option '--join'" "$gateway" --join localhost:1
refused 2 "unexpected argument 'x'" "$peer" x y --id 1
refused 2 "unexpected argument '-v'" "$peer" -- -v
refused 2 "argument 'a[?]b[?]c'" "$peer" $'a\nb\xe2\x80\xa8c'
refused 1 "network a[?]b[?]c:" "$gateway" --dev --network $'a\nb\xe2\x80\xa8c'
refused 2 "missing after '--id'" "$peer" foo --id
refused 2 "data-dir '': must be" "$peer" --config "$conf" --id 1 --data-dir ''
refused 2 "log-dir '': must be" "$gateway" --dev --log-dir=
refused 2 "missing .*'--config'" "$peer" --config
refused 2 "'0'" "$peer" --config "$conf" --id 0
refused 2 "'-1'" "$peer" --config "$conf" --id -1
refused 2 "needed" "$peer"
refused 2 "needed" "$gateway"
refused 2 "goes with" "$gateway" --dev --config "$conf"
refused 2 "go with --dev only" "$gateway" --config "$conf" --id 2 --network db:1
refused 2 "go with --dev only" "$gateway" --config "$conf" --id 2 --loopback
refused 1 "network db: write a host name and a port" "$gateway" --dev --network db
refused 2 "goes with --dev only" "$gateway" --config "$conf" --id 2 --set log.keep=1
refused 1 "set: unknown key" "$gateway" --dev --set log.kept=1
refused 1 "use --config instead" "$gateway" --dev --set peer.vote=no
refused 1 "not both" "$gateway" --dev --network db:1 --set functions.network=db:2
refused 2 "needs --listen" "$peer" --join localhost:1 --id 9
refused 2 "go with --join" "$peer" --config "$conf" --id 1 --listen 127.0.0.1:9000
refused 1 "nothere: must be HOST:PORT" "$peer" --join nothere --listen 127.0.0.1:9000 --id 9
# DNS cannot encode an empty label, so this lookup fails without a name server.
refused 1 "join name[.][.]invalid: " "$peer" --join name..invalid:1 --listen 127.0.0.1:9000 --id 9
refused 1 "10.0.0.1:1 is not loopback" "$peer" --join 10.0.0.1:1 --listen 127.0.0.1:9000 --id 9
for any in 0.0.0.0:9000 '[::]:9000'; do
	refused 1 "listen .*:9000: other nodes cannot reach it" "$peer" --join 127.0.0.1:1 --listen "$any" --id 9
done
refused 1 "has node 1 already" "$peer" --config "$conf" --join 127.0.0.1:1 --listen 127.0.0.1:9000 --id 1
refused 1 "nowhere.conf: cannot be read: No such file" "$peer" --config "$dir/nowhere.conf" --id 1
refused 1 "there is no peer 7" "$peer" --config "$conf" --id 7 "${data[@]}"
refused 1 "node 100 is a gateway" "$peer" --config "$conf" --id 100 "${data[@]}"
refused 1 "loopback" "$gateway" --dev --http 10.0.0.1:8888

# bad LINES PATTERN: a configuration with these lines is refused. PATTERN begins with the number of
# the wrong line.
bad() {
	{
		echo 'cluster { name = "test" }'
		printf '%s\n' "$1"
	} >"$dir/bad.conf"
	refused 1 "bad.conf:$2" "$peer" --config "$dir/bad.conf" --id 1 "${data[@]}"
}
ok='peer 1 { address = "127.0.0.1:20001" }'
bad "$ok
colour = \"red\"" '3: .*colour'
bad "$ok
peer 1 { address = \"127.0.0.1:20002\" }" '3: .*1'
bad 'peer 1 { address = "127.0.0.1:99999" }' '2: .*99999'
bad 'peer 1 { address = "10.0.0.256:1" }' '2: .*10.0.0.256:1: must be'
bad 'peer 1 { address = "node1.example:1" }' '2: .*node1.example:1 is not loopback: add a secret-file'
bad 'peer 1 { address = "0.0.0.0:20001" }' '2: .*0.0.0.0:20001 of peer 1: other nodes cannot reach it'
bad "$ok
gateway 100 {
	address = \"[::]:20003\" }" '4: .*of gateway 100: other nodes cannot reach it'
bad "$ok
queue { max-jobs = 0 }" '3: .*max-jobs'
bad "$ok
election { heartbeat-ms = 200 lease-ms = 500 }" '3: .*lease-ms'
bad "$ok
gateway 100 { address = \"127.0.0.1:20003\" http = \"0.0.0.0:8888\" }" '3: .*(token|open)'
bad 'peer 1 { address = "10.0.0.1:20001" http = "127.0.0.1:20004" }' '.*secret'

# secret TEXT MODE PATTERN: a file of secrets with this text and these permissions is refused.
secret() {
	printf '%b' "$1" >"$dir/secret"
	chmod "$2" "$dir/secret"
	refused 1 "$3" "$peer" --config "$dir/secret.conf" --id 1 "${data[@]}"
}
printf 'cluster { secret-file = "%s" }\n%s\n' "$dir/secret" "$ok" >"$dir/secret.conf"
long=$(printf '%064d' 7)
refused 1 "secret: cannot be read: No such file" "$peer" --config "$dir/secret.conf" --id 1 "${data[@]}"
secret "$long" 644 'secret: .*chmod 600'
secret "" 600 'secret: there is no secret'
secret "$long\\nshort" 600 'secret:2: .*32 to 256'
secret "$long$long$long$long$long" 600 'secret:1: .*32 to 256'
rm "$dir/secret"
mkfifo "$dir/secret"
refused 1 "secret: not a regular file" "$peer" --config "$dir/secret.conf" --id 1 "${data[@]}"

# The same id twice, and a port that is taken.
peer_start 1
gateway_start
wait_for "the peer to lead" grep -q LEADING "$dir/peer-1.out"
wait_for "the gateway to observe" grep -q OBSERVING "$dir/gateway.out"
refused 1 "another process" "$peer" --config "$conf" --id 1 "${data[@]}"
refused 1 "[Aa]ddress .*in use" "$peer" --config "$conf" --id 1 --data-dir "$dir/other"

# A JDK without java: the error names the missing program.
mkdir "$dir/jdk"
{
	grep -v "^runner" "$conf"
	echo "runner { jdk \"17\" { home = \"$dir/jdk\" } }"
} >"$dir/jdk.conf"
refused 1 "java is not in .*/jdk" "$peer" --config "$dir/jdk.conf" --id 1 --data-dir "$dir/third"

"$peer" --version | grep -q '^jsl-peer [0-9]' || fail "--version of jsl-peer"
"$gateway" --version | grep -q '^jsl-gateway [0-9]' || fail "--version of jsl-gateway"
for program in "$peer" "$gateway"; do
	[ "$("$program" --help | wc -l)" -le 24 ] || fail "--help of $program exceeds a screen"
done
"$peer" --check >"$dir/check" || fail "--check: $(cat "$dir/check")"
grep -q ' room for files .* leave 1088 MB' "$dir/check" || fail "--check names no room: $(cat "$dir/check")"
grep -q '^ok  *sockets' "$dir/check" || fail "--check tries no sockets: $(cat "$dir/check")"
grep -q '^ok .*JDK' "$dir/check" || fail "--check does not mention the JDK: $(cat "$dir/check")"
verdict() { # STATUS RUNNER-KEYS: prints the last line of --check.
	local rc=0
	echo "runner { $2 }" | cat "$dir/nodes.conf" - >"$dir/check.conf"
	"$peer" --check --config "$dir/check.conf" >"$dir/check" || rc=$?
	same "exit status of --check with $2" "$1" $rc
	tail -n 1 "$dir/check"
}
tail -n 1 "$dir/check" | grep -q '^This host can run programs\.' || fail "no verdict: $(cat "$dir/check")"
grep '^peer ' "$conf" >"$dir/nodes.conf"
same verdict 'This host can run programs, but without a sandbox.' \
	"$(copy_helpers && verdict 0 'isolation = none')"
same verdict 'This host cannot run programs. Begin with the line "JDK old".' \
	"$(verdict 1 'jdk old { home = "/nowhere" }')"

for name in gateway peer-1; do
	kill -TERM "${pids[$name]}"
	rc=0
	wait "${pids[$name]}" || rc=$?
	unset "pids[$name]"
	same "status after SIGTERM" 0 "$rc"
done

# The data directories belong to this cluster and this list of voters. Other ones refuse them.
sed 's/name = "test"/name = "prod"/' "$conf" >"$dir/prod.conf"
remedy='To join this one, stop the node and delete it.$'
refused 1 "data/peer-1 belongs to another cluster. $remedy" "$peer" --config "$dir/prod.conf" --id 1 "${data[@]}"
refused 1 "data/peer-100 belongs to another cluster. $remedy" "$gateway" --config "$dir/prod.conf" --id 100 "${data[@]}"
{
	cat "$conf"
	echo "peer 2 { address = \"127.0.0.1:$((port_base + 20))\" }"
} >"$dir/two.conf"
refused 1 "data/peer-1 belongs to voters 1, but the configuration names 1,2. Stop all voters" "$peer" --config "$dir/two.conf" --id 1 "${data[@]}"
echo "peer 3 { address = \"127.0.0.1:$((port_base + 30))\" }" | cat "$dir/two.conf" - >"$dir/three.conf"
refused 1 "cannot move to 1,2,3 in one step: .* a new peer needs vote = false" "$peer" --config "$dir/three.conf" --id 1 "${data[@]}"
