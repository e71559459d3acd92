#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# Handlers for AWS Lambda in the agent, and their JSON, with the default JDK.
set -eu
. "$(dirname "$0")/homes.sh"

try_agent lambdas.py "${homes[0]}"
try_json "${homes[0]}"
