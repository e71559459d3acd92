#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# The recipes of doc/operations/written-list.md, in each order of starts.
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'changes.*'
