#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# upgraded.sh before|after: runs in the booted tree, before and after apt upgrades the packages.
#
# "before" uses the previous version as an operator and a programmer do. It sets a secret, a token
# and a limit, runs Java programs, stores a job, a function and a key, and compiles C programs.
# "after" checks that all of these still work unchanged, that records and logs go on, and that the
# cluster can store another job.
set -eu
mkdir -p /root/jsl/upgraded
cd /root/jsl/upgraded
log=/var/log/jsl/peer-1.summary.log
export JSL_TOKEN_FILE=/etc/jsl/token

fail() {
	echo "FAILED: $*"
	systemctl status --no-pager -l jsl-peer jsl-gateway || :
	exit 1
}

version() { dpkg-query -W -f '${Version}' jsl-peer; }
epoch() { jsl-client status | sed -n 's/^leader .*, epoch //p'; }

configure() {
	for file in secret token; do
		head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >$file
	done
	install -o jsl -m 600 secret token /etc/jsl
	sed -i -e 's|# secret-file|secret-file|' \
		-e 's|^gateway 100 {|& token-file = "/etc/jsl/token"|' /etc/jsl/jsl.conf
	echo 'runner { slots = 1  disk-mb = 3 }' >>/etc/jsl/jsl.conf
	echo '# A note of the operator.' >>/etc/default/jsl-peer
	sha256sum /etc/jsl/* /etc/default/jsl-peer >configuration
}

write_programs() {
	mkdir java
	cat >java/Disk.java <<'END'
public class Disk {
	public static void main(String[] args) {
		System.out.println((new java.io.File(".").getTotalSpace() >> 20) + " MB");
	}
}
END
	examples=/usr/share/doc/libjsl-dev/examples
	for source in ../compiled.c $examples/java_dir.c $examples/singleton.c; do
		# shellcheck disable=SC2046
		cc -o "$(basename "$source" .c)" "$source" $(pkg-config --cflags --libs libjsl libevent_core)
	done
	cp /usr/bin/jsl-client previous-client
}

# singleton_epoch: runs the example on its record until it leads, and prints its epoch. Then
# SIGPIPE ends the example; under systemd that signal is ignored by default.
singleton_epoch() {
	timeout 60 env --default-signal=PIPE stdbuf -oL \
		./singleton 1 "$PWD/singleton.data" 127.0.0.1:7001 |
		sed -n '/acts, token/ { s/.*token \([0-9]*\).*/\1/p; q; }'
}

run_programs() {
	for client in ./previous-client jsl-client; do
		out=$($client run java/Disk.java) || fail "exit $? of $client run"
		[ "$out" = '3 MB' ] || fail "disk-mb is 3, and the program printed '$out'"
	done
	! env -u JSL_TOKEN_FILE jsl-client run java/Disk.java 2>/dev/null || fail "no token is needed"
	timeout 120 ./java_dir java || fail "exit $? of java_dir"
	timeout 60 ./compiled 7010 "$PWD/compiled.data" || fail "exit $? of compiled"
}

store() {
	jsl-client submit java/Disk.java >job || fail "exit $? of jsl-client submit"
	jsl-client deploy disk java/Disk.java || fail "exit $? of jsl-client deploy"
	(umask 077 && jsl-client key customer >customer.key) || fail "exit $? of jsl-client key"
}

still_stored() {
	[ "$(jsl-client show "$(cat job)")" = '3 MB' ] || fail "the stored job $(cat job) is lost"
	[ "$(jsl-client --token-file customer.key call disk)" = '3 MB' ] ||
		fail "the key or the function is lost"
}

# grown FILE NOW: the epoch is higher than the one in the file.
grown() {
	[ "$2" -gt "$(cat "$1")" ] || fail "$1 went from '$(cat "$1")' to '$2'"
	echo "$1: $(cat "$1"), then $2"
}

before() {
	configure
	systemctl restart jsl-peer jsl-gateway || fail "the previous version does not start"
	write_programs
	run_programs
	store
	version >previous.version
	epoch >cluster.epoch
	singleton_epoch >singleton.epoch
	cp $log log
	systemctl reset-failed jsl-peer jsl-gateway
}

after() {
	dpkg --compare-versions "$(cat previous.version)" lt "$(version)" || fail "the version is still $(version)"
	for service in jsl-peer jsl-gateway; do
		cmp "/proc/$(systemctl show -P MainPID $service)/exe" /usr/bin/$service ||
			fail "$service does not run the new program"
		systemctl -q is-enabled $service || fail "$service is no longer enabled"
	done
	sha256sum --quiet -c configuration || fail "the configuration has changed"
	cmp -n "$(wc -c <log)" log $log || fail "the log has lost lines"
	run_programs
	still_stored
	grown cluster.epoch "$(epoch)"
	grown singleton.epoch "$(singleton_epoch)"
	job=$(jsl-client submit java/Disk.java) || fail "exit $? of jsl-client submit"
	systemctl restart jsl-peer jsl-gateway || fail "the services do not start again"
	[ "$(jsl-client show "$job")" = '3 MB' ] || fail "the stored job $job is lost"
	echo "upgraded from $(cat previous.version) to $(version)"
}

case ${1:-} in
before) before ;;
after) after ;;
*) fail "usage: upgraded.sh before|after" ;;
esac
