#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# F5, F6: uploads and downloads with three voters, while nodes are stopped and killed. It runs with a
# secret and without; see files_faults.py, which starts the nodes.
. "$(dirname "$0")/../cluster.sh"

for secret in true cluster_secret; do
	cluster_init 3
	cluster_change_voters
	$secret
	python3 -B "$(dirname "$0")/files_faults.py" "$http" "$dir" "$@" || fail "with: $secret"
	rm -rf "$dir/data"
done
