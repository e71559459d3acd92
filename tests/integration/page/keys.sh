#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# keys.sh [PATTERN]: uses the Keys view in Chromium. PATTERN selects tests of keys.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive keys.mjs "$@"
