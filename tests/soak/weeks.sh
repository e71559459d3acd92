#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-soak
# The events of weeks in a short time: all features in use, under random faults. This script
# prepares the network and the folders for soak.py, which describes the test and its options.
soak=$(dirname "$0")
script=$soak/${SOAK_SCRIPT:-soak.py}
# JVMs start ahead at a low priority, which can take minutes beside a build.
export JSL_TEST_WAIT_S=${JSL_TEST_WAIT_S:-400}
# shellcheck source=tests/integration/needs.sh
. "$soak/../integration/needs.sh"
why=$(netns_missing)
if [ -z "$why" ]; then
	# shellcheck source=tests/integration/netns.sh
	. "$soak/../integration/netns.sh"
else
	# shellcheck source=tests/integration/cluster.sh
	. "$soak/../integration/cluster.sh"
fi

# Sandboxes cannot see a JDK below /tmp.
SOAK_JDK=$(mktemp -d /var/tmp/jsl-test.XXXXXX)
# shellcheck disable=SC2317 # the trap calls it
clean_up() {
	rm -rf "$SOAK_JDK"
	[ -n "$why" ] || netns_remove
}
chmod 755 "$SOAK_JDK" "$dir" # for the user of the sandboxes
# The soak's jsl-peer does not lie beside these.
export JSL_WRITER=$JSL_BUILD/lib/io/jsl-writer JSL_BOX=$JSL_BUILD/lib/runner/jsl-box \
	JSL_AGENT_JAR=$JSL_BUILD/lib/runner/jsl-agent.jar
export SOAK_JDK SOAK_DIR=$dir SOAK_SPACE=${space:-}

# A sanitizer has its own allocator, and reports leaks when a node stops.
grep -q '^JSL_SANITIZE = .*-fsanitize' "${JSL_BUILD:?}/Makefile" ||
	${CC:-cc} -shared -fPIC -o "$dir/heap_probe.so" "$soak/heap_probe.c"

if [ -z "$why" ]; then
	netns_make 8 # seven nodes and the clients
	nsenter "--net=/run/netns/$space-8" python3 -u "$script" "$@" \
		3<"/proc/$$/fd/${hub[0]}" 4>"/proc/$$/fd/${hub[1]}" &
else
	echo "without cuts: $why"
	python3 -u "$script" "$@" &
fi
pids[soak]=$!
status=0
wait "${pids[soak]}" || status=$?
unset 'pids[soak]'
[ -n "$why" ] || node_kill hub TERM
exit $status
