#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# A purge keeps volumes, their snapshots and mounted disks, wherever they are, and deletes the rest.
# The test runs debian/jsl-common.postrm with all its paths below a temporary directory.
set -eu

if [ "${1:-}" != inside ]; then
	unshare --map-root-user --mount true || { echo "SKIPPED: no mount namespaces here"; exit 77; }
	root=$(mktemp -d)
	trap 'rm -rf "$root"' EXIT
	trap 'exit 1' HUP INT TERM
	unshare --map-root-user --mount "$0" inside "$root"
	exit
fi
root=$2
id=0123456789abcdef

# start FILE...: a new machine has these files, beside some that each purge deletes.
start() {
	mount -t tmpfs none "$root"
	cd "$root"
	mkdir bin
	printf '#!/bin/sh\n' | tee bin/getent >bin/groupdel
	printf '#!/bin/sh\nrm %s/user\n' "$root" >bin/userdel
	chmod +x bin/*
	sed -E "s#/(etc|run|var)/#$root&#g" "$JSL_SRC/debian/jsl-common.postrm" >bin/postrm
	add user etc/jsl/jsl.conf etc/jsl/token var/log/jsl/log var/lib/jsl/peer-1/.hidden/record "$@"
}

add() { for file; do mkdir -p "$(dirname "$file")" && touch "$file"; done; }

# expect RULE FILE...: only these files survive a purge.
expect() {
	rule=$1
	shift
	PATH=$root/bin:$PATH sh bin/postrm purge
	left=$(find . ! -type d ! -path './bin/*' -printf '%P\n' | sort)
	[ "$left" != "$(printf '%s\n' "$@" | sort)" ] || return 0
	printf 'FAILED: %s; these files are left:\n%s\n' "$rule" "$left"
	exit 1
}

start var/lib/jsl/volumes/disk-id etc/jsl/snapshot-credentials/.ssh/key etc/jsl/snapshot-env.~1~ \
	etc/jsl/snapshot-credentials.~1~/key etc/jsl/snapshot-password etc/jsl/snapshot-password.~1~ srv/file
ln -s "$root/srv" var/lib/jsl/link
expect "without volumes, only passwords stay" etc/jsl/snapshot-password etc/jsl/snapshot-password.~1~ srv/file
[ ! -e var/lib/jsl ] || { echo "FAILED: /var/lib/jsl is left"; exit 1; }

for directory in volumes 'old data/volumes'; do
	start "var/lib/jsl/$directory/$id/state" "var/lib/jsl/$directory/snapshots/password" srv/file
	mkdir var/lib/jsl/nas var/lib/jsl/peer-1/bound
	mount -t tmpfs none var/lib/jsl/nas
	mount --bind srv var/lib/jsl/peer-1/bound
	add var/lib/jsl/nas/file
	expect "volumes in $directory and mounts stay" user "var/lib/jsl/$directory/$id/state" \
		"var/lib/jsl/$directory/snapshots/password" var/lib/jsl/nas/file srv/file \
		var/lib/jsl/peer-1/bound/file
done

start "var/lib/jsl/repository/$id/keys/key"
expect "a repository stays" user "var/lib/jsl/repository/$id/keys/key"

start "var/lib/jsl/volumes/snapshots/$id/keys/key" var/lib/jsl/volumes/snapshots/password
expect "a default repository stays with its password" user \
	"var/lib/jsl/volumes/snapshots/$id/keys/key" var/lib/jsl/volumes/snapshots/password

start "mnt/my disk/$id/state"
echo "volumes { dir = \"$root/mnt/my disk\" }" >etc/jsl/jsl.conf
expect "the user stays for volumes elsewhere" user "mnt/my disk/$id/state"

start
mount -t tmpfs none var/lib/jsl
add var/lib/jsl/file
expect "a data disk stays" user var/lib/jsl/file
