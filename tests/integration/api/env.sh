#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# env.sh [TEST...]: variables and destinations at three peers and two gateways (S28); see env.py.
. "$(dirname "$0")/../cluster.sh"

port=$((port_base + 99))
cluster_init 3 "runner { slots = 1 } functions { network = {\"localhost:$port\", \"*:443\"} }"
cluster_start_with_second_gateway 3

# Neither gateway needs a token.
OPEN=$http LOCKED=$other TOKEN=unused WAIT_S=$WAIT_S DIR=$dir PORT=$port NODES=${pids[*]} \
	python3 -B "$(dirname "$0")/env.py" "$@" || fail env.py
for name in gateway second; do node_kill $name TERM; done
peers_stop
