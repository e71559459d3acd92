#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms
# test-needs: git qemu
"""Hibernation on arm64: 50 cycles with pages of 4 KB and JDK 21, and 50 with 16 KB and JDK 25.

JDK 25 is the guest's default. On a processor with SVE, it makes a system call that others do not.
"""

from fixture import same
from guest import booted
from installation import install_for_production
from machine_checks import install_c_tests, passes_c_tests, server_sleeps_and_wakes
from systems import ARM64

JDK_21 = b'runner { jdk 21 { home = "/usr/lib/jvm/java-21-openjdk-arm64" } }\n'

with booted(ARM64) as (guest,):
    guest.run("grep -w sve /proc/cpuinfo")
    api = install_for_production(guest)
    guest.run("cat >>/etc/jsl/jsl.conf; systemctl restart jsl-peer jsl-gateway", JDK_21)
    api.await_health()
    server_sleeps_and_wakes(guest, api, "small-pages", 50, jdk="21")

    guest.kernel = "arm64-16k"
    guest.reboot()
    same("the page size", "16384", guest.run("getconf PAGESIZE"))
    api.await_health()
    server_sleeps_and_wakes(guest, api, "large-pages", 50)
    install_c_tests(guest)
    passes_c_tests(guest, "tests/io/test_runner_image")
