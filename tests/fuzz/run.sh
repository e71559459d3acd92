#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# make fuzz [FUZZ_SECONDS=3600] [FUZZ_TARGETS='conf store']: builds the targets with libFuzzer, ASan
# and UBSan, and runs them one after the other. They share the seconds equally. Any finding is a
# failure. FUZZ_CC names the compiler. A target without a C file is one of the agent (agent.sh).
#
# Everything goes into fuzz/ of the build folder: logs/, findings/, and corpus/ with the new inputs,
# from which the next run continues. After a mend, copy the finding into tests/fuzz/corpus.
set -eu
cd "${JSL_SRC:?the top of the source tree}"
. tests/lib/build.sh
out=${JSL_BUILD:?}/fuzz
ROW='%-14s %8s %11s %13s %12s  %s\n'

usage() {
	echo "make fuzz: $*" >&2
	exit 2
}

is_c() { [ -e "tests/fuzz/fuzz_$1.c" ]; }

# The variables of the calling make belong to another compiler.
build_targets() (
	unset MAKEFLAGS MFLAGS MAKELEVEL
	programs=(lib/runner/jsl-agent.jar)
	for target; do
		if is_c "$target"; then programs+=("tests/fuzz/fuzz_$target"); fi
	done
	install_missing
	install_extra clang libclang-rt-dev llvm
	mkdir -p "$out"/{logs,findings}
	cd "$out"
	[ -f Makefile ] || "$JSL_SRC/configure" -q --disable-static --enable-fuzz \
		--enable-sanitize=address,undefined CC="${FUZZ_CC:-clang}" CFLAGS='-g -O1'
	make -s fuzz-sources
	make -s -j"$(nproc)" "${programs[@]}"
)

# run TARGET SECONDS
run() {
	if is_c "$1"; then
		mkdir -p "$out/corpus/$1"
		UBSAN_OPTIONS=print_stacktrace=1 "$out/tests/fuzz/fuzz_$1" -max_total_time="$2" \
			-max_len=8192 -timeout=60 -print_final_stats=1 -print_funcs=0 \
			-artifact_prefix="$out/findings/$1-" "$out/corpus/$1" "tests/fuzz/corpus/fuzz_$1"
	else
		JSL_BUILD=$out tests/fuzz/agent.sh "$1" "$2" "$out/findings/$1"
	fi
}

# fuzz TARGET SECONDS: prints a row of the table. Returns 1 after a finding.
fuzz() {
	local program=$out/tests/fuzz/fuzz_$1 log=$out/logs/$1.log start=$SECONDS verdict=ok
	run "$1" "$2" >"$log" 2>&1 </dev/null || verdict=FAIL
	awk -v row="$ROW" -v name="$1" -v seconds=$((SECONDS - start)) -v verdict=$verdict '
		$3 == "cov:" { after = $4 }
		$2 == "INITED" { before = $4 }
		$1 == "stat::number_of_executed_units:" { runs = $2 }
		END { printf row, name, seconds, runs + 0, before + 0, after + 0, verdict }' "$log"
	[ $verdict = FAIL ] || return 0
	grep -aE -m 2 '^FAIL|Assertion|runtime error|^SUMMARY|^The input' "$log" | sed 's/^/    /'
	echo "    log: $log"
	awk -v program="$program" '/Test unit written to/ { print "    again:", program, $NF }' "$log"
	return 1
}

seconds=${1:-}
[[ $seconds =~ ^[1-9][0-9]*$ ]] || usage "FUZZ_SECONDS is '$seconds'; give a number above 0"
shift
all=(tests/fuzz/corpus/fuzz_*)
all=("${all[@]##*/fuzz_}")
[ $# -gt 0 ] || set -- "${all[@]}"
set -- "${@#fuzz_}"
for target; do
	[[ " ${all[*]} " = *" $target "* ]] || usage "there is no target '$target'; use: ${all[*]}"
done

build_targets "$@"
# shellcheck disable=SC2059
printf "$ROW" target seconds runs 'edges before' 'edges after' result
failed=0
for target; do
	fuzz "$target" $(((seconds + $# - 1) / $#)) || failed=$((failed + 1))
done
echo "$(($# - failed)) passed, $failed failed"
[ $failed = 0 ]
