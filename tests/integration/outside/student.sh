#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# A student's key tries to get at the hidden parts of private tasks (S32); see student.py.
# JSL_PREVIOUS may name an existing build of version 0.2.

if [ ! -f /usr/share/java/junit-jupiter-engine.jar ]; then
	echo "SKIP: junit5 is not installed"
	exit 77
fi
JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.2.0)} || exit
. "$(dirname "$0")/../cluster.sh"

cluster_init 1 'runner { slots = 2 }'
cluster_second_gateway
cluster_token
peer_start 1
gateway_start
start old "$JSL_PREVIOUS/bin/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data"
wait_for "the gateway" is_ready
url=http://$other wait_for "the old gateway" is_ready
python3 -B "$(dirname "$0")/student.py" "$http" "$other" "$dir" || fail "student.py"
