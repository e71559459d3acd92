# SPDX-License-Identifier: BSD-2-Clause
"""The test runner behind make check and ./check.sh; see doc/internals/testing.md."""
