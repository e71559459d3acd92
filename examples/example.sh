# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Functions for the scripts that run the examples: processes that end with the script, waits with a
# time limit, free ports. JSL_EXAMPLES is the directory of the programs. By default it is in the
# build tree.
examples=${JSL_EXAMPLES:-$JSL_BUILD/examples}
dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-examples.XXXXXX")
# shellcheck source=tests/lib/processes.sh
. "$(dirname "${BASH_SOURCE[0]}")/../tests/lib/processes.sh"

# find_ports N: sets addresses to N addresses with free ports. Each script has its own loopback
# address, made from its process id, so all ports of it are free.
find_ports() {
	local i
	addresses=
	for ((i = 0; i < $1; i++)); do
		addresses="$addresses 127.$((129 + ($$ >> 16))).$(($$ >> 8 & 255)).$(($$ & 255)):$((20000 + i))"
	done
}

# start NAME ARG...: starts an example in the background, with its output in NAME.out. NAME is the
# program, a hyphen and a number.
start() { spawn "$1" "$examples/${1%-*}" "${@:2}"; }
