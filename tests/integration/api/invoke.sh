#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# invoke.sh [TEST...]: the routes of Lambda's API at the gateways of calls.sh; see invoke.py.
CALLS_SCRIPT=invoke.py exec "$(dirname "$0")/calls.sh" "$@"
