#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# jsl-client attack prints a row for each hostile program, and one for its run as a handler. Its
# exit status is 1 if one of them does not end as it has to. This test sends a few;
# tests/io/test_runner_hostile* run them all.
. "$(dirname "$0")/cluster.sh"

cluster_init 1
peer_start 1
gateway_start
wait_for "readiness" is_ready

mkdir "$dir/few"
for name in compile-errors cpu-exit files-inodes kernel-socket output-terminal cpu-loop \
	handler-crlf; do
	cp "$JSL_SRC/share/hostile/$name.java" "$dir/few"
done
attack() { # CODE [ARGS...]
	local code=$1 rc=0
	shift
	"$JSL_BIN/jsl-client" -g "$url" attack "$@" >"$dir/table" 2>"$dir/said" || rc=$?
	same "exit status of attack $*: $(cat "$dir/table" "$dir/said")" "$code" "$rc"
}
attack 0 "$dir/few"
same "rows that are right" 13 "$(grep -c ' | yes$' "$dir/table")"
grep -q '^case  *| expected  *| got  *|  *ms | ok$' "$dir/table" ||
	fail "the table has no head: $(cat "$dir/table")"
grep -q '^kernel-socket  *| security: Denied system call: socket  *| security: Denied' \
	"$dir/table" || fail "$(cat "$dir/table")"
grep -q '^13 of 13 as expected, 2 nodes; the slowest harmless program .* took [0-9]* ms$' "$dir/table" || fail "$(cat "$dir/table")"
grep -q '^kernel-socket as handler  *| security: Denied .* | yes$' "$dir/table" ||
	fail "$(cat "$dir/table")"
same "functions that are left" '{"functions":[]}' "$(curl -s -m 60 "$url/functions")"
# The harmless program has run six times.
same "answers from the cache" 0 "$(metric "$url" jsl_cache_hits_total)"

# Only an owner with hosting may stream an oversized response.
mkdir "$dir/large"
cp "$JSL_SRC"/share/hostile/{handler-endless,output-returned}.java "$dir/large"
oversized() { # STATUS [ARGS...]
	attack 0 "${@:2}" "$dir/large"
	same "handlers with the status $1" 2 "$(grep -c "handler.* | $1 *| $1.* | yes$" "$dir/table")"
}
oversized streamed
(
	umask 077
	"$JSL_BIN/jsl-client" -g "$url" key plain >"$dir/plain.key"
	"$JSL_BIN/jsl-client" -g "$url" key host --hosting >"$dir/host.key"
)
oversized output_limit --token-file "$dir/plain.key"
oversized streamed --token-file "$dir/host.key"

# A program that does not end as its file says.
find "$dir/few" -type f ! -name cpu-exit.java -delete
sed 's/^\/\/ status: .*/\/\/ status: ok/' "$dir/few/cpu-exit.java" >"$dir/few/worse.java"
attack 1 "$dir/few"
same "rows that are wrong" 2 "$(grep -c '^worse .* | NO$' "$dir/table")"
grep -q '^2 of 4 as expected, ' "$dir/table" || fail "$(cat "$dir/table")"

echo '// nothing' >"$dir/few/broken.java"
attack 2 "$dir/few"
grep -q 'broken.java: no status' "$dir/said" || fail "$(cat "$dir/said")"
rm "$dir/few/broken.java"
attack 2 "$dir/nowhere"
node_kill gateway
attack 125 "$dir/few"
