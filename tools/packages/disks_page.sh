#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# disks_page.sh FUNCTION [ARGUMENT...]: the part of disks.sh that runs on a machine. A user with sudo
# runs the commands of the manual.
set -Eeuo pipefail
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR

here=/root/jsl
domain=jsl.test
socket=/run/jsl-disk-rbd.socket
# shellcheck source=page.sh
. $here/page.sh

client() { runuser -l ada -c "jsl-client $*"; }
follow() { blocks sh "$1" disks.md | as_user /srv/debs; }

# operate TASK [OPTION]: runs the command of that row of the table.
operate() {
	sed -n "s/^| $1[^|]*| .\([^|]*\). |.*/\1 ${2:-}/p" $here/disks.md | grep . | as_user /srv
}

jsl_installation() { blocks sh 'Add a machine' cluster.md | grep 'apt install'; }

# apt may choose other dependencies for jsl alone than for jsl with the driver.
download() {
	cd /srv/debs
	{
		jsl_installation
		blocks sh 'Install Ceph' disks.md
	} | sed 's/^sudo apt/apt-get --download-only/' | bash -e
}

# add_devices LOOP: that device becomes the spare partition.
add_devices() {
	local n partition=/dev/disk/by-partuuid/PARTUUID
	mount --make-rshared /
	mount -o remount,rw /sys
	[ ! -e /sys/bus/rbd ] || mount -t tmpfs none /sys/bus
	mknod /dev/fuse c 10 229
	mknod /dev/loop-control c 10 237
	for n in {0..63}; do mknod -m 600 "/dev/loop$n" b 7 "$n"; done
	mkdir -p ${partition%/*} /etc/udev/rules.d
	ln -s "$1" $partition
	if [ -e /etc/udev/rules.d/90-ceph-partition.rules ]; then
		[ "$(blkid --probe -o value -s TYPE "$1")" = ceph_bluestore ]
		chown ceph "$1"
	fi
}

# set_up_jsl ARGUMENT...
set_up_jsl() {
	jsl_installation | as_user /srv/debs >/dev/null
	jsl-setup "$@" >/dev/null
	cp /etc/jsl/caddy-root.crt /usr/local/share/ca-certificates
	update-ca-certificates >/dev/null
	blocks sh 'Install and log in' | tail -n 1 | as_user /srv
}

invite() { jsl-setup --invite --local-snapshots | sed -n 's/.*--join //p' | grep .; }

install_driver() {
	local peer
	peer=$(systemctl show -P MainPID jsl-peer)
	follow 'Install the driver'
	[ "$(systemctl show -P MainPID jsl-peer)" = "$peer" ]
	[ -z "$(find /etc/ceph -name '*.keyring' -perm /077)" ]
}

reinstall_driver() {
	local service
	service=$(systemctl show -P MainPID jsl-disk-rbd)
	dpkg -i /srv/debs/jsl-disk-rbd_*.deb
	[ "$(systemctl show -P MainPID jsl-disk-rbd)" != "$service" ]
}

create_disk() {
	fails_with 'is not allowed' client disk other create --driver rbd --size-gb 1 --option pool=other
	blocks sh 'Create a disk' disks.md |
		sed '/ deploy /{ s/wiki.jar/Ledger.java/; s|/data|data|; s/$/ --access public -- v1/; }' |
		as_user /srv
}

# connect_as UNIT: connects to the driver's socket with the credentials and the mounts of that service.
connect_as() {
	local pid groups
	pid=$(systemctl show -P MainPID "$1")
	groups=$(sed -n 's/^Groups:\s*//p' "/proc/$pid/status" | xargs | tr ' ' ,)
	nsenter -t "$pid" --mount setpriv --reuid=jsl --regid=jsl --groups="$groups" \
		python3 -c "import socket; socket.socket(socket.AF_UNIX).connect('$socket')"
}

check_access() {
	connect_as jsl-peer
	fails_with 'Permission denied' connect_as jsl-gateway
	ceph osd pool create other 1
	fails_with 'not permitted' rbd --id jsl ls other
	ceph osd pool application enable other rbd
}

move_a_volume() {
	client deploy blog /srv/Ledger.java --server --volume data --volume-mb 16 --access public -- v1
	get -f 'http://localhost:8888/fn/blog/add?first'
	operate 'Put an existing volume'
	client disk safe | grep blog
	operate 'Take a volume off'
	[ "$(get -f 'http://localhost:8888/fn/blog/read?rows')" = first ]
}

is_detached() { ! grep -s /run/jsl-disk-rbd/ /proc/[0-9]*/mounts | grep .; }

# Ceph also fences its own managers, but only for a day.
count_fences() {
	ceph osd dump -f json | jq "[.blocklist[] | select(.[:4] | tonumber > $(date +%Y) + 10)] | length"
}

delete_volume() {
	fails_with wiki operate 'Delete a disk' --yes
	client undeploy wiki
	client volume wiki delete --yes
}

delete_disk() {
	operate 'Delete a disk' --yes
	[ -z "$(rbd --id jsl ls jsl)" ]
}

purge_driver() {
	is_detached
	apt-get purge jsl-disk-rbd >/dev/null
	[ -z "$(find /etc /lib/systemd /usr/libexec /usr/share/jsl -name '*disk-rbd*')" ]
	[ ! -e $socket ]
	[ "$(systemctl is-active jsl-disk-rbd jsl-peer | xargs)" = 'inactive active' ]
}

"$@"
