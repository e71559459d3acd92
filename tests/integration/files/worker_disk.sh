#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Workers whose disks are full or read-only leave their jobs to the others (Q16). Health names them,
# and they recover by themselves. If no worker can run a job, its result says why.
. "$(dirname "$0")/../needs.sh"
enter_mount_namespace "$@"
. "$(dirname "$0")/workloads.sh"

cluster_init 3 'runner { slots = 1 archive = false } jobs { journal-mb = 4 }' # files leave 80 MB
sed -i '/^peer [12] /s/ }$/ vote = false }/' "$conf"
# The files of the voter are on another disk, so uploads work throughout.
for i in 1 2 3; do
	mkdir -p "$dir/disk-$i" "$dir/data-$i"/{"cache-$i",unpacked}
	mount -t tmpfs -o size=200m tmpfs "$dir/disk-$i"
	for part in "cache-$i" unpacked; do
		mkdir "$dir/disk-$i/$part"
		mount --bind "$dir/disk-$i/$part" "$dir/data-$i/$part"
	done
	start "peer-$i" "$JSL_BIN/jsl-peer" --config "$conf" --id $i --data-dir "$dir/data-$i" \
		--log-dir "$dir/log"
done
gateway_start
for i in 1 2; do wait_for "worker $i" lists $i; done
wait_for "both workers" has_workers 3 2
disk_becomes() { mount -o "remount,$2" "$dir/disk-$1"; }
echoes_on() { echoes "$2" && [ "$(jq -r .worker "$dir/job")" = "$1" ]; }

echo "one full disk"
disk_becomes 1 size=40m
store_word first
ids=$(for _ in {1..10}; do submit_echo first; done)
for id in $ids; do same "a job beside a full worker" "ok first" "$(outcome "$id")"; done
wait_for "the problem" health_says '^worker_disk: Worker 1 '
wait_for "the cause in the log" logs 1 'handed a job back .* its disk is full'

echo "only the leader has space"
disk_becomes 2 size=40m
for name in shop cafe; do
	deploy_shop $name || fail "no deployment"
	serves $name
done

echo "no worker has space"
disk_becomes 3 size=40m
store_word second
outcome "$(submit_echo second)" | grep -q '^internal' || fail "the job: $(cat "$dir/job")"
grep -q 'its disk is full' "$dir/job" || fail "the job has no cause: $(cat "$dir/job")"
! deploy_shop mill || fail "a deployment without space"
grep -q 'its disk is full' "$dir/deploy.out" || fail "the deployment has no cause"
stored_job_ends plain curl "$url"
serves shop
for i in 1 2 3; do wait_for "the problem of $i" health_says "^worker_disk: Worker $i "; done

echo "space again"
for i in 1 2 3; do disk_becomes $i size=200m; done
wait_for "health" is_well
for i in 1 2; do wait_for "a job on worker $i" echoes_on $i second; done

echo "a read-only disk"
disk_becomes 1 ro
store_word third
is_noticed() { echoes third && health_says '^worker_disk: Worker 1 '; }
wait_for "the problem" is_noticed
disk_becomes 1 rw
wait_for "a job on worker 1" echoes_on 1 third
wait_for "the end of the problem, a minute after the failure" is_well
umount -l "$dir"/data-?/{cache-?,unpacked} "$dir"/disk-?
