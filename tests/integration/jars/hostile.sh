#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# Archives that must be refused, or must do no harm.
. "$(dirname "$0")/run.sh"

run_tests jar_tests.Hostile
