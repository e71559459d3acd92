# shellcheck shell=bash
# SPDX-License-Identifier: BSD-2-Clause
# For the tests of the agent; see frames.py.

# The homes of this machine's JDKs, each once. The first is the default.
homes=()
for javac in "$(command -v javac)" /usr/lib/jvm/*/bin/javac; do
	[ -x "$javac" ] || continue
	home=$(realpath "$(dirname "$(realpath "$javac")")/..")
	[[ " ${homes[*]} " == *" $home "* ]] || homes+=("$home")
done
agent=$JSL_BUILD/lib/runner/jsl-agent.jar

feature_of() { # HOME: the major version of a JDK, or 0
	sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" | grep . || echo 0
}

# The table of JSON needs records, so it leaves out a JDK before 17.
try_json() { # HOME...
	local home classes json
	json=$(dirname "$0")/json
	for home in "$@"; do
		[ "$(feature_of "$home")" -ge 17 ] || continue
		(
			classes=$(mktemp -d)
			trap 'rm -r "$classes"' EXIT
			"$home/bin/javac" -J-XX:TieredStopAtLevel=1 -cp "$agent" -d "$classes" "$json"/*.java
			timeout 300 "$home/bin/java" -cp "$classes:$agent" Table "$json/table.txt"
		)
	done
}

try_agent() { # SCRIPT HOME...
	local home
	for home in "${@:2}"; do
		timeout 300 python3 -B "$(dirname "$0")/$1" "$agent" "$home"
	done
}
