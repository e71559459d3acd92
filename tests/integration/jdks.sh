#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# Several JDKs. A request chooses one by its name, and answers are cached for each of them. A
# request for a JDK that some workers lack is refused.
. "$(dirname "$0")/cluster.sh"

# The default JDK of the machine gets the name own. Another JDK, if there is one, gets the name
# other-1.
own=$(realpath "$(dirname "$(realpath "$(command -v javac)")")/..")
other=$own
for javac in /usr/lib/jvm/*/bin/javac; do
	home=$(realpath "$(dirname "$javac")/..")
	[ "$home" = "$own" ] || other=$home
done
jdks="jdk own { home = \"$own\" } jdk \"other-1\" { home = \"$other\" }"
cluster_init 2 "runner { slots = 1 $jdks }
cache { invalidate-on-leader-change = false }"
sed -i '/^peer 2 /d' "$conf" # a worker that joins uses its ports
peer_start 1
gateway_start
wait_for "readiness" is_ready

# jdk NAME CODE BODY [CACHED]: sends a program that prints the directory of its JDK.
java_program "$dir/Home.java" Home 'System.out.print(System.getProperty("java.home"));'
jdk() {
	local -a args=()
	[ -z "$1" ] || args=(-H "JSL-JDK: $1")
	same "code of JDK '$1'" "$2" "$(post "$dir/Home.java" "$dir/answer" "${args[@]}")"
	same "JDK '$1'" "$3" "$(cat "$dir/answer")"
	same "cached for JDK '$1'" "${4:-false}" "$(header "$dir/answer" Cached-Response)"
}
jdk '' 200 "$own"
jdk own 200 "$own"
jdk other-1 200 "$other"
jdk '' 200 "$own" true
jdk other-1 200 "$other" true
jdk 99 400 'No worker has the JDK 99; there are: the default, own, other-1'
jdk ../own 400 'JSL-JDK must be the name of a JDK'
same "jsl-client --jdk" "$other" \
	"$("$JSL_BIN/jsl-client" -g "$url" --jdk other-1 run "$dir/Home.java" </dev/null)"

# A client of Piston chooses the JDK by the first number of its version.
version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$other/release")
file="{\"encoding\":\"base64\",\"content\":\"$(base64 -w 0 "$dir/Home.java")\"}"
curl -s -m 120 -o "$dir/piston" "$url/api/v2/execute" \
	-d "{\"language\":\"java\",\"version\":\"$version.x\",\"files\":[$file]}"
home=$(sed -n "s/.*\"version\":\"$version.*\"stdout\":\"\([^\"]*\).*/\1/p" "$dir/piston")
grep -q "^JAVA_VERSION=\"$version" "$home/release" || fail "$(cat "$dir/piston")"

# A worker joins that has only the default JDK of the machine. So the set of JDKs changes, and the
# caches are emptied.
start peer-50 "$JSL_BIN/jsl-peer" --join "$here:$((port_base + 10))" --cluster test \
	--id 50 --listen "$here:$((port_base + 20))" --http "$here:$((port_base + 23))" \
	--data-dir "$dir/data" --log-dir "$dir/log"
wait_for "the worker that joins" lists 50
jdk other-1 503 'Only 1 of 2 workers have the JDK other-1 yet'
same "when to try again" 1 "$(header "$dir/answer" Retry-After)"
jdk '' 200 "$own"
node_kill peer-50 TERM
wait_for "worker 50 to be taken off the list" lists_not 50
jdk other-1 200 "$other"

# --check tries each JDK. A peer does not start if one of them is missing.
"$JSL_BIN/jsl-peer" --check --config "$conf" >"$dir/check" || fail "$(cat "$dir/check")"
grep -q "^ok  *JDK other-1  *.* in $other\$" "$dir/check" || fail "$(cat "$dir/check")"
sed -i 's/jdk own /jdk gone { home = "\/nowhere" } &/' "$conf"
rc=0
"$JSL_BIN/jsl-peer" --check --config "$conf" >"$dir/check" || rc=$?
same "exit status of --check" 1 "$rc"
grep -q "^MISSING  *JDK gone  *no usable JDK: java is not in /nowhere" "$dir/check" ||
	fail "$(cat "$dir/check")"
node_kill peer-1 TERM
rc=0
"$JSL_BIN/jsl-peer" --config "$conf" --id 1 --data-dir "$dir/data" >"$dir/refused" 2>&1 ||
	rc=$?
same "exit status without a JDK" 1 "$rc"
grep -q 'no usable JDK: java is not in /nowhere' "$dir/refused" || fail "$(cat "$dir/refused")"
