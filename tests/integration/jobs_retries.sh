#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# S31: jobs fail while the leader is killed, and then all nodes. Each failed run uses one retry, and
# no pause ends early. Lambda's Event gets two retries unless its function says otherwise, and a
# handler's 503 gets one.
# shellcheck source=tests/integration/jobs_cluster.sh
. "$(dirname "$0")/jobs_cluster.sh"

# Each run has its own text, so a failure that counts twice shows.
program='public class P { public static void main(String[] args) {
System.err.println("a log"); throw new IllegalStateException("run " + System.nanoTime()); } }'
lambda='import com.amazonaws.services.lambda.runtime.*;
public class L implements RequestHandler<Object, Object> {
public Object handleRequest(Object event, Context c) {
throw new IllegalStateException("run " + System.nanoTime()); } }'
busy='import com.sun.net.httpserver.*;
public class B implements HttpHandler { public void handle(HttpExchange x) throws java.io.IOException {
x.sendResponseHeaders(503, 0); x.getResponseBody().write("secret".getBytes()); x.close(); } }'

# send PATH CURL-ARGUMENT...: a request that may be repeated. $dir/answer has its head and body.
send() { wait_for "an answer to $1" curl -sfi -m "$WAIT_S" -o "$dir/answer" "$url$1" "${@:2}"; }

# follow NAME PATH CURL-ARGUMENT...: stores a job. NAME.out gets its history.
follow() {
	send "${@:2}" -H "Idempotency-Key: $1" -H "amz-sdk-invocation-id: $1"
	start "$1" client "$http,$other" history "$(sed -n 's|^Location: /jobs/\(.*\)\r$|\1|p' "$dir/answer")"
}

# shows NAME FILTER: the filter of jq is true for the lines of that history.
shows() {
	grep '^{' "$dir/$1.out" | jq -es "$2" >/dev/null || fail "the job $1 fails the test $2"
}

# ends NAME STATUS RETRIES: the job has ended with this status after so many retries and their pauses.
ends() {
	wait_for "the end of the job $1" has_lines "$dir/$1.out" 1 '"event":"end"'
	client_ends "$1"
	shows "$1" "map(.retried) | . == sort"
	shows "$1" "last | [.status, .retries, .retried, (.failures | length)] == [\"$2\", $3, $3, $3]"
	# shellcheck disable=SC2016 # these are variables of jq
	shows "$1" 'def seconds: .[:19] + "Z" | fromdate;
		last | [.failures[].ended, .started | seconds] as $t |
		all(range(.retried); $t[. + 1] - $t[.] >= [2, 8][.])'
}

# pauses_after N: the events of the last job have shown a pause after at least N failures.
pauses_after() { has_lines "$dir/last.out" 1 "\"retried\":[$1-5].*\"delayed_until\":\""; }

jobs_cluster 'runner { slots = 2 } queue { max-deaths = 100 }'
event=(-X POST -H 'X-Amz-Invocation-Type: Event')
send /functions/lambda -X PUT -d "$lambda"
send /functions/never -X PUT -d '{"function":"lambda","retries":0}'
send /functions/busy -X PUT -H 'JSL-Retries: 1' -d "$busy"

follow event /2015-03-31/functions/lambda/invocations "${event[@]}"
follow never /2015-03-31/functions/never/invocations "${event[@]}"
follow busy /jobs -d '{"function":"busy"}'
for name in one two three; do follow $name /jobs -H 'JSL-Retries: 2' -d "$program"; done
follow last /jobs -H 'JSL-Retries: 5' -d "$program"

wait_for "the first pause" pauses_after 1
wait_for "a leader with two workers" is_whole
nodes_crash "peer-$leading"
wait_for "the second pause" pauses_after 2
nodes_crash "${nodes[@]}"
send "/jobs/$(grep -m 1 '^{' "$dir/last.out" | jq -r .id)/cancel" -X POST
client_ends last
shows last 'last | .status == "cancelled" and .retried >= 2'

ends never exception 0
ends busy ok 1
shows busy 'last | [.result, .http_status, .failures[0].http_status] == ["secret", 503, 503]'
shows busy 'last | .failures[0].message == "The handler has answered with an error"'
for name in event one two three; do
	ends $name exception 2
	shows $name 'last | [.failures[].message, .message + .stderr |
		capture("IllegalStateException: run (?<run>[0-9]+)").run] | unique | length == 3'
done
echo "all jobs have ended after $SECONDS s"
