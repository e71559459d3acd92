#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# F2 with real voters: one is killed in an upload, one loses its disk, and one has a damaged file.
# Then files vanish under running voters, also just before a change of the voters (F3).
. "$(dirname "$0")/copies.sh"

cluster_init 3 'runner { slots = 1 archive = false }'
sed -i '/^gateway/s/}/change-voters = true }/' "$conf"
for i in 1 2 3; do peer_start $i; done
gateway_start
make_file large 3000000
make_file small 100
for file in large small; do
	wait_for "the upload of $file" uploads $file
	for i in 1 2 3; do wait_for "$file at voter $i" has_copy $i $file; done
done
wait_for "health" is_well

echo "a cut upload leaves nothing"
mkfifo "$dir/body"
start curl curl -s -X POST -T "$dir/body" "$url/files"
exec {body}>"$dir/body"
head -c 2000000 /dev/urandom >&$body
for i in 1 2 3; do wait_for "a part at voter $i" has_parts $i; done
node_kill peer-2
node_kill curl
exec {body}>&-
has_parts 2 || fail "the killed voter has no part to remove"

echo "a damaged file is fetched again"
chmod u+w "$(copy_at 2 large)"
printf 'damage' | dd of="$(copy_at 2 large)" bs=1 seek=1500000 conv=notrunc status=none
peer_start 2
wait_for "the end of all parts" has_no_parts '*'
wait_for "the repair" has_copy 2 large
wait_for "a line about the damage" logs 2 "the file $(hash_of large) is damaged"
same "damaged files" 1 "$(metric "$(peer_http 2)" jsl_files_damaged_total)"
same "files on the disk" 2 "$(metric "$(peer_http 2)" jsl_files)"
wait_for "health" is_well

echo "a voter with an empty directory fetches all files"
node_kill peer-3
rm -r "$dir/data/peer-3"
wait_for "too few copies" health_says '^files_incomplete: Some voter lacks 2 files'
peer_start 3
wait_for "health" is_well
for file in large small; do has_copy 3 $file || fail "the cluster is well, but voter 3 lacks $file"; done

echo "a running voter notices a deleted and a truncated file"
rm -f "$(copy_at 1 large)"
chmod u+w "$(copy_at 1 small)"
truncate -s 50 "$(copy_at 1 small)"
for file in large small; do wait_for "the repair of $file" has_copy 1 $file; done
wait_for "a line about the loss" logs 1 "vanished or changed in size"
wait_for "health" is_well

echo "the last holder is removed only after the others have its files again"
rm -rf "$dir"/data/peer-[12]/files
"$JSL_BIN/jsl-client" -g "$url" voters remove 3
for i in 1 2; do
	for file in large small; do has_copy $i $file || fail "voter $i lacks $file"; done
done
