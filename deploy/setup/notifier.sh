#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# The program of jsl-alerts.service; see jsl-setup(8).
#
#   notifier.sh run SYSCONFDIR   watches this machine's gateway, and calls the heartbeat URL
#   notifier.sh send FILE [-v]   sends standard input to the Apprise URL in FILE
#   notifier.sh beat FILE        calls the URL in FILE
#
# The service follows changes of the URLs and of the admin token by itself, because a restart would
# make it forget which problems it has reported. The URLs contain secrets, so they stay in their files.
set -eu
umask 077

helpers=$(cd "$(dirname "$0")" && pwd)
message_max=1800 # bytes; some services refuse more than 2000 characters
check_s=5

shorten() {
	LC_ALL=C awk -v max=$message_max '
		(bytes += length + 1) <= max { print; next }
		{ omitted++ }
		END { if (omitted) print "Further lines: " omitted "; see jsl-client health." }'
}

# Apprise's output may repeat the URL, so only a test message shows it.
send() {
	[ -n "${2:-}" ] || exec >/dev/null 2>&1
	shorten | apprise --config "$1" --input-format text --title "jsl on $(uname -n)" ${2:+"$2"}
}

beat() {
	sed 's/.*/url = "&"/' "$1" |
		curl -q --config - -fsSL --globoff --proto =http,https -m 10 -o /dev/null
}

# ---- the service

# The token-file can have several tokens, and jsl-client takes only one.
copy_token() {
	[ -n "$token_file" ] && first_token "$token_file" >"$JSL_TOKEN_FILE.new" || return 0
	mv "$JSL_TOKEN_FILE.new" "$JSL_TOKEN_FILE"
}

is_watching() { [ -n "$watcher" ] && kill -0 "$watcher" 2>/dev/null; }

stop_watching() {
	! is_watching || kill "$watcher"
	watcher=''
}

# A machine that cannot send must not be elected as the sender.
follow_notify() {
	if [ ! -s "$shared/notify" ] || ! command -v apprise >/dev/null; then
		stop_watching
	elif ! is_watching; then
		jsl-client health --watch --elect ${JSL_ALERTS_AFTER_S:+--after "$JSL_ALERTS_AFTER_S"} \
			--warning-file /var/lib/jsl/remote-backup/problem \
			--run "$helpers/notifier.sh" -- send "$shared/notify" &
		watcher=$!
	fi
}

is_up() { jsl-client health >/dev/null 2>&1 || [ $? = 1 ]; }

keep_beating() {
	while :; do
		if [ -s "$shared/heartbeat" ] && is_up; then
			beat "$shared/heartbeat" || echo "The call of the heartbeat URL has failed." >&2
		fi
		sleep "${JSL_ALERTS_HEARTBEAT_S:-60}"
	done
}

check_seconds() {
	case $2 in
	0* | *[!0-9]*)
		echo "$1 is '$2': set it to 1 or more seconds in $etc/default/jsl-alerts" >&2
		exit 2
		;;
	esac
}

gateway_setting() { setting "$(section_of gateway 100)" "$1"; }

run() {
	etc=$1 conf=$1/jsl/jsl.conf shared=$1/jsl/shared watcher=''
	# shellcheck source=settings.sh
	. "$helpers/settings.sh"
	check_seconds JSL_ALERTS_AFTER_S "${JSL_ALERTS_AFTER_S:-}"
	check_seconds JSL_ALERTS_HEARTBEAT_S "${JSL_ALERTS_HEARTBEAT_S:-}"
	http=$(gateway_setting http)
	token_file=$(gateway_setting token-file)
	export JSL_GATEWAY="http://$http" JSL_CONFIG_DIR=/dev/null JSL_TOKEN=''
	export JSL_TOKEN_FILE="${token_file:+$RUNTIME_DIRECTORY/token}"
	export no_proxy="${http%:*}${no_proxy:+,$no_proxy}"
	copy_token
	keep_beating &
	# After a change of these settings, systemd ends the children and starts the service again.
	while [ "$(gateway_setting http) $(gateway_setting token-file)" = "$http $token_file" ]; do
		follow_notify
		sleep $check_s
		copy_token
	done
}

case ${1:-} in
run | send | beat) "$@" ;;
*) echo "usage: notifier.sh run SYSCONFDIR | send FILE [-v] | beat FILE" >&2 && exit 2 ;;
esac
