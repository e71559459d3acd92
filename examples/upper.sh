#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A file comes back exactly while an endless stream passes the same server. When the server dies,
# the client of that stream reports that its output is incomplete.
set -eu
. "$(dirname "$0")/example.sh"

find_ports 1
address=${addresses# }
start upper-1 "$address"
"$examples/upper" "$address" 2 /dev/zero 2>"$dir/upper-2.out" \
	> >(head -c 1 >"$dir/first" && cat >/dev/null) &
pids[upper-2]=$!
wait_for "the endless stream" test -s "$dir/first"

seq -f 'line %.0f' 300000 >"$dir/input"
"$examples/upper" "$address" 3 "$dir/input" >"$dir/output" || fail "the conversion"
tr '[:lower:]' '[:upper:]' <"$dir/input" | cmp - "$dir/output" || fail "the output"

crash upper-1
wait_for "the error" grep -q 'the output is incomplete' "$dir/upper-2.out"
if wait "${pids[upper-2]}"; then fail "the exit status after a cut stream"; fi
unset "pids[upper-2]"
echo "ok: a complete stream is exact, and a cut one fails"
