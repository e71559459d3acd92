#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# jsl-client's timeouts against a scripted gateway; see timeouts.py.
# shellcheck source=tests/integration/stepped_clock.sh
. "$(dirname "$0")/../stepped_clock.sh"

FAKE_CLOCK_LIBRARY=$dir/clock.so python3 -B "$(dirname "$0")/timeouts.py" "$@"
