#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# upgraded.sh before|after: runs in the booted tree, before and after apt upgrades the packages.
#
# "before" uses the previous version as an operator and a programmer do. It sets a secret, a token
# and limits, runs Java programs, stores jobs, functions and keys, and compiles C programs. One job
# runs during the upgrade, and one waits behind it. A client keeps storing jobs meanwhile.
# "after" checks that all of these still work unchanged, that records and logs go on, and that the
# cluster stores more.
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

# same WHAT EXPECTED GOT
same() { [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"; }

version() { dpkg-query -W -f '${Version}' jsl-peer; }
epoch() { jsl-client status | sed -n 's/^leader .*, epoch //p'; }

configure() {
	for file in secret token; do
		head -c 32 /dev/urandom | od -An -tx1 | tr -d ' \n' >$file
	done
	install -o jsl -m 600 secret token /etc/jsl
	sed -i -e 's|# secret-file|secret-file|' \
		-e 's|^gateway 100 {|& token-file = "/etc/jsl/token"|' /etc/jsl/jsl.conf
	echo 'runner { slots = 1  disk-mb = 3  wall-ms = 600000 }' >>/etc/jsl/jsl.conf
	echo '# A note of the operator.' >>/etc/default/jsl-peer
	sha256sum /etc/jsl/* /etc/default/jsl-peer >configuration
}

# java_program NAME STATEMENTS: writes NAME.java.
java_program() {
	echo "class $1 { public static void main(String[] a) throws Exception { $2 } }" >"$1.java"
}

write_programs() {
	java_program Echo 'System.out.print(a[0] + " " + new String(System.in.readAllBytes()));'
	java_program Fails 'System.out.print("out"); System.err.print("err"); System.exit(3);'
	java_program Sleeps 'Thread.sleep(600_000);'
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

as_customer() { jsl-client --token-file customer.key "$@"; }

# ask PATH: prints the gateway's answer to an administrator.
ask() { curl -sSf -m 60 --oauth2-bearer "$(cat $JSL_TOKEN_FILE)" "http://127.0.0.1:8888$1"; }
status_of() { ask "/jobs/$(cat "$1.job")" | jq -r .status; }

# wait_until_running NAME
wait_until_running() {
	end=$(($(date +%s) + 60))
	until [ "$(status_of "$1")" = running ]; do
		[ "$(date +%s)" -lt $end ] || fail "the job '$1' is $(status_of "$1") after a minute"
		sleep 0.2
	done
}

store_keys() {
	jsl-client key customer --share 7 --waiting 1 --per-minute 500 --wall-ms 50000 >customer.key
	jsl-client key gone >gone.key
	jsl-client revoke gone
	chmod 600 customer.key gone.key
}

store_functions() {
	as_customer deploy echo Echo.java -- first
	as_customer deploy echo Echo.java -- second
	jsl-client deploy disk java/Disk.java
}

store_ended_jobs() {
	echo 'grüße' | as_customer submit --label greeting --function echo@1 >ok.job
	jsl-client submit Fails.java >failed.job
	jsl-client submit --delay 1d Fails.java >cancelled.job
	jsl-client cancel "$(cat cancelled.job)"
	check_ended_jobs
}

# The first job keeps the only slot. Its priority lets it start first after the upgrade, too.
store_unfinished_jobs() {
	jsl-client submit --priority 9 Sleeps.java >running.job
	wait_until_running running
	echo later | jsl-client submit --function echo >waiting.job
	jsl-client submit --delay 1d Fails.java >delayed.job
}

# contents: prints the keys, the functions and the ended jobs with their requests.
contents() {
	ask /keys | jq 'del(.keys[].usage)'
	for path in /functions /functions/echo@1 /functions/echo@2 /functions/disk; do
		ask $path
	done
	for name in ok failed cancelled; do
		ask "/jobs/$(cat $name.job)"
		ask "/jobs/$(cat $name.job)/request"
	done
}

# check_contents: each value of the previous version's answers is the same. New fields may appear.
check_contents() {
	contents >contents.now
	changes=$(jq -nr --slurpfile old contents.before --slurpfile new contents.now '
		$old | paths(type | IN("object", "array") | not) as $path
		| [getpath($path), ($new | getpath($path))]
		| select(.[0] != .[1]) | "\($path): \(.)"')
	[ -z "$changes" ] || fail "the store has changed: $changes"
}

check_ended_jobs() {
	same "the job that was ok" 'first grüße' "$(as_customer show "$(cat ok.job)")"
	rc=0
	jsl-client show "$(cat failed.job)" >out 2>err || rc=$?
	same "the job that failed" '3 out err' "$rc $(cat out) $(head -c 3 err)"
}

check_unfinished_jobs() {
	wait_until_running running
	same "the job behind the running one" waiting "$(status_of waiting)"
	same "the delayed job" waiting "$(status_of delayed)"
	jsl-client cancel "$(cat running.job)"
	same "the job that has waited" 'second later' "$(jsl-client show "$(cat waiting.job)")"
}

# refused REASON COMMAND...
refused() {
	reason=$1
	shift
	! "$@" >out 2>&1 || fail "'$*' succeeds"
	grep -q "$reason" out || fail "'$*' does not mention '$reason': $(cat out)"
}

check_keys() {
	refused 50000 as_customer submit --wall-ms 50001 Fails.java
	as_customer submit --delay 1d Fails.java >/dev/null
	refused quota as_customer submit --delay 1d Fails.java
	refused not_found as_customer show "$(cat failed.job)"
	refused no_key jsl-client --token-file gone.key jobs
}

check_functions() {
	same "the old version" 'first call' "$(echo call | as_customer call echo@1)"
	same "the newest version" 'second call' "$(echo call | as_customer call echo)"
	same "the administrator's function" '3 MB' "$(as_customer call disk)"
	same "the next version" echo@3 "$(as_customer deploy echo Echo.java -- third)"
}

# Requests can fail while the only machine upgrades, but each accepted job must stay.
load() {
	for _ in $(seq 3000); do
		[ ! -e stop ] || return 0
		./previous-client submit --delay 1d Fails.java >>accepted || echo >>unaccepted
		sleep 0.1
	done
}

# wait_for_load: waits for ten more accepted jobs.
wait_for_load() {
	count=$(($(wc -l <accepted) + 10))
	end=$(($(date +%s) + 60))
	while [ "$(wc -l <accepted)" -lt $count ]; do
		[ "$(date +%s)" -lt $end ] || fail "the load makes no progress"
		sleep 0.2
	done
}

check_load() {
	wait_for_load
	touch stop
	while systemctl -q is-active jsl-load; do sleep 0.2; done
	while read -r job; do
		same "the accepted job $job" waiting "$(ask "/jobs/$job" | jq -r .status)"
	done <accepted
	echo "all $(wc -l <accepted) accepted jobs are kept; $(wc -l <unaccepted) were not accepted"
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
	store_keys
	store_functions
	store_ended_jobs
	contents >contents.before
	store_unfinished_jobs
	version >previous.version
	epoch >cluster.epoch
	singleton_epoch >singleton.epoch
	cp $log log
	systemctl reset-failed jsl-peer jsl-gateway
	touch accepted unaccepted
	systemd-run -q --unit jsl-load sh "$0" load
	wait_for_load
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
	check_load
	check_unfinished_jobs
	check_contents
	check_ended_jobs
	check_functions
	check_keys
	run_programs
	grown cluster.epoch "$(epoch)"
	grown singleton.epoch "$(singleton_epoch)"
	job=$(jsl-client submit java/Disk.java) || fail "exit $? of jsl-client submit"
	systemctl restart jsl-peer jsl-gateway || fail "the services do not start again"
	same "a job of the new version" '3 MB' "$(jsl-client show "$job")"
	check_ended_jobs
	echo "upgraded from $(cat previous.version) to $(version)"
}

case ${1:-} in
before) before ;;
after) after ;;
load) load ;;
*) fail "usage: upgraded.sh before|after" ;;
esac
