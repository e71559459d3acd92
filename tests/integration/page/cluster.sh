#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# cluster.sh [PATTERN]: uses the Cluster and Log views in Chromium. PATTERN selects tests of cluster.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive cluster.mjs "$@"
