#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# The commands of the tutorial, run as written.
exec "$(dirname "$0")/guide.sh" doc/getting-started.md
