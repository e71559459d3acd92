#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-models
# test-needs: spin
# Runs the Spin models of the election and the journal. A complete model must have no error in any of its states. A
# mutant is a model without one rule, and must have an error. The script prints a table, and exits
# with status 1 if a row is not as it must be.
#
# `model.sh MODEL OPTIONS...` runs one model, and leaves its trail in the current directory for
# `spin -t -p OPTIONS MODEL.pml`.
set -eu

src=${JSL_SRC:-$(cd "$(dirname "$0")/../.." && pwd)}/tests/model
export CC=${CC:-cc}
MEMORY_MB=2600

# model | the removed rule, or - for a complete model | options of spin
runs() {
	cat <<'RUNS'
voters|- (1 voter to 3)|-DE=2 -DGROW
voters|- (3 voters to 1)|-DE=2 -DSTARTED
voters|- (1 voter to 3, leases)|-DE=2 -DTIMED -DGROW
voters|- (3 voters to 1, leases)|-DE=2 -DTIMED
voters|- (one of 2 replaced, leases)|-DE=2 -DTIMED -DREPLACE
voters5|- (3 voters to 5, leases)|
voters5|- (5 voters to 3, leases)|-DSHRINK
journal|- (1 voter to 3)|-DE=2 -DM=3 -DSYNCED -DLISTS=2
journal|- (1 voter removed, 3 epochs)|-DE=3 -DM=2 -DSYNCED -DLISTS=1 -DCHANGES=1
journal|- (3 voters to 1)|-DE=2 -DM=3 -DSYNCED -DLISTS=1
journal|- (one of 2 replaced)|-DE=2 -DM=3 -DSYNCED -DLISTS=4
journal|- (lost tails, begun anew)|-DE=3 -DM=2 -DANEW
journal|- (1 removed, lost tails)|-DE=2 -DM=2 -DLISTS=1 -DCHANGES=1
journal|- (lost logs)|-DE=3 -DM=2 -DSYNCED -DLOSS
journal|- (1 voter added, 3 epochs)|-DE=3 -DM=2 -DSYNCED -DLISTS=3 -DCHANGES=1
journal|- (1 added, lost tails)|-DE=2 -DM=2 -DLISTS=3 -DCHANGES=1
journal|- (snapshots)|-DE=3 -DM=2 -DSYNCED -DSNAPSHOT
journal|- (snapshots, lost tails)|-DE=2 -DM=2 -DSNAPSHOT
journal|- (lost logs, begun anew)|-DE=3 -DM=2 -DSYNCED -DLOSS -DANEW
journal|- (4 epochs)|-DE=4 -DM=2 -DSYNCED
journal|- (3 entries)|-DE=3 -DM=3 -DSYNCED
voters|- (one of 2 replaced)|-DE=2 -DSTARTED -DREPLACE
voters|R1 a promise is given once|-DE=2 -DGROW -DWITHOUT_ONCE
voters|L21 the list before is over|-DE=2 -DSTARTED -DWITHOUT_ADOPTED
voters|L22 promise within one list|-DE=2 -DSTARTED -DWITHOUT_SAME_LIST
voters|L21 the lease rests on the list|-DE=2 -DTIMED -DGROW -DWITHOUT_RESTS
voters5|L21 the same, 3 to 5|-DWITHOUT_RESTS
voters5|L21 the same, 5 to 3|-DSHRINK -DWITHOUT_RESTS
voters5|L21 by later heartbeats, 3 to 5|-DWITHOUT_SENT_AFTER
voters5|L21 the same, 5 to 3|-DSHRINK -DWITHOUT_SENT_AFTER
journal|- (lost tails)|-DE=3 -DM=2
journal|L1 no ack below the promise|-DE=2 -DM=2 -DWITHOUT_PROMISED_ONLY
journal|L2 STATE after the promise|-DE=2 -DM=2 -DWITHOUT_PROMISE_FIRST
journal|L3 of a majority|-DE=2 -DM=2 -DWITHOUT_MAJORITY
journal|L3 fetch what is missing|-DE=2 -DM=2 -DWITHOUT_FETCH
journal|L3 epoch before length|-DE=3 -DM=2 -DWITHOUT_EPOCH_ORDER
journal|L5 an entry of this epoch|-DE=4 -DM=1 -DWITHOUT_OWN
journal|L6 the one before is the same|-DE=3 -DM=2 -DWITHOUT_PREV
journal|L7 durable, then acknowledged|-DE=2 -DM=2 -DWITHOUT_SYNC_FIRST
journal|L7 the entry, not its index|-DE=3 -DM=2 -DWITHOUT_WHAT_WAS_WRITTEN
journal|L16 a log with the entry stays|-DE=3 -DM=2 -DSYNCED -DSNAPSHOT -DWITHOUT_KEPT_LOG
journal|L8 apply the known part|-DE=2 -DM=2 -DWITHOUT_MATCHED
journal|L13 a lost log is lacking|-DE=2 -DM=2 -DSYNCED -DLOSS -DWITHOUT_LACKING
journal|L13 until it has all again|-DE=2 -DM=2 -DSYNCED -DLOSS -DWITHOUT_WHOLE
journal|L21 one at a time|-DE=2 -DM=3 -DSYNCED -DLISTS=1 -DWITHOUT_ONE_AT_A_TIME
journal|L21 the list before is over|-DE=2 -DM=3 -DSYNCED -DLISTS=1 -DWITHOUT_ADOPTED
journal|L21 told to this leader|-DE=2 -DM=3 -DSYNCED -DLISTS=1 -DWITHOUT_BOUND_REPORT
journal|L22 promise within one list|-DE=2 -DM=3 -DSYNCED -DLISTS=1 -DWITHOUT_SAME_LIST
lease|-|
promise|- (first start, lost records)|-DEPOCHS=2
promise|- (3 epochs, lost records)|-DEPOCHS=3 -DSTARTED
promise|- (3 epochs)|-DEPOCHS=3 -DNO_LOSS
admit|-|
promise|R1 a promise is given once|-DEPOCHS=2 -DWITHOUT_R1
promise|R1 and is durable|-DEPOCHS=2 -DWITHOUT_R1_DURABLE
promise|R2 a quorum of promises|-DEPOCHS=2 -DWITHOUT_R2
promise|R3 ack only what was promised|-DEPOCHS=2 -DWITHOUT_R3
promise|R10 re-promise, not renumber|-DEPOCHS=2 -DWITHOUT_R10
promise|R11 fencing|-DEPOCHS=2 -DWITHOUT_R11
promise|R12a a quorum is fresh|-DEPOCHS=2 -DWITHOUT_R12A
promise|R12a fresh for this record id|-DEPOCHS=2 -DWITHOUT_R12A_NAMED
promise|R12b a quorum of the others|-DEPOCHS=2 -DWITHOUT_R12B
promise|assumption: all have started|-DEPOCHS=2 -DWITHOUT_ALL_STARTED
admit|R12b a quorum of the others|-DWITHOUT_QUORUM_OF_OTHERS
admit|R12b stored durably|-DWITHOUT_STORED
admit|R12 contradicted record ids|-DWITHOUT_CONTRADICTION
lease|R1 my lease to another|-DWITHOUT_R1
lease|R2 a quorum of promises|-DWITHOUT_R2
lease|R3 counted from the send time|-DWITHOUT_R3_SENT
lease|R3 D_L is less than D|-DWITHOUT_R3_MARGIN
lease|R5 restart silence|-DWITHOUT_R5
lease|R9 stops for ever|-DWITHOUT_R9_FOR_EVER
lease|R13 refused, not only silent|-DWITHOUT_R13_REFUSED
lease|R13 after the newest heartbeat|-DWITHOUT_R13_NEWEST -DONE_CRASH
lease|R13 frees that lease only|-DWITHOUT_R13_THAT_ONLY -DONE_CRASH
stretch|- (restarts)|
stretch|- (a lost record)|-DLOSS -DLONG=2
stretch|- (a lost record, 5 voters)|-DLOSS -DFIVE -DLONG=2
stretch|R3 the D of its own heartbeat|-DWITHOUT_OWN_D
stretch|R3 a lease never gets shorter|-DWITHOUT_NEVER_SHORTER
stretch|R3 D is stored, then granted|-DWITHOUT_STORED_TO_GRANT
stretch|R18 D is stored, then sent|-DLOSS -DLONG=2 -DWITHOUT_STORED_TO_SEND
stretch|R18 lower D after the silence|-DWITHOUT_SILENCE_OVER
stretch|R18 and after longer leases|-DWITHOUT_LEASES_OVER
stretch|R18 the D of both records|-DWITHOUT_BOTH_D
stretch|R18 the promise of both|-DWITHOUT_BOTH_PROMISES
stretch|R12b waits for their leases|-DLOSS -DLONG=2 -DWITHOUT_THEIR_LEASE
stretch|R12 contradicted acks|-DLOSS -DFIVE -DLONG=2 -DWITHOUT_CONTRADICTION
stretch|R12 also by short heartbeats|-DLOSS -DFIVE -DLONG=2 -DWITHOUT_IN_EACH_ACK
successors|-|
successors|L30 hears every voter|-DWITHOUT_EVERY_VOTER
successors|L30 all store its record id|-DWITHOUT_ALL_STORE
successors|L30 it stores what they store|-DWITHOUT_THEIR_IDS
successors|R12 contradicted answers|-DWITHOUT_CONTRADICTION
successors|L30 above their promises|-DWITHOUT_THEIR_PROMISES
successors|L30 and above the clock|-DWITHOUT_CLOCK
successors|R12 replaced records|-DWITHOUT_REFUSAL
successors|assumption: below the clock|-DWITHOUT_BELOW_CLOCK
successors|assumption: a minority is back|-DWITHOUT_MINORITY_BACK
loss|- (accepted losses)|
loss|- (a restored backup)|-DM=3 -DRESTORE
loss|L30 only by an operator|-DWITHOUT_OPERATOR
loss|L30 the state of every voter|-DWITHOUT_EVERY_VOTER
loss|L30 the best log wins|-DWITHOUT_BEST_LOG
loss|L30 the voter stays lacking|-DWITHOUT_STAYS_LACKING
loss|L30 accepted for one loss|-DWITHOUT_ACCEPTED_ONCE
loss|L31 damage makes it lacking|-DWITHOUT_DAMAGE_FOUND
loss|L33 the state of every voter|-DM=3 -DRESTORE -DWITHOUT_EVERY_VOTER
loss|L33 the record comes last|-DM=3 -DRESTORE -DWITHOUT_RECORD_LAST
loss|L33 for one opening|-DM=3 -DRESTORE -DWITHOUT_RESTORE_ENDS
history|- (a second founding)|
history|- (a new cluster)|-DNEW
history|L26 histories have ids|-DWITHOUT_IDS
history|L26 foreign OPENs are dropped|-DWITHOUT_DROP
history|L26 bound before other entries|-DWITHOUT_BOUND_FIRST
history|L26 best log of this history|-DWITHOUT_BEST_OF_HISTORY
history|L26 the id of the best log|-DNEW -DWITHOUT_ID_OF_BEST
history|L26 a newer list: lacking|-DWITHOUT_LACKING
history|L27 only a majority stops it|-DWITHOUT_MAJORITY_STOPS
history|L29 the promise is dropped|-DWITHOUT_PROMISE_DROPPED
damage|-|
damage|L31 the note|-DWITHOUT_NOTE
damage|L31 of a durable batch|-DWITHOUT_DURABLE_BATCH
damage|L31 at a clean stop|-DWITHOUT_NOTE_AT_STOP
damage|L31 it names its file|-DWITHOUT_FILE_NAMED
damage|L31 a torn note says nothing|-DWITHOUT_TORN_NOTE
damage|L12 lacking before the cut|-DWITHOUT_RECORD_FIRST
damage|L32 damaged files are kept|-DWITHOUT_LINK
RUNS
}

# check MODEL OPTIONS...: runs the model in the current directory, with its output in pan.out.
check() {
	local model=$1 search=() optimize=-O1 room=(-m1000000 -w23)
	shift
	case $model in
	voters*) case $* in *WITHOUT*) search=(-DNOFAIR -DCOLLAPSE -DBFS) ;; *) search=(-DNOFAIR -DCOLLAPSE) ;; esac ;;
	journal) search=(-DNOFAIR -DCOLLAPSE) ;;
	# The small models take longer to compile than to run.
	stretch | successors | loss | history | damage) optimize=-O0 room=(-m50000 -w19) ;;
	esac
	spin "$@" -a "$src/$model.pml" >spin.out 2>&1 || { cat spin.out; return 1; }
	# shellcheck disable=SC2086 # CC may carry options of its own.
	$CC $optimize -w -DSAFETY -DMEMLIM=$MEMORY_MB "${search[@]}" -o pan pan.c || return 1
	nice -n 19 ./pan "${room[@]}" >pan.out 2>&1
}

# row NUMBER MODEL|REMOVED|OPTIONS: runs the model in the new directory NUMBER. Writes its row of
# the table, which begins with "ok" or "BAD", to the file row there.
row() {
	local model removed options start=$EPOCHREALTIME states errors seconds verdict=BAD
	IFS='|' read -r model removed options <<<"$2"
	mkdir "$1"
	cd "$1"
	# shellcheck disable=SC2086
	check "$model" $options || true
	states=$(sed -n 's/^ *\([0-9.e+]*\) states, stored.*/\1/p' pan.out)
	errors=$(sed -n 's/.*errors: \([0-9]*\)$/\1/p' pan.out)
	case $removed in
	-*) # no error, and all states were searched
		[ "$errors" = 0 ] && [ -n "$states" ] &&
			! grep -qE 'not completed|too small|out of memory|aborted' pan.out &&
			verdict=ok
		;;
	*) grep -q 'assertion violated' pan.out && verdict=ok ;;
	esac
	seconds=$(awk -v a="$start" -v b="$EPOCHREALTIME" 'BEGIN { printf "%.1f", b - a }')
	printf '%-3s %-10s %-31s %9s %6s %7s\n' "$verdict" "$model" "$removed" \
		"${states:-?}" "${errors:-?}" "$seconds" >row
	cd ..
}

if ! command -v spin >/dev/null; then
	echo "SKIPPED: spin is not installed"
	[ -z "${CI:-}" ] || exit 1
	exit 77
fi
if [ -n "${JSL_BUILD:-}" ] && grep -q '^JSL_SANITIZE = .*-fsanitize' "$JSL_BUILD/Makefile"; then
	echo "skipped: the models are the same in each build"
	exit 77
fi
if [ $# -gt 0 ]; then
	check "$@" || true
	cat pan.out
	exit
fi

dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-model.XXXXXX")
trap 'rm -rf "$dir"' EXIT
trap 'exit 130' INT TERM
cd "$dir"
export src MEMORY_MB
number=0
while read -r run; do
	number=$((number + 1))
	printf '%s\0%s\0' "$number" "$run"
done < <(runs) | xargs -0 -n 2 -P 2 bash -c "$(declare -f check row); row \"\$@\"" row

printf '%-3s %-10s %-31s %9s %6s %7s\n' '' model 'rule removed' states errors seconds
number=0
while read -r _; do
	number=$((number + 1))
	cat "$number/row"
done < <(runs) | tee table
echo "$SECONDS s in all"
[ "$(grep -c '^ok ' table)" = "$(runs | wc -l)" ]
