#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The field schedule at jsl-gateway --dev; see schedule.py.
API_SUITE=schedule.py exec "$(dirname "$0")/routes.sh" "$@"
