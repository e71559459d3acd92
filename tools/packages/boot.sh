# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# Functions that run commands in the Debian tree $tree. The caller also sets $here to this directory
# and $tmp to a temporary directory.
: "${tree:?}" "${here:?}" "${tmp:?}"

# enter KIND COMMAND...: runs the command in the tree; see enter.sh.
enter() {
	how=$1
	shift
	sh "$here/enter.sh" "$how" "$tree" "$@"
}

# boot COMMAND: boots the tree with systemd, which runs the command and then powers off. Parts of
# /proc/sys belong to the whole machine, so systemd-sysctl is masked.
boot() {
	unit=$tree/etc/systemd/system/jsl-tree
	cat >"$unit.target" <<END
[Unit]
Wants=multi-user.target jsl-tree.service
END
	cat >"$unit.service" <<END
[Unit]
After=multi-user.target jsl-peer.service jsl-gateway.service
[Service]
Type=oneshot
Environment=DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 JSL_ATTACK=${attack:-}
ExecStart=$*
ExecStopPost=/bin/sh -c "systemctl --no-block poweroff 2>/dev/null"
StandardOutput=append:/root/jsl/out
StandardError=inherit
END
	ln -s /dev/null "$tree/etc/systemd/system/systemd-sysctl.service"
	enter boot /lib/systemd/systemd --unit=jsl-tree.target >"$tmp/log" 2>&1 || true
	rm "$unit.target" "$unit.service" "$tree/etc/systemd/system/systemd-sysctl.service"
}

# run_stage SCRIPT STAGE: runs the script under systemd, and fails unless it prints "STAGE: ok".
run_stage() {
	: >"$tree/root/jsl/out"
	boot "$@"
	cat "$tree/root/jsl/out"
	grep -qx "$2: ok" "$tree/root/jsl/out" || {
		tail -n 20 "$tmp/log"
		exit 1
	}
}

# prepare_for_pages TREE DEBS: copies the tree to $tree, with the packages, the manual and its tests.
# apt downloads the dependencies, because the booted tree has only a loopback interface.
prepare_for_pages() {
	cp -a "$1" "$tree"
	mkdir -p "$tree/srv/debs" "$tree/root/jsl"
	cp "$2"/*.deb "$tree/srv/debs"
	cp "$here"/*page.sh "$here"/../../doc/operations/*.md "$tree/root/jsl"
	echo 'APT::Get::Assume-Yes "true"; quiet "2";' >"$tree/etc/apt/apt.conf.d/unattended"
	enter net bash -ec 'apt-get update
		apt-get --no-install-recommends install dbus iproute2 sudo
		apt-get --download-only install apprise caddy /srv/debs/{jsl-*,libjsl0,libjsl-runner}_*.deb' \
		>"$tmp/log" 2>&1 || {
		tail "$tmp/log"
		exit 1
	}
}
