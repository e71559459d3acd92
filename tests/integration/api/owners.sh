#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# owners.sh [TEST...]: owners of functions (S37) and submit-only keys (S38); see owners.py.
API_SUITE=owners.py exec "$(dirname "$0")/routes.sh" "$@"
