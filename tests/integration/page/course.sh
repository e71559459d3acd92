#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: chromium npm
# A teacher and 30 students go through a course in Chromium; see course.mjs.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

python3 "$(dirname "$0")/../course/classroom.py" "${dir:?}/course"
drive course.mjs
