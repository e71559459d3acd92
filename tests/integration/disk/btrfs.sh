#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# test-needs: btrfs
# Voter 1 lives on btrfs, which gives EIO for a flipped bit, and needs room to overwrite a file. The
# voter logs the bad read and heals. With a full disk it still votes, also with a record that 0.2 made.
# shellcheck source=tests/integration/disk/mounts.sh
. "$(dirname "$0")/mounts.sh"
home=$data/peer-1
needs_images btrfs
is_led_by_another() { has_leader && ! leader_is "$1"; }

disk_cluster 3
make_image "$dir/image" btrfs 256M
mount_image "$dir/image" "$home"
for i in 1 2 3; do peer_up $i; done
store_jobs 10
wait_for "the jobs at voter 1" grep -qr job-10 "$home"
node_kill peer-1 TERM

# As 0.2 leaves it: two slots in an ordinary file.
head -c 8192 "$home/record" >"$home/record.old"
mv "$home/record.old" "$home/record"
# The text shows where the journal is in the image.
file=$(last_file 1)
{ head -c 20000 "$file" && echo this-will-rot; } >"$home/copy"
mv "$home/copy" "$file"
sync -f "$home"
rot "$dir/image" "$(offset_of "$dir/image" this-will-rot)"
dd if="$file" iflag=nocache count=0 status=none # drops it from the page cache
peer_up 1
logs 1 "$file: it cannot be read: Input/output error\\. This voter takes what it lacks"
wait_for "voter 1 to heal" has_no_damaged 1

hand_over 3
fill "$home"
node_kill peer-3
wait_for "a leader with the vote of peer 1" is_led_by_another 3
rm "$home/ballast"
store_jobs 1
has_all_jobs
umount -l "$home"
