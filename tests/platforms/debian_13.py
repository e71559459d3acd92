#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms
# test-needs: git qemu
"""A production machine with Debian 13 on x86-64."""

from guest import booted
from installation import install_for_production
from machine_checks import check_machine
from systems import DEBIAN_13

with booted(DEBIAN_13) as (guest,):
    check_machine(guest, install_for_production(guest))
