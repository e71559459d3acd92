#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
# The instances of handlers on real peers: they scale to zero, keep a minimum, make room for each
# other, report failed starts, finish their calls when a worker stops, and need no leader.
. "$(dirname "$0")/cluster.sh"

cluster_init 2 'runner { slots = 1 memory-mb = 1024 compile-wall-ms = 120000 }
	functions { memory-mb = 1024 reserve-mb = 100 } queue { drain-ms = 120000 }'
sed -i '/^peer 2 /s/ }$/ vote = no }/' "$conf"
peer_start 1
gateway_start
wait_for "readiness" is_ready

cat >"$dir/Count.java" <<'JAVA'
import com.sun.net.httpserver.*;

public class Count implements HttpHandler {
    private int calls;

    public void handle(HttpExchange x) throws java.io.IOException {
        String path = x.getRequestURI().getPath();
        if (path.equals("/throw"))
            throw new IllegalStateException("thrown on request");
        if (path.equals("/exit"))
            System.exit(3);
        if (path.equals("/slow"))
            java.util.concurrent.locks.LockSupport.parkNanos(3_000_000_000L);
        System.out.println("call " + ++calls);
        byte[] body = String.valueOf(calls).getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}
JAVA

# put NAME CLASS [FIELDS]: FIELDS is a JSON object.
put() {
	jq -n --rawfile source "$dir/$2.java" --argjson fields "${3:-null}" \
		'{source: $source, limits: {memory_mb: 64}} * ($fields // {})' |
		curl -s -m 300 --fail-with-body -o "$dir/deploy.out" -X PUT \
			-H 'Content-Type: application/json' --data-binary @- "$url/functions/$1"
}

deploy() { put "$@" || fail "deploy $1"; }

# call PATH [OUT]: posts to /fn/PATH, and prints the status. OUT gets the body.
call() {
	local out=$dir/${2:-answer}
	curl -s -m 300 -o "$out" -D "$out.head" -w '%{http_code}' -X POST "$url/fn/$1"
}

# counts PATH N: the call is the Nth of its instance.
counts() { same "the call of $1" "200 $2" "$(call "$1") $(cat "$dir/answer")"; }

delete() { curl -sf -m 60 -o /dev/null -X DELETE "$url/functions/$1" || fail "delete $1"; }
logs() { curl -s -m 60 "$url/functions/$1/logs"; }
has_logged() { logs "$1" | jq -e --arg kind "$2" --arg text "$3" \
	'any(.lines[]; .kind == $kind and (.text | contains($text)))' >/dev/null; }
peer_shows() { [ "$(metric "$(peer_http "$1")" "$2")" = "$3" ]; }
has_ended() { peer_shows "$1" "jsl_instance_ends_total{reason=\"$2\"}" "$3"; }
has_idle() { peer_shows "$1" 'jsl_instances{state="idle"}' "$2"; }
has_none() { peer_shows "$1" jsl_instance_memory_bytes 0; }

echo "an instance stays warm, and logs its output and its failed calls"
deploy warm Count
counts warm/ 1
same "a call that throws" 502 "$(call warm/throw)"
counts warm/ 2
wait_for "the output" has_logged warm stdout "call 2"
has_logged warm start "has started" || fail "the log lacks the start: $(logs warm)"
has_logged warm failure "at Count.handle" || fail "the log lacks the trace: $(logs warm)"
same "instances" 1 "$(curl -s -m 60 "$url/functions/warm" | jq .counts.instances)"

echo "an instance that exits is replaced"
same "a call that exits" 502 "$(call warm/exit)"
counts warm/ 1
wait_for "the end in the log" has_logged warm end "has failed"

echo "a start that needs all of the memory evicts the other instance"
# With force, the first call starts the instance. The reserve is too small to borrow from.
deploy large Count '{"force": true, "limits": {"memory_mb": 1024}}'
counts large/ 1
has_ended 1 evicted 1 || fail "no eviction"
has_logged warm end "functions.memory-mb" || fail "the log lacks the eviction: $(logs warm)"
delete large
wait_for "the end of a deleted function" has_ended 1 deleted 1

echo "a function scales to zero"
deploy brief Count '{"force": true, "idle_ms": 200}'
counts brief/ 1
wait_for "the end of the idle instance" has_ended 1 idle 1
has_none 1 || fail "memory is used without an instance"
counts brief/ 1
wait_for "the end of the next one" has_ended 1 idle 2

echo "a failed start names its cause, and is followed by a pause"
sed 's/private int calls;/& { if (calls == 0) throw new Error("no start today"); }/' \
	"$dir/Count.java" >"$dir/Broken.java"
deploy broken Broken '{"force": true}'
failed_starts() { metric "$(peer_http 1)" 'jsl_instance_ends_total{reason="start_failed"}'; }
fails_without_a_start() {
	local before
	before=$(failed_starts)
	same "the call" 502 "$(call broken/)"
	grep -q "no start today" "$dir/answer" || fail "no cause: $(cat "$dir/answer")"
	[ "$(failed_starts)" = "$before" ]
}
wait_for "a call in a pause" fails_without_a_start
has_logged broken end "no start today" || fail "the log lacks the cause: $(logs broken)"

echo "a minimum starts without a call, and a new worker takes its part"
deploy kept Count '{"min_instances": 2, "max_instances": 2, "idle_ms": 200}'
wait_for "two instances on peer 1" has_idle 1 2
peer_start 2
wait_for "an instance on peer 2" has_idle 2 1
wait_for "one instance on peer 1" has_idle 1 1

echo "a stopping worker finishes its call"
slow=()
keeps_peer_2_busy() {
	peer_shows 2 jsl_instance_calls_running 1 && return
	[ "$(jobs -rp | wc -l)" -lt $((${#pids[@]} + 2)) ] || return 1
	call kept/slow "slow-${#slow[@]}" >"$dir/status-${#slow[@]}" &
	slow+=($!)
	return 1
}
wait_for "a call on peer 2" keeps_peer_2_busy
kill -TERM "${pids[peer-2]}"
wait "${slow[@]}"
for i in "${!slow[@]}"; do
	same "slow call $i" 200 "$(cat "$dir/status-$i")"
done
wait "${pids[peer-2]}" || fail "peer 2 did not stop cleanly"
unset "pids[peer-2]"
wait_for "the whole minimum on peer 1" has_idle 1 2

echo "warm calls need no leader"
peer_start 2
wait_for "an instance on peer 2" has_idle 2 1
node_kill peer-1
wait_for "the loss of peer 1" lists_not 1
same "a call without a leader" 200 "$(call kept/)"
peers_stop
