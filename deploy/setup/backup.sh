#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# backup.sh SYSCONFDIR: the program of jsl-backup.service; see jsl-setup(8). It saves the store, the
# configuration and the local snapshots of volumes in a new directory. Old backups are deleted only
# after the new one is written. If it lacks a volume, it keeps the earlier copy of that volume, and
# fails.
set -eu
umask 077

helpers=$(cd "$(dirname "$0")" && pwd)
etc=$1
conf=$etc/jsl/jsl.conf
# shellcheck source=settings.sh
. "$helpers/settings.sh"
worker=$(section_of peer 1 | cut -d ' ' -f 2)
# shellcheck source=repositories.sh
. "$helpers/repositories.sh"

directory=${JSL_BACKUP_DIR:-/var/backups/jsl}
keep=${JSL_BACKUP_KEEP:-7}
gateway=$(section_of gateway 100)
token_file=$(setting "$gateway" token-file)
volumes=$(setting volumes dir)

case $keep in
0* | *[!0-9]*)
	echo "JSL_BACKUP_KEEP is '$keep': set it to 1 or more in $etc/default/jsl-backup" >&2
	exit 2
	;;
esac

export JSL_GATEWAY="${JSL_GATEWAY:-http://$(setting "$gateway" http)}"
if [ -n "$token_file" ]; then
	JSL_TOKEN=$(first_token "$token_file")
	export JSL_TOKEN
fi

mkdir -p "$directory"
cd "$directory"
rm -rf jsl-unfinished
mkdir jsl-unfinished
cp -a "$etc/jsl/." jsl-unfinished/etc
jsl-client backup "$PWD/jsl-unfinished/jsl.backup"
lacking=''
if ! names=$(list_volumes); then
	echo "The backup may lack volumes, because they cannot be listed: see the error above." >&2
	lacking='.*'
fi
# shellcheck disable=SC2086 # a name is one word
stale=$(take_snapshots $names)
copy_repositories "${volumes:-/var/lib/jsl/volumes}/snapshots" "$PWD/jsl-unfinished/snapshots" \
	"$PWD/latest/snapshots"
# shellcheck disable=SC2086
lacking=$lacking$(report_lacking jsl-unfinished/snapshots $names)

name=jsl-$(date -u +%Y%m%dT%H%M%S.%3NZ)
mv -T jsl-unfinished "$name"
ln -sfT "$name" latest
sync -f .
remove_older_copies "$name"
# The new backup is kept even if the clock has been set back.
printf '%s\n' jsl-????????T??????.???Z | grep -vxF "$name" | sort -r | tail -n "+$keep" |
	while read -r expired; do
		has_repository "$expired" "$lacking" || rm -r "$expired"
	done
echo "The backup is in $PWD/$name."
[ -z "$stale" ] || echo "These volumes have no current snapshot:$stale" >&2
[ -z "$stale$lacking" ]
