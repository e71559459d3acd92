#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# calls.sh [PATTERN]: calls functions and reads their logs in Chromium. PATTERN selects tests of calls.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive calls.mjs "$@"
