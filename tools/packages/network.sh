# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Several booted Debian trees on one bridge, for a script that has a network namespace of its own.
# Machine N has the tree $machines/N/tree and the address 10.0.0.1N, and the script has 10.0.0.1.
# The caller sets $here to this directory.
: "${here:?}"

machines=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-machines.XXXXXX")
inits=()    # the pid of each running machine's systemd
boots=()    # the job that waits for it
networks=() # a process that keeps each machine's network through reboots
servers=()  # further processes that end with the script

cleanup() {
	local rc=$? n
	for n in "${!inits[@]}"; do
		[ $rc = 0 ] || on "$n" journalctl --no-pager -n 30 -u 'jsl-*' || :
	done
	kill -KILL "${inits[@]}" "${networks[@]}" "${servers[@]}" || :
	wait 2>/dev/null
	rm -rf --one-file-system "$machines"
}
trap cleanup EXIT
trap 'exit 1' HUP INT TERM

fail() {
	echo "FAILED: $*"
	exit 1
}

# wait_for WHAT COMMAND...
wait_for() {
	local end=$((SECONDS + 120))
	until "${@:2}" >"$machines/last" 2>&1; do
		[ $SECONDS -lt $end ] || fail "timeout while waiting for $1: $(cat "$machines/last")"
		sleep 0.5
	done
}

# on N COMMAND...: runs the command on machine N.
on() {
	nsenter -t "${inits[$1]}" --mount --pid --net --ipc --uts env -i HOME=/root LC_ALL=C.UTF-8 \
		PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "${@:2}"
}

has_own_network() { [ ! "/proc/$1/ns/net" -ef /proc/$$/ns/net ]; }

connect() {
	unshare --net sleep infinity &
	networks[$1]=$!
	wait_for "the network of machine $1" has_own_network $!
	ip link add "machine$1" master switch type veth peer name eth0 netns $!
	nsenter -t $! --net ip address add "10.0.0.1$1/24" dev eth0
	nsenter -t $! --net ip link set eth0 up
}

# has_booted N: also notes the machine in inits.
has_booted() {
	local pid
	for pid in $(pgrep -x systemd); do
		[ ! "/proc/$pid/root" -ef "$machines/$1/tree" ] || inits[$1]=$pid
	done
	[ -n "${inits[$1]:-}" ] && on "$1" systemctl is-active multi-user.target
}

switch_on() {
	local tmp=$machines/$1 tree=$machines/$1/tree
	# shellcheck source=boot.sh
	. "$here/boot.sh"
	[ -n "${networks[$1]:-}" ] || connect "$1"
	ip link set "machine$1" up
	JSL_TREE_NETWORK=${networks[$1]} JSL_TREE_SECONDS=3600 boot /bin/sleep infinity &
	boots[$1]=$!
	wait_for "machine $1" has_booted "$1"
}

await_stop() {
	wait "${boots[$1]}"
	unset "inits[$1]"
}

restart_machine() {
	on "$1" systemctl --no-block poweroff
	await_stop "$1"
	switch_on "$1"
}

# The link goes first, so that the others see no reset connections.
cut_power() {
	ip link set "machine$1" down
	kill -KILL "${inits[$1]}"
	await_stop "$1"
}

ip link set lo up
ip link add switch up type bridge
ip address add 10.0.0.1/24 dev switch
