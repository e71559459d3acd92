#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# The routes of jsl-gateway --dev against its /openapi.json; see routes.py.
# API_SUITE may name another file of tests.
. "$(dirname "$0")/../cluster.sh"

# Debian's modules are for Debian's Python, which need not be the first in PATH.
for python in /usr/bin/python3 python3 ''; do
	[ -n "$python" ] || skip "python3-jsonschema is not installed"
	if "$python" -c 'import jsonschema' 2>/dev/null; then break; fi
done
cluster_init 1
TMPDIR=$dir start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
suite=${API_SUITE:-routes.py}
"$python" -B "$(dirname "$0")/$suite" "$http" "$@" || fail "$suite"
kill -TERM "${pids[dev]}"
wait "${pids[dev]}" || fail "the gateway did not stop cleanly"
unset "pids[dev]"
