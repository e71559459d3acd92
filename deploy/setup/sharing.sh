# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# The directory $shared, which jsl-peer copies between the machines. This file puts there what
# another entry needs, and sets up Caddy from it.

authority=${caddy_root%/*}

# share NAME: stores standard input in the shared directory. Sets $has_shared after a change.
share() {
	cat >"$drafts/shared"
	! cmp -s "$drafts/shared" "$shared/$1" || return 0
	install -d -o jsl -m 700 "$shared"
	install -o jsl -m 600 "$drafts/shared" "$shared/$1"
	has_shared=yes
}

withdraw() {
	for name; do
		[ ! -e "$shared/$name" ] || { rm "$shared/$name" && has_shared=yes; }
	done
}

# The peer reads the shared files again, so that health can compare them.
announce_shared() {
	[ -n "${has_shared:-}" ] || return 0
	has_shared=''
	systemctl try-reload-or-restart jsl-peer
	! get /machines 2>/dev/null | grep -q '},{"id"' ||
		echo "On each other machine, run: sudo jsl-setup --sync ${peer#* }"
}

# share_from_caddy NAME FILE: reads with Caddy's rights, because Caddy could have placed a link.
share_from_caddy() {
	runuser -u caddy -- cat "$2" >"$drafts/from-caddy"
	share "$1" <"$drafts/from-caddy"
}

share_entry() {
	[ -e "$sites" ] || return 0
	recorded Domain >"$drafts/domain"
	share domain <"$drafts/domain"
	if grep -q 'tls internal' "$sites"; then
		share_from_caddy authority.crt "$authority/root.crt"
		share_from_caddy authority.key "$authority/root.key"
	else
		withdraw authority.crt authority.key
	fi
	if [ -n "$(recorded Wildcard)" ]; then
		share_from_caddy wildcard.crt "$(recorded Certificate)"
		share_from_caddy wildcard.key "$(recorded Key)"
	else
		withdraw wildcard.crt wildcard.key
	fi
	announce_shared
}

# Caddy's certificates from another authority are set aside with that authority.
adopt_authority() {
	! runuser -u caddy -- cmp -s - "$caddy_root" <"$shared/authority.crt" || return 0
	systemctl stop caddy
	storage=${authority%/pki/*}
	for old in "$storage/certificates/local" "$authority"; do
		[ ! -e "$old" ] || runuser -u caddy -- mv -T --backup=numbered "$old" "$storage/jsl-replaced"
	done
	runuser -u caddy -- install -d -m 700 "$authority"
	for part in key crt; do
		(umask 077 && runuser -u caddy -- tee "$authority/root.$part" >/dev/null) <"$shared/authority.$part"
	done
}

# The operator's own files stay in use while they have the shared certificate.
adopt_wildcard() {
	functions_cert=$(recorded Certificate) functions_key=$(recorded Key)
	! cmp -s "$shared/wildcard.crt" "${functions_cert:-/}" || return 0
	functions_cert=${caddyfile%/*}/jsl-wildcard.crt functions_key=${caddyfile%/*}/jsl-wildcard.key
	install -o caddy -m 600 "$shared/wildcard.key" "$functions_key"
	install -o caddy -m 600 "$shared/wildcard.crt" "$functions_cert"
}

# Publishes this machine's gateway under the shared names.
adopt_entry() {
	[ -s "$shared/domain" ] || return 0
	check_caddy
	domain=$(host_name "$(cat "$shared/domain")")
	functions_domain=$(setting "$gateway" functions-domain)
	previous=$(recorded Domain) internal_ca='' functions_cert=''
	[ ! -e "$shared/authority.key" ] || internal_ca=yes
	[ ! -e "$shared/wildcard.key" ] || adopt_wildcard
	draft_caddy
	[ -z "$internal_ca" ] || adopt_authority
	start_caddy
	wait_for_certificate
}
