#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-soak
# Five voters, each on a network and a disk of its own, append to a journal all the time. Meanwhile
# they are killed, stopped and cut off, their disks fill up or are lost, and two voters are replaced
# for ever. Afterwards all must have the same entries in the same order, and every entry that was
# answered.
#
#	journal_soak.sh [--seconds N] [--seed S]		60 s, a random seed
#
# Prints the seed. The same seed gives the same faults, but not the same times.
seconds=60 seed=$RANDOM
while [ $# -gt 1 ]; do
	case $1 in
	--seconds) seconds=$2 ;;
	--seed) seed=$2 ;;
	*) break ;;
	esac
	shift 2
done
[ $# = 0 ] || {
	echo "usage: journal_soak.sh [--seconds N] [--seed S]" >&2
	exit 2
}
. "$(dirname "$0")/netns.sh"
. "$(dirname "$0")/journal_entries.sh"
export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer
VOTERS=5 REPLACED=2 DISK_MB=400
echo "seed $seed"
RANDOM=$seed

clean_up() {
	local disk
	for disk in "$dir"/peer-*; do umount -l "$disk" 2>/dev/null || true; done
	netns_remove
}

# ---- the voters; `now` has their numbers

now=()
# A voter whose disk is full does not start. As systemd would, the test starts it again later.
runs() {
	[ -n "${pids[voter-$1]:-}" ] || return 1
	has_exited "voter-$1" || return 0
	reap "voter-$1"
	same "the exit status of voter $1" 1 "$exit_status"
	return 1
}
voter_start() {
	! runs "$1" || return 0
	start "voter-$1" ip netns exec "$space-$1" "$JSL_BUILD/tests/integration/journal_voter" \
		"$1" $VOTERS '10.99.0.#:8010' "$dir"
}
voter_kill() { ! runs "$1" || node_kill "voter-$1"; }
start_all() {
	local i
	for i in "${now[@]}"; do voter_start "$i"; done
}
# whole I N: voter I has stored all that it lacked more than N times.
times_whole() { grep -c 'has stored all entries' "$dir/voter-$1.out" || true; }
is_whole() { [ "$(times_whole "$1")" -gt "$2" ]; }

# ---- the faults

declare -A faults=()
count() { faults[$1]=$((${faults[$1]:-0} + 1)); }
# pause MS: sleeps for a random time up to this.
pause() {
	local ms=$((RANDOM % $1))
	sleep "$((ms / 1000)).$(printf %03d $((ms % 1000)))"
}
pick() { victim=${now[RANDOM % VOTERS]}; }
others() { printf '%s\n' "${now[@]}" | grep -vx "$1"; }

# Only a minority may lack entries at a time, so the others must have all of them first.
lose_disk() {
	local before
	start_all
	more_answers 200
	voter_kill "$1"
	find "$dir/peer-$1" -mindepth 1 -delete
	before=$(times_whole "$1")
	voter_start "$1"
	more_answers 200
	wait_for "a lost disk to be whole again" is_whole "$1" "$before"
}

fill_disk() {
	cat /dev/zero >"$dir/peer-$1/filler" 2>/dev/null || true
	pause 3000
	rm -f "$dir/peer-$1/filler"
}

cut_off() {
	local rest
	read -r -a rest <<<"$(others "$1" | tr '\n' ' ')"
	net_cut "$1" -- "${rest[@]}"
	[ "$2" = mute ] || net_cut "${rest[@]}" -- "$1"
	pause 3000
	net_join
}

fault() {
	local victim i
	pick
	case $((RANDOM % 16)) in
	0)
		count "all killed"
		for i in "${now[@]}"; do voter_kill "$i"; done
		;;
	1) count "disk lost" && lose_disk "$victim" ;;
	2 | 3 | 4)
		count "SIGSTOP"
		! runs "$victim" || kill -STOP "${pids[voter-$victim]}"
		pause 3000
		! runs "$victim" || kill -CONT "${pids[voter-$victim]}"
		;;
	5 | 6) count "cut off" && cut_off "$victim" off ;;
	7) count "mute" && cut_off "$victim" mute ;;
	8)
		count "loss of 20 %"
		net loss 20
		pause 3000
		net_join
		;;
	9 | 10) count "disk full" && fill_disk "$victim" ;;
	*)
		count "kill -9"
		voter_kill "$victim"
		;;
	esac
	pause 500
	for i in "${now[@]}"; do [ $((RANDOM % 3)) = 0 ] || voter_start "$i"; done
}

# replace OLD NEW: OLD never comes back, and NEW gets its vote.
replace() {
	local rest
	start_all
	more_answers 200
	voter_kill "$1"
	read -r -a rest <<<"$(others "$1" | tr '\n' ' ')"
	voter_start "$2"
	expect "done" "${rest[0]}" "remove $1"
	expect "done" "$2" "add $2"
	now=("${rest[@]}" "$2")
	more_answers 200
	echo "voter $2 instead of $1 after $SECONDS s, $(answers) entries"
}

netns_make $((VOTERS + REPLACED))
for ((i = 1; i <= VOTERS + REPLACED; i++)); do
	mkdir "$dir/peer-$i"
	mount -t tmpfs -o size=${DISK_MB}m jsl-test "$dir/peer-$i"
done
for ((i = 1; i <= VOTERS; i++)); do now+=("$i"); done
start_all
more_answers 1
begun=$SECONDS
for ((part = 0; part <= REPLACED; part++)); do
	while [ $((SECONDS - begun)) -lt $((seconds * (part + 1) / (REPLACED + 1))) ]; do fault; done
	[ $part = $REPLACED ] || replace "${now[part]}" $((VOTERS + part + 1))
done
start_all
for kind in "${!faults[@]}"; do echo "$kind: ${faults[$kind]}"; done | sort
check_entries "${now[@]}"
