#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner alone
# test-needs: ext4 tests/io/test_runner_cgroup tests/io/test_runner_instance_idle uml
# Control groups of version 2, also on a machine that has version 1. The test starts a kernel that
# runs as a process (user-mode-linux). This kernel can read the files of the machine, but not
# write them, so it gets a small disk for the images of sleeping instances. Without user-mode-linux
# the test is skipped. The build does not depend on it, because it exists for amd64 only.
WAIT_S=900

# ---- outside: start the kernel, with this file as its first process

outside() {
	if grep -q '^JSL_SANITIZE = .*-fsanitize' "${JSL_BUILD:?}/Makefile"; then
		echo "SKIPPED: sanitizers need more of a kernel"
		exit 77
	fi
	tmp=$(mktemp -d)
	trap 'rm -rf "$tmp"' EXIT
	# The file is sparse. Its size covers the reserve that images leave for the journal.
	/sbin/mkfs.ext4 -q "$tmp/disk" 2G || exit 1
	TMPDIR=$tmp timeout -k 5 $WAIT_S linux.uml rootfstype=hostfs rootflags=/ ro mem=2048M \
		"init=$(realpath "$0")" JSL_BUILD="$JSL_BUILD" con=null con0=fd:0,fd:1 quiet \
		umid="jsl-$$" uml_dir="$tmp" ubd0="$tmp/disk" root=/dev/root \
		</dev/null 2>&1 | tr -d "\r" >"$tmp/out"
	cat "$tmp/out"
	rc=0
	expect '^shared: .* is not delegated: other processes are in it'
	expect '^plain: .* is not delegated: its systemd unit lacks Delegate=yes'
	refuse '^plain: .*/plain.service/jsl-supervisor'
	expect '^alone: .* version 2, below /sys/fs/cgroup/alone'
	expect '^alone: ok +trial'
	# Debian 12 builds this kernel without kcmp, and then a handler must be frozen instead.
	expect '^alone: (ok +hibernation|absent +hibernation .* only frozen: .* kcmp$)'
	expect '^alone: /sys/fs/cgroup/alone/jsl-supervisor$'
	expect '^tests: 100%: Checks: [1-9][0-9]*, Failures: 0, Errors: 0'
	expect '^shares: 100%: Checks: 1,'
	refuse '^(tests|shares): SKIPPED'
	refuse '^left: .*jsl-box-'
	expect '^end$'
	exit $rc
}

expect() {
	grep -Eq "$1" "$tmp/out" || {
		echo "FAILED: no line of the output matches $1"
		rc=1
	}
}

refuse() {
	if grep -E "$1" "$tmp/out"; then
		echo "FAILED: a line of the output matches $1"
		rc=1
	fi
}

# ---- inside: the first process of the other kernel

# within GROUP COMMAND...: runs the command in a new control group, alone. A group that an earlier
# command divided takes no process, so it is removed first.
within() {
	[ ! -d "/sys/fs/cgroup/$1" ] || find "/sys/fs/cgroup/$1" -depth -type d -exec rmdir {} +
	mkdir "/sys/fs/cgroup/$1"
	(
		echo $BASHPID >"/sys/fs/cgroup/$1/cgroup.procs"
		shift
		exec "$@"
	)
}

# check GROUP NAME: runs jsl-peer --check in the group, and prints its lines with the name. The trial
# has a limit of 60 s, which this kernel can exceed while other programs run.
check() {
	for _ in 1 2 3; do
		within "$1" "$peer" --check --data-dir /run/disk >/run/check || true
		grep -q 'no result within\|did not finish in time' /run/check || break
	done
	sed "s/^/$2: /" /run/check
}

inside() {
	export PATH=/usr/sbin:/usr/bin:/sbin:/bin
	export JSL_AGENT_JAR=$JSL_BUILD/lib/runner/jsl-agent.jar JSL_BOX=$JSL_BUILD/lib/runner/jsl-box
	export LD_LIBRARY_PATH=$JSL_BUILD/lib/.libs
	peer=$JSL_BUILD/bin/.libs/jsl-peer
	mount -t proc proc /proc
	mount -t sysfs sysfs /sys
	mount -t tmpfs tmpfs /run # not on /tmp, which may have the build tree
	export TMPDIR=/run TEMP=/run
	mkdir /run/disk
	mknod /run/ubda b 98 0
	mount -t ext4 /run/ubda /run/disk
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	echo "+memory +pids +cpu" >/sys/fs/cgroup/cgroup.subtree_control
	within shared sh -c "$peer --check; true" | sed 's/^/shared: /'
	check plain.service plain
	find /sys/fs/cgroup/plain.service -mindepth 1 -type d | sed 's/^/plain: /'
	check alone alone
	find /sys/fs/cgroup/alone -mindepth 1 -type d | sed 's/^/alone: /'
	"$JSL_BUILD/tests/io/test_runner_cgroup" 2>&1 | sed 's/^/tests: /'
	CK_RUN_CASE=w8_owners_share_the_cpu_by_their_shares \
		"$JSL_BUILD/tests/io/test_runner_instance_idle" 2>&1 | sed "s/^/shares: /"
	find /sys/fs/cgroup -type d | sed 's/^/left: /'
	echo end
	halt -f -p 2>/dev/null
	echo o >/proc/sysrq-trigger # if halt is not installed; then this process, init, ends
}

if [ $$ = 1 ]; then inside; else outside; fi
