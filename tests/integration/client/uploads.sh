#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# jsl-client's uploads against a scripted gateway; see uploads.py.
exec python3 -B "$(dirname "$0")/uploads.py" "$@"
