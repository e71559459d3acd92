#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A function whose cases name stored files is judged, saved across the death of a leader, and restored
# at one voter, from which the others copy. Bad backups leave nothing. A lost file is named.
# JSL_TEST_LINES=25000000 makes files of 225 MB.
. "$(dirname "$0")/../cluster.sh"

lines=${JSL_TEST_LINES:-3000000} # far more bytes than sockets hold
cluster_init 3 'runner { slots = 1 archive = false wall-ms = 600000 cpu-ms = 600000 }'

hash_of() { sha256sum "$1" | cut -c 1-64; }
on_disk() { echo "$dir/data/peer-$1/files/$(hash_of "$2")"; }
uploads() { curl -sf -m 120 -o /dev/null -X POST -T "$1" "$url/files"; }
delivers() { curl -sf -m 120 "$url/files/$(hash_of "$1")" | cmp -s - "$1"; }
restore() { "$JSL_BIN/jsl-peer" --config "$conf" --id 2 --data-dir "$dir/data" --restore "$@"; }
backup() { "$JSL_BIN/jsl-client" -g "$url" backup "$@"; }

start_all() {
	for i in 1 2 3; do peer_start $i; done
	gateway_start
	wait_for "the gateway" is_ready
}

lose_all() {
	for name in "${!pids[@]}"; do node_kill "$name"; done
	rm -r "$dir/data"
}

judged() {
	curl -sf -m 120 -o "$dir/job" -H 'Prefer: wait=60' -H "Idempotency-Key: $1" \
		--json '{"function":"echo"}' "$url/jobs" &&
		! jq -e '.status | IN("waiting", "running")' "$dir/job" >/dev/null
}

# judge KEY
judge() {
	wait_for "the job" judged "$1"
	same "the verdicts" "ok wrong_answer Line $lines of the output is not as expected" \
		"$(jq -r '[.cases[].status, .cases[1].message] | join(" ")' "$dir/job")"
}

# refused FILE REASON
refused() {
	! restore "$1" >"$dir/said" 2>&1 || fail "$1 was restored"
	grep -q -- "$2" "$dir/said" || fail "$1: expected '$2', got: $(cat "$dir/said")"
}

seq "$lines" >"$dir/right"
{ seq $((lines - 1)) && echo 0; } >"$dir/wrong"
echo "a small file" >"$dir/small"
start_all
for file in right wrong small; do wait_for "the upload of $file" uploads "$dir/$file"; done
java_program "$dir/Echo.java" Echo 'System.in.transferTo(System.out); System.out.flush();'
jq -n --rawfile text "$dir/Echo.java" --arg right "$(hash_of "$dir/right")" \
	--arg wrong "$(hash_of "$dir/wrong")" '{sources: [{text: $text}], stdin_file: $right,
	cases: [{expected_file: $right}, {expected_file: $wrong}]}' >"$dir/function"
deploys() { curl -sf -m 120 -o /dev/null -X PUT --json "@$dir/function" "$url/functions/echo"; }
wait_for "the function" deploys
judge before

# The pipe holds the backup up, while its leader dies.
mkfifo "$dir/pipe"
backup - >"$dir/pipe" &
pids[client]=$!
exec 3<"$dir/pipe"
dd bs=1M count=1 iflag=fullblock status=none <&3 >"$dir/backup"
wait_for "a leader" has_leader
old=$(leader)
node_kill "peer-$old"
is_replaced() { has_leader && ! leader_is "$old" && curl -sf -o /dev/null "$url/functions"; }
wait_for "the next leader" is_replaced
cat <&3 >>"$dir/backup"
exec 3<&-
wait "${pids[client]}" || fail "the backup across a change of the leader"
unset "pids[client]"

rm -f "$dir"/data/peer-[1-3]/files/"$(hash_of "$dir/small")"
status=0
backup "$dir/backup" 2>"$dir/said" || status=$?
same "the status with a lost file" 1 $status
grep -q "missing: $(hash_of "$dir/small")" "$dir/said" || fail "$(cat "$dir/said")"
lose_all

head -c 2000000 "$dir/backup" >"$dir/bad"
refused "$dir/bad" "is cut: it has 2000000 of $(stat -c %s "$dir/backup") bytes"
python3 - "$dir/backup" >"$dir/bad" <<'END'
import hashlib, sys
b = bytearray(open(sys.argv[1], "rb").read()[:-32])
b[len(b) // 4] ^= 1
sys.stdout.buffer.write(b + hashlib.sha256(b).digest())
END
refused "$dir/bad" "is damaged: a stored file in it does not have its hash"
{ head -c -1 "$dir/backup" && tail -c 1 "$dir/backup" | LC_ALL=C tr '\0-\377' '\1-\377\0'; } >"$dir/bad"
refused "$dir/bad" "is damaged: its checksum is wrong"
[ ! -e "$dir/data" ] || fail "a refusal has left $(find "$dir/data")"

restore - <"$dir/backup" | tee "$dir/said"
grep -q '^3 stored files\.$' "$dir/said" || fail "the report"
refused "$dir/backup" "peer-2 is not empty"
start_all
for i in 1 3; do
	for file in right wrong small; do
		wait_for "peer $i to copy $file" cmp -s "$(on_disk $i "$dir/$file")" "$dir/$file"
	done
done
node_kill peer-2
judge after
lose_all

restore "$dir/backup.incomplete" | tee "$dir/said"
grep -q "^  $(hash_of "$dir/small")\$" "$dir/said" || fail "the report of the missing file"
[ ! -e "$(on_disk 2 "$dir/small")" ] || fail "the filling of the missing file was kept"
start_all
wait_for "a restored file" delivers "$dir/right"
wait_for "the lost file to be uploaded again" uploads "$dir/small"
wait_for "that file" delivers "$dir/small"
