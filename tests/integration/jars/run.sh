# shellcheck shell=bash
# SPDX-License-Identifier: BSD-2-Clause
# For the tests of archives and jars; see jar_tests.py and layout_tests.py.
set -eu
tests=$(dirname "$0")
. "$tests/../needs.sh"
. "$tests/../agent/homes.sh"

run_tests() { # MODULE.CLASS...
	JSL_TEST_JDKS="${homes[*]}" PYTHONPATH="$tests:$PYTHONPATH" \
		exec python3 -B -m unittest -v "$@"
}
