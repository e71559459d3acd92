#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium junit npm
# tasks.sh [PATTERN]: uses the Tasks view in Chromium. PATTERN selects tests of tasks.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive tasks.mjs "$@"
