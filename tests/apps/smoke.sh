#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# The first minute of the quiet soak, for CI.
exec "$(dirname "$0")/quiet.sh" 1
