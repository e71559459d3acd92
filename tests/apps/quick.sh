#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# The rows of the compatibility suite that CI runs.
exec "$(dirname "$0")/compatibility.py" --quick --jdk default
