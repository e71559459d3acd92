#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# The recipes of backups.md and recovery.md that begin a new history, in each order of starts.
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'backups.*'
