#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-client's commands for jobs, functions and keys against a scripted gateway; see commands.py.
exec python3 -B "$(dirname "$0")/commands.py" "$@"
