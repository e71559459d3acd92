#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# HttpExchange beside the JDK's own server, with each JDK of this machine from 17 on. A call gives
# the same in both, or it has a row in doc/reference/java-runtime.md. See beside.py.
tests=$(dirname "$0")
. "$tests/../cluster.sh"
. "$tests/homes.sh"

jdks=
for i in "${!homes[@]}"; do
	if [ "$(feature_of "${homes[i]}")" -ge 17 ]; then
		jdks+=" jdk j$i { home = \"${homes[i]}\" }"
	else
		unset "homes[i]"
	fi
done
[ -n "$jdks" ] || skip "there is no JDK 17 or later"
cluster_init 1 "runner { slots = 1 $jdks }"
peer_start 1
gateway_start
wait_for "readiness" is_ready

for i in "${!homes[@]}"; do
	"${homes[i]}/bin/javac" -J-XX:TieredStopAtLevel=1 -d "$dir/classes$i" "$tests/Rows.java"
	# One instance gets all calls, since it keeps the notes.
	"$JSL_BIN/jsl-client" -g "$url" --jdk "j$i" deploy --max-instances 1 "rows$i" \
		"$tests/Rows.java" >"$dir/deploy.out" 2>&1 || fail "cannot deploy the rows"
	python3 "$tests/beside.py" "$http" "rows$i" "${homes[i]}" "$dir/classes$i" \
		"$tests/../../../doc/reference/java-runtime.md" || fail "the rows with ${homes[i]}"
done
