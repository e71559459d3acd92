#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# remote_backup.sh SYSCONFDIR: the program of jsl-remote-backup.service. It saves the store and the
# configuration in the remote repository, for jsl-setup --restore.
#
# Every machine runs it every ten minutes, and the newest backup in the repository tells whether
# another one is due. The machines therefore need no coordination, and any one of them is enough.
# A cluster deletes only backups of its own series; see remote_catalog.sh.
set -eu
umask 077
export LC_ALL=C

PAUSE_S=2700    # between two backups of a store that keeps changing
REFRESH_S=86400 # between two backups of a store that does not change
KEEP='--keep-last 48 --keep-daily 30'

helpers=$(cd "$(dirname "$0")" && pwd)
etc=$1
conf=$etc/jsl/jsl.conf
state=${STATE_DIRECTORY:-/var/lib/jsl/remote-backup}
work=$state/work
# shellcheck source=settings.sh
. "$helpers/settings.sh"
# shellcheck source=remote_catalog.sh
. "$helpers/remote_catalog.sh"

fail() {
	echo "$*" >&2
	exit 1
}

run_restic() { "$helpers/restic.sh" "$conf" "$@"; }

# One failure can be a collision with another machine, so only the second one is a problem.
record_outcome() {
	outcome=$?
	rm -rf "$work"
	if [ $outcome = 0 ]; then
		rm -f "$state/failed" "$state/problem"
	elif [ -e "$state/failed" ]; then
		echo "The remote backup fails on machine ${peer#* }:" \
			'see "journalctl -u jsl-remote-backup" there.' >"$state/problem.new"
		chmod 644 "$state/problem.new"
		mv "$state/problem.new" "$state/problem"
	else
		: >"$state/failed"
	fi
}

# ---- the contents

# The secret and the token have fixed names, because jsl.conf may name any path.
collect_settings() {
	mkdir -p "$work/backup/etc"
	(cd "$etc/jsl" && find -L . ! -readable -prune -o -type f \
		-exec cp --parents --no-preserve=mode -t "$work/backup/etc" {} +)
	cat "$(setting cluster secret-file)" >"$work/backup/secret"
	cat "$(setting "$gateway" token-file)" >"$work/backup/token"
	echo "$gateway" >"$work/backup/gateway"
	settings_digest=$(cd "$work/backup" && find . -type f -exec sha256sum {} + | sort | sha256sum)
}

number_at() { od -An --endian=little -j "$1" -N "$2" -t "u$2" "$work/head" | tr -d ' '; }

# Reads a backup as far as the end of its state, which lists the stored files by their hashes. Prints
# "BYTES DIGEST FUNCTIONS KEYS". The layout is in lib/app/store/backup/file.h.
describe_store() {
	dd bs=64 count=1 iflag=fullblock status=none of="$work/head"
	[ "$(wc -c <"$work/head")" = 64 ] || return 1
	state_bytes=$(($(number_at 16 8) - 96))
	if [ "$(number_at 12 4)" != 1 ]; then
		dd bs=16 count=1 iflag=fullblock status=none >>"$work/head"
		state_bytes=$(number_at 64 8)
	fi
	echo "$(number_at 16 8) $(head -c "$state_bytes" | sha256sum | cut -c -32)" \
		"$(number_at 48 8) $(number_at 56 8)"
}

client() {
	JSL_CONFIG_DIR=/dev/null JSL_TOKEN=$(first_token "$work/backup/token") no_proxy='*' \
		jsl-client --gateway "${JSL_GATEWAY:-http://$(setting "$gateway" http)}" "$@"
}

inspect_store() {
	client backup - 2>"$work/errors" | describe_store >"$work/store" ||
		fail "The store cannot be read: $(cat "$work/errors")"
	read -r bytes digest functions keys <"$work/store"
}

# A store with a lost file is still worth saving. Such backups have their own retention, because the
# complete ones may have the last copy of that file.
collect_store() {
	[ $(($(df --output=avail -B1 "$work" | tail -n 1) / 2)) -ge "$bytes" ] ||
		fail "The disk of $state is too full: the backup needs $((bytes / 524288 + 1)) MB there."
	file=$work/backup/jsl.backup host=jsl-$series
	if client backup "$file"; then
		describe_store <"$file" >"$work/store"
		read -r bytes digest functions keys <"$work/store"
	else
		[ -e "$file.incomplete" ] || exit 1
		mv "$file.incomplete" "$file"
		digest=incomplete host=$host-incomplete
	fi
}

# ---- the repository

create_repository() {
	JSL_RESTIC_SUBDIRECTORY=''
	run_restic init >/dev/null 2>"$work/errors" && return
	restic_said 'already contains keys' && JSL_RESTIC_SUBDIRECTORY=/retry &&
		run_restic init >/dev/null 2>"$work/errors"
}

# Sets $age_s and $saved_digest from the newest backup of this series.
find_newest() {
	read_catalog || { lacks_repository && create_repository && read_catalog; } ||
		fail "The repository cannot be used: $(cat "$work/errors")"
	now=$(date +%s) saved_at=0 saved_digest=''
	awk -v series="$series" '$2 "" == series { print $1, $3; exit }' "$work/catalog" >"$work/newest"
	[ ! -s "$work/newest" ] || read -r saved_at saved_digest <"$work/newest"
	[ "$saved_at" -le $((now + 3600)) ] || saved_at=0
	age_s=$((now - saved_at))
}

has_saved_settings() { [ "$settings_digest" = "$(cat "$state/settings" 2>/dev/null)" ]; }

# Only the timer sets $TRIGGER_UNIT, so an operator's start does not wait for the pause.
is_pausing() { [ -n "${TRIGGER_UNIT:-}" ] && [ $age_s -lt $PAUSE_S ] && has_saved_settings; }

is_unchanged() { [ "$digest" = "$saved_digest" ] && [ $age_s -lt $REFRESH_S ] && has_saved_settings; }

# "unlock" removes only the locks of commands that have died.
upload() {
	collect_store
	run_restic unlock --quiet
	(cd "$work/backup" && run_restic backup --quiet --host "$host" \
		--tag "jsl:$now:$series:$digest:$functions:$keys" -- *)
	echo "$settings_digest" >"$state/settings"
	saved_digest=$digest
	echo "The store and $etc/jsl are saved in the remote repository."
}

# Each machine does this once a day, so that damage becomes a problem on the one that sends the alerts
# too. It is postponed while another machine has locked the repository.
keep_up() {
	[ -e "$state/upkeep" ] || touch "$state/upkeep"
	[ -z "$(find "$state/upkeep" -mtime 0)" ] || return 0
	run_restic unlock --quiet
	# shellcheck disable=SC2086 # these are several options
	if run_restic check --quiet --read-data-subset 5% 2>"$work/errors" &&
		run_restic forget --quiet --host "jsl-$series" --host "jsl-$series-incomplete" \
			--group-by host $KEEP --prune 2>"$work/errors"; then
		touch "$state/upkeep"
	else
		restic_said 'already locked' || fail "The repository is not in order: $(cat "$work/errors")"
	fi
}

back_up() {
	collect_settings
	find_newest
	is_pausing || {
		inspect_store
		is_unchanged || upload
	}
	keep_up
	[ "$saved_digest" != incomplete ] ||
		fail "The newest backup lacks stored files: see jsl-client health."
}

peer=$(section_of peer 1)
gateway=$(section_of gateway 100)
trap record_outcome EXIT
trap 'exit 1' HUP INT TERM
series=$(cat "$etc/jsl/shared/backup-series" 2>/dev/null) || true
if [ -z "$series" ] || [ -z "$(setting volumes repository)" ]; then
	fail "The remote backup is not set up: run jsl-setup DOMAIN --repository LOCATION."
fi
export JSL_RESTIC_LIMIT=3h RESTIC_CACHE_DIR="$state/cache"
rm -rf "$work"
back_up
