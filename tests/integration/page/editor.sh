#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# editor.sh [PATTERN]: uses the editor and its drafts in Chromium. PATTERN selects tests of editor.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive editor.mjs "$@"
