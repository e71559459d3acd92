#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# screenshots.sh FOLDER PICTURE: saves every view in FOLDER, and the Run view as PICTURE.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

drive screenshots.mjs "$@"
