# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Peers that store jobs, and ways to harm their files. The jobs have a delay of a day, so they are
# only stored. Job N has the label job-N.
# shellcheck source=tests/integration/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"

# The start of JVMs would take most of the time. Without a sandbox the peers start none.
JSL_BOX=$(type -P false)
export JSL_BOX
data=$dir/data
n_jobs=0

# disk_cluster N: configures N peers, and starts the gateway. Its files are apart from theirs.
disk_cluster() {
	cluster_init "$1" 'runner { slots = 1 archive = false }'
	cluster_change_voters
	echo 'class A { }' >"$dir/A.java"
	: >"$dir/input"
	start gateway "$JSL_BIN/jsl-gateway" --config "$conf" --id "$GATEWAY_ID" \
		--data-dir "$dir/gateway" --log-dir "$dir/log"
}

# peer_up I [OPTION...]: starts peer I with an empty log.
peer_up() {
	rm -f "$dir/log/peer-$1".*
	start "peer-$1" "$JSL_BIN/jsl-peer" --config "$conf" --id "$1" --data-dir "$data" \
		--log-dir "$dir/log" "${@:2}"
}

has_logged() { grep -saqE "$2" "$dir/log/peer-$1.summary.log"; }
# logs I PATTERN: waits until peer I has logged this.
logs() { wait_for "'$2' in the log of peer $1" has_logged "$1" "$2"; }

# gives_up I PATTERN: peer I ends with status 1, and its last line has this.
gives_up() {
	local status=0
	wait_for "the end of peer $1" has_exited "peer-$1"
	wait "${pids[peer-$1]}" || status=$?
	unset "pids[peer-$1]"
	same "the exit status of peer $1" 1 $status
	tail -n 1 "$dir/peer-$1.out" | grep -E "$2" || fail "peer $1 did not say '$2'"
}

# is_stored N [SECONDS]: job N is accepted, with the file input as its standard input.
is_stored() {
	[[ $(curl -s -m "${2:-30}" -o /dev/null -w '%{http_code}' -H "Idempotency-Key: job-$1" \
		-H "JSL-Label: job-$1" -H 'JSL-Delay-Ms: 86400000' -F "source=@$dir/A.java" \
		-F "stdin=@$dir/input" "$url/jobs") = 20? ]]
}
# store_jobs N: stores N more jobs.
store_jobs() {
	local end=$((n_jobs + $1))
	while [ $n_jobs -lt $end ]; do wait_for "job $((++n_jobs))" is_stored $n_jobs; done
}
# input_kb N: the next jobs have so much input.
input_kb() { head -c $(($1 << 10)) /dev/zero | tr '\0' x >"$dir/input"; }

lists_jobs() { curl -sf -m 30 -o "$dir/list" "$url/jobs?limit=1000"; }
# count_jobs: sets found to the number of stored jobs.
count_jobs() {
	wait_for "the list of jobs" lists_jobs
	found=$(grep -o '"label":"job-' "$dir/list" | wc -l)
}
has_all_jobs() {
	count_jobs
	same "the number of jobs" "$n_jobs" "$found"
}

has_problem() { curl -s -m 5 "$url/health" | grep -q "\"code\":\"$1\""; }
lacks_problem() { curl -s -m 5 "$url/health" >"$dir/health" && ! grep -q "\"code\":\"$1\"" "$dir/health"; }

# last_file I: prints the path of the newest journal file of peer I.
last_file() { printf '%s\n' "$data/peer-$1"/journal-* | sort -V | tail -n 1; }
# offset_of FILE TEXT: prints where TEXT begins in the file, for the first time.
offset_of() { grep -abo -m 1 -F "$2" "$1" | head -n 1 | cut -d : -f 1; }
# rot FILE OFFSET: changes one byte.
rot() {
	local old
	old=$(od -An -tu1 -j "$2" -N 1 "$1")
	printf %b "\\0$(printf %o $((old ^ 1)))" | dd of="$1" bs=1 seek="$2" conv=notrunc status=none
}
# sums DIRECTORY: prints the checksums of the snapshot and the journal files.
sums() { (cd "$1" && find . -maxdepth 1 \( -name 'journal-*' -o -name snapshot \) -exec cksum {} + | sort); }
has_no_damaged() { ! compgen -G "$data/peer-$1/damaged-*" >/dev/null; }
