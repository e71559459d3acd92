#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain alone
# test-needs: maven
# The rows of the compatibility suite that CI runs.
exec "$(dirname "$0")/compatibility.py" --quick --jdk default
