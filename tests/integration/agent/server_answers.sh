#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# Fuzzes the agent's parser of HTTP; see ServerAnswers.java. libFuzzer cannot run Java.
set -eu
. "$(dirname "$0")/homes.sh"

classes=$(mktemp -d)
trap 'rm -r "$classes"' EXIT
javac -J-XX:TieredStopAtLevel=1 -cp "$agent" -d "$classes" "$(dirname "$0")/ServerAnswers.java"
timeout 300 java -cp "$classes:$agent" jsl.agent.ServerAnswers
