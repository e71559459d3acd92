#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# deployments.sh [PATTERN]: deploys functions in Chromium. PATTERN selects tests of deployments.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive deployments.mjs "$@"
