# SPDX-License-Identifier: BSD-2-Clause
"""Hibernation in the soak. A handler and a server sleep through faults (W23 to W26).

* An instance wakes with the memory that it had, and continues to count its calls.
* A sleeping instance stays until its worker stops or its JDK is upgraded (W34).
* Without a fault, a call wakes a sleeping instance instead of starting a new one.

The census shows whether a deleted function leaves an image, a process or a descriptor.
"""
import threading
import time
from random import Random
from typing import Any

import soak_jdk
from fixture import expect, same
from fixture.sleep import HAS_IMAGES
from soak_cluster import PEERS, outages, wait_for
from soak_functions import WITNESS, Caller, instances, is_calm_since
from soak_http import ask, delete
from soak_kind import Uses

ASLEEP = 'sleeping' if HAS_IMAGES else 'frozen'


def running_workers() -> dict[int, int]:
    """The process id of each peer that runs."""
    return {peer.id: peer.process.pid for peer in PEERS if peer.should_run}


class Sleeper(Caller):
    """The ledger of a function has the last call of each instance, and the sleeping instances."""

    def __init__(self, name: str, fields: dict[str, Any]) -> None:
        super().__init__('wakes', 'wakes without a fault')
        self.name, self.fields = name, fields
        self.last_calls: dict[int, tuple[int, float]] = {}  # with their number and time
        self.asleep: dict[str, int | None] = {}  # with the process id of their worker
        self.asleep_since = 0.0
        self.started = 0.0  # no later than the start of the oldest of them
        self.lock = threading.Lock()

    def uses(self) -> Uses:
        return {self.sleep_and_wake: 2}

    def begin(self) -> None:
        ask(f'PUT /functions/{self.name}',
            WITNESS | self.fields | {'hibernate': True, 'idle_ms': 300})
        self.asleep = {}

    def settle(self) -> None:
        wait_for('a calm cluster', lambda: is_calm_since(time.time()))
        self.sleep_and_wake(Random())
        delete(f'/functions/{self.name}')

    def sleep_and_wake(self, _: Random) -> None:
        """The first check waits for the end of a cut, so only the second wake is likely in one."""
        with self.lock:
            wait_for(f'the sleeping instances {self.asleep} of {self.name}', self.have_survived)
            for _turn in range(2):
                self.wake()
                wait_for(f'{self.name} to sleep', self.is_asleep)

    def have_survived(self) -> bool:
        listed = {instance['id'] for instance in instances(self.name)}
        due = {name for name, pid in self.asleep.items() if pid in running_workers().values()}
        if not due <= listed:
            return self.started <= soak_jdk.upgrades[-1]
        if outages.any_since(self.asleep_since):
            self.counts['sleeps through a fault'] += len(due)
        return True

    def is_asleep(self) -> bool:
        """True if no instance is awake. A fault may have left no instance at all."""
        asked, workers, found = time.time(), running_workers(), instances(self.name)
        self.started = asked - max((i['age_ms'] for i in found), default=0) / 1000
        self.asleep = {instance['id']: workers.get(instance['worker']) for instance in found}
        self.asleep_since = time.time()
        return all(instance['state'] == ASLEEP for instance in found)

    def wake(self) -> None:
        began = time.time()
        states = {'outdated' if i['outdated'] else i['state'] for i in instances(self.name)}
        answer = self.call(f'POST /fn/{self.name}/')
        if answer is None:
            return
        if states == {ASLEEP} and is_calm_since(began):
            same(f'JSL-Woken and JSL-Cold of {self.name}', ('true', 'false'),
                 (answer.headers['JSL-Woken'], answer.headers['JSL-Cold']))
            self.counts['wakes without a fault'] += 1
        instance, calls = answer.body['instance'], answer.body['calls']
        if instance in self.last_calls:
            before, since = self.last_calls[instance]
            # A call that a fault has lost may have run.
            expect(calls > before if outages.any_since(since) else calls == before + 1,
                   f'an instance of {self.name} has counted call {calls} after call {before}')
            self.counts['wakes'] += answer.headers['JSL-Woken'] == 'true'
        self.last_calls[instance] = calls, began
