#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Messages of the daemons to a service manager (Type=notify): READY=1 once they serve and not
# before, and STOPPING=1 when they are asked to stop. The socket has a path or an abstract name.
. "$(dirname "$0")/cluster.sh"
: "${JSL_BUILD:?set by make check}"

told() { grep -qx "$1" "$dir/$2.out"; }

# ear NAME ADDRESS: listens at this socket, and writes the messages to NAME.out.
ear() {
	start "$1" "$JSL_BUILD/tests/integration/notify_socket" "$2"
	wait_for "$1 to listen" told listening "$1"
}

# heard NAME: prints all messages on one line.
heard() { tr '\n' ' ' <"$dir/$1.out"; }

cluster_init 1
ear peer-ear "@jsl-test-$$"
ear gateway-ear "$dir/notify"
NOTIFY_SOCKET=@jsl-test-$$ peer_start 1
NOTIFY_SOCKET=$dir/notify gateway_start
wait_for "the peer to be ready" told READY=1 peer-ear
curl -sf -m 5 "$(peer_http 1)/healthz" >/dev/null || fail "a ready peer does not answer"
wait_for "the gateway to be ready" told READY=1 gateway-ear
curl -sf -m 5 "$url/healthz" >/dev/null || fail "a ready gateway does not answer"

node_kill gateway TERM
node_kill peer-1 TERM
for ear in peer-ear gateway-ear; do wait_for "$ear to hear of the end" told STOPPING=1 $ear; done
same "messages of the peer" "listening READY=1 STOPPING=1 " "$(heard peer-ear)"
same "messages of the gateway" \
	"listening FDSTOREREMOVE=1 FDNAME=http FDSTORE=1 FDNAME=http READY=1 STOPPING=1 " \
	"$(heard gateway-ear)"

# A peer that cannot start never sends READY=1. A peer starts even if nobody listens at the socket.
echo 'colour = "red"' >"$dir/bad.conf"
NOTIFY_SOCKET=@jsl-test-$$ "$JSL_BIN/jsl-peer" --config "$dir/bad.conf" --id 1 \
	--data-dir "$dir/data" 2>/dev/null && fail "a peer started with a bad configuration"
same "messages after a peer that cannot start" "listening READY=1 STOPPING=1 " "$(heard peer-ear)"
NOTIFY_SOCKET=@jsl-nobody-$$ peer_start 1
serves() { curl -sf -m 5 "$(peer_http 1)/healthz" >/dev/null; }
wait_for "a peer that nobody listens to" serves
