#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# The record of a voter is damaged, cut, empty or missing. One bad slot loses no promise (R19). In the
# other cases the voter refuses to start and changes nothing, and its remedy brings all jobs back.
# shellcheck source=tests/integration/disk/disks.sh
. "$(dirname "$0")/disks.sh"
home=$data/peer-1 record=$data/peer-1/record

all_sums() { find "$home" -type f -exec cksum {} + | sort; }
# is_refused PATTERN: a start says this and a remedy. Then the good record is put back.
is_refused() {
	local before
	before=$(all_sums)
	peer_up 1
	gives_up 1 "$1.*Nothing was changed.*--accept-loss"
	same "the files after '$1'" "$before" "$(all_sums)"
	cp "$dir/record" "$record"
}
# run: starts the voter, stores a job, and sets epoch.
run() {
	peer_up 1 "$@"
	store_jobs 1
	has_all_jobs
	epoch=$(metric "$(peer_http 1)" jsl_leader_epoch)
	node_kill peer-1
}

disk_cluster 1
run
for slot in 0 1 2 3; do
	before=$epoch
	rot "$record" $((slot * 4096 + 100))
	run
	[ "$epoch" -gt "$before" ] || fail "epoch $epoch came after epoch $before"
	logs 1 "$record: a slot is torn or damaged"
done

# The dynamic loader of each jsl-writer complains, as about a stale line in /etc/ld.so.preload.
printf '#!/bin/sh\nLD_PRELOAD=%s exec "%s" "$@"\n' "$dir/stale.so" "$JSL_BUILD/lib/io/jsl-writer" \
	>"$dir/noisy"
chmod +x "$dir/noisy"
JSL_WRITER=$dir/noisy run
! grep -rl stale.so "$home" || fail "the warning of the loader is in a file"

peer_up 1
has_all_jobs
node_kill peer-1 TERM
cp "$record" "$dir/record"
truncate -s 4096 "$record"
is_refused "$home: durable record is corrupt: the file \"record\" is cut off"
for slot in 0 1 2 3; do rot "$record" $((slot * 4096 + 100)); done
is_refused "$home: durable record is corrupt: the file \"record\" has no valid slot"
: >"$record"
is_refused "$record is missing or empty, but the journal is there"
rm "$record"
is_refused "$record is missing or empty, but the journal is there"

rm "$record"
before=$epoch
run --accept-loss
[ "$epoch" -gt "$before" ] || fail "epoch $epoch came after epoch $before"
run
