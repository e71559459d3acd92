# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Three peers and two gateways for the tests of stored jobs. The nodes are named peer-1 to peer-3,
# gateway-100 and gateway-101.
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

nodes=(peer-1 peer-2 peer-3 gateway-100 gateway-101)

# read_options NAME DEFAULT ARG...: sets size from --NAME, and seed from --seed.
read_options() {
	local name=$1
	size=$2 seed=$RANDOM
	shift 2
	while [[ ${2:-} =~ ^(0|[1-9][0-9]*)$ ]]; do
		case $1 in
		"--$name") size=$2 ;;
		--seed) seed=$2 ;;
		*) break ;;
		esac
		shift 2
	done
	if [ $# != 0 ] || [ "$size" = 0 ]; then
		rmdir "$dir"
		fail "usage: ${0##*/} [--$name N] [--seed S]"
	fi
	echo "${0##*/} --$name $size --seed $seed"
	RANDOM=$seed
}

nodes_start() {
	local name
	for name; do
		start "$name" "$JSL_BIN/jsl-${name%-*}" --config "$conf" --id "${name#*-}" \
			--data-dir "$dir/data" --log-dir "$dir/log"
	done
}

# nodes_crash NAME...: kills these nodes at the same moment, and starts them again.
nodes_crash() {
	crash "$@"
	nodes_start "$@"
}

# is_whole: a leader has two workers. Sets leading to its id.
is_whole() { led_with 2; }

# jobs_cluster LINES: starts the cluster, with LINES in its configuration.
jobs_cluster() {
	cluster_init 3 "$1"
	cluster_second_gateway
	nodes_start "${nodes[@]}"
	wait_for "a leader with two workers" is_whole
}

# client GATEWAYS COMMAND ARG...: becomes jobs_client.py, so use it in a process of its own.
client() { exec python3 -u "$(dirname "${BASH_SOURCE[0]}")/jobs_client.py" "$@"; }

# client_ends NAME: waits for a client that was started with this name, and fails if it does.
client_ends() {
	wait "${pids[$1]}" || fail "the client $1 failed"
	unset "pids[$1]"
}

# has_lines FILE N [PATTERN]: FILE has at least N lines that match.
has_lines() { [ -f "$1" ] && [ "$(grep -ac "${3:-}" "$1")" -ge "$2" ]; }
