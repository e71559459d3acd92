# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Building a simulator from no more than the sources it needs, with other flags than
# the tree's: for mutants and for comparing two builds. Sourced.

src=${JSL_SRC:-$(cd "$(dirname "$0")/../.." && pwd)}
CC=${CC:-cc}

# world_sources: the files of world.h, and the cores that it runs
world_sources() {
	echo "$src"/lib/{cluster,election,gossip,journal,queue}/*.c
	echo "$src"/tests/sim/{conn,events,history,net,reruns,rules,world}.c
}

# store_sources: the store and its simulated cluster. JSL_BUILD has the generated messages.
store_sources() {
	echo "$src"/lib/{cluster,election,gossip,journal,queue,wire}/*.c "$src"/lib/legacy/spec.c
	echo "$src"/lib/app/{files,ownership,store,store/*}/*.c "$src"/tests/sim/store/sim_*.c
	echo "${JSL_BUILD:-.}"/proto/{*.pb-c.c,fields.gen.c}
}

# own_sources SIMULATOR: its files, without the lowest layers
own_sources() {
	case $1 in
	election) echo "$src"/lib/election/*.c "$src"/tests/sim/{election_*,options}.c ;;
	voters) own_sources election | sed 's/test_sim_election/test_sim_voters/' && return ;;
	queue) echo "$src"/lib/queue/*.c "$src"/tests/sim/sim_queue*.c ;;
	needs) echo "$src"/lib/queue/*.c "$src"/tests/unit/test_queue_needs.c && return ;;
	request) echo "$src"/lib/request/*.c "$src"/tests/{lib/stream_ends,sim/{request_*,options}}.c ;;
	journal | database) echo "$src"/lib/journal/*.c "$src"/tests/sim/{journal_*,options}.c ;;
	files) echo "$src"/lib/journal/*.c "$src"/tests/unit/test_journal_files.c && return ;;
	disk)
		echo "$src"/lib/journal/*.c "$src"/tests/io/test_journal_disk.c
		echo "$src"/lib/io/{damaged,file,lock,random,sock,writer}.c
		echo "$src"/lib/io/journal_{create,disk,note,start}.c
		return
		;;
	record)
		echo "$src"/lib/journal/*.c "$src"/tests/io/test_record.c
		echo "$src"/lib/io/{file,hash,lock,record,record_slot}.c
		return
		;;
	gossip) echo "$src"/lib/gossip/*.c "$src"/tests/sim/gossip_*.c ;;
	cluster) world_sources && echo "$src"/tests/sim/{cluster_stories,faults}.c ;;
	functions)
		echo "$src"/lib/{app/functions/{model/placement,pool/*/*,router/*},request/stream}.c
		echo "$src"/tests/sim/{functions/*,options}.c
		return
		;;
	volumes)
		echo "$src"/lib/app/{functions/pool/*/*,store/model/rollout,volumes/*}.c
		echo "$src"/tests/sim/{volumes/*,options}.c
		return
		;;
	copies) echo "$src"/lib/app/volumes/*.c "$src"/tests/sim/{copies/*,options}.c && return ;;
	ownership) echo "$src"/lib/app/ownership/*.c "$src"/tests/sim/{ownership/*,options}.c && return ;;
	volume_*) echo "$src"/lib/app/volumes/*.c "$src/tests/unit/test_$1.c" && return ;;
	pool*) echo "$src"/lib/app/functions/pool/*/*.c "$src/tests/unit/test_$1.c" && return ;;
	router*)
		echo "$src"/lib/{app/functions/{model/placement,router/*},request/stream}.c
		echo "$src/tests/unit/test_$1.c"
		return
		;;
	operator | linear) world_sources && echo "$src"/tests/sim/{linear,operator_*,options}.c ;;
	store) store_sources && echo "$src"/tests/sim/{store/{aliaser,intruder,students,test_sim_store},options}.c && return ;;
	domains | schedule | rollouts) store_sources && echo "$src"/tests/sim/{store/test_sim_"$1",options}.c && return ;;
	uploads) store_sources && echo "$src"/tests/sim/{store/*uploads*,options}.c && return ;;
	store_rules) store_sources && echo "$src"/tests/unit/test_store.c && return ;;
	store_outputs)
		store_sources
		echo "$src"/tests/{sim/store/uploads_{clients,disks,rules},unit/test_store_outputs}.c
		return
		;;
	store_*) store_sources && echo "$src/tests/unit/test_$1.c" && return ;;
	esac
	echo "$src/tests/sim/test_sim_$1.c"
}

# sources SIMULATOR: the files that it is made of
sources() {
	echo "$src"/lib/{base,protocol,spec,text}/*.c
	own_sources "$1"
}

libraries="check libcrypto libevent_core libprotobuf-c"

# run_cc ARGS...
run_cc() {
	# shellcheck disable=SC2046,SC2086
	$CC -std=gnu2x -D_GNU_SOURCE -w -I"$src/include" -I"$src/lib" -I"${JSL_BUILD:-.}" \
		-I"${JSL_BUILD:-.}/proto" $(pkg-config --cflags $libraries) "$@"
}

# build_sim SIMULATOR OUT FLAGS...
build_sim() {
	local sim=$1 out=$2
	shift 2
	# shellcheck disable=SC2046,SC2086
	run_cc "$@" -o "$out" $(sources "$sim") -lm $(pkg-config --libs $libraries)
}

# build_mutant SIMULATOR RULE OUT OBJECTS: without RULE. Only the files that name the rule are
# compiled for it, or all files if a header uses the rule. The others are compiled once, into the
# directory OBJECTS.
build_mutant() {
	local flags=(-O2 -DNDEBUG) parts=() file object in_header=false
	if grep -rqF --include='*.h' --exclude=rule.h "JSL_RULE($2)" "$src/lib"; then in_header=true; fi
	[ "$1" != record ] || parts=(-Xlinker --wrap=nanosleep) # as in tests/io/Makefile.inc
	[ "$1" != request ] || parts=(-Xlinker --wrap=malloc)
	for file in $(sources "$1"); do
		object=${file#"$src"/}
		object=$4/${object//\//-}.o
		if $in_header || grep -qF "JSL_RULE($2)" "$file"; then
			object=$file
		elif [ ! -f "$object" ]; then # another row may compile it at the same time
			run_cc "${flags[@]}" -c -o "$3.o" "$file" && mv "$3.o" "$object" || return
		fi
		parts+=("$object")
	done
	# shellcheck disable=SC2046,SC2086
	run_cc "${flags[@]}" "-DJSL_WITHOUT=\"$2\"" -o "$3" "${parts[@]}" -lm \
		$(pkg-config --libs $libraries)
}
