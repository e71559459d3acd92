#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The configuration gives nodes by the name of this host, and one of them listens at all addresses.
# They form a cluster and run a program.
. "$(dirname "$0")/cluster.sh"

name=$(uname -n)
ip=$(getent ahostsv4 "$name" | sed 's/ .*//;q')
if [ -z "$ip" ]; then
	echo "SKIPPED: this host has no address by its name, $name"
	exit 77
fi

cluster_init 2
cluster_secret
# No other test uses these ports, at any address.
sed -i "s|^\(peer 1 .*\)address = [^ ]*|\1address = \"$name:$((port_base + 71))\" listen = \"0.0.0.0:$((port_base + 71))\"|
	s|^\(peer 2 .*\)address = [^ ]*|\1address = \"$name:$((port_base + 75))\"|" "$conf"
peer_start 1
peer_start 2
gateway_start
wait_for "a leader" has_leader
wait_for "readiness" is_ready
for i in 1 2; do wait_for "peer $i to be listed" lists $i; done
grep -q "$(printf ' 00000000:%04X ' $((port_base + 71)))" /proc/net/udp ||
	fail "peer 1 does not listen at all addresses"
java_program "$dir/A.java" A 'System.out.print("by name");'
same "status" 200 "$(post "$dir/A.java" "$dir/a")"
same "output" "by name" "$(cat "$dir/a")"
