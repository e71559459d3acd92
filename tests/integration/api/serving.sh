#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# Servers at jsl-gateway --dev; see serving.py.
API_SUITE=serving.py exec "$(dirname "$0")/routes.sh" "$@"
