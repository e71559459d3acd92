#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# production.sh TREE DEBS: follows doc/operations/production.md with the packages in the directory
# DEBS, in a copy of a Debian tree that has systemd. apt downloads the dependencies first, because
# the booted tree has only a loopback interface. The tests are in production_page.sh.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
debs=${2:?usage: production.sh TREE DEBS}
tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-production.XXXXXX")
trap 'rm -rf --one-file-system "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
tree=$tmp/tree
# shellcheck source=boot.sh
. "$here/boot.sh"

cp -a "$1" "$tree"
mkdir -p "$tree/srv/debs" "$tree/root/jsl"
cp "$debs"/*.deb "$tree/srv/debs"
cp "$here/production_page.sh" "$here"/../../doc/operations/*.md "$tree/root/jsl"
echo 'APT::Get::Assume-Yes "true"; quiet "2";' >"$tree/etc/apt/apt.conf.d/unattended"
enter net bash -ec 'apt-get update
	apt-get --no-install-recommends install dbus iproute2 sudo
	apt-get --download-only install caddy /srv/debs/{jsl-*,libjsl0,libjsl-runner}_*.deb' \
	>"$tmp/log" 2>&1 || {
	tail "$tmp/log"
	exit 1
}
run_stage /root/jsl/production_page.sh first_boot
run_stage /root/jsl/production_page.sh second_boot
