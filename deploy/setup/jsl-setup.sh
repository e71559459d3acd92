#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-setup: publishes the gateway of this machine behind Caddy; see jsl-setup(8).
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
wait_s=50
# shellcheck source=settings.sh
. "$helpers/settings.sh"

# ---- the command line

usage() {
	cat <<END
usage: jsl-setup [options] DOMAIN

Publishes this machine's gateway at https://DOMAIN behind Caddy, protects it
with a generated admin token, and enables a daily backup.

  --functions-domain NAME  serve functions at *.NAME (default: fn.DOMAIN)
  --internal-ca            use Caddy's own certificate authority, for a machine
                           that the internet cannot reach
  --version, --help        print the version or this help

Example: sudo jsl-setup jsl.example.org
END
}

complain() { printf 'jsl-setup: %s\n' "$(printf %s "$*" | tr -c '[:print:]' '?')" >&2; }

fail() {
	complain "$@"
	exit 1
}

wrong_usage() {
	complain "$@"
	exit 2
}

# host_name TEXT: prints a DNS name in lower case and without a final dot.
host_name() {
	name=$(printf %s "${1%.}" | tr '[:upper:]\n' '[:lower:]?')
	rest='([a-z0-9-]{0,61}[a-z0-9])?'
	if [ ${#name} -gt 250 ] || ! printf %s "$name" | grep -Eqx "([a-z0-9]$rest\.)+[a-z]$rest"; then
		wrong_usage "'$1' is not a DNS name: give a name such as jsl.example.org," \
			"in ASCII and without https://, a port or a path"
	fi
	echo "$name"
}

parse_arguments() {
	domain='' functions_domain='' internal_ca=''
	while [ $# -gt 0 ]; do
		case $1 in
		-h | --help) usage && exit ;;
		--version) echo 'jsl-setup @VERSION@' && exit ;;
		--internal-ca) internal_ca=yes ;;
		--functions-domain=*) functions_domain=$(host_name "${1#*=}") ;;
		--functions-domain)
			shift
			functions_domain=$(host_name "${1:-}")
			;;
		-*) wrong_usage "unknown option '$1': see jsl-setup --help" ;;
		*)
			[ -z "$domain" ] || wrong_usage "unexpected '$1': give only one DOMAIN"
			domain=$(host_name "$1")
			;;
		esac
		shift
	done
	[ -n "$domain" ] || wrong_usage "DOMAIN is missing, as in: sudo jsl-setup jsl.example.org"
}

# ---- checks

check_installation() {
	[ "$(id -u)" = 0 ] || fail "this command needs root: run it with sudo"
	[ -d /run/systemd/system ] || fail "this command needs systemd, which is not running"
	for program in caddy curl jsl-peer jsl-client; do
		command -v $program >/dev/null || fail "$program is missing: install that package"
	done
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

find_nodes() {
	peer=$(section_of peer 1)
	gateway=$(section_of gateway 100)
	for node in "$peer" "$gateway"; do
		[ -n "$(setting "$node" address)" ] ||
			fail "$conf must be in UTF-8 and have the section '$node'"
	done
	http=$(setting "$gateway" http)
	if [ "${http%:*}" != 127.0.0.1 ] || [ -n "$(setting "$gateway" tls-cert)" ]; then
		fail "Caddy needs plain HTTP on loopback: give '$gateway' in $conf" \
			'the setting http = "127.0.0.1:8888", and no tls-cert or tls-key'
	fi
}

# ---- the drafts

# Completes the options with the choices of the previous run.
choose_names() {
	previous=$(sed -n 's/^# Domain: //p' "$sites" 2>/dev/null || true)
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

draft_conf() {
	cp "$conf" "$drafts"
	conf=$drafts/jsl.conf
	[ -n "$(setting cluster secret-file)" ] || set_setting cluster secret-file "\"$etc/jsl/secret\""
	token_file=$(setting "$gateway" token-file)
	: "${token_file:=$etc/jsl/token}"
	for node in "$peer" "$gateway"; do
		[ -n "$(setting "$node" token-file)" ] || set_setting "$node" token-file "\"$token_file\""
	done
	add_to_list "$gateway" origins "https://$domain" "https://${previous:-$domain}"
	add_to_list "$gateway" trusted-proxies 127.0.0.1
	set_setting "$gateway" functions-domain "\"$functions_domain\""
}

# The sites are the part of the example Caddyfile that follows its global options.
draft_sites() {
	{
		echo "# jsl-setup overwrites this file. Put your own sites into $caddyfile."
		echo "# Domain: $domain"
		sed -e '1,/^}/d' -e "s/127\.0\.0\.1:8888/$http/" \
			-e "s/^jsl\.example\.org {/$domain {${internal_ca:+\\n\\ttls internal}/" \
			-e "s/^\ttls {/\ttls ${internal_ca:+internal }{/" "$helpers/Caddyfile"
	} >"$drafts/sites.caddy"
}

# Prints the operator's Caddyfile. The package's default is left out, because its welcome page
# would replace the redirects to HTTPS.
own_caddyfile() {
	checksum=$(md5sum <$caddyfile)
	dpkg-query -W -f '${Conffiles}' caddy 2>/dev/null | grep -qF "$caddyfile ${checksum%% *}" ||
		cat $caddyfile
}

# Caddy allows one block of global options, so on_demand_tls has to join the operator's options.
# The sites are imported with a pattern, which stays valid after jsl is purged.
draft_caddyfile() {
	draft=$drafts/Caddyfile
	ask="ask http://$http/known-host"
	import="import $etc/jsl/*.caddy"
	own_caddyfile | sed "s|ask http://127\.0\.0\.1:[0-9]*/known-host|$ask|" >"$draft"
	grep -qxF "$import" "$draft" || printf '\n%s\n' "$import" >>"$draft"
	if grep -q '^\s*on_demand_tls' "$draft"; then
		grep -q "^\s*$ask" "$draft" ||
			fail "$caddyfile uses on_demand_tls for other sites, but jsl needs '$ask' there"
	else
		grep -Ev -m 1 '^\s*(#|$)' "$draft" | grep -Eq '^\s*\{(\s|$)' || sed -i '1i {\n}' "$draft"
		sed -i "0,/^\s*{.*/s||&\n\ton_demand_tls {\n\t\t$ask\n\t}|" "$draft"
	fi
}

# The copy is in Caddy's directory because of relative imports.
check_caddyfile() {
	sed "s|^import $etc/jsl/|import $drafts/|" "$drafts/Caddyfile" >$caddyfile.jsl-check
	errors=$(caddy adapt --adapter caddyfile --config $caddyfile.jsl-check 2>&1 >/dev/null) ||
		fail "Caddy rejects $caddyfile together with the sites for $domain," \
			"so nothing was changed. $(printf %s "$errors" | tail -n 1)"
}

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

create_credential() {
	[ ! -s "$1" ] || return 0
	od -An -v -N32 -w32 -tx1 /dev/urandom | tr -d ' ' >"$drafts/credential"
	install -o jsl -m 600 "$drafts/credential" "$1"
	echo "Generated $1."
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

start_nodes() {
	create_credential "$(setting cluster secret-file)"
	create_credential "$token_file"
	install_draft "$etc/jsl/jsl.conf"
	echo "Restarting jsl..."
	systemctl stop jsl-gateway
	for unit in jsl-peer jsl-gateway; do
		control restart $unit || fail "$unit does not start: fix the cause above, and try again"
	done
	responds 401 "http://$http/keys" ||
		fail "the gateway at $http does not require a token, so it was not published:" \
			"check that the service jsl-gateway runs '$gateway' of $etc/jsl/jsl.conf"
	first_token "$token_file" | sed 's/^/Authorization: Bearer /' >"$drafts/header"
	wait_until responds 200 -H "@$drafts/header" "http://$http/readyz" ||
		fail "the cluster is not ready after $wait_s s: see the logs in /var/log/jsl"
	systemctl -q enable --now jsl-peer jsl-gateway jsl-backup.timer
}

start_caddy() {
	install_draft "$sites"
	install_draft $caddyfile
	systemctl -q enable caddy
	if ! control reload-or-restart caddy; then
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
	[ "${functions_domain##*.}" = localhost ] || getent hosts "hello.$functions_domain" >/dev/null ||
		complain "warning: the host names of functions do not resolve:" \
			"create a DNS record for *.$functions_domain"
}

parse_arguments "$@"
check_installation
exec 9>/run/jsl-setup.lock
flock -n 9 || fail "another jsl-setup is running: wait until it has finished"
drafts=$(mktemp -d)
trap 'rm -rf "$drafts" $caddyfile.jsl-check' EXIT
trap 'exit 1' HUP INT TERM

echo "Checking this machine..."
control start jsl-peer-check || fail "the check has failed: fix the cause above, and try again"
find_nodes
choose_names
draft_conf
draft_sites
draft_caddyfile
check_caddyfile
start_nodes
start_caddy
wait_for_certificate
print_next_steps
