#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# Archives, jars and other stored files in requests, at jsl-gateway --dev; see named_files.py.
API_SUITE=named_files.py exec "$(dirname "$0")/routes.sh" "$@"
