#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
# A function reaches no port of its own cluster, even if the operator lists it (W12). The test has a
# network namespace of its own, so every port of localhost is one of its servers.
if [ "${1:-}" != --inside ]; then
	own=(unshare --net)
	[ "$(id -u)" = 0 ] || own+=(--map-current-user --keep-caps)
	if ! "${own[@]}" ip link set lo up 2>/dev/null; then
		echo "SKIPPED: network namespaces may not be made here"
		exit 77
	fi
	exec "${own[@]}" sh -c 'ip link set lo up && exec "$@"' sh \
		setpriv --inh-caps=-all --ambient-caps=-all "$0" --inside
fi
. "$(dirname "$0")/cluster.sh"

here=127.0.0.1 port_base=20000
# The cluster port and the HTTP port of the peer, of the gateway, and of a gateway that is missing in
# the peer's file. Then the HTTP port of --dev, which is another cluster.
node_ports=(20010 20013 20005 20008 20002 20009)
dev_port=20020
list=$(printf '"localhost:%s",' "${node_ports[@]}" "$dev_port")
list=${list%,}

cluster_init 1 "runner { slots = 1 compile-wall-ms = 120000 } functions { network = {$list} }"
peer_start 1
gateway_start
wait_for "readiness" is_ready
cluster_second_gateway
start other "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" \
	--log-dir "$dir/log"
start dev "$JSL_BIN/jsl-gateway" --dev --http "$here:$dev_port" --loopback \
	--network "localhost:$dev_port" --network localhost:20008 --network '*:20013'
url=http://$other wait_for "the other gateway" is_ready
url=http://$here:$dev_port wait_for "--dev" is_ready

cat >"$dir/Fetch.java" <<'JAVA'
import com.sun.net.httpserver.*;
import java.io.IOException;

public class Fetch implements HttpHandler {
    public void handle(HttpExchange x) throws IOException {
        int port = Integer.parseInt(x.getRequestURI().getQuery());
        byte[] body;
        try (var socket = new java.net.Socket("localhost", port)) {
            socket.getOutputStream().write("GET /readyz HTTP/1.0\r\n\r\n".getBytes());
            body = socket.getInputStream().readNBytes(4);
        } catch (java.net.SocketException e) {
            body = "reset".getBytes();
        }
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}
JAVA

# deploy DESTINATIONS: prints the status.
deploy() {
	jq -n --rawfile source "$dir/Fetch.java" "{source: \$source, network: [$1]}" |
		curl -s -m 300 -o "$dir/deploy.out" -w '%{http_code}' -X PUT \
			-H 'Content-Type: application/json' --data-binary @- "$url/functions/fetch"
}
fetch() { curl -s -m 300 "$url/fn/fetch/?$1"; }
has_logged() { curl -s -m 60 "$url/functions/fetch/logs" | grep -qF "$1"; }
is_refused() {
	same "a connection to port $1" reset "$(fetch "$1")"
	wait_for "the note about port $1" has_logged "localhost:$1 was refused: $2"
}
counted() { metric "$(peer_http 1)" "jsl_relay_connections_total{outcome=\"$1\"}"; }

echo "a cluster refuses the ports of its configured and joined nodes"
same "the PUT" 201 "$(deploy "$list")"
same "another server" HTTP "$(fetch "$dev_port")"
for port in "${node_ports[@]}"; do
	is_refused "$port" "it is a port of a node"
done
same "the counters" "1 ${#node_ports[@]}" "$(counted connected) $(counted refused)"

echo "--dev allows what its options say, except its own port"
url=http://$here:$dev_port
same "a PUT outside the list" 403 "$(deploy '"localhost:20009"')"
grep -qF -e --network "$dir/deploy.out" || fail "no remedy: $(cat "$dir/deploy.out")"
same "the PUT" 201 "$(deploy "\"localhost:$dev_port\", \"localhost:20008\", \"localhost:20013\"")"
grep -qF -e --service "$dir/deploy.out" || fail "no warning: $(cat "$dir/deploy.out")"
same "another server" HTTP "$(fetch 20008)"
is_refused "$dev_port" "it is a port of a node"
is_refused 20013 "the name has a loopback address"
java_program "$dir/Listen.java" Listen 'new java.net.ServerSocket(0).close();'
same "a job with loopback" ok "$(jq -n --rawfile source "$dir/Listen.java" '{$source, loopback: true}' |
	curl -s -m 300 -H 'Content-Type: application/json' -H 'Prefer: wait=120' --data-binary @- \
		"$url/jobs" | jq -r .status)"
node_kill dev TERM
