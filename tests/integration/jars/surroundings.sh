#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-runner
# The cache of unpacked archives, warm compilers, native code, other JDKs, and no sandbox.
. "$(dirname "$0")/run.sh"

run_tests jar_tests.Cache jar_tests.Native jar_tests.Jdks jar_tests.NoSandbox
