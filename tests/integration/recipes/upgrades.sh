#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# The store of an earlier version is upgraded node by node, under load.
"$JSL_SRC/tools/release/previous.sh" || exit
"$JSL_SRC/tools/release/previous.sh" 0.2.0 || exit
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'upgrades.rolling*'
