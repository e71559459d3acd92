#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# examples/table.c of 0.2 appends, and that of this version writes (L39). While a voter runs 0.2, a
# write gets a clear error, and an upgraded voter can go back. Then all are upgraded, and the table
# goes on. JSL_PREVIOUS and JSL_PREVIOUS_SRC may name an existing build of 0.2 and its source.
set -eu
JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.2.0)} || exit
old=$JSL_PREVIOUS old_src=${JSL_PREVIOUS_SRC:-$JSL_PREVIOUS}
# shellcheck source=examples/example.sh
. "$JSL_SRC/examples/example.sh"
find_ports 1
mkfifo "$dir/in-1" "$dir/in-2" "$dir/in-3"
mkdir -p "$dir/data" "$dir/old/examples"
# shellcheck disable=SC2046
${CC:-cc} -o "$dir/old/examples/table" "$old_src/examples/table.c" -I"$old_src/include" \
	-I"$old/include" -L"$old/lib/.libs" -Wl,-rpath,"$old/lib/.libs" -ljsl \
	$(pkg-config --cflags --libs libevent_core)

# run old|new I...: starts or replaces these voters.
run() {
	local program=$examples/table build=$JSL_BUILD i
	[ "$1" = new ] || program=$dir/old/examples/table build=$old
	for i in "${@:2}"; do
		[ -z "${pids[$i]:-}" ] || crash "$i"
		# The background process empties the file too, but is_refused may count its lines first.
		: >"$dir/$i.out"
		JSL_WRITER=$build/lib/io/jsl-writer "$program" "$i" "$dir/data" "${addresses# }" \
			<>"$dir/in-$i" >"$dir/$i.out" 2>&1 &
		pids[$i]=$!
	done
}
# ask I LINE ANSWER
ask() {
	echo "$2" >"$dir/in-$1"
	wait_for "$3" grep -qx "$3" "$dir/$1.out"
}
has_answer() { [ "$(wc -l <"$dir/$1.out")" -gt "$2" ]; }
# is_refused I: a write that meets two leaders has an unknown outcome instead.
is_refused() {
	local lines
	lines=$(wc -l <"$dir/$1.out")
	echo "apples 1 9" >"$dir/in-$1"
	wait_for "an answer of $1" has_answer "$1" "$lines"
	grep -qx "a voter runs libjsl 0.2 or older: upgrade all voters" "$dir/$1.out"
}

run old 1 2 3
ask 1 "apples - 1" apples=1
run new 1
wait_for "the refusal at 1" is_refused 1
run new 3
wait_for "the refusal at 3" is_refused 3
ask 2 "apples 1 2" apples=2

run old 1 3
ask 3 "apples 2 3" apples=3

crash 1 2 3
run new 1 2 3
ask 1 "apples 3 4" apples=4
crash 3
run new 1 2
ask 2 "apples 4 5" apples=5 # only the first write needs all voters
echo "ok: writes waited for the last voter"
