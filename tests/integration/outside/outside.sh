# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# A cluster whose functions may connect to one server of the test, at localhost:$server_port.
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"

client() { "$JSL_BIN/jsl-client" -g "$url" "$@"; }

server_port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
cluster_init 1 "functions { network = {\"localhost:$server_port\"} }"

cluster_start() {
	peer_start 1
	gateway_start
	wait_for "the gateway" is_ready
}
