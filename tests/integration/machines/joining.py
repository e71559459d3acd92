#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: iproute2
"""M1 to M4 and M7: machines join with a token, get votes, and share their settings."""

import contextlib
import signal
import subprocess
import unittest
from pathlib import Path
from typing import Any, Iterator

from fixture import SOURCE, enter_network_namespace, skip, wait_for
from grown import GrownCluster, Machine, run

try:
    enter_network_namespace(as_root=True)
except OSError as error:
    skip(f"there are no network namespaces: {error}")
# Rules are consulted in their order, and the one for local addresses is the first by default.
subprocess.check_call("ip rule add priority 10 lookup local && ip rule del priority 0", shell=True)

COPIER = """import java.nio.file.*;
public class Copier {
    public static void main(String[] args) throws Exception {
        Files.writeString(Path.of("out"), Files.readString(Path.of("in")) + "!");
    }
}"""


@contextlib.contextmanager
def blocked(protocol: str, port: int) -> Iterator[None]:
    rule = ["priority", "5", "ipproto", protocol, "dport", str(port), "unreachable"]
    subprocess.check_call(["ip", "rule", "add", *rule])
    try:
        yield
    finally:
        subprocess.check_call(["ip", "rule", "del", *rule])


def files_of(machine: Machine) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in machine.etc.rglob("*") if path.is_file()}


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(GrownCluster())
        self.first = self.cluster.found('functions { memory-mb = 700  network = {"db:5432"} }')


class Growth(Case):
    def check_files(self, machine: Machine) -> None:
        """Neither its gateway nor its worker has a list of voters."""
        def run_job() -> Any:
            path = "/jobs/" + machine.api.ok("POST", "/jobs", request).json["id"]
            return wait_for("the job", lambda: machine.api.ok("GET", path),
                            lambda response: response.json["ended"] is not None).json

        file = machine.api.ok("POST", "/files", b"text").json["sha256"]
        request = {"source": COPIER, "files": [{"name": "in", "file": file}], "collect": ["out"]}
        job = wait_for("a job on that worker", run_job, lambda found: found["worker"] == machine.id)
        self.assertTrue(job["outputs"], job)
        self.assertEqual(machine.api.ok("GET", f"/files/{job['outputs'][0]['file']}").text, "text!")
        machine.client(f"backup {machine.dir}/backup")

    def test_three_machines_vote_and_need_no_first_one(self) -> None:
        before = files_of(self.first)
        second = self.cluster.add_machine("functions { memory-mb = 600 }")
        second.await_voters(1)
        self.assertEqual(second.client("voters"), "1\n")
        self.assertRegex(second.client("machines"),
                         r"\n *2 +active +worker,? ?gateway +\S+ +0\.\S+ +0/600 ")
        for text in '"db:5432"', '"fn.example.org"', 'bootstrap = "no"':
            self.assertIn(text, second.conf.read_text())
        second.peer.kill()
        wait_for("machine_down", self.first.problems, lambda codes: codes == ["machine_down"])
        second.peer.start()
        third = self.cluster.add_machine()
        third.await_voters(1, 2, 3)
        self.assertEqual(files_of(self.first), before)

        self.first.kill()
        for machine in second, third:
            machine.stop()
        second.peer.start()
        third.start()
        second.gateway.start()
        wait_for("voter_down", third.problems, lambda codes: codes == ["voter_down"])
        self.assertIn("majority needs", third.client("machine 2 remove --yes", 125))
        self.assertIn("--yes", third.client("machine 1 remove --lost", 2))
        self.assertIn("admin token", third.client("machine 1 remove --lost --yes"))
        second.await_voters(2, 3)
        fourth = self.cluster.add_machine()
        self.assertEqual((fourth.id, fourth.gateway.id), (4, 103))
        fourth.await_voters(2, 3, 4)

    def test_the_first_machine_may_die_as_soon_as_the_third_has_joined(self) -> None:
        def has_joined() -> bool:
            """jsl-setup --join waits for the same."""
            listed = third.api.retry("GET", "/machines").json
            return listed["machines"][2]["state"] == "active" and not listed["changes_voters"]

        self.cluster.add_machine()
        third = self.cluster.add_machine()
        wait_for("the join", has_joined, interval_s=0.001)
        self.first.kill()
        wait_for("a write", lambda: third.api.send("PUT", "/keys/ann").status in (200, 201))

    def test_the_only_voter_can_be_removed(self) -> None:
        self.assertIn("last worker", self.first.client("machine 1 remove --yes", 125))
        self.assertIn("no machine 7", self.first.client("machine 7 drain", 125))
        second = self.cluster.add_machine()
        second.await_voters(1)
        self.check_files(second)
        self.assertIn("not lost", second.client("machine 1 remove --lost --yes", 125))
        second.client("machine 1 remove --yes")
        second.await_voters(2)
        self.assertEqual(self.first.api.with_token("").send("GET", "/ready").status, 503)
        self.assertIn("has been removed", second.client("machine 1 resume", 125))

    def test_health_names_a_difference_until_the_settings_are_copied(self) -> None:
        def difference() -> str:
            return " ".join(p["detail"] for p in second.api.send("GET", "/health").json["problems"])

        shared = self.first.etc / "shared"
        shared.mkdir()
        (shared / "old").write_text("text")
        second = self.cluster.add_machine("functions { memory-mb = 600 }")
        second.await_voters(1)
        self.assertEqual(second.pull(1), "")
        self.first.conf.write_text(self.first.conf.read_text().replace("db:5432", "db:5433"))
        self.first.peer.process.send_signal(signal.SIGHUP)
        wait_for("the difference", difference, lambda text: "in functions { network }" in text)
        (shared / "old").rename(shared / "new")
        self.assertIn("not the ID of another machine", second.pull(9, 1))
        second.pull(1)
        self.assertRegex(second.conf.read_text(), '(?s)memory-mb = "600".*"db:5433"')
        self.assertEqual([path.name for path in (second.etc / "shared").iterdir()], ["new"])
        self.assertEqual(len(list(second.etc.glob("replaced/old.*"))), 1)
        self.first.peer.process.send_signal(signal.SIGHUP)
        wait_for("the file", difference, lambda text: "differ" in text)
        second.peer.process.send_signal(signal.SIGHUP)
        second.await_voters(1)


class Refusals(Case):
    def assert_refused(self, machine: Machine, command: list[object], text: str) -> None:
        self.assertRegex(run(command, 1), text)
        self.assertEqual(files_of(machine), {})
        self.assertEqual(list(self.first.machines()), [1])

    def test_bad_input_changes_nothing(self) -> None:
        new, token = Machine(self.cluster), self.first.invite()
        command = new.enroll_command(token)
        self.assert_refused(new, new.enroll_command(token[:-3]), "incomplete or damaged")
        with blocked("tcp", self.first.port + 1):
            self.assert_refused(new, command, f":{self.first.port + 1}: it cannot be reached")
        with blocked("udp", self.first.port), blocked("tcp", new.port + 90):
            self.assert_refused(new, command, f"reach this machine at .*:{new.port + 90} over TCP: "
                                f".*\n.*reach the peer at {self.first.address} over UDP: ")
        (new.data / "volumes/0123456789abcdef").mkdir(parents=True)
        (new.data / "volumes/0123456789abcdef/state").touch()
        self.assert_refused(new, command, "volumes of its own")
        self.first.client("invite revoke " + self.first.client("invite list").split()[-3])
        for _ in range(10):
            self.assert_refused(new, command, "revoked, or belongs to another cluster")
        self.assert_refused(new, new.enroll_command(self.first.invite()), "wait for a minute")

    def test_clocks_must_agree_and_a_token_lasts_an_hour(self) -> None:
        new, clock = Machine(self.cluster), self.cluster.dir / "clock"
        subprocess.check_call(["cc", "-shared", "-fPIC", SOURCE / "tests/lib/fake_clock.c",
                               "-o", f"{clock}.so"])
        stepped = ["env", f"FAKE_CLOCK_FILE={clock}", f"LD_PRELOAD={clock}.so"]
        command = stepped + new.enroll_command(self.first.invite())
        clock.write_text(f"{3601:015}")
        self.assert_refused(new, command, r"clock of this machine is 360\d s ahead")
        self.first.peer.stop()
        self.first.peer.prefix = stepped
        self.first.peer.start()
        wait_for("the expiry", lambda: run(command, 1), lambda text: "token has expired" in text)
        self.assertEqual(self.first.api.retry("GET", "/invitations").json["invitations"], [])

    def test_a_token_belongs_to_the_first_machine_that_uses_it(self) -> None:
        new, other, token = Machine(self.cluster), Machine(self.cluster), self.first.invite()
        self.assertEqual(run(new.enroll_command("-"), 0, f"\ufeff {token}\r\n").split()[-1], "2")
        self.assertIn("used by machine 2", other.enroll(token, 1))
        self.assertEqual(self.first.machines()[2]["state"], "enrolled")
        self.assertEqual(self.first.problems(), [])
        new.conf.unlink()
        self.assertEqual(new.enroll(token).split()[-1], "2")
        new.add_nodes().start().await_voters(1)
        self.assertEqual(new.enroll(self.first.invite()), "2\n")

    def test_only_an_administrator_of_an_operators_gateway_invites(self) -> None:
        self.first.api.with_new_key("ann").expect(403, "POST", "/invitations")
        self.first.conf.write_text(self.first.conf.read_text().replace("change-voters = yes", ""))
        self.first.gateway.stop()
        self.first.gateway.start()
        for words in "invite", "machine 1 drain":
            wait_for("the refusal", lambda: self.first.client(words, 125),
                     lambda text: "change-voters = yes" in text)


unittest.main()
