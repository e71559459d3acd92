# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Voters that append to a journal all the time, for the tests of the journal. Sourced, with the
# number of the first voters in $voters.
set -eu
: "${voters:?the number of the first voters}"
# shellcheck source=examples/example.sh
. "$JSL_SRC/examples/example.sh"
export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
find_ports 1
pattern=${addresses# } # see journal_voter.c
pattern=${pattern%0}#

# start I: starts voter I, unless it runs. stop I: kills it, if it runs.
start() {
	[ -z "${pids[$1]:-}" ] || return 0
	"$JSL_BUILD/tests/integration/journal_voter" "$1" "$voters" "$pattern" "$dir" \
		>>"$dir/$1.out" 2>&1 &
	pids[$1]=$!
}
stop() {
	[ -n "${pids[$1]:-}" ] || return 0
	crash "$1"
}
stop_all() {
	local i
	for i in "${!pids[@]}"; do stop "$i"; done
}
# shellcheck source=tests/integration/journal_entries.sh
. "$(dirname "${BASH_SOURCE[0]}")/journal_entries.sh"
