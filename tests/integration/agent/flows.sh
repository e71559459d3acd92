#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# The agent's side of streams, without the runner and with the default JDK.
set -eu
. "$(dirname "$0")/homes.sh"

try_agent server_flows.py "${homes[0]}"
try_agent handler_flows.py "${homes[0]}"
