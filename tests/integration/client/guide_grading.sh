#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
# test-needs: junit
# The page for teachers, run as written. It needs Debian's junit5.
exec "$(dirname "$0")/guide.sh" doc/guides/grading.md
