#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Runs one node of a cluster in a container with its own DNS name and address, such as a
# pod of Kubernetes (kubernetes/jsl.yaml). The script writes a configuration that has the
# other voters by name. The node looks a name up again when that voter has failed, so a
# voter may come back at another address. A changed secret or token is reloaded.
#
#	jsl-node.sh peer | gateway [OPTION...]	runs the node, with these further options
#	jsl-node.sh probe PATH		exits with 0 if this node answers PATH with 200
#	jsl-node.sh ready		exits with 0 if this voter has caught up with the journal
#
# JSL_VOTERS	number of voters; voter N is the host JSL_PREFIX-(N - 1).JSL_DOMAIN
# JSL_ADDRESS	IPv4 address of this node
# JSL_ID	id of this node; by default from the host name of a peer and from the address
#		of a gateway
# JSL_CLUSTER, JSL_PREFIX, JSL_DOMAIN, JSL_PORT, JSL_HTTP
# JSL_CONFIG	file with further sections of jsl.conf(5), without cluster, peer, gateway
# JSL_SECRETS	directory with the files secret and token
# JSL_DATA	directory that must survive a restart of the container
# JSL_RUN	directory that need not
# JSL_EVERY_S	seconds between two checks of the secret and the token
set -eu

voters=${JSL_VOTERS:?}
address=${JSL_ADDRESS:?}
cluster=${JSL_CLUSTER:-jsl}
prefix=${JSL_PREFIX:-jsl-peer}
domain=${JSL_DOMAIN:-jsl-peers}
port=${JSL_PORT:-8010}
http=${JSL_HTTP:-$((port + 3))}
rest=${JSL_CONFIG:-/etc/jsl/rest.conf}
secrets=${JSL_SECRETS:-/etc/jsl/secrets}
data=${JSL_DATA:-/var/lib/jsl}
run=${JSL_RUN:-/run/jsl}
every_s=${JSL_EVERY_S:-5}
pid='' code=0 stopping=''

say() {
	echo "jsl-node.sh: $*" >&2
}

# number_of ADDRESS: the address as a number, which is higher than the id of any voter.
number_of() {
	echo "$1" | awk -F. '{ printf "%.0f\n", (($1 * 256 + $2) * 256 + $3) * 256 + $4 }'
}

own_id() {
	if [ -n "${JSL_ID:-}" ]; then
		echo "$JSL_ID"
	elif [ "$kind" = peer ]; then
		name=$(hostname)
		echo $((${name##*-} + 1))
	else
		number_of "$address"
	fi
}

# get PATH [CURL OPTION...]: requests PATH with the first token of the node. A proxy must
# never see the token, whatever the environment or a .curlrc says.
get() {
	url=http://$address:$http$1
	shift
	printf 'Authorization: Bearer %s\n' "$(sed -n '/^[^#]/ { p; q; }' "$run/token")" |
		curl --disable --noproxy '*' -sS --max-time 5 -H @- "$@" "$url"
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

# A rollout or a drain stops the next voter once this one is ready. The majority then needs
# this voter, so it must have all entries.
ready() {
	metrics=$(get /metrics --fail) || return 1
	if echo "$metrics" | grep -qx 'jsl_journal_current 1'; then return 0; fi
	say "this voter has not caught up with the journal; jsl-client health names the reason"
	return 1
}

# The node has its own address as a number, because a cache may still have the last one
# under its name.
write_config() {
	echo "cluster { name = \"$cluster\"  secret-file = \"$secrets/secret\" }"
	echo "$kind $id { address = \"$address:$port\"  http = \"$address:$http\"" \
		" token-file = \"$run/token\" }"
	for n in $(seq "$voters"); do
		[ "$kind $id" != "peer $n" ] || continue
		echo "peer $n { address = \"$prefix-$((n - 1)).$domain:$port\" }"
	done
	[ ! -f "$rest" ] || cat "$rest"
}

# sum FILE: a checksum; empty if the file is missing.
sum() {
	cksum <"$secrets/$1" || true
}

# A sleep that a signal ends.
nap() {
	sleep "$1" &
	wait $! || true
}

take_token() {
	token=$(sum token)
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

# tick: sleeps. Exits when the node has ended; reloads a changed secret or token.
tick() {
	nap "$every_s"
	kill -0 "$pid" 2>/dev/null || { wait "$pid" || code=$?; exit $code; }
	if [ "$(sum secret)" != "$secret" ]; then
		secret=$(sum secret)
		reload
	fi
	[ ! -s "$secrets/token" ] || [ "$(sum token)" = "$token" ] || renew_token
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
	secret=$(sum secret)
	"jsl-$kind" --config "$run/node.conf" --id "$id" --data-dir "$data" "$@" &
	pid=$!
	trap stop TERM INT
	[ -n "$stopping" ] || return 0
	# A node that has just started would miss the signal.
	nap 1
	stop
}

kind=${1:-}
case $kind in
probe) probe "${2:?}"; exit ;;
ready) ready; exit ;;
peer | gateway) shift ;;
*) say "usage: jsl-node.sh peer [OPTION...] | gateway [OPTION...] | probe PATH | ready"; exit 2 ;;
esac
trap 'exit 0' TERM INT
mkdir -p "$run"
cd "$run"
id=$(own_id)
if [ "$kind" = peer ] && [ "$id" -gt "$voters" ]; then
	say "this pod would be voter $id, but JSL_VOTERS is $voters: set replicas to $voters"
	exit 2
fi
start_node "$@"
while :; do tick; done
