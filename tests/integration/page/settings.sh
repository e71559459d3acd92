#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm restic
# settings.sh [PATTERN]: changes the settings of functions in Chromium. PATTERN selects tests of settings.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive settings.mjs "$@"
