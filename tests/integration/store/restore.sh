#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# jsl-peer --restore refuses each kind of bad file before it writes, and restores backups of 0.3.
# backups/NAME.json is what contents.py dumps of backups/NAME.backup; no backup there is ever
# replaced. ../recipes/stored has a backup of each later release.
. "$(dirname "$0")/../cluster.sh"

backups=$(dirname "$0")/backups
good=$backups/0.3.backup
cluster_init 1 'runner { slots = 1 archive = false }'

restore() { "$JSL_BIN/jsl-peer" --config "$conf" --id 1 --data-dir "$dir/data" --restore "$@"; }

# refused FILE REASON [STATUS [ARGS...]]
refused() {
	local status=0
	restore "$1" "${@:4}" >"$dir/said" 2>"$dir/error" || status=$?
	same "the status for $1" "${3:-1}" $status
	grep -q -- "$2" "$dir/error" || fail "$1: expected '$2', got: $(cat "$dir/error")"
	[ ! -s "$dir/said" ] || fail "$1: it says $(cat "$dir/said")"
}

# edit NAME PYTHON: changes the bytes b of the good file. The length and the checksum are right again.
edit() {
	python3 - "$good" >"$dir/$1" <<-EOF
		import hashlib, sys
		b = bytearray(open(sys.argv[1], "rb").read()[:-32])
		$2
		b[16:24] = (len(b) + 32).to_bytes(8, "little")
		sys.stdout.buffer.write(b + hashlib.sha256(b).digest())
	EOF
}

head -c 500 "$good" >"$dir/cut"
{ cat "$dir/cut" && printf '\377' && tail -c +502 "$good"; } >"$dir/flipped"
cat "$good" "$good" >"$dir/twice"
edit layout 'b[12] = 99'
edit format 'b[69] = 99'
edit state 'b += b"more"'
# A state with one function, whose request has a stdin of 2 MiB: Snapshot, Version and Request.
edit large 'b[64:] = b"".join(len(piece).to_bytes(4, "little") + piece for piece in (
	bytes.fromhex("0801 1000 1801 2000 2800 3001 3800"),
	bytes.fromhex("0a0166 1001 1801 2000 2800 3200 3801"),
	bytes.fromhex("3280808001") + bytes(1 << 21)))'

refused "$dir/none" "cannot read $dir/none: No such file"
refused "$dir" "cannot read $dir: Is a directory"
refused - "standard input is empty. Use another copy" </dev/null
refused /dev/zero "/dev/zero is not a backup of jsl"
refused "$conf" "$conf is not a backup of jsl"
refused "$dir/cut" "$dir/cut is cut: it has 500 of $(stat -c %s "$good") bytes"
refused "$dir/flipped" "$dir/flipped is damaged: its checksum is wrong"
refused "$dir/twice" "$dir/twice is damaged: it does not end"
refused "$dir/state" "$dir/state is damaged: its state cannot be read"
refused "$dir/layout" "$dir/layout is a backup of a later release.*Upgrade jsl-peer"
refused "$dir/format" "$dir/format is a backup of a later release.*Upgrade jsl-peer"
refused "$good" "does not go with" 2 --accept-loss
printf '%s\n' 'jobs { journal-mb = 4 }' "peer 2 { address = \"$here:$((port_base + 20))\" vote = no }" |
	cat "$conf" - >"$dir/other.conf"
refused "$dir/large" "$dir/large is too large: journal-mb is 4 .* at least 5" 1 --config "$dir/other.conf"
refused "$good" "peer 2 has no vote" 1 --config "$dir/other.conf" --id 2
[ ! -e "$dir/data" ] || fail "a refusal has made the directory"

files() { find "$dir/data" -type f -exec sha256sum {} + | sort; }
restore - <"$good" | tee "$dir/report"
grep -q '^5 jobs (1 unfinished), 1 function, 1 key\.$' "$dir/report" || fail "the report"
before=$(files)
refused "$good" "$dir/data/peer-1"
same "the files after a second restore" "$before" "$(files)"

if [ "$(id -u)" = 0 ]; then # as for a service, which may not read the backup
	rm -r "$dir/data"
	chmod 711 "$dir"
	install -d -o 4711 -g 4712 "$dir/data"
	install -m 600 "$good" "$dir/private"
	restore "$dir/private" >/dev/null
	same "the owners" 4711:4712 "$(find "$dir/data" -printf '%U:%G\n' | sort -u)"
fi

delivers() { [ "$(curl -sf -m 60 "$url/files/$1" | sha256sum)" = "$1  -" ]; }
for backup in "$backups"/*.backup; do
	rm -r "$dir/data"
	restore "$backup" >/dev/null
	peer_start 1
	gateway_start
	wait_for "the gateway" is_ready
	python3 "$(dirname "$0")/contents.py" has "$http" "${backup%.backup}.json" || fail "$backup"
	for hash in $(jq -r '.. | .stdin_file? // empty' "${backup%.backup}.json"); do
		wait_for "the file $hash of $backup" delivers "$hash"
	done
	[[ $backup != *-settings.backup ]] ||
		same "the variable" restored "$(curl -s -m "$WAIT_S" -X POST "$url/functions/report")"
	node_kill gateway
	node_kill peer-1
done
