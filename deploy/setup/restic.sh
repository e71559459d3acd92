#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# restic.sh CONF ARGUMENT...: runs restic on the repository of the remote backup, with the password
# and the credentials that CONF names, as the peer reads them. These files belong to the user jsl and
# can make restic run any program, so root must not run this script directly.
#
# $JSL_RESTIC_LIMIT is a time limit, and $JSL_RESTIC_SUBDIRECTORY is appended to the location.
set -eu
umask 077

helpers=$(cd "$(dirname "$0")" && pwd)
conf=${1:?usage: restic.sh CONF ARGUMENT...}
etc=${conf%/*}/..
shift
# shellcheck source=settings.sh
. "$helpers/settings.sh"

# The repositories of volumes are named by 16 hexadecimal digits, so no volume can name this one.
name=cluster${JSL_RESTIC_SUBDIRECTORY:-}

# as_text FILE: prints the file in UTF-8, without a byte-order mark and with the line ends of Unix.
as_text() {
	case $(od -An -N2 -tx1 "$1") in
	' ff fe' | ' fe ff') iconv -f UTF-16 -t UTF-8 "$1" ;;
	*) cat "$1" ;;
	esac >"$private/text"
	LC_ALL=C sed -e '1s/^\xef\xbb\xbf//' -e 's/\r$//' -e 's/\r/\n/g' "$private/text"
}

# A location such as b2:BUCKET has no path yet, which follows after another colon.
full_location() {
	base=$(setting volumes repository | sed 's|/*$||')
	case $base in
	*:) echo "$base$name" ;;
	'' | s3:* | */* | *:*:*) echo "$base/$name" ;;
	*) echo "$base:$name" ;;
	esac
}

# ssh ignores $HOME, so this configuration names the files in the credentials-dir.
ssh_config() {
	[ ! -e "$HOME/.ssh/config" ] || sed -E "s#(~|%d|\\$\\{HOME\\})/#$HOME/#g" "$HOME/.ssh/config"
	printf '\nHost *\nBatchMode yes\nUserKnownHostsFile "%s"\n' "$HOME/.ssh/known_hosts"
	for key in "$HOME"/.ssh/id_*; do
		[ ! -f "$key" ] || [ "${key%.pub}" != "$key" ] || echo "IdentityFile \"$key\""
	done
}

ssh_destination() {
	printf '%s\n' "$location" | sed -E 's|^sftp://([^/]*).*|ssh://\1|; t; s|^sftp:([^:]*).*|\1|'
}

private=$(mktemp -d)
trap 'rm -rf "$private"' EXIT
trap 'exit 1' HUP INT TERM

location=$(full_location)
home=$(setting volumes credentials-dir)
export HOME="${home:-$private}" GOMEMLIMIT=256MiB GOMAXPROCS=2
export RESTIC_CACHE_DIR="${RESTIC_CACHE_DIR:-$private/cache}"
as_text "$(setting volumes password-file)" >"$private/password"
variables=$(setting volumes environment-file)
as_text "${variables:-/dev/null}" >"$private/variables"
exports=$(LC_ALL=C awk -f "$helpers/dotenv.awk" "$private/variables")
if [ "${location%%:*}" = sftp ]; then
	ssh_config >"$private/ssh"
	set -- -o "sftp.command=ssh -F $private/ssh -s $(ssh_destination) sftp" "$@"
fi

# restic removes its lock after SIGINT. The variables of the file may replace any of this script's.
program=$(setting volumes restic)
set -- "$location" "$private/password" "$(command -v timeout)" --foreground -s INT -k 1m \
	"${JSL_RESTIC_LIMIT:-0}" "${program:-$(command -v restic || echo restic)}" "$@"
(
	eval "$exports"
	unset RESTIC_PASSWORD RESTIC_PASSWORD_COMMAND RESTIC_REPOSITORY_FILE
	export RESTIC_REPOSITORY="$1" RESTIC_PASSWORD_FILE="$2" TZ=UTC
	shift 2
	exec "$@"
)
