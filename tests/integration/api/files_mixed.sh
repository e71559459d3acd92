#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# S17: while a voter runs version 0.2, an upload gets 503 before its body, and no file is
# found. JSL_PREVIOUS may name an existing build of that version.

JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.2.0)} || exit
. "$(dirname "$0")/../cluster.sh"

cluster_init 3
cluster_change_voters
name=$(printf data | sha256sum | cut -d' ' -f1)

# upload: prints the status, and the number of bytes that were sent.
upload() {
	curl -s -m "$WAIT_S" -o "$dir/answer" -w '%{http_code} %{size_upload}' -d data \
		-H 'Expect: 100-continue' --expect100-timeout "$WAIT_S" "$url/files"
}
is_stored() { [ "$(upload)" = "201 4" ]; }

JSL_BIN=$JSL_PREVIOUS/bin peer_start 1
peer_start 2
peer_start 3
gateway_start
for voter in 1 2 3; do wait_for "voter $voter" votes $voter; done
for voter in 1 2; do
	hand_over $voter
	same "an upload under the leader $voter" "503 0" "$(upload)"
	grep -q upgrading "$dir/answer" || fail "$(cat "$dir/answer")"
	same "a download under the leader $voter" 404 \
		"$(curl -s -m "$WAIT_S" -o /dev/null -w '%{http_code}' "$url/files/$name")"
done
node_kill peer-1 TERM
peer_start 1
wait_for "an upload" is_stored
same "the download" data "$(curl -s -m "$WAIT_S" "$url/files/$name")"
node_kill gateway TERM
peers_stop
