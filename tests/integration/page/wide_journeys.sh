#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium junit npm
# The journeys that functions.sh and student.sh take in a narrow window, in a wide one.
set -eu
export JOURNEY_WIDTH=1280
"$(dirname "$0")/functions.sh" 'a developer deploys'
"$(dirname "$0")/student.sh" 'a student tries'
