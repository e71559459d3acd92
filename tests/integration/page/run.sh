#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium junit npm
# run.sh [PATTERN]: uses the Run view in Chromium. PATTERN selects tests of run.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive run.mjs "$@"
