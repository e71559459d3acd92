#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# in_tree.sh STAGE: the parts of clean_tree.sh that run inside the tree. There, /root/jsl has debs/
# (the packages), old/ (their previous version) and tests/ (debian/tests).
set -eu
here=/root/jsl

fail() {
	echo "FAILED: $*"
	exit 1
}

# install DIRECTORY [APT-OPTION]
install() {
	apt-get -q -y -o Dpkg::Options::=--force-confold --no-install-recommends ${2:+"$2"} \
		install "$here/$1"/*.deb >"$here/log" 2>&1 || {
		cat "$here/log"
		fail "apt-get install of $1"
	}
	# On Debian 13 the units move from /lib to /usr/lib. dpkg does not know that these are one
	# directory, and warns for every package that moves.
	! grep -i 'warning\|error' "$here/log" |
		grep -v "unable to delete old directory '/lib/systemd" ||
		fail "apt-get install of $1 prints warnings"
}

# ours: prints the names of our packages that are installed.
ours() { dpkg-query -W -f '${Package}\n' 'jsl-*' 'libjsl*' 2>/dev/null || true; }

purge() {
	# shellcheck disable=SC2046
	apt-get -q -y purge $(ours) >"$here/log" 2>&1 || {
		cat "$here/log"
		fail "apt-get purge"
	}
	[ -z "$(ours)" ] || fail "still installed after the purge: $(ours)"
}

# list: prints all files, accounts and packages, without the files that apt and a running system
# write.
list() {
	find / -xdev \( -path $here -o -path /proc -o -path /sys -o -path /dev -o -path /run \
		-o -path /tmp -o -path /var/cache/apt -o -path /var/lib/apt \
		-o -path /var/lib/dpkg -o -path /var/log/apt -o -path /var/log/journal -o -path '/etc/*-' \
		-o -path /var/cache/ldconfig \) -prune -o -printf '%p %M %u %g\n'
	cat /etc/passwd /etc/shadow /etc/group /etc/gshadow
	dpkg-query -W -f '${Package} ${Status}\n'
}

# hello: runs a program that prints "hello", and returns the exit code of jsl-client.
hello() {
	printf 'public class Hello { public static void main(String[] a) { %s } }\n' \
		'System.out.println("hello");' >/tmp/Hello.java
	jsl-client run /tmp/Hello.java
}

# apparmor: the profile is installed only where AppArmor can read it. It is read here, not enforced.
apparmor() {
	if [ -e /etc/apparmor.d/abi/4.0 ]; then
		apparmor_parser -QK --kernel-features /etc/apparmor.d/abi/4.0 /etc/apparmor.d/jsl
		echo "AppArmor accepts the profile $(apparmor_parser -N /etc/apparmor.d/jsl)"
	else
		[ ! -e /etc/apparmor.d/jsl ] || fail "this AppArmor cannot read the profile"
	fi
}

as_jsl='setpriv --reuid=jsl --regid=jsl --clear-groups --no-new-privs'

# no_namespaces: without user namespaces the daemons start, and refuse to run programs.
no_namespaces() {
	! unshare --user true 2>/dev/null || fail "user namespaces are available, but must not be"
	rc=0
	$as_jsl jsl-peer --check --data-dir /tmp >/tmp/check || rc=$?
	[ $rc = 1 ] || fail "exit $rc of --check"
	grep '^MISSING *user namespaces' /tmp/check || fail "--check says: $(cat /tmp/check)"
	mkdir /tmp/data
	chown jsl: /tmp/data
	$as_jsl jsl-peer --config /etc/jsl/jsl.conf --id 1 --data-dir /tmp/data >/tmp/peer.out 2>&1 &
	peer=$!
	$as_jsl jsl-gateway --config /etc/jsl/jsl.conf --id 100 --data-dir /tmp/data >/dev/null &
	gateway=$!
	end=$(($(date +%s) + 60))
	until jsl-client status 2>/dev/null | grep '^leader 1'; do
		[ "$(date +%s)" -lt $end ] || fail "no leader: $(cat /tmp/peer.out)"
		sleep 0.2
	done
	rc=0
	hello >/tmp/out 2>&1 || rc=$?
	cat /tmp/out
	[ $rc = 125 ] || fail "exit $rc of jsl-client run"
	grep -q namespace /tmp/out || fail "the answer does not mention namespaces"
	kill $gateway $peer
	wait $gateway || fail "exit $? of the gateway"
	wait $peer || fail "exit $? of the peer"
}

# services: a new installation and its purge. systemd runs this stage and each of the following ones
# as a service, and powers off after it.
services() {
	install debs
	sh $here/tests/services
	for service in peer gateway; do
		systemd-analyze security --no-pager jsl-$service | tail -n 1
	done
	if [ -n "${JSL_ATTACK:-}" ]; then
		jsl-client attack
	fi
	purge
	! systemctl cat jsl-peer 2>/dev/null || fail "the purge left the unit jsl-peer"
	echo "services: ok"
}

upgrade() {
	install old
	sh $here/upgraded.sh before
	install debs
	sh $here/upgraded.sh after
	purge
	echo "upgrade: ok"
}

# on_full_disk COMMAND...: the command must fail, because the runner's helpers do not fit.
on_full_disk() {
	helpers=/usr/libexec/jsl
	cp -a $helpers/. /tmp/helpers
	mount -t tmpfs -o size=1m,mode=755 tmpfs $helpers
	cp -a /tmp/helpers/. $helpers
	cat /dev/zero >$helpers/filler 2>/dev/null || :
	! "$@" >"$here/log" 2>&1 || fail "$1 succeeded on a full disk"
	umount $helpers
	grep 'No space left on device' "$here/log" || fail "$1 says: $(cat "$here/log")"
}

# aborted: after a failed upgrade, the peer runs as soon as its packages have the same version.
aborted() {
	install old
	systemctl -q disable jsl-peer # a peer that was started by hand must also return
	on_full_disk dpkg -i $here/debs/libjsl-runner_*.deb
	hello || fail "the previous version's peer has not returned"

	on_full_disk dpkg -i $here/debs/jsl-peer_*.deb $here/debs/libjsl0_*.deb \
		$here/debs/libjsl-runner_*.deb
	[ "$(systemctl is-active jsl-peer)" = inactive ] || fail "a partly upgraded peer was started"
	grep 'jsl-peer stays stopped' "$here/log" || fail "dpkg does not say that the peer is stopped"

	install debs --fix-broken
	hello || fail "the upgraded peer has not returned"
	purge
	echo "aborted: ok"
}

case $1 in
aborted | apparmor | install | list | no_namespaces | purge | services | upgrade) "$@" ;;
*) fail "no stage $1" ;;
esac
