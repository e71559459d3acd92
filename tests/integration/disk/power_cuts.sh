#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# test-needs: ext4
# The power of all voters is cut again and again while they store jobs. Each time they come back by
# themselves, with all jobs that were accepted and without those that were deleted.
#
#	power_cuts.sh [--cuts N] [--voters N] [--fs TYPE] [--seed S] [--without-syncs]
#
# The defaults are 6 cuts, 3 voters, ext4 and a random seed. With --without-syncs the writers do not
# sync the journal, and the test must fail.
#
# Each voter has a file system on a loop device. The images are on one more file system, which is shut
# down without a flush. So a cut drops the page cache and the write cache of each device at once, and
# the voters are killed only after it.
usage() {
	echo "usage: ${0##*/} [--cuts N] [--voters N] [--fs TYPE] [--seed S] [--without-syncs]" >&2
	exit 2
}
read_options() {
	cuts=6 voters=3 fs=ext4 seed=$RANDOM syncs=yes
	while [ $# -gt 0 ]; do
		case "$1 ${2:-}" in
		--without-syncs\ *) syncs=no && shift && continue ;;
		--cuts\ [1-9]*) cuts=$2 ;;
		--voters\ [1-5]) voters=$2 ;;
		--fs\ ?*) fs=$2 ;;
		--seed\ [0-9]*) seed=$2 ;;
		*) usage ;;
		esac
		shift 2
	done
}
read_options "$@"
# shellcheck source=tests/integration/disk/mounts.sh
. "$(dirname "$0")/mounts.sh"
needs_images ext4
needs_images "$fs"
echo "${0##*/} --cuts $cuts --voters $voters --fs $fs --seed $seed"
RANDOM=$seed
ids=$(seq "$voters")
[ $syncs = yes ] || export JSL_WRITER=$JSL_BUILD/tests/integration/disk/faulty_writer

load() { exec python3 -u "$(dirname "$0")/power_load.py" "$@"; }
answers() { grep -c '^stored' "$dir/answers" || true; }
has_answers() {
	! has_exited load || fail "the load has ended"
	[ "$(answers)" -ge "$1" ]
}
# pause MS: the moment of a cut is random.
pause() { sleep "$(printf '0.%03d' $((RANDOM % $1)))"; }

power_on() {
	local i
	for i in $ids; do mount_image "$dir/devices/$i" "$data/peer-$i"; done
	for i in $ids; do
		[ $syncs = yes ] || ln -sfn '0 journal-' "$data/peer-$i/fault"
		start "peer-$i" "$JSL_BIN/jsl-peer" --config "$conf" --id "$i" --data-dir "$data" \
			--log-dir "$dir/log"
	done
}

unmount_all() {
	local i
	for i in $ids; do unmount_image "$dir/devices/$i" "$data/peer-$i"; done
	unmount_image "$dir/image" "$dir/devices"
}

found_no_damage() {
	! grep -shE 'lacks from the others|No other voter has a copy' "$dir"/log/peer-*.summary.log ||
		fail "a voter has found damage"
}

# A voter outlives its disk by a moment, and may log that it cannot read. So its log ends with the cut.
power_off() {
	local i
	found_no_damage
	for i in $ids; do
		! has_exited "peer-$i" || fail "peer $i has ended by itself"
		has_no_damaged "$i" || fail "peer $i has found damage"
	done
	(load cut "$dir/devices")
	for i in $ids; do kill -KILL "${pids[peer-$i]}" 2>/dev/null || true; done
	for i in $ids; do
		wait "${pids[peer-$i]}" 2>/dev/null || true
		unset "pids[peer-$i]"
	done
	cat "$dir"/log/peer-*.summary.log >>"$dir/earlier.log" 2>/dev/null || true
	rm -f "$dir"/log/peer-*
	unmount_all
	mount_image "$dir/image" "$dir/devices"
}

is_back() {
	found_no_damage
	lists_jobs
}
verify() {
	wait_for "the store" is_back
	(load verify "$http" "$dir/answers") || fail "see above"
}

FINALIZE_MS=200 disk_cluster "$voters"
make_image "$dir/image" ext4 $((voters + 1))G
mount_image "$dir/image" "$dir/devices"
for i in $ids; do make_image "$dir/devices/$i" "$fs" 700M; done
sync -f "$dir/devices"
: >"$dir/answers"
power_on
early=0
for ((cut = 1; cut <= cuts; cut++)); do
	start load load run "$http" "$dir/answers" "$RANDOM"
	wait_for "more jobs" has_answers $(($(answers) + 1 + RANDOM % 20))
	pause 50
	power_off
	node_kill load 2>/dev/null
	power_on
	if [ $((RANDOM % 4)) = 0 ]; then # once more, while the voters start
		pause 400
		power_off
		power_on
		early=$((early + 1))
	fi
	verify
done
store_jobs 1
verify
echo "ok: $cuts cuts under load and $early during a start, in $SECONDS s: $(answers) jobs were accepted," \
	"$(grep -c '^deleted' "$dir/answers") deleted; $(grep -ac 'incomplete write' "$dir/earlier.log")" \
	"torn writes were dropped"
peers_stop
unmount_all
