#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# disaster.sh TREE DEBS: a machine with Keycloak on a volume is destroyed, and new machines restore it
# by the manual. Each machine is a new copy of a Debian tree that has systemd, and
# gets only /srv/elsewhere from its predecessor. The tests are in disaster_page.sh.
# S3Proxy serves the remote repository.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
debs=${2:?usage: disaster.sh TREE DEBS}
tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-disaster.XXXXXX")
trap 'rm -rf --one-file-system "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
tree=$tmp/tree
# shellcheck source=boot.sh
. "$here/boot.sh"

replace_machine() {
	mv "$tree/srv/elsewhere" "$tmp"
	rm -rf --one-file-system "$tree"
	cp -a "$tmp/new" "$tree"
	mv "$tmp/elsewhere" "$tree/srv"
}

# download PROJECT: prints the directory in which Maven has built that project of tests/apps.
download() {
	PYTHONPATH=$here/../../tests/lib python3 -B "$here/../../tests/apps/maven.py" \
		"$here/../../tests/apps/$1"
}

keycloak=$(download keycloak)
products=$(download products)
prepare_for_pages "$1" "$debs"
cp "$here/../../doc/guides/products.md" "$products/target/s3proxy.jar" "$tree/root/jsl"
cp -a "$tree" "$tmp/new"
cp -a "$keycloak"/target/keycloak-*/ "$tree/srv/keycloak"
mkdir "$tree/srv/elsewhere"

run_stage /root/jsl/disaster_page.sh first_machine
replace_machine
run_stage /root/jsl/disaster_page.sh machine_with_the_daily_backup
replace_machine
run_stage /root/jsl/disaster_page.sh machine_with_the_remote_repository
