# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# The command line of jsl-setup.

usage() {
	cat <<END
usage: jsl-setup [options] DOMAIN
       jsl-setup --invite [--address IP] [--local-snapshots]
       jsl-setup --join TOKEN [--address IP] [--no-entry]
       jsl-setup --sync ID | --rotate
       jsl-setup --notify URL [--heartbeat URL]
       jsl-setup --restore --repository LOCATION --repository-password FILE [...]

With DOMAIN, publishes this machine's gateway at https://DOMAIN behind Caddy,
protects it with a generated admin token, and enables a daily backup.

  --functions-domain NAME  serve functions at *.NAME (default: fn.DOMAIN)
  --functions-cert FILE    use this wildcard certificate for the functions
  --functions-key FILE     the private key of that certificate
  --internal-ca            use Caddy's own certificate authority, for a machine
                           that the internet cannot reach
  --repository LOCATION    keep the snapshots of volumes in this remote
                           repository, such as s3:https://HOST/BUCKET
  --repository-env FILE    its credentials, as lines VAR=VALUE for restic
  --repository-credentials DIR
                           files that restic needs, such as .ssh/id_ed25519 and
                           .ssh/known_hosts for sftp:USER@HOST:/DIR
  --repository-password FILE
                           its password (default: a generated one)

  --invite                 print the command with which a new machine joins
  --join TOKEN             make this machine a member; - reads standard input
  --address IP             the address at which the other machines reach this one
  --local-snapshots        invite although there is no remote repository
  --no-entry               join without Caddy, so that no requests enter here
  --sync ID                copy the shared settings from machine ID
  --rotate                 replace the cluster secret and the admin token
  --notify URL             send alerts to this URL of Apprise, or "off"
  --heartbeat URL          call this URL while the cluster is up, or "off"
  --restore                bring back a lost cluster from the remote repository
  --backup ID              restore this backup, not the newest; "list" lists them
  --version, --help        print the version or this help

Example: sudo jsl-setup jsl.example.org
END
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

# file_name PATH: prints an absolute path. Links stay, because a renewal may change their targets.
file_name() {
	[ -f "$1" ] || wrong_usage "'$1' is not a file: give the path of ${2:-a PEM file}"
	realpath -s -- "$1"
}

directory_name() {
	[ -d "$1" ] || wrong_usage "'$1' is not a directory: give the directory with the files for restic"
	realpath -- "$1"
}

# location TEXT: prints a remote location of restic. The error does not repeat it, because it may
# contain a password.
location() {
	case $1 in
	*[\"\\\$]* | *[![:print:]]*) ;;
	[a-z]*:?*) printf '%s\n' "$1" && return ;;
	esac
	wrong_usage "--repository needs a remote location such as s3:https://HOST/BUCKET or" \
		"sftp:USER@HOST:/DIR, without quotes, backslashes or dollar signs"
}

# ip_address TEXT: prints the host part of an address in jsl.conf.
ip_address() {
	case $1 in
	'' | *[!0-9a-fA-F:.]* | 127.* | 0.0.0.0 | :: | ::1) ;;
	*:*:*) echo "[$1]" && return ;;
	*) printf '%s\n' "$1" | grep -Ex '([0-9]{1,3}\.){3}[0-9]{1,3}' && return ;;
	esac
	wrong_usage "'$1' is not an address that other machines can reach: give an IP address" \
		"without a port, such as 10.0.0.11"
}

choose_command() {
	[ "${command:-$1}" = "$1" ] || wrong_usage "give only one of --invite, --join, --sync," \
		"--rotate, --notify and --restore"
	command=$1
}

# take_value OPTION VALUE
take_value() {
	case $1 in
	--functions-domain) functions_domain=$(host_name "$2") ;;
	--functions-cert) functions_cert=$(file_name "$2") ;;
	--functions-key) functions_key=$(file_name "$2") ;;
	--repository) repository=$(location "$2") ;;
	--repository-env) repository_env=$(file_name "$2" 'the credentials') ;;
	--repository-credentials) repository_credentials=$(directory_name "$2") ;;
	--repository-password) repository_password=$(file_name "$2" 'the password') ;;
	--address) address=$(ip_address "$2") ;;
	--backup) backup=$2 ;;
	--join) choose_command join && invitation=$2 ;;
	--sync) choose_command sync && source_id=$2 ;;
	--notify) choose_command notify && notify=$2 ;;
	--heartbeat) choose_command notify && heartbeat=$2 ;;
	*) wrong_usage "unknown option '$1': see jsl-setup --help" ;;
	esac
	[ -n "$2" ] || wrong_usage "$1 needs a value: see jsl-setup --help"
}

# Refuses the options that the command would ignore.
check_combination() {
	repository_options=$repository$repository_env$repository_credentials$repository_password
	domain_options=$domain$functions_domain$functions_cert$internal_ca
	case $command in
	publish) others=$address$local_snapshots$no_entry ;;
	restore) others=$domain_options$address$local_snapshots$no_entry ;;
	invite) others=$domain_options$repository_options$no_entry ;;
	join) others=$domain_options$repository_options$local_snapshots ;;
	*) others=$domain_options$repository_options$address$local_snapshots$no_entry ;;
	esac
	[ "$command" = restore ] || others=$others$backup
	[ -z "$others" ] || wrong_usage "these arguments do not go together: see jsl-setup --help"
	[ "$command" != publish ] || [ -n "$domain" ] ||
		wrong_usage "DOMAIN is missing, as in: sudo jsl-setup jsl.example.org"
	[ "${functions_cert:+given}" = "${functions_key:+given}" ] ||
		wrong_usage "give both --functions-cert and --functions-key, or neither"
}

parse_arguments() {
	command='' domain='' functions_domain='' functions_cert='' functions_key='' internal_ca=''
	repository='' repository_env='' repository_credentials='' repository_password='' backup=''
	address='' invitation='' source_id='' local_snapshots='' no_entry='' notify='' heartbeat=''
	while [ $# -gt 0 ]; do
		case $1 in
		-h | --help) usage && exit ;;
		--version) echo "jsl-setup $version" && exit ;;
		--internal-ca) internal_ca=yes ;;
		--local-snapshots) local_snapshots=yes ;;
		--no-entry) no_entry=yes ;;
		--invite | --rotate | --restore) choose_command "${1#--}" ;;
		-*=*) take_value "${1%%=*}" "${1#*=}" ;;
		-*)
			take_value "$1" "${2:-}"
			shift
			;;
		*)
			[ -z "$domain" ] || wrong_usage "unexpected '$1': give only one DOMAIN"
			domain=$(host_name "$1")
			;;
		esac
		shift
	done
	: "${command:=publish}"
	check_combination
}
