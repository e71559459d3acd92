#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# S17, S37, S38: three voters of 0.3 are upgraded one at a time, with a gateway of each version.
# `owner` and `submit_only` get 503 under leaders of both versions until the last voter is upgraded,
# while the features of 0.3 keep working. Afterwards the old gateway cannot bypass them, no old voter
# can return, and a backup keeps them.
# JSL_PREVIOUS may name an existing build of 0.3.

JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.3.0)} || exit
. "$(dirname "$0")/mixed_cluster.sh"

cluster_init 3 'runner { slots = 1 }'
open='{"cases":[{}]}'
task='{"cases":[{"expected":"hidden"}],"private":true}'

upgrade() {
	stop "$1"
	launch "$1" "$JSL_BIN/jsl-peer"
	wait_for "all voters" all_vote
}
# expect_old_format TEXT NEW-FUNCTION
expect_old_format() {
	wait_for "the refusal '$1'" answers 503 "$1" -X PUT -d '{"submit_only":true}' "http://$http/keys/new"
	expect 404 not_found "http://$http/keys/new"
	expect 503 "$1" -X PUT -d '{"owner":"@admin"}' "http://$http/functions/week1"
	expect 201 '"task":true' -X PUT -d "$task" "http://$http/functions/$2"
}

start_mixed_cluster
wait_for "all voters" all_vote
expect 201 secret -X PUT "http://$http/keys/eve"
eve="Authorization: Bearer $(jq -r .secret "$dir/answer")"
expect 201 '"key":"eve"' -X PUT -H "$eve" -d "$open" "http://$http/functions/week1"
expect_old_format 'the leader runs 0.3' first

upgrade 1
upgrade 2
stop 3
expect_old_format 'needs version 0.4 on all voters' second
launch 3 "$JSL_PREVIOUS/bin/jsl-peer"
wait_for "all voters" all_vote
expect_old_format upgrading third
upgrade 3

wait_for "the new format" answers 200 '"submit_only":true' -X PUT -d '{"submit_only":true}' \
	"http://$http/keys/eve"
expect 200 '"share":5' -X PUT -d '{"share":5}' "http://$other/keys/eve"
expect 403 submit-only -X PUT -H "$eve" -d "$open" "http://$other/functions/week2"
expect 403 submit-only -X DELETE -H "$eve" "http://$other/functions/week1"
expect 400 "'submit_only' is unknown" -X PUT -d '{"submit_only":true}' "http://$other/keys/new"
expect 400 "'owner' is unknown" -X PUT -d '{"owner":"@admin"}' "http://$other/functions/week1"
expect 400 JSL-Owner -X PUT -H 'JSL-Owner: eve' -d 'class A {}' "http://$other/functions/week3"
expect 502 'belongs to the API key eve' -X PUT -d "$task" "http://$other/functions/week1"
expect 200 '"key":null' -X PUT -d '{"owner":"@admin"}' "http://$http/functions/week1"
expect 403 'only the owner' -H "$eve" "http://$other/functions/week1/logs"

stop 3
status=0
timeout "$WAIT_S" "$JSL_PREVIOUS/bin/jsl-peer" --config "$conf" --id 3 --data-dir "$data" ||
	status=$?
same "the exit code of a returning voter of 0.3" 1 $status

curl -sf -m "$WAIT_S" -o "$dir/backup" "http://$other/backup" || fail "the backup"
for node in 100 101 1 2; do stop $node; done
data=$dir/restored
"$JSL_PREVIOUS/bin/jsl-peer" --config "$conf" --id 1 --data-dir "$data" --restore "$dir/backup" &&
	fail "0.3 has restored a backup with a submit-only key"
"$JSL_BIN/jsl-peer" --config "$conf" --id 1 --data-dir "$data" --restore "$dir/backup" ||
	fail "the restore"
for node in 1 2 3; do launch $node "$JSL_BIN/jsl-peer"; done
launch 100 "$JSL_BIN/jsl-gateway"
wait_for "all voters" all_vote
expect 403 submit-only -X PUT -H "$eve" -d "$open" "http://$http/functions/week2"
expect 200 '"key":null' "http://$http/functions/week1"
for node in 100 1 2 3; do stop $node; done
