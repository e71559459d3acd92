#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-setup; see jsl-setup(8). This file publishes the gateway of this machine behind Caddy. The other
# commands are in the files that it sources.
#
# The new configuration is drafted in a temporary directory, so a refusal changes nothing. Caddy's
# files are installed only after the running gateway has rejected a request without a token.
set -eu
umask 022
export LC_ALL=C

helpers='@setupdir@'
etc='@sysconfdir@'
conf=$etc/jsl/jsl.conf
sites=$etc/jsl/sites.caddy
caddyfile=/etc/caddy/Caddyfile
caddy_root=/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt
admin_socket=/var/lib/caddy/admin.sock
drop_in=/etc/systemd/system/caddy.service.d/50-jsl.conf
shared=$etc/jsl/shared
version='@VERSION@'
wait_s=50
# shellcheck source=settings.sh
. "$helpers/settings.sh"
# shellcheck source=caddy.sh
. "$helpers/caddy.sh"
# shellcheck source=arguments.sh
. "$helpers/arguments.sh"
# shellcheck source=sharing.sh
. "$helpers/sharing.sh"
# shellcheck source=machines.sh
. "$helpers/machines.sh"
# shellcheck source=rotation.sh
. "$helpers/rotation.sh"
# shellcheck source=alerts.sh
. "$helpers/alerts.sh"
# shellcheck source=restore.sh
. "$helpers/restore.sh"

complain() { printf 'jsl-setup: %s\n' "$(printf %s "$*" | tr -c '[:print:]' '?')" >&2; }

fail() {
	complain "$@"
	exit 1
}

wrong_usage() {
	complain "$@"
	exit 2
}

# ---- checks

check_installation() {
	[ "$(id -u)" = 0 ] || fail "this command needs root: run it with sudo"
	[ -d /run/systemd/system ] || fail "this command needs systemd, which is not running"
	require curl jsl-peer jsl-client
}

require() {
	for program; do
		command -v "$program" >/dev/null || fail "$program is missing: install that package"
	done
}

check_caddy() {
	require caddy
	[ -f $caddyfile ] || fail "$caddyfile is missing: create it, even if it is empty"
}

# control VERB UNIT: runs systemctl, and shows the end of the unit's log if that fails.
control() {
	since=$(date +@%s.%6N)
	systemctl -q "$1" "$2" 2>/dev/null && return
	journalctl --sync
	journalctl -u "$2" --since "$since" -n 40 -o cat --no-pager >&2
	return 1
}

check_machine() {
	echo "Checking this machine..."
	control start jsl-peer-check || fail "the check has failed: fix the cause above, and try again"
}

find_nodes() {
	peer=$(section_of peer 1)
	gateway=$(section_of gateway 100)
	for node in "$peer" "$gateway"; do
		[ -n "$(setting "$node" address)" ] ||
			fail "$conf must be in UTF-8 and have the section '$node'"
	done
	http=$(setting "$gateway" http)
	token_file=$(setting "$gateway" token-file)
	if [ "${http%:*}" != 127.0.0.1 ] || [ -n "$(setting "$gateway" tls-cert)" ]; then
		fail "Caddy needs plain HTTP on loopback: give '$gateway' in $conf" \
			'the setting http = "127.0.0.1:8888", and no tls-cert or tls-key'
	fi
}

# ---- the drafts

# recorded LABEL: prints a choice of the previous run.
recorded() { sed -n "s/^# $1: //p" "$sites" 2>/dev/null || true; }

# Completes the options with the choices of the previous run.
choose_names() {
	previous=$(recorded Domain)
	configured=$(setting "$gateway" functions-domain)
	[ "$configured" != "fn.$previous" ] || configured=''
	: "${functions_domain:=${configured:-fn.$domain}}"
	case $domain in
	*."$functions_domain")
		wrong_usage "$domain would belong to a function, because it is below" \
			"$functions_domain: choose another --functions-domain"
		;;
	*.localhost | *.local | *.internal | *.home.arpa | *.test) internal_ca=yes ;;
	"$previous") ! grep -q 'tls internal' "$sites" || internal_ca=yes ;;
	esac
}

choose_certificate() {
	if [ -z "$functions_cert" ] && [ "$(recorded Wildcard)" = "$functions_domain" ]; then
		functions_cert=$(recorded Certificate)
		functions_key=$(recorded Key)
	fi
	[ -n "$functions_cert" ] || return 0
	command -v openssl >/dev/null || fail "openssl is missing: install that package"
	for file in "$functions_cert" "$functions_key"; do
		runuser -u caddy -- test -r "$file" ||
			fail "the user caddy cannot read $file: give it access to the file and its directories"
	done
	check_certificate
}

draft_conf() {
	cp "$conf" "$drafts"
	conf=$drafts/jsl.conf
	[ -n "$(setting cluster secret-file)" ] || set_setting cluster secret-file "\"$etc/jsl/secret\""
	: "${token_file:=$etc/jsl/token}"
	for node in "$peer" "$gateway"; do
		[ -n "$(setting "$node" token-file)" ] || set_setting "$node" token-file "\"$token_file\""
	done
	add_to_list "$gateway" origins "https://$domain" "https://${previous:-$domain}"
	add_to_list "$gateway" trusted-proxies 127.0.0.1
	# If functions already have host names, they keep their certificates. Caddy's own are unlimited.
	if [ -z "$internal_ca" ] && [ -z "$(setting "$gateway" functions-domain)" ] &&
		[ -z "$(setting "$gateway" certificates-need-hosting)" ]; then
		set_setting "$gateway" certificates-need-hosting yes
	fi
	set_setting "$gateway" functions-domain "\"$functions_domain\""
}

# draft_credential KEY DEFAULT_PATH [GIVEN_FILE]: the draft of jsl.conf names the installed file.
draft_credential() {
	path=$(setting volumes "$1")
	set_setting volumes "$1" "\"${path:=$2}\""
	install -o jsl -m 600 "${3:-$path}" "$drafts/$1"
}

# ssh refuses a key that others can read, and a configuration that belongs to another user.
draft_credentials_dir() {
	path=$(setting volumes credentials-dir)
	set_setting volumes credentials-dir "\"${path:-$etc/jsl/snapshot-credentials}\""
	cp -RL "$repository_credentials" "$drafts/credentials-dir"
	chmod -R u+rX,go= "$drafts/credentials-dir"
	chown -R jsl: "$drafts/credentials-dir"
}

check_ssh() {
	setting volumes repository | grep -q '^sftp:' || return 0
	command -v ssh >/dev/null || fail "ssh is missing: install the package openssh-client"
	[ -n "$(setting volumes credentials-dir)" ] ||
		wrong_usage "an SFTP repository needs --repository-credentials DIR, with the files" \
			"DIR/.ssh/id_ed25519 and DIR/.ssh/known_hosts"
}

# A generated password is kept even after a refusal, because the check may have used it.
draft_repository() {
	[ -n "$repository$repository_env$repository_credentials$repository_password" ] || return 0
	[ -z "$repository" ] || set_setting volumes repository "\"$repository\""
	[ -n "$(setting volumes repository)" ] || wrong_usage "give --repository too"
	[ -z "$repository_credentials" ] || draft_credentials_dir
	check_ssh
	[ -n "$repository_password$(setting volumes password-file)" ] ||
		create_credential "$etc/jsl/snapshot-password"
	draft_credential password-file "$etc/jsl/snapshot-password" "$repository_password"
	[ -z "$repository_env$(setting volumes environment-file)" ] ||
		draft_credential environment-file "$etc/jsl/snapshot-env" "$repository_env"
	check_repository
}

# The peer tries the drafts of the credentials, as its own user and in its own sandbox.
check_repository() (
	echo "Checking the repository..."
	cp "$conf" "$drafts/check.conf"
	conf=$drafts/check.conf
	for key in password-file environment-file credentials-dir; do
		[ ! -e "$drafts/$key" ] || set_setting volumes $key "\"$drafts/$key\""
	done
	chown jsl "$conf"
	chmod 600 "$drafts"/*.conf
	chmod 711 "$drafts"
	findings=$(cd / && runuser -u jsl -- jsl-peer --check --config "$conf" --data-dir /var/lib/jsl 2>&1) ||
		true
	chmod 700 "$drafts"
	cause=$(printf '%s\n' "$findings" | sed -n 's/^absent  *snapshots  *//p')
	case $findings in
	*'accepts and deletes snapshots'*) ;;
	*'password does not open'*)
		fail "the repository already has another password: give it with --repository-password"
		;;
	*) fail "the repository cannot be used: ${cause:-$(printf '%s\n' "$findings" | tail -n 1)}" ;;
	esac
)

# ---- the changes

# install_draft FILE: replaces the file atomically, and keeps a numbered copy of the old contents.
install_draft() {
	draft=$drafts/${1##*/}
	target=$(realpath "$1")
	! cmp -s "$draft" "$target" || return 0
	if [ -e "$target" ]; then
		cp -p --force --backup=numbered "$target" "$target"
		cp -p "$target" "$target.jsl-new"
	fi
	cat "$draft" >"$target.jsl-new"
	sync "$target.jsl-new"
	mv "$target.jsl-new" "$target"
	echo "Wrote $1."
}

random_credential() { od -An -v -N32 -w32 -tx1 /dev/urandom | tr -d ' '; }

create_credential() {
	[ ! -s "$1" ] || return 0
	random_credential >"$drafts/credential"
	install -o jsl -m 600 "$drafts/credential" "$1"
	echo "Generated $1."
}

install_repository_credentials() {
	for key in password-file environment-file; do
		path=$(setting volumes $key)
		if [ -f "$drafts/$key" ] && ! cmp -s "$drafts/$key" "$path"; then
			install --backup=numbered -o jsl -m 600 "$drafts/$key" "$path"
			echo "Wrote $path."
		fi
	done
	path=$(setting volumes credentials-dir)
	if [ -d "$drafts/credentials-dir" ] && ! diff -r "$drafts/credentials-dir" "$path" >/dev/null 2>&1; then
		mv -T --backup=numbered "$drafts/credentials-dir" "$path"
		echo "Wrote $path."
	fi
}

# responds STATUS CURL_ARGUMENT...
responds() {
	status=$1
	shift
	[ "$(curl -q -s --noproxy '*' -m 5 -o /dev/null -w '%{http_code}' "$@")" = "$status" ]
}

wait_until() {
	deadline=$(($(date +%s) + wait_s))
	until "$@"; do
		[ "$(date +%s)" -lt $deadline ] || return 1
		sleep 0.2
	done
}

# Prints the response of this machine's gateway to an administrator's GET of the path.
get() {
	first_token "$token_file" | sed 's/^/Authorization: Bearer /' >"$drafts/header"
	curl -q -sf --noproxy '*' -m 5 -H "@$drafts/header" "http://$http$1"
}

# Runs jsl-client as an administrator of this machine's gateway.
client() {
	JSL_CONFIG_DIR=/dev/null JSL_TOKEN_FILE='' JSL_TOKEN=$(first_token "$token_file") no_proxy='*' \
		jsl-client --gateway "http://$http" "$@"
}

restart() {
	control restart "$1" || fail "$1 does not start: fix the cause above, and try again"
}

wait_until_ready() {
	wait_until get /readyz >/dev/null ||
		fail "the cluster is not ready after $wait_s s: see the logs in /var/log/jsl"
}

start_nodes() {
	create_credential "$(setting cluster secret-file)"
	create_credential "$token_file"
	install_repository_credentials
	install_draft "$etc/jsl/jsl.conf"
	echo "Restarting jsl..."
	systemctl stop jsl-gateway
	restart jsl-peer
	restart jsl-gateway
	responds 401 "http://$http/keys" ||
		fail "the gateway at $http does not require a token, so it was not published:" \
			"check that the service jsl-gateway runs '$gateway' of $etc/jsl/jsl.conf"
	wait_until_ready
	systemctl -q enable --now jsl-peer jsl-gateway jsl-backup.timer
}

# Debian's unit leaves Caddy stopped after a crash.
restart_caddy_on_failure() {
	[ "$(systemctl show -P Restart caddy)" = no ] || return 0
	mkdir -p "${drop_in%/*}"
	printf '[Service]\nRestart=on-failure\nRestartSec=2\n' >"$drafts/${drop_in##*/}"
	install_draft $drop_in
	systemctl daemon-reload
}

# A reload is sent to the admin address in the new file, so a change of that address needs a restart.
load_caddyfile() {
	if grep -qF "admin unix/$admin_socket" $caddyfile &&
		responds 000 --unix-socket $admin_socket http://localhost/; then
		control restart caddy
	else
		control reload-or-restart caddy
	fi
}

start_caddy() {
	install_draft "$sites"
	install_draft $caddyfile
	systemctl -q enable caddy
	restart_caddy_on_failure
	if ! load_caddyfile; then
		# New sites that do not work must not keep the operator's sites from starting.
		[ -n "$previous" ] || rm "$sites"
		fail "Caddy cannot load $caddyfile: check that no other server uses the ports" \
			"80 and 443, and try again"
	fi
}

# Sets $cacert to a copy of Caddy's root certificate if clients need it.
wait_for_certificate() {
	echo "Waiting for the certificate of $domain..."
	set -- --resolve "$domain:443:127.0.0.1" "https://$domain/keys"
	wait_until responds 401 --insecure "$@" ||
		fail "Caddy has no certificate for $domain yet, and keeps trying. Check that the name" \
			"points to this machine and that the ports 80 and 443 are open, and try" \
			"again. 'sudo journalctl -u caddy' shows the reason."
	cacert=''
	if responds 401 --cacert $caddy_root --capath "$drafts" "$@"; then
		cacert=$etc/jsl/caddy-root.crt
		runuser -u caddy cat $caddy_root >"$cacert"
	fi
}

print_next_steps() {
	cat <<END

jsl is ready at https://$domain/, and is backed up daily.
Functions are served at https://NAME.$functions_domain/.
Log in, and then deploy from a project or an empty directory:

    sudo cat $token_file | jsl-client login https://$domain${cacert:+ --cacert $cacert}
    jsl-client init --access public
    jsl-client deploy
END
	[ -z "$(setting volumes repository)" ] || cat <<END

Copy $(setting volumes password-file) to a safe place on another machine now.
Without this password, nobody can read the snapshots of your volumes.
END
	[ "${functions_domain##*.}" = localhost ] || getent hosts "hello.$functions_domain" >/dev/null ||
		complain "warning: the host names of functions do not resolve:" \
			"create a DNS record for *.$functions_domain"
}

draft_caddy() {
	draft_sites
	draft_caddyfile
	check_caddyfile
}

run_publish() {
	check_caddy
	check_machine
	find_nodes
	choose_names
	choose_certificate
	draft_conf
	draft_caddy
	draft_repository
	start_nodes
	start_caddy
	wait_for_certificate
	start_remote_backup
	share_entry
	print_next_steps
}

parse_arguments "$@"
check_installation
exec 9>/run/jsl-setup.lock
flock -w "${JSL_SETUP_WAIT_S:-0}" 9 || fail "another jsl-setup is running: wait until it has finished"
drafts=$(mktemp -d)
trap 'rm -rf "$drafts" $caddyfile.jsl-check' EXIT
trap 'exit 1' HUP INT TERM
"run_$command"
