#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# F8 with real voters: a key deploys more bytes within an hour than all files together may use.
. "$(dirname "$0")/copies.sh"

cluster_init 3 'runner { slots = 1 archive = false } jobs { files-mb = 5 }'
for i in 1 2 3; do peer_start $i; done
gateway_start
wait_for "readiness" is_ready
key=$("$JSL_BIN/jsl-client" -g "$url" key ci)
as_key() { curl -sS -m 60 --fail-with-body -o "$dir/answer" -H "Authorization: Bearer $key" "$@"; }

# The quota holds 13 of these files, and a function keeps ten versions.
for n in {1..60}; do
	make_file "v$n" 100000
	as_key --data-binary "@$dir/v$n" "$url/files" || fail "upload $n: $(cat "$dir/answer")"
	as_key -X PUT "$url/functions/f" --json '{
		"source": "public class A { public static void main(String[] a) {} }",
		"stdin_file": "'"$(hash_of "v$n")"'"}' || fail "deployment $n: $(cat "$dir/answer")"
done
for n in {51..60}; do
	as_key "$url/files/$(hash_of "v$n")" || fail "version $n has lost its file"
done
has_13_files() { [ "$(metric "$(peer_http "$1")" jsl_files)" = 13 ]; }
for i in 1 2 3; do wait_for "the deletions at voter $i" has_13_files $i; done
same "the usage of the key" '[10,1000000]' \
	"$(curl -s "$url/keys/ci" | jq -c '.usage | [.files, .file_bytes]')"
"$JSL_BIN/jsl-client" -g "$url" keys | grep -E ' 1[.]0( |$)' || fail "the table lacks the files"
