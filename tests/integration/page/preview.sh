#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# preview.sh [PATTERN]: runs handlers in Chromium. PATTERN selects tests of preview.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive preview.mjs "$@"
