#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: platforms
# test-needs: git qemu
"""QEMU is killed ten times during writes and releases, and loses nothing that was acknowledged.

A clean reboot then runs the server's shutdown hook.
"""

import contextlib
import itertools
import time

from fixture import CONNECTION_ERRORS, expect, same
from guest import booted, eventually, say
from installation import install_for_production
from systems import DEBIAN_12
from workloads import Jobs, Ledger, Rows, repeating

KILLS = 10
labels = itertools.count(1)
released = [0]  # the labels of the acknowledged releases


def release() -> None:
    label = next(labels)
    with contextlib.suppress(*CONNECTION_ERRORS):
        server.release(str(label))
        released.append(label)


def kill_during_a_release(progress: float) -> None:
    """One release shows how long they take. The kill comes after this part of the next one."""
    rows_before, jobs_before, label = len(rows.acknowledged), len(jobs.delayed), released[-1]
    with repeating(lambda: rows.write(api), lambda: jobs.write(api), pause_s=0.5):
        eventually("a row and a job", lambda: rows.acknowledged[rows_before:]
                   and jobs.delayed[jobs_before:])
        began = time.monotonic()
        release()
        expect(released[-1] > label, "the gateway has not responded to a release")
        with repeating(release):
            time.sleep(progress * (time.monotonic() - began))
            jobs.start(api)
            guest.kill()


with booted(DEBIAN_12) as (guest,):
    api = install_for_production(guest)
    server = Ledger(api, "ledger").release("0")
    rows, jobs = Rows(server), Jobs()
    for kill in range(KILLS):
        kill_during_a_release(kill / KILLS)
        say(f"kill {kill + 1}")
        guest.boot()
        rows.verify()
        jobs.verify(api)
        expect(int(server.text()) >= released[-1], f"the release {released[-1]} is lost")

    server.release("last")
    expect("last" not in server.lines("hooks"), "the hook has run before the reboot")
    guest.reboot()
    rows.verify()
    same("the last shutdown hook", "last", server.lines("hooks")[-1])
