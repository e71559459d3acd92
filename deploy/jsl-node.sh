#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Runs one node of a cluster in a container with its own DNS name and address, such as a
# pod of Kubernetes (kubernetes/jsl.yaml). The script looks up the names of the voters and
# writes their addresses into the configuration. When a
# voter gets another address, the script restarts the node, cleanly and one node after the
# other. The node reloads a changed secret or token without a restart.
#
#	jsl-node.sh peer | gateway
#	jsl-node.sh probe PATH		exits with 0 if this node answers PATH with 200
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
# JSL_EVERY_S	seconds between two lookups of the names
# JSL_FIRST_TRIES	lookups at the start before the node starts without some voters
# JSL_TURN_S	seconds between the restarts of voter N and voter N + 1: more than drain-ms
#		and the time that names are cached, because each counts from its own lookup
# JSL_READY_TRIES	checks that this node is ready before it restarts in any case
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
first_tries=${JSL_FIRST_TRIES:-12}
turn_s=${JSL_TURN_S:-45}
ready_tries=${JSL_READY_TRIES:-12}
# An address without a host (RFC 5737), for a voter whose name is not known yet.
nowhere=192.0.2.1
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

# code_of PATH: the HTTP status for PATH, asked for with the first token of the node.
code_of() {
	printf 'Authorization: Bearer %s\n' "$(sed -n '/^[^#]/ { p; q; }' "$run/token")" |
		curl -sS -o /dev/null -w '%{http_code}' --max-time 5 -H @- "http://$address:$http$1"
}

# probe PATH
probe() {
	answer=$(code_of "$1") || true
	[ "$answer" = 200 ] || { say "$1 was answered with $answer instead of 200"; return 1; }
}

resolve() {
	getent ahostsv4 "$1" | awk 'NR == 1 { print $1 }'
}

# write_addresses: writes a line "N ADDRESS" for each voter to addresses.new. A voter whose
# name is not found keeps its last address.
write_addresses() {
	n=1
	while [ $n -le "$voters" ]; do
		at=
		if [ "$kind" = peer ] && [ $n = "$id" ]; then at=$address; fi
		[ -n "$at" ] || at=$(resolve "$prefix-$((n - 1)).$domain" || true)
		[ -n "$at" ] || at=$(sed -n "s/^$n //p" addresses 2>/dev/null || true)
		echo "$n ${at:-$nowhere}"
		n=$((n + 1))
	done >addresses.new
}

# look_up: write_addresses in the background, so that a signal is handled at once.
look_up() {
	write_addresses &
	wait $! || true
}

is_complete() {
	! grep -q " $nowhere\$" addresses.new
}

# node KIND ID ADDRESS: prints the section of a node.
node() {
	echo "$1 $2 { address = \"$3:$port\"  http = \"$3:$http\"  token-file = \"$run/token\" }"
}

write_config() {
	{
		echo "cluster { name = \"$cluster\"  secret-file = \"$secrets/secret\" }"
		while read -r n at; do
			if [ "$at" = $nowhere ]; then at=192.0.2.$n; fi
			node peer "$n" "$at"
		done <addresses
		if [ "$kind" = gateway ]; then node gateway "$id" "$address"; fi
		[ ! -f "$rest" ] || cat "$rest"
	} >node.conf
}

# sum FILE: a checksum; empty if the file is missing.
sum() {
	cksum <"$secrets/$1" || true
}

seconds() {
	cut -d . -f 1 /proc/uptime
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
	kill -0 "$pid" 2>/dev/null || { code=0; wait "$pid" || code=$?; exit $code; }
	if [ "$(sum secret)" != "$secret" ]; then
		secret=$(sum secret)
		reload
	fi
	[ ! -s "$secrets/token" ] || [ "$(sum token)" = "$token" ] || renew_token
}

# All nodes see a changed address, and must not restart at once. So each waits for its turn,
# and then until it is ready, which shows that the nodes before it are back. Gateways
# restart during the turns of the first two voters, spread over 16 moments.
wait_for_turn() {
	turn=$((id * turn_s))
	[ "$kind" = peer ] ||
		turn=$(($(echo "$id" | cksum | cut -d ' ' -f 1) % 16 * turn_s / 8))
	say "the address of a voter has changed: restarting in $turn s"
	end=$(($(seconds) + turn))
	while [ "$(seconds)" -lt $end ]; do tick; done
	tries=1
	until probe /readyz 2>/dev/null || [ $tries -ge "$ready_tries" ]; do
		tick
		tries=$((tries + 1))
	done
}

start_node() {
	mv addresses.new addresses
	take_token
	write_config
	secret=$(sum secret)
	"jsl-$kind" --config "$run/node.conf" --id "$id" --data-dir "$data" &
	pid=$!
}

# end_node: stops the node cleanly and sets code. A signal interrupts wait, hence the loop.
end_node() {
	kill -TERM "$pid" 2>/dev/null || true
	while :; do
		code=0
		wait "$pid" || code=$?
		kill -0 "$pid" 2>/dev/null || break
	done
	pid=''
}

stop() {
	trap '' TERM INT
	[ -z "$pid" ] || end_node
	exit $code
}

# renew: restarts the node with the current addresses. A signal during this time is only
# noted, because a second TERM would stop the node at once and with an error.
renew() {
	trap 'stopping=yes; say "got a signal: the node will not start again"' TERM INT
	[ -z "$pid" ] || end_node
	[ -n "$stopping" ] || start_node
	trap stop TERM INT
	[ -n "$stopping" ] || return 0
	# A node that has just started would miss the signal.
	nap 1
	stop
}

# is_current: true if the node has the current addresses of all voters.
is_current() {
	look_up
	cmp -s addresses addresses.new
}

kind=${1:-}
case $kind in
probe) probe "${2:?}"; exit ;;
peer | gateway) ;;
*) say "usage: jsl-node.sh peer | gateway | probe PATH"; exit 2 ;;
esac
trap stop TERM INT
mkdir -p "$run"
cd "$run"
id=$(own_id)

tries=1
look_up
until is_complete || [ $tries -ge "$first_tries" ]; do
	say "waiting for the names of all voters"
	nap "$every_s"
	tries=$((tries + 1))
	look_up
done
renew
while :; do
	tick
	is_current && continue
	wait_for_turn
	is_current && continue
	say "restarting the node"
	renew
done
