#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# startup.sh [ROUNDS]: measures how soon the web console is usable, beside the console of version 0.2.
# JSL_PREVIOUS may name an existing build of 0.2.
JSL_PREVIOUS=${JSL_PREVIOUS:-$("${JSL_SRC:?}/tools/release/previous.sh" 0.2.0)} || exit
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

# The peer is never started, because a console does not wait for the cluster.
old_http=$here:$((port_base + 98))
cat >"$dir/old.conf" <<EOF
cluster { name = "old" }
peer 1 { address = "$here:$((port_base + 90))" }
gateway 100 { address = "$here:$((port_base + 95))" http = "$old_http" }
EOF
start old "$JSL_PREVIOUS/bin/jsl-gateway" --config "$dir/old.conf" --id 100 \
	--data-dir "$dir/old-data" --log-dir "$dir/old-log"
wait_for "the gateway of 0.2" curl -s -m 5 -o /dev/null "http://$old_http/"

drive startup.mjs "http://$old_http" "$@"
