#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Calls of handlers under random faults, on the network of the soak; see calls.py.
SOAK_SCRIPT=calls.py exec "$(dirname "$0")/weeks.sh" "$@"
