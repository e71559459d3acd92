# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# cluster.sh with a wall clock that the test sets. `stepping COMMAND` runs a command with that clock,
# and `clock_set SECONDS` puts it so far ahead of the machine's. Sourced.

if grep -q '^JSL_SANITIZE = .*-fsanitize' "${JSL_BUILD:?}/Makefile"; then
	echo "SKIPPED: what this loads before a program does not go with sanitizers"
	exit 77
fi
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

export FAKE_CLOCK_FILE=$dir/clock
# Written in place, so that no reader finds the file empty.
clock_set() { printf '%015d' "$1" 1<>"$FAKE_CLOCK_FILE"; }
clock_set 0
${CC:-cc} -shared -fPIC -O "$(dirname "${BASH_SOURCE[0]}")/../lib/fake_clock.c" -o "$dir/clock.so"

DAY=86400
before=$(date +%s)
clock_set $DAY
stepped=$(LD_PRELOAD=$dir/clock.so date +%s)
clock_set 0
if [ "$stepped" -lt $((before + DAY)) ] || [ "$stepped" -gt $(($(date +%s) + DAY)) ]; then
	fail "the clock was $before, and a day ahead it is $stepped"
fi

stepping() { LD_PRELOAD=$dir/clock.so "$@"; }
