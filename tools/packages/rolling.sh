#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# rolling.sh TREE: upgrades a cluster with apt, one machine at a time and under load. TREE is the
# Debian tree that clean_tree.sh prepares. Four copies of it boot on a private network, and install
# the packages of the previous version.
#
# Machines 1 to 3 each run a voter and a gateway. Machine 4 is their client (rolling_client.sh), and
# keeps the previous version until the cluster is upgraded. It is then upgraded with its default
# configuration, uses its saved login and project, and restores the backup that the previous version
# made.
set -eu

original=${1:?usage: rolling.sh TREE}
[ "${JSL_PRIVATE_NETWORK:-}" = yes ] || JSL_PRIVATE_NETWORK=yes exec unshare --net "$0" "$@"

here=$(cd "$(dirname "$0")" && pwd)
VOTERS='1 2 3'
CLIENT=4
# shellcheck source=network.sh
. "$here/network.sh"

client() { on $CLIENT /root/jsl/rolling_client.sh "$@"; }

# start N: boots the machine, and installs the previous version.
start() {
	switch_on "$1"
	on "$1" /root/jsl/in_tree.sh install old
}

configuration() {
	local n token='token-file = "/etc/jsl/token"'
	echo 'cluster { name = "rolling"  secret-file = "/etc/jsl/secret" }'
	for n in $VOTERS; do
		echo "peer $n { address = \"10.0.0.1$n:8010\"  $token }"
		echo "gateway 10$n { address = \"10.0.0.1$n:8100\"  http = \"10.0.0.1$n:8888\"  $token }"
	done
}

# join_cluster N: replaces the cluster that the installation has started on machine N.
join_cluster() {
	local etc=$machines/$1/tree/etc
	on "$1" systemctl stop jsl-peer jsl-gateway
	on "$1" find /var/lib/jsl -mindepth 1 -delete
	on "$1" install -o jsl -m 600 /root/jsl/secret /root/jsl/token /etc/jsl
	configuration >"$etc/jsl/jsl.conf"
	echo "JSL_PEER_ARGS=\"--id $1\"" >"$etc/default/jsl-peer"
	echo "JSL_GATEWAY_ARGS=\"--id 10$1\"" >"$etc/default/jsl-gateway"
	on "$1" systemctl start jsl-peer jsl-gateway
}

# slow_down_dpkg N: pauses between unpacking and configuring, as when apt also upgrades other packages.
slow_down_dpkg() {
	# shellcheck disable=SC2016
	echo 'post-invoke=if [ $DPKG_HOOK_ACTION = unpack ]; then sleep 5; fi' \
		>"$machines/$1/tree/etc/dpkg/dpkg.cfg.d/slow"
}

# upgrade N: apt must restart both services, and must not change the configuration.
upgrade() {
	local settings=(sha256sum /etc/jsl/jsl.conf /etc/default/jsl-{peer,gateway}) before service pid
	before=$(on "$1" "${settings[@]}")
	on "$1" /root/jsl/in_tree.sh install debs
	[ "$(on "$1" "${settings[@]}")" = "$before" ] || fail "the configuration of machine $1 changed"
	for service in jsl-peer jsl-gateway; do
		pid=$(on "$1" systemctl show -P MainPID $service)
		on "$1" cmp "/proc/$pid/exe" /usr/bin/$service || fail "machine $1 runs the old $service"
	done
	echo "machine $1 runs $(on "$1" jsl-peer --version)"
}

# upgrade_under_load N OTHER: the load goes to the gateway of machine OTHER, as behind a load
# balancer from which the operator has removed machine N.
upgrade_under_load() {
	client use "10.0.0.1$2"
	client wait_for_load
	slow_down_dpkg "$1"
	upgrade "$1"
	wait_for "a healthy cluster" client is_healthy
	client wait_for_load
}

restore_backup() {
	on $CLIENT systemctl stop jsl-peer
	on $CLIENT sh -c 'rm -r /var/lib/jsl/peer-*'
	on $CLIENT jsl-peer --restore /root/jsl/client/previous.backup --config /etc/jsl/jsl.conf \
		--id 1 --data-dir /var/lib/jsl
	on $CLIENT install -o jsl -m 600 /root/jsl/token /etc/jsl
	on $CLIENT sed -i 's|^gateway 100 {|& token-file = "/etc/jsl/token"|' /etc/jsl/jsl.conf
	on $CLIENT systemctl restart jsl-peer jsl-gateway
}

for file in secret token; do
	head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >"$machines/$file"
done
for n in $VOTERS $CLIENT; do
	mkdir "$machines/$n"
	cp -a "$original" "$machines/$n/tree"
	install -m 600 "$machines"/{secret,token} "$machines/$n/tree/root/jsl"
done
cp "$here/rolling_client.sh" "$machines/$CLIENT/tree/root/jsl"
sync -f "$machines" # otherwise the copies delay the voters' writes
for n in $VOTERS $CLIENT; do start "$n"; done
for n in $VOTERS; do join_cluster "$n"; done
client use 10.0.0.11
wait_for "a healthy cluster" client is_healthy
client fill

on $CLIENT systemd-run -q --unit jsl-load /root/jsl/rolling_client.sh load
on 2 systemctl -q disable jsl-peer # a peer that was started by hand must also return
upgrade_under_load 1 2
upgrade_under_load 2 1
upgrade_under_load 3 1
client finish_load
client check_diary
client check_contents
client check_changes

upgrade $CLIENT
client check_project
restore_backup
client use 127.0.0.1
wait_for "the restored cluster" client is_healthy
client check_contents
client check_changes
echo "rolling: ok"
