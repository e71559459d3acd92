#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# browser.sh [PATTERN]: uses the web page in Chromium. PATTERN selects tests of browser.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive browser.mjs "$@"
