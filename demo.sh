#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Shows how a cluster survives failures, with real processes on this machine: seven peers and a
# gateway. Nine programs run. Then a follower is killed, and then the leader, while nine more
# programs are sent. Then a stored job survives its gateway and the next leader. At last a function
# answers from a warm JVM. The output goes to the screen and to output.log. The exit status is 0
# only if every answer was right. The script waits for events, each with a time limit, and never for
# a fixed time.
#
# First it installs the missing packages and builds the programs in build/plain. The output of apt
# and make goes to build/demo-build.log.
#
# Peer N uses port JSL_DEMO_BASE + 10 N, and the gateway answers HTTP at port JSL_DEMO_HTTP. Without
# these variables, the script takes the first free ports from 8000 and from 8888.
set -eu
cd "$(dirname "$0")"
. tests/lib/build.sh

peers="1 2 3 4 5 6 7"
gateway=100
bin=build/plain/bin
logs=$PWD/build/demo-logs
build_log=$PWD/build/demo-build.log
dir=$(mktemp -d)
alive= # ids of our processes; their pids are in $dir/ID.pid
tee=
stopping= # set once the processes should end

cleanup() {
	rc=$?
	trap '' HUP INT TERM
	for id in $alive; do
		kill -9 "$(cat "$dir/$id.pid")" 2>/dev/null || true
	done
	exec >/dev/null 2>&1
	[ -z "$tee" ] || wait "$tee" || true
	rm -rf "$dir"
	exit $rc
}
trap cleanup EXIT
trap 'exit 1' HUP INT TERM

say() {
	printf '\n== %s\n' "$*"
}

die() {
	printf '\ndemo.sh: %s\n' "$*"
	for id in $alive; do
		printf -- '-- the end of what %s said\n' "$id"
		tail -n 5 "$dir/$id.out"
	done
	exit 1
}

# dots: copies its input to the build log, and prints a dot for every 20 lines. Dots need no control
# characters, so they suit a terminal, a pipe and output.log, and they never erase a prompt of sudo.
dots() {
	lines=0
	while IFS= read -r line || [ -n "$line" ]; do
		printf '%s\n' "$line" >>"$build_log"
		[ $((lines % 20)) != 0 ] || printf .
		lines=$((lines + 1))
	done
}

# quietly TITLE COMMAND...: runs COMMAND behind one line of progress. If it fails, the script ends.
quietly() {
	title=$1 began=$(date +%s)
	shift
	printf '%s ' "$title"
	echo "== $title" >>"$build_log"
	rm -f "$dir/succeeded"
	{ "$@" 2>&1 && : >"$dir/succeeded"; } | dots
	if [ -e "$dir/succeeded" ]; then
		echo " $(($(date +%s) - began)) s"
		return
	fi
	printf ' failed\n\n'
	tail -n 20 "$build_log"
	die "the build failed. Its whole output is in $build_log"
}

# install_packages PACKAGE...: a failure does not end the script, because the machine may have the
# programs from another source. configure names one that it lacks.
install_packages() {
	missing=$(missing_packages "$@")
	[ -n "$missing" ] || return 0
	if command -v apt-get >/dev/null; then
		echo "These packages are missing:$missing" | fold -s
		# sudo asks for the password now, on a line of its own.
		if as_root true; then
			quietly Installing install_extra "$@"
			missing=$(missing_packages "$@")
			[ -n "$missing" ] || return 0
			tail -n 5 "$build_log"
		fi
	fi
	echo "Going on without these Debian packages:$missing" | fold -s
}

# are_free FIRST COUNT: no program listens on any of these ports, with TCP or UDP.
are_free() {
	# A line has the local port in hexadecimal, and the state 0A for a listening TCP socket.
	awk 'FNR > 1 && (FILENAME ~ /udp/ || $4 == "0A") { sub(/.*:/, "", $2); print $2 }' \
		/proc/net/tcp* /proc/net/udp* >"$dir/ports"
	while read -r hex; do
		[ $((0x$hex)) -lt "$1" ] || [ $((0x$hex)) -ge $(($1 + $2)) ] || return 1
	done <"$dir/ports"
}

# free_ports FIRST COUNT STEP: prints the first of FIRST, FIRST + STEP, ... that begins COUNT free
# ports. If there is none, it prints FIRST, and the node that cannot listen says why.
free_ports() {
	for port in $(seq "$1" "$3" $(($1 + 20 * $3))) "$1"; do
		! are_free "$port" "$2" || break
	done
	echo "$port"
}

is_gone() {
	! kill -0 "$(cat "$dir/$1.pid")" 2>/dev/null
}

# wait_for SECONDS WHAT COMMAND...: waits until COMMAND succeeds.
wait_for() {
	end=$(($(date +%s) + $1))
	what=$2
	shift 2
	until "$@"; do
		for other in $alive; do
			! is_gone "$other" || [ -n "$stopping" ] || die "$other ended by itself"
		done
		[ "$(date +%s)" -le $end ] || die "waited too long for $what"
		sleep 0.1
	done
}

# start ID PROGRAM: starts a node.
start() {
	"$bin/$2" --config "$dir/jsl.conf" --id "$1" --data-dir "$dir/data" \
		--log-dir "$logs" >"$dir/$1.out" 2>&1 </dev/null &
	echo $! >"$dir/$1.pid"
	alive="$alive $1"
}

# forget ID: takes a node that was killed off the list of our processes.
forget() {
	wait "$(cat "$dir/$1.pid")" 2>/dev/null || true
	left=
	for id in $alive; do
		[ "$id" = "$1" ] || left="$left $id"
	done
	alive=$left
}

cluster_info() {
	curl --noproxy '*' -sf --max-time 5 "$url/cluster-info" >"$dir/info"
}

leader_of_info() {
	sed -n 's/^Server \([0-9]*\) - LEADING$/\1/p' "$dir/info"
}

everybody_is_listed() {
	cluster_info && [ -n "$(leader_of_info)" ] || return 1
	for id in $peers $gateway; do
		grep -q "^Server $id - " "$dir/info" || return 1
	done
	! grep -q LOOKING "$dir/info"
}

has_other_leader() {
	cluster_info || return 1
	leader=$(leader_of_info)
	[ -n "$leader" ] && [ "$leader" != "$1" ]
}

# is_known_dead ID: each live node has reported the failure, and the gateway does not list the node.
is_known_dead() {
	for id in $alive; do
		grep -qx "$id: no heartbeat from server $1 - SERVER FAILED" "$dir/$id.out" ||
			return 1
	done
	cluster_info && ! grep -q "^Server $1 - " "$dir/info"
}

# write_program N: writes program N and its right answer. All programs differ, so that no answer
# comes from the cache.
write_program() {
	terms=$((1000 * $1))
	if [ $(($1 % 2)) = 0 ]; then
		entry='public String run() { return sum(); }'
	else
		entry='public static void main(String[] args) { System.out.print(sum()); }'
	fi
	cat >"$dir/Sum$1.java" <<JAVA
public class Sum$1 {
    static String sum() {
        long sum = 0;
        for (int i = 1; i <= $terms; i++)
            sum += i;
        return "1 + 2 + ... + $terms = " + sum;
    }
    $entry
}
JAVA
	printf '1 + 2 + ... + %d = %d' \
		"$terms" $((terms * (terms + 1) / 2)) >"$dir/want.$1"
}

# send N: sends program N. Writes the body of the answer to answer.N, its headers to headers.N, and
# the status code to code.N.
send() {
	write_program "$1"
	curl --noproxy '*' -sS --max-time 60 --data-binary "@$dir/Sum$1.java" -o "$dir/answer.$1" \
		-H 'Content-Type: text/x-java-source' -D "$dir/headers.$1" \
		-w '%{http_code}' "$url/compileandrun" >"$dir/code.$1" 2>"$dir/curl.$1" ||
		true
}

client() {
	JSL_CONFIG_DIR=/dev/null JSL_TOKEN='' JSL_TOKEN_FILE='' \
		timeout 60 "$bin/jsl-client" -g "$url" "$@" </dev/null
}

header() {
	tr -d '\r' <"$dir/headers.$1" | sed -n "s/^$2: //p"
}

show() {
	[ "$(cat "$dir/code.$1")" = 200 ] || {
		cat "$dir/curl.$1"
		[ ! -f "$dir/answer.$1" ] || cat "$dir/answer.$1"
		die "request $1: answered $(cat "$dir/code.$1")"
	}
	printf 'request %2d: %s   (worker %s, attempts %s)\n' "$1" "$(cat "$dir/answer.$1")" \
		"$(header "$1" JSL-Worker)" "$(header "$1" JSL-Attempts)"
	cmp -s "$dir/want.$1" "$dir/answer.$1" || die "request $1: not $(cat "$dir/want.$1")"
}

next_steps() {
	port=$(free_ports 8888 1 1)
	option=
	[ "$port" = 8888 ] || option=" --http 127.0.0.1:$port"
	cat <<END

Next, start a cluster of your own. Ctrl+C ends it.

    export PATH="$PWD/$bin:\$PATH"
    jsl-gateway --dev$option

Then open http://127.0.0.1:$port/, or deploy the function of the README from a second terminal.
END
	[ -z "$option" ] ||
		echo "Port 8888 is taken, so jsl-client needs: export JSL_GATEWAY=http://127.0.0.1:$port"
}

mkfifo "$dir/screen"
tee output.log <"$dir/screen" &
tee=$!
exec >"$dir/screen" 2>&1

say "1. Build"
mkdir -p build
: >"$build_log"
echo "The output of apt and make goes to ${build_log#"$PWD"/}."
# shellcheck disable=SC2046
install_packages $(build_packages) curl libjs-codemirror tzdata
quietly Configuring configure_tree build/plain
quietly Compiling build build/plain
built=$(date +%s)

say "2. Start seven peers and a gateway"
base=${JSL_DEMO_BASE:-$(free_ports 8000 101 1000)}
http=${JSL_DEMO_HTTP:-$(free_ports 8888 1 1)}
url=http://127.0.0.1:$http
rm -rf "$logs"
mkdir -p "$logs"
{
	echo 'cluster { name = "demo" }'
	for id in $peers; do
		echo "peer $id { address = \"127.0.0.1:$((base + 10 * id))\" }"
	done
	echo "gateway $gateway { address = \"127.0.0.1:$((base + 100))\"  http = \"127.0.0.1:$http\" }"
	echo 'runner { slots = 1 }'
} >"$dir/jsl.conf"
for id in $peers; do
	start "$id" jsl-peer
done
start $gateway jsl-gateway
for id in $alive; do
	echo "$id: process $(cat "$dir/$id.pid")"
done

say "3. Wait for a leader"
wait_for 20 "a leader that lists all nodes" everybody_is_listed
echo "the leader is $(leader_of_info)"
cat "$dir/info"

say "4. Deploy a function, and run nine programs one after another"
cat >"$dir/Hello.java" <<'JAVA'
import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
    int calls;

    public void handle(HttpExchange x) throws java.io.IOException {
        byte[] body = ("call " + ++calls + " of this JVM").getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}
JAVA
cat "$dir/Hello.java"
client deploy hello "$dir/Hello.java" || die "the function was refused"
for n in 1 2 3 4 5 6 7 8 9; do
	send $n
	show $n
done

victim=$(sed -n 's/^Server \([0-9]*\) - FOLLOWING$/\1/p' "$dir/info" | sort -n | head -n 1)
say "5. Kill the lowest follower, $victim, with kill -9"
kill -9 "$(cat "$dir/$victim.pid")"
forget "$victim"
wait_for 20 "all nodes to report the failure of $victim" is_known_dead "$victim"
for id in $alive; do
	grep -x "$id: no heartbeat from server $victim - SERVER FAILED" "$dir/$id.out"
done
cat "$dir/info"

old=$(leader_of_info)
say "6. Kill the leader, $old, with kill -9, and send nine more at once"
kill -9 "$(cat "$dir/$old.pid")"
senders=
for n in 11 12 13 14 15 16 17 18 19; do
	send $n >"$dir/sender" 2>&1 &
	senders="$senders $!"
done
forget "$old"

say "7. Wait for the new leader"
wait_for 20 "a new leader" has_other_leader "$old"
echo "the leader is $leader"
cat "$dir/info"

say "8. The nine answers"
for pid in $senders; do
	wait "$pid"
done
for n in 11 12 13 14 15 16 17 18 19; do
	show $n
done

say "9. One more"
send 20
show 20

wait_for 20 "a leader" has_other_leader "$old"
old=$leader
say "10. Store a job, then kill its gateway and the leader, $old, with kill -9"
write_program 21
job=$(client submit --delay 2 "$dir/Sum21.java") || die "the job was refused"
client jobs
kill -9 "$(cat "$dir/$gateway.pid")" "$(cat "$dir/$old.pid")"
forget $gateway
forget "$old"
start $gateway jsl-gateway
wait_for 20 "a new gateway and a new leader" has_other_leader "$old"
echo "the gateway is back, and the leader is $leader"
client show "$job" >"$dir/answer.21" || die "job $job has no result"
echo "job $job: $(cat "$dir/answer.21")"
cmp -s "$dir/want.21" "$dir/answer.21" || die "job $job: not $(cat "$dir/want.21")"

say "11. Call the function five times"
for n in 1 2 3 4 5; do
	seconds=$(curl --noproxy '*' -sS --max-time 60 -o "$dir/answer.fn" -w '%{time_total}' \
		"$url/fn/hello/") || die "call $n has no answer"
	echo "$(cat "$dir/answer.fn")   ($seconds s)"
	[ "$(cat "$dir/answer.fn")" = "call $n of this JVM" ] || die "call $n met another JVM"
done

say "12. The gossip logs, and shut down"
for id in $peers $gateway; do
	ls "$logs"/*-"$id".verbose.log
done
for id in $alive; do
	kill -TERM "$(cat "$dir/$id.pid")"
done
stopping=yes
for id in $alive; do
	wait_for 20 "$id to end" is_gone "$id"
	wait "$(cat "$dir/$id.pid")" || die "$id ended with $? at SIGTERM"
	forget "$id"
done

say "Every answer was right, $(($(date +%s) - built)) s after the build."
next_steps
