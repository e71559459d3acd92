#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# The syncs of a voter fail (faulty_writer.c). It logs the true reason. A failed journal leaves the
# voter its vote (L11), a record without room waits, and a failed record ends the program.
# shellcheck source=tests/integration/disk/disks.sh
. "$(dirname "$0")/disks.sh"
export JSL_WRITER=$JSL_BUILD/tests/integration/disk/faulty_writer
EIO=5 ENOSPC=28

# fault I ERRNO PREFIX
fault() { ln -sfn "$2 $3" "$data/peer-$1/fault"; }
# elect_without I: kills peer I while it leads. The next leader needs a promise of both others.
elect_without() {
	hand_over "$1"
	node_kill "peer-$1"
}
is_led_by_another() { has_leader && ! leader_is "$1"; }

disk_cluster 3
for i in 1 2 3; do peer_up $i; done
store_jobs 1

fault 1 $ENOSPC journal-
store_jobs 1
logs 1 'cannot write: No space left on device\. This voter confirms no entries'
! has_logged 1 'Writing goes on|Broken pipe' || fail "the log of peer 1 is wrong"
elect_without 3
wait_for "a leader with the vote of peer 1" is_led_by_another 3
rm "$data/peer-1/fault"
node_kill peer-1 TERM
peer_up 1
peer_up 3
store_jobs 1

hand_over 3
fault 1 $ENOSPC record
node_kill peer-3
logs 1 'the disk is full\. Writing goes on when there is room'
rm "$data/peer-1/fault"
logs 1 'the disk has room again'
store_jobs 1

fault 2 $EIO note
store_jobs 1
logs 2 'note: cannot write: Input/output error'
store_jobs 1

peer_up 3
hand_over 3
fault 1 $EIO record
node_kill peer-3
gives_up 1 "$data/peer-1: cannot save the record: Input/output error"
peer_up 3
has_all_jobs
