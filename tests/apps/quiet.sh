#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-quiet alone
# test-needs: maven
# usage: quiet.sh [MINUTES]
# The quiet soak: examples/spring-boot and a Lambda zip get light traffic on three peers, with
# default settings and without faults. quiet.py has the checks. The default of 12 minutes is longer
# than the idle timeouts of JVMs and instances.
apps=$(dirname "$0")
# shellcheck source=tests/integration/cluster.sh
. "$apps/../integration/cluster.sh"

minutes=${1:-12}
[[ $minutes =~ ^[1-9][0-9]*$ ]] || fail "MINUTES must be a positive integer, not '$minutes'"
notes=$(python3 -B "$apps/maven.py" "$JSL_SRC/examples/spring-boot") || fail "the build of the jar"
counter=$(python3 -B "$apps/maven.py" "$apps/lambda-zip") || fail "the build of the zip"

# The empty section keeps the default number of slots. Cookies need a host name for each function.
cluster_init 3 'runner { }'
sed -i '/^gateway /s/ }$/ functions-domain = "fn.localhost" }/' "$conf"
for peer in 1 2 3; do peer_start $peer; done
gateway_start
wait_for "readiness" is_ready
wait_for "both workers" led_with 2

export JSL_GATEWAY=$url SPRING_SECURITY_USER_PASSWORD='password of the test'
"$JSL_BIN/jsl-client" deploy notes "$notes/target/notes.jar" --server \
	--env SPRING_PROFILES_ACTIVE=memory --env SPRING_SECURITY_USER_PASSWORD ||
	fail "the deployment of the jar"
"$JSL_BIN/jsl-client" deploy counter "$counter/target/counter.zip" \
	--handler counter.Counter || fail "the deployment of the zip"

if ! python3 -Bu "$apps/quiet.py" "$http" "$minutes"; then
	for function in notes counter; do "$JSL_BIN/jsl-client" logs $function | tail -n 20; done
	fail "quiet.py"
fi
