#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# jsl-client health, status and backup against three real voters: while they start, with a dead
# voter, without a leader, with a shut journal, and without a gateway.
. "$(dirname "$0")/../cluster.sh"

# client ARG...: runs jsl-client with its output in out and err, and prints its exit code.
client() {
	local code=0
	JSL_TOKEN_FILE='' "$JSL_BIN/jsl-client" -g "$url" "$@" >"$dir/out" 2>"$dir/client.out" || code=$?
	echo $code
}

# health_is CODE PATTERN...: jsl-client health exits with CODE, and prints each pattern.
health_is() {
	local code pattern
	code=$(client health)
	cp "$dir/out" "$dir/health.out"
	[ "$code" = "$1" ] || return
	for pattern in "${@:2}"; do
		grep -q -- "$pattern" "$dir/out" || return
	done
}

metric_is() { [ "$(metric "$1" "$2")" = "$3" ]; }
is_stored() { [ "$(client key pupil)" = 0 ]; }
is_backed_up() { [ "$(client backup "$dir/backup")" = 0 ]; }

cluster_init 3 'runner { slots = 1 archive = false }'
gateway_start
wait_for "an empty cluster" health_is 2 '^down$' '^no_leader: .*Start voters 1, 2 and 3' '^no_worker'

for i in 1 2 3; do peer_start $i; done
wait_for "health" health_is 0 '^ok$'
for i in 1 2 3; do
	wait_for "voter $i to be current" metric_is "$(peer_http $i)" jsl_journal_current 1
done
wait_for "a key" is_stored
wait_for "a backup" is_backed_up
grep -q '0 jobs, 0 functions, 1 key,' "$dir/client.out" || fail "the summary of the backup"

node_kill peer-3
wait_for "a dead voter" health_is 1 '^degraded$' '^voter_down: Voter 3 is down. One more failure stops'
same "the exit code of status" 0 "$(client status)"
grep -q 'voter_down: Voter 3' "$dir/client.out" || fail "status names no problem"
for node in "$url" "$(peer_http 1)"; do
	wait_for "the metric" metric_is "$node" 'jsl_health_problems{code="voter_down"}' 1
done

node_kill peer-2 TERM
wait_for "no leader" health_is 2 '^no_leader: .*Start voters 2 and 3'
same "GET /health" 503 "$(curl -s -m 5 -o /dev/null -w '%{http_code}' "$url/health")"

# Two of three voters lose their journals, so the leader cannot know what was committed.
rm "$dir"/data/peer-[23]/journal-*
for i in 2 3; do peer_start $i; done
wait_for "a shut journal" health_is 2 '^journal_shut: .*start voters 2 and 3 once with --accept-loss'
wait_for "readiness, which ignores the journal" is_ready
wait_for "the metric" metric_is "$(peer_http 2)" jsl_journal_lacking 1

node_kill gateway TERM
same "health without a gateway" 125 "$(client health)"
peers_stop
