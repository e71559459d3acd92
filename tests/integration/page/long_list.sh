#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# long_list.sh [ROUNDS]: measures how soon the web console lists 10 and 100 applications.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/driver.sh"

PEERS=1 drive long_list.mjs "$@"
