#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# disks.sh TREE DEBS: follows doc/guides/disks.md on three machines, which are copies of a Debian tree
# that has systemd. Their spare partitions are loop devices, and the driver uses rbd-fuse.
# disks_page.sh has the commands that run on a machine.
set -Eeuo pipefail

here=$(cd "$(dirname "$0")" && pwd)
debs=${2:?usage: disks.sh TREE DEBS}

# The packages are downloaded first, because the machines have no other network.
if [ -z "${is_prepared:-}" ]; then
	tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-fresh.XXXXXX")
	trap 'rm -rf --one-file-system "$tmp"' EXIT
	tree=$tmp/tree
	# shellcheck source=boot.sh
	. "$here/boot.sh"
	prepare_for_pages "$1" "$debs"
	cp "$here/../../doc/guides/disks.md" "$tree/root/jsl"
	cp "$here/../../tests/integration/volumes/Ledger.java" "$tree/srv"
	cc -D_GNU_SOURCE -shared -fPIC -o "$tree/usr/local/lib/fuse_defaults.so" \
		"$here/../../tests/integration/disks/fuse_defaults.c"
	printf '%s\n' '#!/bin/sh' \
		'LD_PRELOAD=/usr/local/lib/fuse_defaults.so exec /usr/bin/rbd-fuse "$@"' |
		install /dev/stdin "$tree/usr/local/bin/rbd-fuse"
	enter net /root/jsl/disks_page.sh download >"$tmp/log" 2>&1 || { tail "$tmp/log" && exit 1; }
	is_prepared=yes unshare --net "$0" "$tree" "$debs"
	exit
fi

fresh=$1
# shellcheck source=network.sh
. "$here/network.sh"
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR
entry=1 # the machine that gets the requests
rows=0

page() { on "$1" /root/jsl/disks_page.sh "${@:2}"; }
on_each() { local n && for n in 1 2 3; do page "$n" "$@"; done; }
client() { page $entry client "$@"; }
call() { on $entry curl -fsS -m 90 "http://127.0.0.1:8888/fn/wiki/$1"; }
owner() { client disk safe --json | jq -e 'select(.state == "ready").worker'; }

add_row() {
	rows=$((rows + 1))
	call "add?$rows" >/dev/null && echo $rows >>"$machines/rows"
}

# A row whose call has failed may be there too.
check_rows() {
	add_row
	call 'read?rows' >"$machines/stored"
	! grep -vxFf "$machines/stored" "$machines/rows" || fail "these acknowledged rows are lost"
}

run() {
	echo "-- $* ($SECONDS s)"
	"$@"
}

# add_machine N: a unit does what the kernel, the initrd and udev do on a real machine.
add_machine() {
	local tree=$machines/$1/tree loop holder
	mkdir "$machines/$1"
	cp -a "$fresh" "$tree"
	echo "machine$1" >"$tree/etc/hostname"
	printf '127.0.0.1 localhost\n10.0.0.1%s jsl.test\n' "$1" >"$tree/etc/hosts"
	truncate -s 10G "$machines/$1/partition"
	loop=$(losetup --find --show "$machines/$1/partition")
	# shellcheck disable=SC2034 # it keeps the device until the script ends
	exec {holder}<"$loop"
	losetup --detach "$loop"
	printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target '[Service]' Type=oneshot \
		"ExecStart=/root/jsl/disks_page.sh add_devices $loop" '[Install]' RequiredBy=sysinit.target \
		>"$tree/etc/systemd/system/devices.service"
	systemctl -q --root "$tree" enable devices.service
	systemctl -q --root "$tree" mask systemd-udev{d,-trigger,-settle}.service systemd-udevd-{control,kernel}.socket
	switch_on "$1"
	page "$1" add_user
}

ceph_is_healthy() {
	on $entry timeout 20 ceph health detail | tee /dev/stderr |
		grep -xE 'HEALTH_OK( \(muted: MGR_MODULE_DEPENDENCY\))?'
}

has_standby() { client disk safe --json | jq -e .standby && client health | grep -x ok; }

await_health() {
	wait_for "a healthy Ceph" ceph_is_healthy
	wait_for "a healthy cluster" has_standby
}

# ---- the steps

three_machines_form_a_cluster() {
	local n
	for n in 1 2 3; do add_machine $n; done
	page 1 set_up_jsl jsl.test
	for n in 2 3; do page $n set_up_jsl --join "$(page 1 invite)"; done
}

ceph_is_set_up() {
	local n
	on_each follow 'Install Ceph'
	page 1 follow 'Create the configuration'
	for n in 2 3; do
		cp -p "$machines"/1/tree/etc/ceph/ceph.{conf,client.admin.keyring} "$machines/$n/tree/etc/ceph"
	done
	on_each follow 'Start the monitors'
	on 1 ceph config set mon mon_data_avail_warn 1 # the test's disk may be nearly full
	on_each follow 'Add the partitions'
	page 1 follow 'Create the pool and its user'
	page 1 follow 'Shorten the timers'
	if on 1 grep -qx VERSION_CODENAME=trixie /etc/os-release; then
		page 1 follow 'Mute a warning on Debian 13'
	fi
	wait_for "a healthy Ceph" ceph_is_healthy
}

an_application_uses_the_disk() {
	on_each install_driver
	page 1 create_disk
	check_rows
	await_health
}

only_the_peer_reaches_the_driver() { page 1 check_access; }

the_daily_operations_work() {
	page 1 move_a_volume
	page 1 operate 'Hand the disk over'
	[ "$(owner)" = 3 ]
	check_rows
	page 1 operate 'Empty a machine'
	page 3 is_detached
	check_rows
	client machine 3 resume
}

an_upgrade_of_the_driver_keeps_the_disk() {
	local before
	before=$(client disk safe --json | jq -e .epoch)
	page "$(owner)" reinstall_driver
	check_rows
	[ "$(client disk safe --json | jq .epoch)" = "$before" ]
}

# Ceph lists a client that has not detached.
a_reboot_hands_the_disk_over() {
	local old
	old=$(owner)
	entry=$((old % 3 + 1))
	restart_machine "$old"
	check_rows
	[ "$(owner)" != "$old" ]
	[ "$(page $entry count_fences)" = 0 ] || fail "machine $old has not detached the disk"
	await_health
}

a_killed_machine_loses_no_row() {
	local old began
	old=$(owner)
	entry=$((old % 3 + 1))
	check_rows
	began=$SECONDS
	cut_power "$old"
	until add_row; do [ $SECONDS -lt $((began + 120)) ]; done
	echo "the next row was acknowledged after $((SECONDS - began)) s"
	check_rows
	[ "$(page $entry count_fences)" = 1 ]
	switch_on "$old"
	await_health
	client disk safe move "$old"
	check_rows
}

the_disk_and_the_driver_leave_nothing() {
	page $entry delete_volume
	page $entry delete_disk
	on_each purge_driver
}

run three_machines_form_a_cluster
run ceph_is_set_up
run an_application_uses_the_disk
run only_the_peer_reaches_the_driver
run the_daily_operations_work
run an_upgrade_of_the_driver_keeps_the_disk
run a_reboot_hands_the_disk_over
run a_killed_machine_loses_no_row
run the_disk_and_the_driver_leave_nothing
echo "disks: ok"
