#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A file that all voters have lost is named, and an upload brings it back. After an accepted loss,
# a voter keeps the files that are not listed (F4). Many files do not hold up a start (F6).
. "$(dirname "$0")/copies.sh"

cluster_init 2 'runner { slots = 1 archive = false }'
for i in 1 2; do peer_start $i; done
gateway_start
for file in kept lost unlisted; do make_file $file 1000; done
for file in kept lost; do wait_for "the upload of $file" uploads $file; done

peers_stop
rm "$(copy_at 1 lost)" "$(copy_at 2 lost)"
for i in 1 2; do peer_start $i; done
wait_for "the name of the lost file" health_says "^files_lost: .* 1 file: $(hash_of lost)\."
curl -s "$url/health" | grep -q "\"lost\":1,\"lost_names\":\[\"$(hash_of lost)\"\]" || fail "/health names no file"
has_lost() { [ "$(metric "$(peer_http "$1")" jsl_files_lost)" = 1 ]; }
for i in 1 2; do wait_for "the metric at voter $i" has_lost $i; done
wait_for "the second upload" uploads lost
wait_for "health" is_well
downloads lost || fail "the file has not come back"

peers_stop
rm "$dir"/data/peer-2/{journal-*,record}
cp "$dir/unlisted" "$(copy_at 2 unlisted)"
(cd "$dir/data/peer-1/files" && seq -f '%064.0f' "${JSL_TEST_FILES:-20000}" | xargs touch)
peer_start 1
start peer-2 "$JSL_BIN/jsl-peer" --config "$conf" --id 2 --data-dir "$dir/data" --log-dir "$dir/log" \
	--accept-loss
is_aside() { cmp -s "$dir/unlisted" "$dir"/data/peer-2/damaged-*/"$(hash_of unlisted)"; }
wait_for "the unlisted file in damaged-BOOT" is_aside
wait_for "a problem that says so" health_says '^damage_kept: Voter 2'
has_copy 2 kept || fail "a listed file was set aside"
rm -r "$dir"/data/peer-2/damaged-*
wait_for "health" is_well
same "files at voter 1" $((${JSL_TEST_FILES:-20000} + 2)) "$(metric "$(peer_http 1)" jsl_files)"
