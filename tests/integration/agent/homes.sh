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

try_agent() { # SCRIPT HOME...
	local home
	for home in "${@:2}"; do
		timeout 300 python3 -B "$(dirname "$0")/$1" "$JSL_BUILD/lib/runner/jsl-agent.jar" "$home"
	done
}
