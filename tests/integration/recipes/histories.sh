#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# A cluster that grew from one voter, and accepted losses; see histories.py.
"$JSL_SRC/tools/release/previous.sh" 0.2.0 || exit
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'histories.*'
