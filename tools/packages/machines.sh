#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# machines.sh TREE DEBS: follows doc/operations/cluster.md on three machines, which are copies of a Debian
# tree that has systemd. Ten applications with volumes get writes meanwhile. This script is also the
# outside world: the clients, the remote repository (S3Proxy), and the receiver of alerts.
# machines_page.sh has the commands that run on a machine.
set -Eeuo pipefail

here=$(cd "$(dirname "$0")" && pwd)
debs=${2:?usage: machines.sh TREE DEBS}
domain=jsl.test
APPLICATIONS=10

# The packages are downloaded first, because the machines have no other network.
if [ -z "${products:-}" ]; then
	products=$(PYTHONPATH=$here/../../tests/lib python3 -B "$here/../../tests/apps/maven.py" \
		"$here/../../tests/apps/products")
	tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-fresh.XXXXXX")
	trap 'rm -rf --one-file-system "$tmp"' EXIT
	tree=$tmp/tree
	# shellcheck source=boot.sh
	. "$here/boot.sh"
	prepare_for_pages "$1" "$debs"
	cp "$here/../../tests/integration/volumes/Ledger.java" "$tree/srv"
	products=$products unshare --net "$0" "$tree" "$debs"
	exit
fi

fresh=$1
# shellcheck source=network.sh
. "$here/network.sh"
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR
members=() # they are in DNS

page() { on "$1" /root/jsl/machines_page.sh "${@:2}"; }
client() { page "${members[0]}" client "$@"; }

# ---- the outside world

start_servers() {
	mkdir "$machines/s3"
	printf '%s\n' s3proxy.{endpoint=http://10.0.0.1:8333,authorization=aws-v2-or-v4} \
		s3proxy.{identity=jsl-key,credential=jsl-secret} \
		jclouds.{provider=filesystem,filesystem.basedir="$machines/s3"} >"$machines/s3.conf"
	java -jar "$products/target/s3proxy.jar" --properties "$machines/s3.conf" >"$machines/s3.log" 2>&1 &
	servers+=($!)
	python3 -u - >"$machines/alerts" 2>/dev/null <<'END' &
import http.server

class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(200)
        self.end_headers()

http.server.HTTPServer(("10.0.0.1", 9000), Receiver).serve_forever()
END
	servers+=($!)
	wait_for S3Proxy curl -s --noproxy '*' http://10.0.0.1:8333
}

# get N HOST PATH: sends a request to machine N.
get() {
	curl -fsS --noproxy '*' -m 90 --cacert "$machines/root.crt" --connect-to "::10.0.0.1$1:" "https://$2$3"
}

# set_dns N...: the domain leads to these machines.
set_dns() {
	local n
	members=("$@")
	flock "$machines/requests" sh -c "echo $* >$machines/dns"
	for n in "${!inits[@]}"; do
		printf "10.0.0.1%s $domain\n" "$@" >"$machines/$n/tree/etc/hosts"
		echo "127.0.0.1 localhost $HOSTNAME" >>"$machines/$n/tree/etc/hosts"
	done
}

# add_row ROW: as a load balancer would, it takes turns among the machines that pass the probe.
add_row() {
	local entries i n name=app$(($1 % APPLICATIONS))
	read -ra entries <"$machines/dns"
	for i in "${!entries[@]}"; do
		n=${entries[($1 + i) % ${#entries[@]}]}
		[ ${#entries[@]} = 1 ] || get "$n" $domain /ready 2>/dev/null || continue
		get "$n" "$name.fn.$domain" "/add?$1" && echo "$1" >>"$machines/$name.rows"
		return
	done
	return 1
}

write_rows() {
	local row
	for ((row = $1; row < $1 + 100000; row++)); do
		[ ! -e "$machines/stop" ] || return 0
		{ flock 9 && add_row $row; } 9>"$machines/requests" >/dev/null ||
			echo "row $row at $(date +%T)" >>"$machines/failures"
		sleep 0.2
	done
}

check_rows() {
	local rows
	for rows in "$machines"/app*.rows; do
		get "${members[0]}" "$(basename "$rows" .rows).fn.$domain" '/read?rows' | diff - "$rows"
	done
	echo "$(cat "$machines"/app*.rows | wc -l) acknowledged rows are there"
}

# under_load COMMAND: no request may fail meanwhile, and no acknowledged row may be lost.
under_load() {
	local writer
	rm -f "$machines/stop"
	write_rows $((SECONDS * 100000)) &
	writer=$!
	servers+=("$writer")
	run "$1"
	touch "$machines/stop"
	wait $writer
	unset 'servers[-1]'
	[ ! -e "$machines/failures" ] || fail "these requests have failed: $(cat "$machines/failures")"
	check_rows
}

# ---- machines

run() {
	echo "-- $* ($SECONDS s)"
	"$@"
}

add_fresh_machine() {
	mkdir "$machines/$1"
	cp -a "$fresh" "$machines/$1/tree"
	switch_on "$1"
	[ ${#members[@]} = 0 ] || set_dns "${members[@]}"
	page "$1" add_user
}

# admit N COMMAND: machine N gets the token, and joins by that command of machines_page.sh.
admit() {
	local token
	token=$(page "${members[0]}" invite)
	page "$1" "$2" "$token"
	set_dns "${members[@]}" "$1"
	page "$1" log_in
}

is_whole() {
	[ "$(client machines | grep -c 'active .*voter.*gateway')" = 3 ] && client health | grep -x ok
}

check_entries() {
	local n
	wait_for "three voters and three entries" is_whole
	for n in "${members[@]}"; do
		[ "$(get "$n" "app0.fn.$domain" /)" = v1 ]
	done
}

# ---- the steps

one_machine_has_ten_applications() {
	add_fresh_machine 1
	set_dns 1
	page 1 publish $APPLICATIONS
	cp "$machines/1/tree/etc/jsl/caddy-root.crt" "$machines/root.crt"
	add_fresh_machine 2
	add_fresh_machine 3
}

two_machines_join() {
	local before
	admit 2 join
	before=$(on 1 sha256sum /etc/jsl/jsl.conf && on 2 sha256sum /etc/jsl/jsl.conf)
	admit 3 join_with_kills
	[ "$(on 1 sha256sum /etc/jsl/jsl.conf && on 2 sha256sum /etc/jsl/jsl.conf)" = "$before" ]
	check_entries
}

has_new_token() { ! on "$1" grep -qF "$2" /etc/jsl/token; }

credentials_are_replaced() {
	local n old
	old=$(on 1 cat /etc/jsl/token)
	page 1 follow 'Remove a machine'
	for n in 2 3; do page $n follow 'Shared settings'; done
	for n in 1 2 3; do
		wait_for "the new token on machine $n" has_new_token $n "$old"
		wait_for "the end of the rotation" on $n sh -c '! systemctl -q is-active jsl-rotation'
		page $n log_in
	done
	check_entries
}

each_machine_is_drained_and_rebooted() {
	local n
	for n in 1 2 3; do
		page $((n % 3 + 1)) client machine $n drain
		flock "$machines/requests" true
		restart_machine $n
		wait_for "machine $n" get $n $domain /openapi.json
		! get $n $domain /ready 2>/dev/null || fail "the drained machine $n passes the probe"
		page $n client machine $n resume
		check_entries
	done
}

alerts_are_shared() {
	page 1 notify
	wait_for "the difference" page 2 has_problem settings_differ
	for n in 2 3; do page $n follow 'Shared settings'; done
	check_entries
}

count_alerts() { grep -c 'Problem: voter_down' "$machines/alerts" || true; }
has_more_alerts() { [ "$(count_alerts)" -gt "$1" ]; }

# is_lost_and_replaced N: the machine is the first one in DNS, and stays there at first.
is_lost_and_replaced() {
	local n before
	page "$1" take_snapshots
	before=$(count_alerts)
	cut_power "$1"
	members=("${members[@]:1}")
	for n in "${members[@]}"; do
		[ "$(get "$n" "page.fn.$domain" /)" = sesame ]
		get "$n" $domain / | grep -i '<html' >/dev/null
	done
	client functions | grep app0
	wait_for "the alert" has_more_alerts "$before"
	add_fresh_machine $(($1 + 3))
	[ "$(count_alerts)" = $((before + 1)) ] || fail "several alerts: $(cat "$machines/alerts")"
	page "${members[0]}" unlock
	client machine "$1" remove --lost --yes
	rm -rf --one-file-system "${machines:?}/$1"
	admit $(($1 + 3)) join
	check_entries
	check_rows
}

a_new_machine_restores_everything() {
	local n
	page "${members[0]}" take_snapshots
	for n in "${members[@]}"; do on "$n" systemctl start jsl-remote-backup; done
	cp "$machines/${members[0]}/tree/etc/jsl/snapshot-password" "$machines"
	for n in "${members[@]}"; do cut_power "$n"; done
	members=()
	add_fresh_machine 7
	set_dns 7
	install -m 644 "$machines/snapshot-password" "$machines/7/tree/home/ada"
	page 7 restore
	check_rows
	[ "$(get 7 "page.fn.$domain" /)" = sesame ]
}

start_servers
run one_machine_has_ten_applications
under_load two_machines_join
under_load credentials_are_replaced
under_load each_machine_is_drained_and_rebooted
run alerts_are_shared
for machine in 1 2 3; do run is_lost_and_replaced $machine; done
run a_new_machine_restores_everything
echo "machines: ok"
