# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# jsl-setup --notify and --heartbeat. The URLs are shared files, which notifier.sh reads. They contain
# secrets, so no message and no command line of another program repeats them.

# draft_url NAME VALUE SCHEMES EXAMPLE: the value - stands for a line of standard input.
draft_url() {
	url=$(printf %s "$2" | tr '\n' ' ')
	[ "$url" != - ] || read -r url || true
	printf '%s\n' "$url" >"$drafts/url"
	if grep -Eqv "^($3)://[[:graph:]]+\$" "$drafts/url" || grep -q '["\\]' "$drafts/url"; then
		wrong_usage "--$1 needs off, or one URL such as $4," \
			"in ASCII and without spaces, quotes or backslashes"
	fi
	install -o jsl -m 600 "$drafts/url" "$drafts/$1"
}

# The tests run as the user of the service.
notifier() (
	chmod 711 "$drafts"
	cd /
	runuser -u jsl -- "$helpers/notifier.sh" "$@"
)

try_notify() {
	require apprise
	echo "Sending a test message..."
	echo "This is a test message. The alerts of jsl will arrive here." |
		notifier send "$drafts/notify" -v >"$drafts/output" 2>&1 && return
	# Only the warnings of a service are free of the URL.
	sed -n '/:\/\//d; s/.* - WARNING - //p' "$drafts/output" >&2
	fail "Apprise could not send the test message, so nothing was changed:" \
		"check the URL against the documentation of Apprise"
}

try_heartbeat() {
	echo "Calling the heartbeat URL..."
	notifier beat "$drafts/heartbeat" ||
		fail "the call has failed, so nothing was changed: check the URL of --heartbeat"
}

# keep_url NAME VALUE
keep_url() {
	case $2 in
	'') ;;
	off) withdraw "$1" ;;
	*) share "$1" <"$drafts/$1" ;;
	esac
}

start_alerts() {
	if [ ! -e "$shared/notify" ] && [ ! -e "$shared/heartbeat" ]; then
		systemctl -q disable --now jsl-alerts
		return
	fi
	[ ! -e "$shared/notify" ] || command -v apprise >/dev/null ||
		complain "warning: this machine sends no alerts until you install the package apprise"
	systemctl -q enable --now jsl-alerts
}

run_notify() {
	find_nodes
	[ "${notify:-off}" = off ] ||
		draft_url notify "$notify" '[A-Za-z0-9]+' ntfys://ntfy.example.org/TOPIC
	[ "${heartbeat:-off}" = off ] ||
		draft_url heartbeat "$heartbeat" 'https?' https://monitor.example.org/ping/ID
	[ ! -e "$drafts/heartbeat" ] || try_heartbeat
	[ ! -e "$drafts/notify" ] || try_notify
	keep_url notify "$notify"
	keep_url heartbeat "$heartbeat"
	start_alerts
	for name in notify heartbeat; do
		[ -e "$shared/$name" ] && state=on || state=off
		echo "--$name is $state."
	done
	announce_shared
}
