#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# The example of the README, run as written. It needs a cluster that never had the function hello.
exec "$(dirname "$0")/guide.sh" README
