# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Functions for the tests that follow the manual in a booted tree. The caller sets $here to the
# directory with the pages, and $domain.
: "${here:?}" "${domain:?}"

# blocks LANGUAGE HEADING [PAGE]: prints the code blocks of a section, and fails if there are none.
blocks() {
	sed -n "/^#\+ $2\$/,/^#/p" "$here/${3:-production.md}" |
		sed -n "/^ *\`\`\`$1\$/,/\`\`\`\$/p" | sed "s/jsl\.example\.org/$domain/g" | grep -v '```'
}

# as_user DIRECTORY: runs the commands on standard input.
as_user() { runuser -l ada -c "cd $1; export DB_PASSWORD=sesame; set -exo pipefail; $(cat)"; }

get() { curl -sS -m 60 --connect-to ::127.0.0.1: "$@"; }

checksums() { find /etc/jsl /etc/caddy -type f -exec md5sum {} + | sort; }

# fails_with TEXT COMMAND...
fails_with() {
	if "${@:2}" >/tmp/output 2>&1 || ! grep -F -- "$1" /tmp/output; then
		cat /tmp/output
		return 1
	fi
}

# refuses TEXT ARGUMENT...: jsl-setup fails, and changes no file.
refuses() {
	before=$(checksums)
	fails_with "$1" jsl-setup "${@:2}"
	[ "$(checksums)" = "$before" ]
}

add_user() {
	echo "127.0.0.1 $HOSTNAME" >>/etc/hosts
	useradd -m -s /bin/bash ada
	echo 'ada ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ada
}

install_and_log_in() {
	blocks sh 'Install and log in' | head -n -1 | as_user /srv/debs
	# The system would already trust a public certificate authority.
	cp /etc/jsl/caddy-root.crt /usr/local/share/ca-certificates
	update-ca-certificates >/dev/null
	blocks sh 'Install and log in' | tail -n 1 | as_user /srv/debs
}

run() {
	for rule; do
		echo "-- $rule"
		$rule
	done
}
