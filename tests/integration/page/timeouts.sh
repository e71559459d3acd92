#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# timeouts.sh [PATTERN]: crosses the timeouts of the web console. PATTERN selects tests by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive timeouts.mjs "$@"
