#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm restic
# hosting.sh [PATTERN]: hosts an application in Chromium. PATTERN selects tests of hosting.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

OWN_DATA=yes drive hosting.mjs "$@"
