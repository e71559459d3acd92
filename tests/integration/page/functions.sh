#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: chromium npm
# functions.sh [PATTERN]: uses the core of the Functions view in Chromium. PATTERN selects tests of functions.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive functions.mjs "$@"
