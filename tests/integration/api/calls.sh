#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# calls.sh [TEST...]: calls of functions through a gateway with a token and one without; see calls.py.
. "$(dirname "$0")/../cluster.sh"

script=${CALLS_SCRIPT:-calls.py}
token=token-of-the-calls-$$
cluster_init 1 'runner { slots = 1 archive = no } gateway-limits { body-kb = 1024 connections = 24 }'
cluster_second_gateway
(umask 077 && echo "$token" >"$dir/token")
sed -i -e '/^gateway 10[01] /s|}$|functions-domain = "fn.test" origins = {"https://app.test"} }|' \
	-e "/^gateway 101 /s|}\$|token-file = \"$dir/token\" }|" "$conf"
peer_start 1
gateway_start
start locked "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" --log-dir "$dir/log"
wait_for "readiness" is_ready
wait_for "the second gateway" curl -sf -m 5 -o /dev/null -H "Authorization: Bearer $token" \
	"http://$other/readyz"

OPEN=$http LOCKED=$other TOKEN=$token OPEN_PID=${pids[gateway]} STOPPED=$dir/stopped WAIT_S=$WAIT_S \
	python3 -B "$(dirname "$0")/$script" "$@" || fail "$script"
# A second signal would end the gateway at once.
[ -e "$dir/stopped" ] || kill -TERM "${pids[gateway]}"
for name in gateway locked peer-1; do
	[ $name = gateway ] || kill -TERM "${pids[$name]}"
	wait "${pids[$name]}" || fail "$name did not stop cleanly"
	unset "pids[$name]"
done
