#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# W10: functions are stored while three voters are upgraded one at a time, at a gateway of each
# version. A program is always stored. A handler, a setting, an alias, retries, a key's hosting and a
# stored file get 503 until the last voter is upgraded. The old gateway then stores no handler, names
# no file and no alias, and cannot open a private function. A worker of version 0.2 gets no
# run with a file or a variable.
# Lambda's routes serve programs all the time.
# JSL_PREVIOUS may name an existing build of version 0.2.

JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.2.0)} || exit
. "$(dirname "$0")/mixed_cluster.sh"

cluster_init 4 'runner { slots = 1 }'
sed -i '/^peer 4 /s/ }$/ vote = no }/' "$conf"
program='public class A { public static void main(String[] args) {} }'
failing='public class F { public static void main(String[] args) { System.exit(3); } }'
handler='import com.sun.net.httpserver.*;
public class H implements HttpHandler { public void handle(HttpExchange x) {} }'
getenv='public class E { public static void main(String[] args) { System.out.print(System.getenv()); } }'
cat='public class C { public static void main(String[] args) throws Exception {
System.in.transferTo(System.out); } }'
with_file=$(jq -n --arg source "$cat" --arg file "$(printf stored | sha256sum | cut -c-64)" \
	'{source: $source, stdin_file: $file}')

start_mixed_cluster
aws=http://$http/2015-03-31/functions

for node in 1 2 3; do
	wait_for "all voters" all_vote
	expect 201 '"kind":"program"' -X PUT -d "$program" "http://$http/functions/p$node"
	expect 200 'X-Amz-Executed-Version: 1' -i -X POST "$aws/p$node:1/invocations"
	expect 404 'no ' -X POST -H 'X-Amz-Invocation-Type: DryRun' "$aws/none/invocations"
	expect 200 "\"FunctionName\":\"p$node\"" "$aws"
	[ $node != 1 ] || expect 400 'runs 0.2' "$aws?FunctionVersion=ALL"
	expect 503 upgrading -X PUT -d "$handler" "http://$http/functions/h"
	expect 503 upgrading -X PUT -H 'JSL-Server: true' -d "$program" "http://$http/functions/s"
	expect 503 upgrading -X PUT -d '{"private":true}' "http://$http/functions/p$node"
	expect 503 upgrading -X PUT -d '{"env":{"A":"b"}}' "http://$http/functions/p$node"
	expect 503 upgrading -X PUT -d '{"version":1}' "http://$http/functions/p$node/aliases/prod"
	answers 200 '' -X POST "http://$http/fn/p$node@prod" && fail "an unknown alias has run"
	expect 503 upgrading -X PUT -d '{"schedule":"@daily"}' "http://$http/functions/p$node"
	expect 503 upgrading -X PUT -d '{"hosting":true}' "http://$http/keys/k"
	expect 503 upgrading -d '{"function":"p1","retries":1}' "http://$http/jobs"
	expect 503 upgrading -X PUT -H 'JSL-Retries: 1' -d "$program" "http://$http/functions/r"
	expect 202 Location -i -X POST -H 'X-Amz-Invocation-Type: Event' "$aws/p1/invocations"
	expect 503 upgrading -d "$with_file" "http://$http/jobs"
	expect 503 upgrading -X PUT -d "$with_file" "http://$http/functions/cat"
	expect 503 upgrade --json "$with_file" "http://$http/compileandrun"
	stop $node
	launch $node "$JSL_BIN/jsl-peer"
done

wait_for "the new format" answers 200 '"private":true' -X PUT -d '{"private":true}' \
	"http://$http/functions/p1"
expect 201 '"kind":"handler"' -X PUT -d "$handler" "http://$http/functions/h"
expect 400 'upgrade the gateway' -X PUT -d "$handler" "http://$other/functions/h"
expect 201 '"version":1' -X PUT -d "$program" "http://$other/functions/p4"
expect 201 '"alias":"prod"' -X PUT -d '{"version":1}' "http://$http/functions/p4/aliases/prod"
expect 400 '@VERSION may follow' -X POST "http://$other/functions/p4@prod"
expect 201 secret -X PUT "http://$other/keys/k"
expect 403 'is private' -H "Authorization: Bearer $(jq -r .secret "$dir/answer")" \
	-d '{"function":"p1","args":["x"]}' "http://$other/jobs"

expect 200 '"env":["A"]' -X PUT -d '{"env":{"A":"from-env"}}' "http://$http/functions/p4"
expect 201 '"version":2' -X PUT -d "$getenv" "http://$other/functions/p4"

launch 4 "$JSL_PREVIOUS/bin/jsl-peer"
wait_for "the old worker" answers 200 'Server 4 - ' "http://$http/cluster-info"
expect 201 '"version":1' -X PUT -H 'JSL-Retries: 1' -d "$failing" "http://$http/functions/r"
expect 200 '"status":"nonzero_exit"' -H 'Prefer: wait=600' -d '{"function":"r"}' "http://$other/jobs"
expect 200 '"retried":1' "http://$http/jobs/$(jq -r .id "$dir/answer")"
expect 201 sha256 -d stored "http://$http/files"
expect 400 "'stdin_file' is unknown" -d "$with_file" "http://$other/jobs"
expect 201 '"version":1' -X PUT -d "$with_file" "http://$http/functions/cat"
expect 200 versions "http://$other/functions/cat"
same "the request at the old gateway" null "$(jq .request "$dir/answer")"
expect 202 '"id"' -d "$with_file" "http://$http/jobs"
expect 400 'upgrade the gateway' "http://$other/jobs/$(jq -r .id "$dir/answer")/request"
for _ in 1 2 3 4; do
	expect 200 '"stdout":"stored"' -H 'Prefer: wait=600' -d '{"function":"cat"}' "http://$other/jobs"
	expect 200 A=from-env -X POST "http://$other/functions/p4"
done
for node in 100 101 4 1 2 3; do stop $node; done
