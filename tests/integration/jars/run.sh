# shellcheck shell=bash
# SPDX-License-Identifier: BSD-2-Clause
# For the tests of archives and jars; see jar_tests.py.
set -eu
tests=$(dirname "$0")
. "$tests/../needs.sh"
. "$tests/../agent/homes.sh"

run_tests() { # CLASS...
	JSL_TEST_JDKS="${homes[*]}" exec python3 -B "$tests/jar_tests.py" -v "$@"
}
