#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# Each named time of a minute or longer has a row in tests/timers.txt; see timers.py.
. "$(dirname "$0")/tree.sh"

python3 -B tools/tree/timers.py >"$tmp/bad"
finish "the list of long timers"
