#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Runs one node of a cluster in a container with its own DNS name and address, such as a
# pod of Kubernetes (kubernetes/jsl.yaml). The script writes a configuration that has the
# other voters by name. The node looks a name up again when that voter has failed, so a
# voter may come back at another address. A changed secret, token or TLS certificate is
# reloaded.
#
#	jsl-node.sh voter [OPTION...]	runs a peer that only votes, with these further options
#	jsl-node.sh worker [OPTION...]	runs a peer that only runs jobs and functions
#	jsl-node.sh peer [OPTION...]	runs a peer that does both
#	jsl-node.sh gateway [OPTION...]	runs a gateway
#	jsl-node.sh probe PATH		exits with 0 if this node answers PATH with 200
#	jsl-node.sh ready		exits with 0 if this voter has caught up with the journal
#	jsl-node.sh ready worker	exits with 0 if this worker has a leader and can start JVMs
#
# JSL_VOTERS	number of voters; voter N is the host JSL_PREFIX-(N - 1).JSL_DOMAIN
# JSL_ADDRESS	IPv4 address of this node
# JSL_ID	id of this node; by default from the host name of a voter and from the address
#		of a worker or gateway
# JSL_CLUSTER, JSL_PREFIX, JSL_DOMAIN, JSL_PORT, JSL_HTTP
# JSL_HTTP_ADDRESS	0.0.0.0 serves HTTP on all addresses, instead of only JSL_ADDRESS
# JSL_CONFIG	file with further sections of jsl.conf(5), without cluster, peer, gateway
# JSL_GATEWAY_CONFIG	file with further keys of the section gateway, without the braces
# JSL_CPUS, JSL_MEMORY_MB	resources of the container; together they determine the slots,
#		unless JSL_CONFIG sets them
# JSL_SECRETS	directory with the files secret and token
# JSL_DATA	directory that must survive a restart of the container
# JSL_RUN	directory that need not
# JSL_EVERY_S	seconds between two checks of the secret, the token and the certificate
set -eu

voters=${JSL_VOTERS:?}
address=${JSL_ADDRESS:?}
cluster=${JSL_CLUSTER:-jsl}
prefix=${JSL_PREFIX:-jsl-peer}
domain=${JSL_DOMAIN:-jsl-peers}
port=${JSL_PORT:-8010}
http=${JSL_HTTP:-$((port + 3))}
rest=${JSL_CONFIG:-/etc/jsl/rest.conf}
gateway_keys=${JSL_GATEWAY_CONFIG:-/etc/jsl/gateway.conf}
secrets=${JSL_SECRETS:-/etc/jsl/secrets}
data=${JSL_DATA:-/var/lib/jsl}
run=${JSL_RUN:-/run/jsl}
every_s=${JSL_EVERY_S:-5}
pid='' code=0 stopping=''
# A program with the default limits needs up to 768 MB, and function instances may use half of
# the memory.
MB_PER_SLOT=1536

say() {
	echo "jsl-node.sh: $*" >&2
}

# number_of ADDRESS: the address as a number, which is higher than the id of any voter.
number_of() {
	echo "$1" | awk -F. '{ printf "%.0f\n", (($1 * 256 + $2) * 256 + $3) * 256 + $4 }'
}

votes() {
	[ "$role" = voter ] || [ "$role" = peer ]
}

own_id() {
	if [ -n "${JSL_ID:-}" ]; then
		echo "$JSL_ID"
	elif votes; then
		name=$(hostname)
		echo $((${name##*-} + 1))
	else
		number_of "$address"
	fi
}

# setting KEY: the value of this key in the configuration of the node, or nothing.
setting() {
	sed -nE 's/^([^#]*[[:space:]{])?'"$1"'\s*=\s*("([^"]*)"|([^[:space:]}#]+)).*/\3\4/p' \
		"$run/node.conf"
}

# get PATH [CURL OPTION...]: requests PATH with the first token of the node. A proxy must
# never see the token, whatever the environment or a .curlrc says. The certificate is not
# verified, because it does not name this address and the request stays in the container.
get() {
	url=http://$address:$http$1
	[ -z "$(setting tls-cert)" ] || url=https://$address:$http$1
	shift
	printf 'Authorization: Bearer %s\n' "$(sed -n '/^[^#]/ { p; q; }' "$run/token")" |
		curl --disable --noproxy '*' --insecure -sS --max-time 5 -H @- "$@" "$url"
}

# code_of PATH: the HTTP status for PATH.
code_of() {
	get "$1" -o /dev/null -w '%{http_code}'
}

# probe PATH
probe() {
	answer=$(code_of "$1") || true
	[ "$answer" = 200 ] || { say "$1 was answered with $answer instead of 200"; return 1; }
}

# require METRIC MESSAGE: exits with the message unless the metric is 1.
require() {
	echo "$metrics" | grep -qx "$1 1" || { say "$2"; exit 1; }
}

# ready ROLE: a rollout or a drain stops the next pod once this one is ready. The majority then
# needs this voter, so it must have all entries.
ready() {
	metrics=$(get /metrics --fail) || return 1
	if [ "$1" = worker ]; then
		require jsl_runner_fit "this worker cannot start JVMs; jsl-peer --check names the reason"
		require jsl_ready "this worker has not found a leader; check the voters"
	else
		require jsl_journal_current \
			"this voter has not caught up with the journal; jsl-client health names the reason"
	fi
}

# include FILE: an optional file, without a byte-order mark and with a final newline.
include() {
	[ ! -f "$1" ] || LC_ALL=C sed '1s/^\xef\xbb\xbf//' "$1"
	echo
}

# The node has its own address as a number, because a cache may still have the last one
# under its name.
own_section() {
	echo "$kind $id {"
	echo "address = \"$address:$port\"  http = \"${JSL_HTTP_ADDRESS:-$address}:$http\""
	echo "token-file = \"$run/token\""
	case $role in
	voter) echo "worker = false" ;;
	worker) echo "vote = false" ;;
	gateway) include "$gateway_keys" ;;
	esac
	echo "}"
}

write_config() {
	echo "cluster { name = \"$cluster\"  secret-file = \"$secrets/secret\" }"
	own_section
	for n in $(seq "$voters"); do
		[ "$kind $id" != "peer $n" ] || continue
		echo "peer $n { address = \"$prefix-$((n - 1)).$domain:$port\" }"
	done
	include "$rest"
}

# add_setting SECTION KEY VALUE: the configuration may have each section only once.
add_setting() {
	sed -i -zE 's/\n([^#\n]*[[:space:]}])?'"$1"'(\s|#[^\n]*\n)*\{/& '"$2 = $3"' /' node.conf
	[ -n "$(setting "$2")" ] || echo "$1 { $2 = $3 }" >>node.conf
}

# The pod of a worker loses its disk, unless the operator has mounted or configured one. A
# section volumes may only name a repository, so it does not count if the disk is an emptyDir.
guard_volumes() {
	[ "$role" = worker ] && [ -z "$(setting enabled)$(setting dir)" ] || return 0
	! mountpoint -q "$data/volumes" || return 0
	if grep -qE '^([^#]*[[:space:]}])?volumes\b' node.conf; then
		findmnt -no FSROOT -T "$data" | grep -qF kubernetes.io~empty-dir || return 0
		say "this worker takes no volumes, because $data is deleted with its pod;" \
			"add base/volumes to the components of your overlay"
	fi
	add_setting volumes enabled no
}

# By default a peer has a slot for each core of the host, however small its container is.
fit_slots() {
	[ -n "${JSL_CPUS:-}" ] && [ -n "${JSL_MEMORY_MB:-}" ] && [ -z "$(setting slots)" ] || return 0
	slots=$((JSL_MEMORY_MB / MB_PER_SLOT))
	[ "$slots" -le "$JSL_CPUS" ] || slots=$JSL_CPUS
	[ "$slots" -ge 1 ] || slots=1
	add_setting runner slots "$slots"
}

# sum FILE...: checksums of the files that exist.
sum() {
	cksum "$@" 2>/dev/null || true
}

sum_of_keys() {
	sum "$secrets/secret" "$tls_cert" "$tls_key"
}

# A sleep that a signal ends.
nap() {
	sleep "$1" &
	wait $! || true
}

take_token() {
	token=$(sum "$secrets/token")
	(umask 077; cat "$secrets/token" >token.new)
	mv token.new token
}

reload() {
	kill -HUP "$pid" 2>/dev/null || true
}

# renew_token: gives the node the new token. If the node refuses it, probes need the old one.
renew_token() {
	cp -p token token.old
	take_token
	reload
	nap 1
	if [ "$(code_of /healthz 2>/dev/null)" = 401 ]; then
		mv token.old token
		reload
		say "the node refuses the new token and keeps the old one"
	fi
}

# tick: sleeps. Exits when the node has ended; reloads a changed secret, token or certificate.
tick() {
	nap "$every_s"
	kill -0 "$pid" 2>/dev/null || { wait "$pid" || code=$?; exit $code; }
	if [ "$(sum_of_keys)" != "$keys" ]; then
		keys=$(sum_of_keys)
		reload
	fi
	[ ! -s "$secrets/token" ] || [ "$(sum "$secrets/token")" = "$token" ] || renew_token
}

# stop: stops the node cleanly. Further signals are ignored, because a second TERM would
# stop the node at once and with an error.
stop() {
	trap '' TERM INT
	kill -TERM "$pid" 2>/dev/null || true
	wait "$pid" || code=$?
	exit $code
}

# start_node OPTION...: a signal is only noted until the node has a pid.
start_node() {
	trap 'stopping=yes' TERM INT
	take_token
	write_config >node.conf
	fit_slots
	guard_volumes
	tls_cert=$(setting tls-cert) tls_key=$(setting tls-key)
	keys=$(sum_of_keys)
	"jsl-$kind" --config "$run/node.conf" --id "$id" --data-dir "$data" "$@" &
	pid=$!
	trap stop TERM INT
	[ -n "$stopping" ] || return 0
	# A node that has just started would miss the signal.
	nap 1
	stop
}

role=${1:-}
case $role in
probe) probe "${2:?}"; exit ;;
ready) ready "${2:-voter}"; exit ;;
voter | worker | peer) kind=peer ;;
gateway) kind=gateway ;;
*)
	say "usage: jsl-node.sh voter|worker|peer|gateway [OPTION...] | probe PATH | ready [worker]"
	exit 2
	;;
esac
shift
trap 'exit 0' TERM INT
mkdir -p "$run"
cd "$run"
id=$(own_id)
if votes && [ "$id" -gt "$voters" ]; then
	say "this pod would be voter $id, but JSL_VOTERS is $voters: set replicas to $voters," \
		"and add workers instead"
	exit 2
fi
start_node "$@"
while :; do tick; done
