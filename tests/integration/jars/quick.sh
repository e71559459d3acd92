#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A jar, a zip for Lambda, a directory, jars beside sources and stored files, once each.
. "$(dirname "$0")/run.sh"

run_tests jar_tests.Quick layout_tests.Quick
