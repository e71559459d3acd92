#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The files of lib/ have no large call cycle, and none across folders; see cycles.py.
. "$(dirname "$0")/tree.sh"

: "${JSL_BUILD:?set by make check: the top of the build tree}"
python3 -B tools/tree/cycles.py . "$JSL_BUILD" >"$tmp/bad"
finish "call cycles"
