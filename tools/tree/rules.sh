#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# Each rule of the protocols has a mutant, or an explanation of why it has none.
exec "$(dirname "$0")/../../tests/sim/mutants.sh" --check
