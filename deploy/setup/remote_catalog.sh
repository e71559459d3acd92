# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154
# Lists the remote backups, for remote_backup.sh and jsl-setup --restore. The caller defines the
# function run_restic, and sets $work to a private directory.
#
# The backups of one cluster form a series, and a restore begins a new series. Each backup has the tag
# jsl:TIME:SERIES:DIGEST:FUNCTIONS:KEYS, where TIME is in seconds, and DIGEST is a hash of the store
# or "incomplete".

restic_said() { grep -Eq "$1" "$work/errors"; }

lacks_repository() {
	restic_said 'repository does not exist' || { restic_said 'unable to open config file' &&
		restic_said "no such file or directory| does not exist|Object Not Found|object doesn't exist"; }
}

# restic 0.14 has no timeouts of its own.
try_listing() {
	JSL_RESTIC_LIMIT=5m run_restic snapshots --no-lock --json >"$work/snapshots" 2>"$work/errors" &&
		return
	[ $? != 124 ] || echo "the repository has not responded for five minutes" >>"$work/errors"
	return 1
}

# An interrupted "init" leaves a key behind; see lib/runner/volume/helper/recovery.c. restic 0.14
# may try only that key, and takes each unique prefix of another key's ID as a hint.
list_with_another_key() {
	stray=$(sed -n 's/.*config or key \([0-9a-f]\).*/\1/p' "$work/errors" | head -n 1)
	[ -n "$stray" ] || return 1
	for prefix in '' "$stray"; do
		for digit in 0 1 2 3 4 5 6 7 8 9 a b c d e f; do
			export RESTIC_KEY_HINT="$prefix$digit"
			! try_listing || return 0
		done
	done
	return 1
}

# Later versions of restic create no repository beside such a key, so it may be in "retry".
find_repository() {
	export JSL_RESTIC_SUBDIRECTORY=''
	try_listing || list_with_another_key || {
		lacks_repository && JSL_RESTIC_SUBDIRECTORY=/retry && try_listing
	}
}

# Writes the lines "TIME SERIES DIGEST FUNCTIONS KEYS ID" to $work/catalog, the newest first. A backup
# from a clock that is far ahead comes last. After a failure, restic's output is in $work/errors.
read_catalog() {
	find_repository || return
	grep -oE '"jsl(:[0-9a-z]+){5}"|"short_id":"[0-9a-f]+"' "$work/snapshots" | tr '":' '  ' |
		awk -v limit=$(($(date +%s) + 3600)) '
			$1 == "jsl" { $1 = ($2 <= limit); tag = $0; next }
			tag != "" { print tag, $2; tag = "" }' |
		tac | sort -s -k 1,1nr -k 2,2nr | cut -d ' ' -f 2- >"$work/catalog"
}
