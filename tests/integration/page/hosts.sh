#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# hosts.sh [PATTERN]: opens functions in Chromium. PATTERN selects tests of hosts.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive hosts.mjs "$@"
