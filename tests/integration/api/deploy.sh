#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# Handlers, access and privacy at jsl-gateway --dev; see deploy.py.
API_SUITE=deploy.py exec "$(dirname "$0")/routes.sh" "$@"
