#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# rolling_client.sh STEP: the steps of rolling.sh that run on the client's machine. They use the
# installed jsl-client, and keep their state in /root/jsl/client.
set -euo pipefail
mkdir -p /root/jsl/client
cd /root/jsl/client
umask 077
LEDGERS='1 2 3'
export JSL_TOKEN_FILE=/root/jsl/token PASSWORD='pässword of the function'

fail() {
	echo "FAILED: $*"
	exit 1
}

# same WHAT EXPECTED GOT
same() { [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"; }

# use ADDRESS: selects the gateway, also for the running load.
use() {
	echo "http://$1:8888" >gateway.new
	mv gateway.new gateway
}

jsl() { timeout 120 jsl-client -g "$(cat gateway)" "$@"; }

# The condition of wait_until_healthy in doc/operations/written-list.md.
is_healthy() {
	local report
	report=$(jsl health 2>&1) || :
	! grep -Ev '^(ok|degraded|timing_stretched|warning)\b' <<<"$report"
}

# java_program NAME EXPRESSION: writes a program that prints the expression for its input n.
java_program() {
	echo "class $1 { public static void main(String[] args) {
		int n = new java.util.Scanner(System.in).nextInt();
		System.out.println($2); } }" >"$1.java"
}

# The handler responds with its secret, and with the hash of a large file in its jar.
build_handler() {
	cat >Vault.java <<'END'
import com.sun.net.httpserver.*;

public class Vault implements HttpHandler {
	private final String hash;

	public Vault() throws Exception {
		byte[] data = Vault.class.getResourceAsStream("/data").readAllBytes();
		var digest = java.security.MessageDigest.getInstance("SHA-256");
		hash = java.util.HexFormat.of().formatHex(digest.digest(data));
	}

	public void handle(HttpExchange exchange) throws java.io.IOException {
		byte[] body = (System.getenv("PASSWORD") + " " + hash).getBytes("UTF-8");
		exchange.sendResponseHeaders(200, body.length);
		exchange.getResponseBody().write(body);
		exchange.close();
	}
}
END
	head -c 5000000 /dev/urandom >data
	sha256sum data | cut -d ' ' -f 1 >data.hash
	javac Vault.java
	jar cf vault.jar Vault.class data
}

# hand_in STUDENT SOURCE: submits a solution, and waits until it is graded.
hand_in() {
	local job
	job=$(jsl --token-file "$1.key" submit --function squares "$2")
	jsl show "$job" >/dev/null 2>&1 || [ $? = 1 ]
}

marks() { jsl results squares --json | jq -r '"\(.key) \(.attempts) \(.ok)"' | paste -sd ,; }

# in_project COMMAND...: runs the client with nothing but the saved login and jsl.json.
in_project() { (cd project && env -u JSL_TOKEN_FILE timeout 120 jsl-client "$@"); }

create_project() {
	mkdir project
	cat >project/Greeter.java <<'END'
public class Greeter implements com.sun.net.httpserver.HttpHandler {
	public void handle(com.sun.net.httpserver.HttpExchange exchange) throws java.io.IOException {
		System.out.println("logged " + new String(exchange.getRequestBody().readAllBytes()));
		exchange.sendResponseHeaders(204, -1);
	}
}
END
	in_project login cluster "$(cat gateway)" <"$JSL_TOKEN_FILE"
	in_project init greeter --concurrency 5
	in_project deploy
	echo 'before the upgrade' | in_project call greeter
}

check_project() {
	[[ $(in_project logs greeter) = *'logged before the upgrade'* ]] || fail "the log is lost"
	echo '// changed' >>project/Greeter.java
	in_project deploy
	same "the version and a setting of jsl.json" '2 5' "$(curl -sS -m 60 \
		--oauth2-bearer "$(cat "$JSL_TOKEN_FILE")" "$(cat gateway)/functions/greeter" |
		jq -r '"\(.version) \(.concurrency)"')"
	echo "$(jsl-client --version) uses the login, the project and the log"
}

# The function has a volume and a password. Each call appends its input, and returns the text.
create_diary() {
	cat >Diary.java <<'END'
import java.nio.file.*;

public class Diary implements com.sun.net.httpserver.HttpHandler {
	public void handle(com.sun.net.httpserver.HttpExchange exchange) throws java.io.IOException {
		Path file = Files.write(Path.of("/data/text"), exchange.getRequestBody().readAllBytes(),
			StandardOpenOption.CREATE, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
		exchange.sendResponseHeaders(200, 0);
		Files.copy(file, exchange.getResponseBody());
		exchange.close();
	}
}
END
	jsl deploy diary Diary.java --volume /data --volume-mb 8 --access public
	echo "$PASSWORD" | jsl password diary
	same "the new diary" old "$(write_diary old)"
	jsl volume diary export diary.tar
}

write_diary() { curl -sS -m 60 -u "visitor:$PASSWORD" -d "$1" "$(cat gateway)/fn/diary/" 2>&1; }

check_diary() {
	same "the diary" old+new "$(write_diary +new)"
	jsl volume diary import diary.tar --yes
	same "the imported diary" old "$(write_diary '')"
}

# Each machine has the volume of one ledger, to which the load appends consecutive numbers.
create_ledgers() {
	local n
	for n in $LEDGERS; do
		jsl deploy "ledger$n" Diary.java --volume /data --volume-mb 1000 --access public
		: >"written$n"
	done
	same "the workers of the ledgers" '[1,2,3]' \
		"$(jsl volumes --json | jq -sc 'map(select(.name | startswith("ledger")).worker) | sort')"
}

append() { curl -sS -m 90 --fail-with-body -d "$2" "$(cat gateway)/fn/ledger$1/" 2>&1; }

append_in_loop() {
	local n response
	for ((n = 1; ; n++)); do
		[ ! -e stop ] || return 0
		response=$(append "$1" "$n,") || fail "write $n to ledger $1: $response"
		printf '%d,' $n >>"written$1"
		sleep 0.05
	done
}

check_ledgers() {
	local n
	for n in $LEDGERS; do same "ledger $n" "$(cat "written$n")" "$(append "$n" '')"; done
	echo "the volumes have all $(cat written? | tr -dc , | wc -c) writes of the load, each once"
}

fill() {
	local n student
	build_handler
	jsl deploy vault vault.jar --env PASSWORD
	jsl alias vault live 1
	java_program Square 'n * n'
	java_program Twice 'n + n'
	jsl deploy square Square.java
	mkdir cases
	for n in 2 3 4; do
		echo $n >cases/$n.in
		echo $((n * n)) >cases/$n.out
	done
	jsl deploy squares --cases cases --private
	for student in first second; do jsl key $student >$student.key; done
	hand_in first Square.java
	hand_in second Twice.java
	echo 12 | jsl submit --function square >finished.job
	create_project
	create_diary
	create_ledgers
	check_contents
	jsl backup previous.backup
}

# call_vault NAME: curl does not retry, so it notices each failure.
call_vault() {
	same "the response of $1" "$PASSWORD $(cat data.hash)" \
		"$(curl -sS -m 60 --oauth2-bearer "$(cat first.key)" "$(cat gateway)/fn/$1/" 2>&1)"
}

check_contents() {
	call_vault vault@live
	same "a call of a program" 49 "$(echo 7 | jsl call square)"
	same "the finished job" 144 "$(jsl show "$(cat finished.job)")"
	same "the marks" 'first 1 3,second 1 1' "$(marks)"
	rm -rf saved
	jsl results squares --save saved >/dev/null
	cmp Twice.java saved/second/Twice.java
	echo "$(jsl-client --version) finds all contents at $(cat gateway)"
}

check_changes() {
	same "a new program" 10 "$(echo 5 | jsl run Twice.java)"
	jar uf vault.jar Vault.java
	same "the next version" vault@2 "$(jsl deploy vault vault.jar)"
	call_vault vault@2
	hand_in second Square.java
	same "the new marks" 'first 1 3,second 2 3' "$(marks)"
}

call_in_loop() {
	until [ -e stop ]; do
		call_vault vault
		echo >>calls
		sleep 0.02
	done
}

submit_in_loop() {
	local n job
	for ((n = 1; ; n++)); do
		[ ! -e stop ] || return 0
		job=$(echo $n | jsl submit --function square) || fail "job $n was not accepted"
		echo "$n $job" >>submitted
		sleep 0.2
	done
}

# Runs until finish_load. Any output is a failure.
load() {
	local n
	exec >>failures 2>&1
	call_in_loop &
	call_in_loop &
	for n in $LEDGERS; do append_in_loop "$n" & done
	submit_in_loop
	wait
}

check_load() { [ ! -s failures ] || fail "the load: $(cat failures)"; }

# wait_for_load: waits for 100 more calls and 10 more jobs.
wait_for_load() {
	local calls jobs
	touch calls submitted
	calls=$(($(wc -l <calls) + 100))
	jobs=$(($(wc -l <submitted) + 10))
	while [ "$(wc -l <calls)" -lt $calls ] || [ "$(wc -l <submitted)" -lt $jobs ]; do
		check_load
		[ $SECONDS -lt 120 ] || fail "the load makes no progress"
		sleep 0.2
	done
}

finish_load() {
	local n job
	touch stop
	while systemctl -q is-active jsl-load; do sleep 0.2; done
	check_load
	while read -r n job; do
		same "job $n" $((n * n)) "$(jsl show "$job" </dev/null)"
	done <submitted
	echo "all $(wc -l <calls) calls and $(wc -l <submitted) jobs of the load succeeded"
	check_ledgers
}

case ${1:-} in
check_changes | check_contents | check_diary | check_project | fill) "$@" ;;
finish_load | is_healthy | load | use | wait_for_load) "$@" ;;
*) fail "no step '${1:-}'" ;;
esac
