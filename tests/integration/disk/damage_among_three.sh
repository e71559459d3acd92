#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Voter 1 is down while 2 and 3 store jobs. All are killed, and the journal of 2 loses its second half.
# Voters 1 and 2 are a majority, but must wait for 3, which has the only good copy (L31). Then 2 heals,
# and deletes its damaged files (L32).
# shellcheck source=tests/integration/disk/disks.sh
. "$(dirname "$0")/disks.sh"

disk_cluster 3
for i in 1 2 3; do peer_up $i; done
store_jobs 1
for i in 1 2 3; do wait_for "the job at voter $i" grep -qr job-1 "$data/peer-$i"; done
node_kill peer-1
store_jobs 39
node_kill peer-2
node_kill peer-3
file=$(last_file 2)
truncate -s "$(offset_of "$file" job-3)" "$file"
before=$(sums "$data/peer-2")

peer_up 1
peer_up 2
logs 2 "$file: its end is cut off or damaged\\. This voter takes what it lacks"
logs 2 "the damaged files are kept in $data/peer-2/damaged-"
same "the damaged files" "$before" "$(sums "$data"/peer-2/damaged-*)"
wait_for "a leader" has_leader
wait_for "the problem" has_problem damage_kept
! is_stored 41 2 || fail "two voters went on without the jobs"

peer_up 3
store_jobs 1
has_all_jobs
wait_for "voter 2 to heal" has_no_damaged 2
wait_for "the end of the problem" lacks_problem damage_kept
