#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-models
# agent.sh [TARGET SECONDS FINDING]: fuzzes a parser of the agent for so many seconds of CPU time,
# and writes a failing input to the file FINDING. Without arguments, each target gets the same
# inputs in each run. See agent/fuzz/Fuzzer.java.
set -eu
here=$(dirname "$0")
agent=$JSL_BUILD/lib/runner/jsl-agent.jar
dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-test.XXXXXX")
trap 'rm -r "$dir"' EXIT
mkdir "$dir/work"

javac -J-XX:TieredStopAtLevel=1 -cp "$agent" -d "$dir/classes" "$here"/agent/*/*.java \
	"$here"/../integration/agent/json/*.java
LC_ALL=C.UTF-8 java -XX:+UseSerialGC -Xmx256m -cp "$agent:$dir/classes" jsl.agent.fuzz.Fuzzer \
	"$here/.." "$dir/work" "$@"
