#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The only voter stops cleanly, and its files are damaged. It names the file, and changes nothing until
# the loss is accepted. Even then it keeps the damaged files (L31, L32).
# shellcheck source=tests/integration/disk/disks.sh
. "$(dirname "$0")/disks.sh"
home=$data/peer-1

# starts_shut PATTERN: a plain start logs this with the remedy, and leaves the files alone.
starts_shut() {
	before=$(sums "$home")
	peer_up 1
	logs 1 "$1\\. No other voter has a copy.*--accept-loss"
	logs 1 'LEADING'
	node_kill peer-1 TERM
	same "the files after '$1'" "$before" "$(sums "$home")"
}
brings_snapshot() { store_jobs 1 && test -f "$home/snapshot"; }
good_files() { rm -r "$home" && cp -a "$dir/good" "$home"; }

disk_cluster 1
peer_up 1
store_jobs 10
node_kill peer-1 TERM
cp -a "$home" "$dir/good"
file=$(last_file 1)

rot "$file" "$(offset_of "$file" job-10)"
starts_shut "$file: its end is cut off or damaged"
good_files
rot "$file" "$(offset_of "$file" job-2)"
starts_shut "$file: a batch is damaged"
good_files
rm "$file"
starts_shut "$file: the file is missing"
good_files
truncate -s "$(offset_of "$file" job-6)" "$file"
starts_shut "$file: its end is cut off or damaged"
starts_shut "$file: its end is cut off or damaged"

peer_up 1 --accept-loss
count_jobs
same "the jobs before the cut" 5 "$found"
logs 1 "the damaged files are kept in $home/damaged-"
store_jobs 1
node_kill peer-1
peer_up 1
count_jobs
same "the jobs after a restart" 6 "$found"
same "the damaged files" "$before" "$(sums "$home"/damaged-*)"
wait_for "the problem" has_problem damage_kept
rm -r "$home"/damaged-*
wait_for "the end of the problem" lacks_problem damage_kept

# The rest of an interrupted write needs no operator.
node_kill peer-1 TERM
printf 'the rest of a write' >>"$(last_file 1)"
peer_up 1
logs 1 'dropped an incomplete write of 19 bytes'
input_kb 300
wait_for "a snapshot" brings_snapshot
node_kill peer-1 TERM
rot "$home/snapshot" 5000
starts_shut "$home/snapshot: the snapshot is damaged or cut off"
