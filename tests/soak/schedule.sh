#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# A schedule under killed leaders, on the network of the soak; see soak_schedule.py.
SOAK_SCRIPT=soak_schedule.py exec "$(dirname "$0")/weeks.sh" "$@"
