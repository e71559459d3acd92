#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
# The stored files of all releases, and one order of the recipes that matter most.
exec python3 -B "$JSL_SRC/tests/integration/recipes/recipes.py" 'upgrades.stored-*' \
	recovery.lost_majority-snapshot-321 backups.restore-213 histories.split_used-new-lost \
	histories.loss_after_growth-1 histories.split_advice
