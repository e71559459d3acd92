#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# The disk is full when a voter makes a journal file, and when it starts. It says so, takes no room for
# itself, and goes on without a loss when there is room.
# shellcheck source=tests/integration/disk/mounts.sh
. "$(dirname "$0")/mounts.sh"

# waits_for_room: the next job is refused with the reason in the log, until there is room.
waits_for_room() {
	! is_stored $((n_jobs + 1)) 1 || fail "a job was stored on a full disk"
	logs 1 'the disk is full\. Writing goes on when there is room'
	wait_for "the problem" has_problem disk_full
	rm "$data/ballast"
	store_jobs 1
	logs 1 'the disk has room again'
	wait_for "the end of the problem" lacks_problem disk_full
}

disk_cluster 1
mkdir "$data"
mount -t tmpfs -o size=64m tmpfs "$data"
peer_up 1
wait_for "the store" lists_jobs
fill "$data"
waits_for_room

input_kb 100
store_jobs 2
node_kill peer-1 TERM
fill "$data"
truncate -s -64K "$data/ballast"
before=$(sums "$data/peer-1") free=$(stat -f -c %a "$data")
peer_up 1
gives_up 1 'journal: No space left on device\. .*Make room'
same "the files" "$before" "$(sums "$data/peer-1")"
same "the free blocks" "$free" "$(stat -f -c %a "$data")"

rm "$data/ballast"
peer_up 1
has_all_jobs
fill "$data"
waits_for_room
has_all_jobs
umount -l "$data"
