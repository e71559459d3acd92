# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# jsl-setup --invite, --join and --sync. Each step checks whether it is still needed, so that the
# same command continues after a failure.

# is_outdated UNIT: true unless the unit has started after the last change of its configuration.
is_outdated() {
	systemctl -q is-active "$1" || return 0
	started=$(systemctl show --timestamp=us+utc -P ExecMainStartTimestamp "$1")
	[ -n "$(find "$etc/jsl/jsl.conf" "$etc/default/$1" -follow -newermt "$started" 2>/dev/null)" ]
}

restart_if_outdated() {
	for unit; do
		! is_outdated "$unit" || restart "$unit"
	done
}

is_loopback() { setting "$1" address | grep -Eq '^(127\.|localhost:|\[::1\])'; }

# ---- inviting

check_growth() {
	[ -n "$local_snapshots$(setting volumes repository)" ] ||
		fail "there is no remote repository, so a volume and all its snapshots would be lost" \
			"with their machine. Run jsl-setup DOMAIN --repository LOCATION first, or accept" \
			"that with --local-snapshots"
	local_entry=$(setting functions network | grep -Ei -m 1 '^(localhost|127\.[0-9.]*|\[::1\]):') ||
		return 0
	fail "functions { network } in $conf allows $local_entry, which would mean whichever machine" \
		"runs the function. Give that service a host name that all machines can reach, and use" \
		"it there and in your functions"
}

warn_of_own_sites() {
	[ -e "$sites" ] && sed '/^{/,/^}/d' "$caddyfile" | grep -Ev '^\s*(#|$)' |
		grep -qvF "import $etc/jsl/" || return 0
	complain "warning: your own sites in $caddyfile stay on this machine alone:" \
		"their names must not point to the other machines"
}

choose_address() {
	[ -z "$address" ] || return 0
	address=$(hostname -I | tr ' ' '\n' |
		grep -E '^(10|192\.168|172\.(1[6-9]|2[0-9]|3[01])|100\.(6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7]))\.') ||
		true
	[ "$(printf '%s\n' "$address" | grep -c .)" = 1 ] ||
		fail "this machine has the addresses $(hostname -I | xargs): name the one that the other" \
			"machines should use with --address IP"
}

# change_conf SECTION KEY VALUE [SECTION KEY VALUE]...
change_conf() {
	cp "$conf" "$drafts/jsl.conf"
	conf=$drafts/jsl.conf
	while [ $# -gt 0 ]; do
		set_setting "$1" "$2" "$3"
		shift 3
	done
	conf=$etc/jsl/jsl.conf
	install_draft "$conf"
}

moved_address() { echo "$address:$(setting "$1" address | sed 's/.*://')"; }

# One node changes at a time, and the gateway learns both addresses of the peer first. It therefore
# never loses the peer for longer than a restart.
give_addresses() {
	if is_loopback "$peer"; then
		choose_address
		hostname -I | tr ' ' '\n' | grep -qxF "$(printf %s "$address" | tr -d '[]')" ||
			fail "$address is not an address of this machine, which has $(hostname -I | xargs)"
		echo "Restarting jsl once, at the address $address. Calls wait meanwhile..."
		change_conf cluster bootstrap no \
			cluster join "{\"$(setting "$peer" address)\", \"$(moved_address "$peer")\"}"
		restart jsl-gateway
		wait_until_ready
		change_conf "$peer" address "\"$(moved_address "$peer")\""
	fi
	address=$(setting "$peer" address | sed 's/:[0-9]*$//')
	restart_if_outdated jsl-peer
	wait_until_ready
	change_conf cluster join "\"$(setting "$peer" address)\"" \
		"$gateway" address "\"$(moved_address "$gateway")\""
}

run_invite() {
	find_nodes
	if [ -z "$token_file" ] || [ -z "$(setting cluster secret-file)" ]; then
		fail "this machine has no admin token or no cluster secret: run jsl-setup DOMAIN first"
	fi
	[ ! -e "$sites" ] || grep -q '^(jsl_challenges)' "$sites" ||
		fail "$sites is from an earlier version, so other machines could not obtain certificates:" \
			"run jsl-setup $(recorded Domain) first"
	if is_loopback "$gateway"; then
		check_growth
		warn_of_own_sites
		give_addresses
	fi
	setting "$gateway" change-voters | grep -Eqx 'yes|true|on' || change_conf "$gateway" change-voters yes
	restart_if_outdated jsl-gateway
	wait_until_ready
	share_entry
	invitation=$(client invite)
	cat <<END

Allow the ports 8010 and 8100 (TCP and UDP) and 8011 (TCP) between the machines.
Within an hour, install the packages of jsl and caddy on one new machine, and run:

    sudo jsl-setup --join $invitation
END
}

# ---- joining

# select_node peer|gateway: makes the service run the only such section of jsl.conf.
select_node() {
	id=$(sed -n "s/^$1 \([0-9]*\) {.*/\1/p" "$conf")
	[ "$(section_of "$1" 0)" != "$1 $id" ] || return 0
	variable=JSL_$(echo "$1" | tr '[:lower:]' '[:upper:]')_ARGS
	{
		grep -v "^ *$variable=" "$etc/default/jsl-$1" 2>/dev/null || true
		echo "$variable=\"--id $id\""
	} >"$drafts/default"
	install -m 644 "$drafts/default" "$etc/default/jsl-$1"
}

has_joined() {
	get /machines >"$drafts/machines" && grep -q '"changes_voters":false' "$drafts/machines" &&
		! grep -q "\"id\":${peer#* },\"state\":\"enrolled\"" "$drafts/machines"
}

# Starts or stops the services that the shared files call for.
follow_shared() {
	follow_remote_backup
	start_alerts
}

run_join() {
	[ -n "$no_entry" ] || check_caddy
	require restic
	check_machine
	[ "$invitation" != - ] || read -r invitation || true
	echo "Checking the version, the clock and the network..."
	printf '%s\n' "$invitation" | jsl-peer --enroll - --config "$conf" --data-dir /var/lib/jsl \
		${address:+--listen "$address:8010"} >/dev/null || fail "this machine has not joined"
	select_node peer
	select_node gateway
	find_nodes
	! is_outdated jsl-gateway || systemctl stop jsl-gateway
	restart_if_outdated jsl-peer jsl-gateway
	systemctl -q enable --now jsl-peer jsl-gateway jsl-backup.timer
	wait_until has_joined ||
		fail "the cluster has not taken this machine in after $wait_s s: see jsl-client health" \
			"on a member and the logs in /var/log/jsl, and run the same command again"
	check_ssh
	[ -z "$(setting volumes repository)" ] || check_repository
	[ -n "$no_entry" ] || adopt_entry
	follow_shared
	printf '\nThis is machine %s.\n\n' "${peer#* }"
	client machines
	[ -z "$domain" ] ||
		printf '\nAdd its public address to the DNS records of %s and *.%s.\n' \
			"$domain" "$functions_domain"
}

# ---- copying the shared settings

pull_settings() {
	jsl-peer --pull-settings "$source_id" --config "$conf" --id "${peer#* }" --data-dir /var/lib/jsl
}

# The peer goes last, because its report tells a rotation that this machine is done.
reload_nodes() { systemctl reload jsl-gateway && systemctl reload jsl-peer; }

run_sync() {
	find_nodes
	if [ -n "${JSL_SETUP_WAIT_S:-}" ]; then
		follow_rotation
		return
	fi
	pull_settings || exit 1
	restart_if_outdated jsl-peer jsl-gateway
	reload_nodes
	wait_until_ready
	[ ! -e "$sites" ] || adopt_entry
	follow_shared
	[ -z "$(rotation_step)" ] || continue_in_background --sync "$source_id"
	echo "This machine has the shared settings of machine $source_id."
}
