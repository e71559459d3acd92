#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-client's env, schedule and alias against a scripted gateway; see settings.py.
exec python3 -B "$(dirname "$0")/settings.py" "$@"
