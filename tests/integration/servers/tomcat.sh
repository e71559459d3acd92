#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: tomcat
# A jar with embedded Tomcat runs unchanged as a server (W13), scales to zero and comes back.
# A worker that stops waits for the shutdown hooks of its servers.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/tomcat_jar.sh"

CALLS=1000 # Tomcat closes a connection after 100

cluster_init 1
peer_start 1
gateway_start
tomcat_jar "$dir/shop.jar"
wait_for "readiness" is_ready

get() { curl --no-progress-meter -m "$WAIT_S" "$@"; }
logged() { get "$url/functions/shop/logs?limit=1000" | jq -r '.lines[].text' | grep -q "^$1"; }
is_at_zero() { [ "$(get "$url/functions/shop" | jq .counts.instances)" = 0 ]; }

same "the deployment" "server 32" "$(get -T "$dir/shop.jar" -H 'JSL-Server: true' \
	-H 'JSL-Idle-Ms: 2000' -H 'Content-Type: application/java-archive' "$url/functions/shop" |
	jq -r 'if .kind then "\(.kind) \(.concurrency)" else . end')"
! "$JSL_BIN/jsl-client" -g "$url" deploy shop "$dir/shop.jar" --server --env BROKEN=1 2>"$dir/broken" ||
	fail "a Tomcat whose start throws has been deployed"
grep -q "wrong password" "$dir/broken" || fail "the failed deployment does not show its cause"
same "the first call" "hello, world" "$(get "$url/fn/shop/?world")"
same "a redirect" "hello, moved" "$(get -L "$url/fn/shop/old")"
same "HEAD" "200" "$(get -I -o /dev/null -w '%{http_code}' "$url/fn/shop/")"
head -c 900000 /dev/urandom >"$dir/body"
get --data-binary "@$dir/body" -H 'Content-Type: application/octet-stream' "$url/fn/shop/" |
	cmp - "$dir/body" || fail "the echo differs"
same "calls side by side" $CALLS \
	"$(get -Z --parallel-max 32 "$url/fn/shop/?[1-$CALLS]" | sort -u | grep -c '^hello, [0-9]*$')"

wait_for "the end of all instances" is_at_zero
wait_for "the end of the idle instance" logged "the instance has ended"
! logged "the instance has failed" || fail "an instance has failed"
same "the call after the end" "hello, again true" \
	"$(get -w '%header{JSL-Cold}' "$url/fn/shop/?again" | paste -sd ' ')"

jq -n --rawfile source "$(dirname "$0")/../agent/Scripted.java" \
	'{$source, server: true, shutdown_ms: 3000, args: ["stays"]}' |
	get -f -o /dev/null -X PUT --json @- "$url/functions/stays"
same "a server whose shutdown hook never ends" stays "$(get "$url/fn/stays/variable?K_SERVICE")"
began=$SECONDS
peers_stop
[ $((SECONDS - began)) -ge 3 ] || fail "the worker has left no time for the hook"
node_kill gateway TERM
