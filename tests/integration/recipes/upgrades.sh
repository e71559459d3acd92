#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# The store of the previous version is upgraded node by node, under load.
"$JSL_SRC/tools/release/previous.sh" || exit
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'upgrades.rolling*'
