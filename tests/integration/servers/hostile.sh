#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci long-runner
# test-needs: tests/io/test_runner_hostile tests/io/test_runner_hostile_handlers
# The hostile programs and handlers are contained in the application profile too.
set -eu

export JSL_HOSTILE_PROFILE=application
"$JSL_BUILD/tests/io/test_runner_hostile"
"$JSL_BUILD/tests/io/test_runner_hostile_handlers"
