# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154
# Brings the volumes of a restored store to this machine. A volume that is already here is left alone.
# So is a volume on a replicated disk: the disk has newer data than any snapshot, but adopting it would
# cut off the cluster that still uses it if this restore is only a practice.

# volume_fact NAME FACT
volume_fact() { client volume "$1" 2>/dev/null | sed -n "s/^$2  *//p"; }

# Prints the snapshot to restore. A volume that was moved after the backup has snapshots of a generation
# that the store does not know, and those have the newest data. If such snapshots are older than the
# backup, they may instead come from a worker that was cut off, and "latest" lets the client refuse.
choose_snapshot() {
	awk -v backup="$(date -u -d "@$backup_time" +%FT%TZ)" '
		NR == 1 { next }
		$NF == "current" { exit }
		newest == "" { newest = $1 }
		$2 < backup { newest = "latest"; exit }
		END { print newest == "" ? "latest" : newest }' "$drafts/snapshots"
}

# The cluster continues a restore that an earlier run has begun.
restore_volume() {
	while [ "$(volume_fact "$1" state)" = moving ]; do sleep 1; done
	[ "$(volume_fact "$1" state)" = unavailable ] || return 0
	client volume "$1" snapshots >"$drafts/snapshots" || return
	snapshot=$(choose_snapshot)
	echo "Restoring the volume $1..."
	if client volume "$1" restore "$snapshot" --accept-loss --yes >"$drafts/output" 2>&1; then
		sed -n 's/.*: the snapshot is /    from the snapshot /p' "$drafts/output"
		[ "$snapshot" = latest ] || echo "    which was taken on another worker after the backup"
	else
		cat "$drafts/output" >&2
		return 1
	fi
}

has_worker() { get /machines | grep -q '"id":1,[^}]*"up":true'; }

# Sets $lacking to the names of the volumes that are still unavailable.
restore_volumes() {
	lacking=''
	wait_until has_worker || fail "the peer has not started its worker: see the logs in /var/log/jsl"
	client volumes >"$drafts/volumes" 2>"$drafts/output" ||
		fail "the volumes cannot be listed: $(cat "$drafts/output")"
	names=$(awk 'NR > 1 && $2 !~ /^(creating|deleting|unclaimed)$/ && $NF == "-" { print $1 }' \
		"$drafts/volumes")
	for volume in $names; do
		restore_volume "$volume" || lacking="$lacking $volume"
	done
}

# Says how to bring back the volumes whose last column names an unadopted disk.
print_disk_steps() {
	for disk in $(client disks 2>/dev/null | awk '$2 == "unadopted" { print $1 }'); do
		echo
		echo "The disk $disk is not in use yet. If its storage has survived, install its driver, and run:"
		echo "    jsl-client disk $disk adopt"
		echo "That cuts off any other cluster. If the storage is lost, or if this is only a practice, run instead:"
		awk -v disk="$disk" 'NR > 1 && $NF == disk {
			print "    jsl-client volume " $1 " restore latest --accept-loss" }' "$drafts/volumes"
		echo "    jsl-client disk $disk delete --accept-loss"
	done
}
