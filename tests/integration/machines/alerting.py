#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# test-needs: apprise
"""Three machines run the program of jsl-alerts.service, and each failure is reported once."""

import contextlib
import os
import signal
import unittest
from typing import ContextManager, Iterator

from fixture import BIN, SOURCE, Process, wait_for
from grown import GrownCluster, Machine
from inbox import SECRET, Inbox

cluster, inbox = GrownCluster(), Inbox()
machines = [cluster.found(), cluster.add_machine(), cluster.add_machine()]
machines[2].await_voters(1, 2, 3)
services: dict[Machine, Process] = {}


def install(machine: Machine) -> None:
    """Each machine has its own URLs, which are outside the directory that its peer compares."""
    etc = machine.dir / "system"
    for folder in "jsl/shared", "default", "run":
        (etc / folder).mkdir(parents=True)
    (etc / "jsl/jsl.conf").symlink_to(machine.conf)
    (etc / "default/jsl-gateway").write_text(f'JSL_GATEWAY_ARGS="--id {machine.gateway.id}"\n')
    (etc / "jsl/shared/notify").write_text(f"{inbox.url('json', machine.id)}\n")
    (etc / "jsl/shared/heartbeat").write_text(f"{inbox.url('http', machine.id)}\n")


def start_service(machine: Machine) -> None:
    etc = machine.dir / "system"
    env = os.environ | {"PATH": f"{BIN}:{os.environ['PATH']}", "RUNTIME_DIRECTORY": f"{etc}/run",
                        "JSL_ALERTS_AFTER_S": "6", "JSL_ALERTS_HEARTBEAT_S": "1"}
    services[machine] = Process([SOURCE / "deploy/setup/notifier.sh", "run", etc],
                                machine.dir / "alerts.log", env=env, start_new_session=True)


def kill_service(machine: Machine) -> None:
    service = services.pop(machine)
    os.killpg(service.pid, signal.SIGKILL)
    service.end()
    assert SECRET not in service.output.read_text()


@contextlib.contextmanager
def dead(machine: Machine) -> Iterator[None]:
    kill_service(machine)
    machine.kill()
    yield
    machine.start()
    start_service(machine)


class Alerting(unittest.TestCase):
    def setUp(self) -> None:
        inbox.messages.clear()

    def expect_one_report(self, failure: ContextManager[None], problem: str) -> Machine:
        """Returns the machine that has sent it. A duplicate would precede the report of the end."""
        with failure:
            inbox.await_message(f"Problem: {problem}")
        inbox.await_message(f"Resolved: {problem}")
        self.assertEqual(len(inbox.senders(f"Problem: {problem}")), 1, inbox.messages)
        self.assertEqual(len(inbox.senders(f"Resolved: {problem}")), 1, inbox.messages)
        sender = machines[int(inbox.senders(f"Problem: {problem}")[0]) - 1]
        print(*inbox.messages, sep="\n")
        inbox.messages.clear()
        return sender

    def kill(self, machine: Machine) -> Machine:
        return self.expect_one_report(dead(machine), f"voter_down: Voter {machine.id} ")

    def test_each_machine_dies_and_so_does_a_sender(self) -> None:
        sender, survivors = self.kill(machines[0]), set(machines[1:])
        survivors.remove(sender)
        self.kill(sender)
        self.kill(survivors.pop())

    def test_a_machine_reports_its_own_gateway(self) -> None:
        @contextlib.contextmanager
        def without_gateway() -> Iterator[None]:
            machines[1].gateway.kill()
            yield
            machines[1].gateway.start()

        self.assertIs(self.expect_one_report(without_gateway(), "gateway_down"), machines[1])

    def test_another_machine_sends_what_the_sender_cannot_deliver(self) -> None:
        inbox.refused.update("123")
        inbox.refusals.clear()
        machines[2].peer.kill()
        failed = wait_for("a refusal", lambda: [name for name, text in inbox.refusals if text])
        inbox.refused.intersection_update(failed[0])
        inbox.await_message("Problem: voter_down")
        self.assertEqual(machines[0].api.send("GET", "/health?strict=true").status, 503)
        inbox.refused.clear()
        machines[2].peer.start()
        inbox.await_message("Resolved: voter_down")

    def test_the_heartbeat_follows_a_new_token_and_stops_with_the_cluster(self) -> None:
        def await_beats() -> None:
            inbox.beats.clear()
            wait_for("heartbeats", lambda: inbox.beats.count(("1", "")) > 1)

        token = "n" * 32
        (machines[0].etc / "token").write_text(f"# A comment.\n{token}\n{'o' * 32}\n")
        machines[0].gateway.stop()
        machines[0].gateway.token = token
        machines[0].gateway.start()
        await_beats()
        for machine in machines[1:]:
            kill_service(machine)
            machine.kill()
        inbox.await_message("Problem: no_leader")
        inbox.beats.clear()
        machines[0].peer.kill()
        inbox.await_message("Problem: voter_down: Voter 1 ")
        self.assertEqual(inbox.beats, [])


with cluster:
    try:
        for each in machines:
            install(each)
            start_service(each)
        unittest.main()
    finally:
        for each in list(services):
            kill_service(each)
