#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# overview.sh [PATTERN]: reads the overviews of applications in Chromium. PATTERN selects tests of overview.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive overview.mjs "$@"
