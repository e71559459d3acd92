#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Voters whose disks are small. An upload that does not fit is refused with its cause, and the
# journal goes on. A peer that joins gets its vote only when it has had room for the files (F3).
. "$(dirname "$0")/../needs.sh"
enter_mount_namespace "$@"
. "$(dirname "$0")/copies.sh"

cluster_init 1 'runner { slots = 1 archive = false } jobs { journal-mb = 4 }' # files leave 80 MB
cluster_change_voters
for i in 1 2; do
	mkdir -p "$dir/data/peer-$i"
	mount -t tmpfs -o size=140m,mode=700 tmpfs "$dir/data/peer-$i"
done
peer_start 1
gateway_start
make_file first 8000000
make_file large 60000000
wait_for "the first upload" uploads first

echo "an upload that does not fit"
is_refused() { [ "$1" = 503 ] && grep -q '"code":"full"' "$dir/answer" && grep -q 'disk' "$dir/answer"; }
is_refused "$(upload large)" || fail "no refusal: $(cat "$dir/answer")"
is_refused "$(curl -s -m 120 -o "$dir/answer" -w '%{http_code}' -X POST -T - "$url/files" <"$dir/large")" ||
	fail "no refusal of a stream: $(cat "$dir/answer")"
wait_for "the end of all parts" has_no_parts 1
same "files on the disk" 1 "$(metric "$(peer_http 1)" jsl_files)"

echo "a disk that is down to its reserve"
head -c 60000000 /dev/zero | tee "$dir/data/peer-1/ballast" >"$dir/data/peer-2/ballast"
wait_for "the problem" health_says '^files_no_room: Voter 1'
wait_for "a line about it" logs 1 'no room for files'
make_file small 10
is_refused "$(upload small)" || fail "no refusal: $(cat "$dir/answer")"
stored_job_ends stored curl "$url"
downloads first || fail "a stored file cannot be read"
rm "$dir/data/peer-1/ballast"
wait_for "room" uploads small

echo "a new voter without room"
start peer-2 "$JSL_BIN/jsl-peer" --config "$conf" --id 2 --join "$here:$((port_base + 10))" \
	--listen "$here:$((port_base + 20))" --data-dir "$dir/data" --log-dir "$dir/log"
wait_for "peer 2" lists 2
start add "$JSL_BIN/jsl-client" -g "$url" voters add 2
wait_for "peer 2 to try a repair" logs 2 'no room for files'
same "the voters" 1 "$("$JSL_BIN/jsl-client" -g "$url" voters)"
rm "$dir/data/peer-2/ballast"
has_vote() { "$JSL_BIN/jsl-client" -g "$url" voters add 2 >/dev/null 2>&1 || votes 2; }
wait_for "the vote of peer 2" has_vote
reap add # the later request may have overtaken this one
for file in first small; do has_copy 2 $file || fail "voter 2 votes without $file"; done

echo "the first voter leaves"
wait_for "the removal" "$JSL_BIN/jsl-client" -g "$url" voters remove 1
node_kill peer-1
wait_for "a download from voter 2" downloads first
make_file last 10
wait_for "an upload to voter 2" uploads last
umount -l "$dir"/data/peer-{1,2}
