#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# The agent without the runner: preview features with each JDK, handlers and servers with the
# default one.
set -eu
. "$(dirname "$0")/homes.sh"

try_agent preview.py "${homes[@]}"
try_agent handlers.py "${homes[0]}"
try_agent servers.py "${homes[0]}"
