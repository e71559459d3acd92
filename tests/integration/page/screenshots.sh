#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# screenshots.sh FOLDER: saves every view in FOLDER.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive screenshots.mjs "$@"
