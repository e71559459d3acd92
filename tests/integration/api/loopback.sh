#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
# Programs and a handler that connect to themselves. Only one of three peers allows a loopback.
. "$(dirname "$0")/../cluster.sh"

# The others have no vote, so the peer 1 stays the leader, which gets no jobs.
cluster_init 1
sed 's/^runner {/& loopback = yes/' "$conf" >"$dir/loopback.conf"

# worker_start ID CONF
worker_start() {
	start "peer-$1" "$JSL_BIN/jsl-peer" --config "$2" --id "$1" --join "$here:$((port_base + 10))" \
		--listen "$here:$((port_base + $1 * 10))" --data-dir "$dir/data" --log-dir "$dir/log"
}

peer_start 1
worker_start 2 "$conf"
gateway_start
wait_for "readiness" is_ready

pair='var lo = java.net.InetAddress.getLoopbackAddress();
	try (var s = new java.net.ServerSocket(0, 1, lo);
	     var c = new java.net.Socket(lo, s.getLocalPort()); var p = s.accept()) {
		c.getOutputStream().write(42);
		answer = p.getInputStream().read();
	}'
java_program "$dir/Pair.java" Pair "int answer; $pair System.out.print(answer);"
cat >"$dir/Own.java" <<END
import com.sun.net.httpserver.*;
public class Own implements HttpHandler {
	public void handle(HttpExchange x) throws java.io.IOException {
		int answer;
		$pair
		x.sendResponseHeaders(200, 0);
		try (var out = x.getResponseBody()) { out.write(("" + answer).getBytes()); }
	}
}
END

client() { "$JSL_BIN/jsl-client" -g "$url" "$@" </dev/null; }

# refused WHY ARG...: the client fails, and says WHY.
refused() {
	! client "${@:2}" >"$dir/refusal" 2>&1 || fail "${*:2}: it was not refused"
	grep -qF "$1" "$dir/refusal" || fail "${*:2}: $(cat "$dir/refusal")"
}

refused 'runner { loopback = yes }' run --loopback "$dir/Pair.java"
refused 'runner { loopback = yes }' deploy --loopback own "$dir/Own.java"

worker_start 3 "$dir/loopback.conf"
wait_for "the third peer" client deploy --loopback own "$dir/Own.java"
same "a program" "$(client run --loopback "$dir/Pair.java")" 42
refused 'Denied system call: socket' run "$dir/Pair.java"
post "$dir/Pair.java" "$dir/answer" -H 'JSL-Loopback: true' >/dev/null
grep -q 42 "$dir/answer" || fail "/compileandrun: $(cat "$dir/answer")"

# Each version has another order of the workers.
for name in own second third; do
	[ $name = own ] || client deploy --loopback $name "$dir/Own.java" >/dev/null
	same "the handler $name" "$(curl -s -m "$WAIT_S" "$url/fn/$name")" 42
done

node_kill gateway TERM
peers_stop
