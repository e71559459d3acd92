#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# The agent's side of handlers and servers, with the JDKs that the other tests here leave out.
set -eu
. "$(dirname "$0")/homes.sh"

if [ ${#homes[@]} -lt 2 ]; then
	echo "SKIPPED: there is one JDK only"
	exit 77
fi
try_agent handlers.py "${homes[@]:1}"
try_agent servers.py "${homes[@]:1}"
try_agent server_flows.py "${homes[@]:1}"
try_agent handler_flows.py "${homes[@]:1}"
try_agent lambdas.py "${homes[@]:1}"
try_json "${homes[@]:1}"
