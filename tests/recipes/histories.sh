#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# A cluster that grew from one voter, and accepted losses; see histories.py.
"$JSL_SRC/tests/release/previous.sh" || exit
exec python3 -B "$JSL_SRC/tests/recipes/recipes.py" 'histories.*'
