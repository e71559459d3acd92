# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Building a simulator from no more than the sources it needs, with other flags than
# the tree's: for mutants and for comparing two builds. Sourced.

src=${JSL_SRC:-$(cd "$(dirname "$0")/../.." && pwd)}
CC=${CC:-cc}

# sources SIMULATOR: the files that it is made of
sources() {
	case $1 in
	election) echo "$src"/lib/election/*.c "$src"/tests/sim/{election_*,options}.c ;;
	voters) sources election | sed 's/test_sim_election/test_sim_voters/' && return ;;
	queue) echo "$src"/lib/queue/*.c "$src"/tests/sim/sim_queue*.c ;;
	journal) echo "$src"/lib/journal/*.c "$src"/tests/sim/{journal_*,options}.c ;;
	files) echo "$src"/lib/{base,journal}/*.c "$src"/tests/unit/test_journal_files.c && return ;;
	disk)
		echo "$src"/lib/{base,journal}/*.c "$src"/tests/io/test_journal_disk.c
		echo "$src"/lib/io/{clock,journal_disk,lock,random,sock,writer}.c
		return
		;;
	gossip) echo "$src"/lib/gossip/*.c "$src"/tests/sim/gossip_*.c ;;
	cluster)
		echo "$src"/lib/{cluster,election,gossip,journal,queue}/*.c
		echo "$src"/tests/sim/{cluster_stories,conn,events,faults}.c
		echo "$src"/tests/sim/{history,net,reruns,rules,world}.c
		;;
	esac
	echo "$src"/lib/base/*.c "$src/tests/sim/test_sim_$1.c"
}

# build_sim SIMULATOR OUT FLAGS...
build_sim() {
	local sim=$1 out=$2
	shift 2
	# shellcheck disable=SC2046
	$CC -std=gnu11 -D_GNU_SOURCE -w "$@" -I"$src/include" -I"$src/lib" \
		-I"${JSL_BUILD:-.}" -o "$out" $(sources "$sim") -lm \
		$(pkg-config --cflags --libs check libevent_core)
}
