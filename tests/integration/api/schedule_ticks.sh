#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
# S30: a handler runs daily in a real cluster, while the clock jumps and nodes are killed. Each tick
# has one job at most, one job stands for missed ticks, and the schedule goes on after a wrong clock.

# shellcheck source=tests/integration/stepped_clock.sh
. "$(dirname "$0")/../stepped_clock.sh"

handler='import com.sun.net.httpserver.*;
public class H implements HttpHandler { public void handle(HttpExchange x) throws java.io.IOException {
	x.sendResponseHeaders(204, -1); } }'
lambda='import com.amazonaws.services.lambda.runtime.*; import java.util.Map;
public class L implements RequestHandler<Map<String, Object>, Object> {
	public Object handleRequest(Map<String, Object> event, Context c) { return event.get("time"); } }'
today=$(($(date +%s) / DAY * DAY))

# go_to DAYS SECONDS: the clock shows so many seconds after the midnight of that day, from today.
go_to() { clock_set $((today + $1 * DAY + $2 - $(date +%s))); }
midnight() { date -u -d "@$((today + $1 * DAY))" +%FT%T.000Z; }
ask() { curl -sf -m "$WAIT_S" "http://$http$1" "${@:2}"; }
# has_jobs DAYS...: the ticks of these days, in this order, have ended jobs, and there are no others.
has_jobs() {
	[ "$(ask '/jobs?function=daily' | jq -r '.jobs | reverse[] | .scheduled + " " + .status')" = \
		"$(for day; do echo "$(midnight "$day") ok"; done)" ]
}
event_time_is() {
	[ "$(ask "/jobs/$(ask '/jobs?function=lambda' | jq -r '.jobs[0].id')" | jq -r .result)" = \
		"\"$(midnight "$1" | sed 's/\.000//')\"" ]
}
next_is() { [ "$(ask /functions/daily | jq -r .next_run)" = "$(midnight "$1")" ]; }

cluster_init 3
go_to 0 3600
for i in 1 2 3; do stepping peer_start $i; done
stepping gateway_start
wait_for "a worker" is_ready
wait_for "the function" ask /functions/daily -o /dev/null -X PUT -H 'JSL-Schedule: @daily' -d "$handler"
wait_for "the Lambda handler" ask /functions/lambda -o /dev/null -X PUT -H 'JSL-Schedule: @daily' -d "$lambda"
wait_for "the next run" next_is 1

go_to 1 -2
wait_for "the first job" has_jobs 1
same "the answer of the handler" 204 "$(ask '/jobs?function=daily' | jq '.jobs[0].http_status')"
wait_for "the scheduled event" event_time_is 1

wait_for "both workers" led_with 2
node_kill "peer-$leading" KILL
stepping peer_start "$leading"
wait_for "the next run under another leader" next_is 2

for i in 1 2 3; do node_kill peer-$i KILL; done
go_to 4 3600
for i in 1 2 3; do stepping peer_start $i; done
wait_for "one job for three missed ticks" has_jobs 1 4

go_to 400 3600
wait_for "the job of a wrong clock" has_jobs 1 4 400
go_to 4 0
wait_for "the next run after the clock is back" next_is 5
go_to 5 0
wait_for "the next job" has_jobs 1 4 400 5
