#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# instances.sh [PATTERN]: inspects instances in Chromium. PATTERN selects tests of instances.mjs by name.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive instances.mjs "$@"
