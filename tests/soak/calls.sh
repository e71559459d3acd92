#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-soak
# Calls of handlers under random faults, on the network of the soak; see soak_calls.py.
SOAK_SCRIPT=soak_calls.py exec "$(dirname "$0")/weeks.sh" "$@"
