#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms
# test-needs: git qemu
"""A production machine with Debian 13 on arm64, and the unit tests."""

from guest import booted
from installation import install_for_production
from machine_checks import check_machine, passes_c_tests
from systems import ARM64

with booted(ARM64) as (guest,):
    check_machine(guest, install_for_production(guest))
    passes_c_tests(guest, "tests/unit/*")
