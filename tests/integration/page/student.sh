#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: chromium junit npm
# student.sh [PATTERN]: solves a task in Chromium. PATTERN selects tests of student.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive student.mjs "$@"
