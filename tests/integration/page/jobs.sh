#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# jobs.sh [PATTERN]: uses the Jobs view in Chromium. PATTERN selects tests of jobs.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive jobs.mjs "$@"
