#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: restic
# V11: ten manual snapshots, ten restores and ten commands leave all of their states restorable.
JSL_TEST_ROUNDS=10 exec "$(dirname "$0")/volume_copies.py" \
	Retention.test_a_search_for_a_good_snapshot_costs_nothing
