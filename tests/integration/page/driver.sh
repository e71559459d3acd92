# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Runs a script of this folder against PEERS peers (default 3) and two gateways. The second gateway
# requires a token. Sourced after tests/integration/cluster.sh.
# shellcheck disable=SC2154
folder=$(dirname "${BASH_SOURCE[0]}")
. "$folder/../../lib/npm.sh"

page_cluster() {
	local id peers=${PEERS:-3}
	cluster_init "$peers" 'runner { slots = 1 output-kb = 16384 wall-ms = 600000 cpu-ms = 600000 }'
	cluster_secret
	cluster_second_gateway
	token=$(printf '%032d' $$)
	(umask 077 && echo "$token" >"$dir/token")
	sed -i "/^gateway 101/s|}|token-file = \"$dir/token\" change-voters = yes }|" "$conf"
	sed -i "/^peer /s|}|token-file = \"$dir/token\" }|" "$conf" # for invitations
	sed -i '/^gateway /s|}$|functions-domain = "fn.localhost" }|' "$conf"
	for ((id = 1; id <= peers; id++)); do peer_start $id; done
	gateway_start
	start locked "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" \
		--log-dir "$dir/log"
	wait_for "readiness" is_ready
	wait_for "the second gateway" curl -s -m 5 -o /dev/null "http://$other/"
}

# drive SCRIPT ARGS...: the script kills and starts nodes by writing orders to descriptor 3.
drive() {
	local chromium order name
	chromium=$(command -v "${CHROMIUM:-chromium}") ||
		skip "Chromium is not installed (Debian: chromium; or set CHROMIUM)"
	npm_install "$folder/npm"
	cp "$folder"/*.mjs "$dir"
	page_cluster
	mkfifo "$dir/orders"
	CHROMIUM=$chromium OPEN_URL=$url LOCKED_URL=http://$other TOKEN=$token WAIT_S=$WAIT_S \
		node "$dir/$1" "${@:2}" 3>"$dir/orders" &
	pids["driver"]=$!
	while read -r order name; do
		case $order/$name in
		kill/*) node_kill "$name" 2>/dev/null ;;
		start/gateway) gateway_start ;;
		start/peer-*) peer_start "${name#peer-}" ;;
		esac
	done <"$dir/orders"
	wait "${pids["driver"]}" || fail "$1"
	unset 'pids[driver]'
}
