#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# Jars and zips as the tools of their users build them.
. "$(dirname "$0")/run.sh"

run_tests jar_tests.Builds
