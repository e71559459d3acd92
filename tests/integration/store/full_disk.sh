#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Three voters store jobs of 4 MB with 1 MB of output. When their disk is full, new jobs are refused
# with the reason, and stored ones can be read. With room again, the refused job runs once. Then two
# voters lose their directories, and the store comes back from the third as
# doc/operations/recovery.md says.
. "$(dirname "$0")/../needs.sh"
enter_mount_namespace "$@"
. "$(dirname "$0")/../cluster.sh"

cluster_init 3 'runner { slots = 1 archive = false }'
mkdir "$dir/data"
mount -t tmpfs -o size=400m tmpfs "$dir/data"
java_program "$dir/Part.java" Part 'System.out.write(System.in.readAllBytes(), 3000000, 1000000); System.out.flush();'
seq 1000000 | head -c 4000000 >"$dir/input"

# submit N: prints the code of the answer, which is in job-N.
submit() {
	curl -s -m 120 -o "$dir/job-$1" -D "$dir/job-$1.head" -w '%{http_code}' -H "Idempotency-Key: job-$1" \
		-F "source=@$dir/Part.java" -F "stdin=@$dir/input" "$url/jobs"
}
is_accepted() { [[ $(submit "$1") = 20? ]]; }
has_output() {
	"$JSL_BIN/jsl-client" -g "$url" show "$(header "$dir/job-$1" Location | sed 's,.*/,,')" |
		cmp - <(tail -c 1000000 "$dir/input") || fail "job $1 has another output"
}

for i in 1 2 3; do peer_start $i; done
gateway_start
wait_for "the first job" is_accepted 1
has_output 1

cat /dev/zero >"$dir/data/ballast" 2>/dev/null || :
for ((n = 2; n < 10; n++)); do # each voter has allocated 16 MB ahead
	is_accepted $n || break
done
grep -q 'disks may be full' "$dir/job-$n" || fail "no refusal: $(head -c 300 "$dir/job-$n")"
has_output 1
rm "$dir/data/ballast"
wait_for "room" is_accepted $n
for ((i = 2; i <= n; i++)); do has_output $i; done
has_all() { [ "$(metric "$(peer_http 1)" jsl_store_jobs)" = $n ]; }
wait_for "each job once" has_all

peers_stop
rm -r "$dir"/data/peer-{2,3}
for i in 1 2 3; do peer_start $i; done
wait_for "the reason" grep -rq 'stays shut: 2 of 3' "$dir/log"
for i in 2 3; do
	node_kill peer-$i TERM
	start peer-$i "$JSL_BIN/jsl-peer" --config "$conf" --id $i --data-dir "$dir/data" \
		--log-dir "$dir/log" --accept-loss
	wait_for "the store" curl -sf -o /dev/null "$url/jobs"
done
has_output 1
umount -l "$dir/data"
