#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# fuzz_zip.sh [ROUNDS]: the agent's unpacker with damaged zips; see FuzzZip.java. After a finding,
# the directory with the input stays.
set -eu
here=$(dirname "$0")
agent=$JSL_BUILD/lib/runner/jsl-agent.jar
dir=$(mktemp -d "${TMPDIR:-/tmp}/jsl-test.XXXXXX")
mkdir "$dir/work"

javac -J-XX:TieredStopAtLevel=1 -cp "$agent" -d "$dir/classes" "$here/FuzzZip.java"
LC_ALL=C.UTF-8 java -XX:TieredStopAtLevel=1 -cp "$agent:$dir/classes" jsl.agent.FuzzZip \
	"$here/corpus/fuzz_zip" "$dir/work" "${1:-2000}"
rm -r "$dir"
