#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# restarts.sh TREE DEBS: restarts and upgrades one production machine under load, with the packages
# in the directory DEBS, in a copy of a Debian tree that has systemd. Maven builds the application,
# examples/spring-boot, outside the tree. The tests are in restarts.py.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
src=$(cd "$here/../.." && pwd)
debs=${2:?usage: restarts.sh TREE DEBS}
tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-restarts.XXXXXX")
trap 'rm -rf --one-file-system "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
tree=$tmp/tree
# shellcheck source=boot.sh
. "$here/boot.sh"

notes=$(PYTHONPATH=$src/tests/lib python3 -B "$src/tests/apps/maven.py" "$src/examples/spring-boot")
cp -a "$1" "$tree"
mkdir -p "$tree/srv/debs" "$tree/root/jsl"
cp "$debs"/*.deb "$tree/srv/debs"
rm -f "$tree"/srv/debs/*-dbgsym_* "$tree"/srv/debs/libjsl-dev_*
cp "$here/restarts.py" "$notes/target/notes.jar" "$tree/root/jsl"
enter net sh -ec 'apt-get update
	apt-get -y --no-install-recommends install caddy dbus python3
	apt-get -y --no-install-recommends --download-only install /srv/debs/*.deb' \
	>"$tmp/log" 2>&1 || {
	tail "$tmp/log"
	exit 1
}
run_stage '/usr/bin/python3 -u /root/jsl/restarts.py' restarts
