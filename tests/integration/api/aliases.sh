#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# aliases.sh [TEST...]: calls of aliases at three peers and two gateways, also while the aliases move
# (S29); see aliases.py.
. "$(dirname "$0")/../cluster.sh"

cluster_init 3 'runner { slots = 1 }'
cluster_start_with_second_gateway 3

# Neither gateway needs a token.
OPEN=$http LOCKED=$other TOKEN=unused WAIT_S=$WAIT_S python3 -B "$(dirname "$0")/aliases.py" "$@" ||
	fail aliases.py
for name in gateway second; do node_kill $name TERM; done
peers_stop
