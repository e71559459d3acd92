# SPDX-License-Identifier: BSD-2-Clause
"""The recipes of doc/operations/recovery.md for lost and damaged voters."""

import copy
import os
import shutil

from fixture import expect, wait_for
from histories import lose_majority
from machines import Machine
from scenario import Scenario, orders, scenario


def kill_all(s: Scenario) -> None:
    s.wait_for_copies("123")
    for machine in s.peers("123"):
        machine.kill()


def corrupt(machine: Machine) -> None:
    record = machine.data / "record"
    record.write_bytes(bytes(byte ^ 0x55 for byte in record.read_bytes()))


def cut_journal(machine: Machine) -> None:
    """Cuts the newest journal file of a stopped voter in the middle of its entries."""
    journal = max(machine.data.glob("journal-[0-9]*"), key=lambda path: int(path.name[8:]))
    os.truncate(journal, len(journal.read_bytes().rstrip(b"\0")) // 2)


@scenario("Replace a lost machine", order=orders("12G"))
def lost_machine(s: Scenario, order: str) -> None:
    s.found()
    s.peer(3).lose_disk()
    s.write_after_each_start()
    s.follow({"On each machine": s.nodes(order), "On the new machine": [s.moved(3)],
              "On each other machine": s.nodes(order)})
    s.check("123")


@scenario("Give a voter an empty directory", order=orders("123"))
def corrupt_record(s: Scenario, order: str) -> None:
    s.found()
    kill_all(s)
    corrupt(s.peer(3))
    for machine in s.peers(order):
        expect(machine.launch() == (machine.id != 3), f"peer {machine.id}: {machine.output()}")
    s.peer(3).wait_for_refusal()
    expect("corrupt" in s.peer(3).output(), f"peer 3 says: {s.peer(3).output()}")
    s.write_after_each_start()
    s.follow({"On the voter": [s.peer(3)]})
    s.check("123")


@scenario("Give a voter an empty directory", order=orders("123"))
def rolled_back(s: Scenario, order: str) -> None:
    """The machine of voter 3 starts once with its old copy before the operator acts."""
    s.found()
    s.peer(3).stop()
    shutil.copytree(s.peer(3).data, s.peer(3).root / "snapshot")
    s.peer(3).start()
    s.make_leader("3")
    s.ledger.add_some(s.gateway)
    s.make_leader("1")
    kill_all(s)
    s.peer(3).lose_disk()
    (s.peer(3).root / "snapshot").rename(s.peer(3).data)
    s.write_after_each_start()
    for machine in s.peers(order):
        machine.start()
    s.follow({"On the voter": [s.peer(3)]})
    s.check("123")


@scenario(order=orders("123"))
def damaged_journal(s: Scenario, order: str) -> None:
    """Voter 1 is behind, and the journal of voter 2 is cut. No operator is needed."""
    s.found()
    s.peer(1).stop()
    for _ in range(3):
        s.ledger.add_some(s.gateway)
    for machine in s.peers("23"):
        machine.stop()
    cut_journal(s.peer(2))
    s.write_after_each_start()
    for machine in s.peers(order):
        machine.start()
    s.check("123")
    expect("damaged-" in s.peer(2).log(), "voter 2 does not say where its damaged files are")
    wait_for("the damaged files to go", lambda: not any(s.peer(2).data.glob("damaged-*")))


def accept_loss(s: Scenario, order: str, new: str = "", record: str = "",
                journal: str = "") -> None:
    """The voters have new machines, or a damaged record or journal. The others are intact."""
    s.write_after_each_start()
    s.follow({"On each remaining voter": s.peers(voter for voter in order if voter not in new),
              "On each new machine": s.peers(new),
              "On each voter with a damaged record": s.peers(record),
              "On each voter with a loss": s.peers(new + record + journal),
              "On each voter": s.peers(order)})
    s.check(order)


@scenario("Accept a loss", state=["snapshot", "grown"], order=orders("123"))
def lost_majority(s: Scenario, state: str, order: str) -> None:
    lose_majority(s, state)
    accept_loss(s, order, new="23")


@scenario("Accept a loss", voters=["1", "123"])
def damaged_records(s: Scenario, voters: str) -> None:
    """No record is left, and the journals are intact."""
    s.found(voters)
    for machine in s.peers(voters):
        machine.stop()
        corrupt(machine)
    accept_loss(s, voters, record=voters)


@scenario("Accept a loss")
def damaged_only_voter(s: Scenario) -> None:
    """All that was stored before the damage is kept, and so are the damaged files."""
    s.found("1")
    before = copy.deepcopy(s.ledger)
    for _ in range(6):
        s.ledger.add_some(s.gateway)
    s.peer(1).stop()
    cut_journal(s.peer(1))
    s.peer(1).start()
    expect(not s.ledger.offer_job(s.gateway, "while shut"), "a damaged store accepts a job")
    s.ledger = before
    accept_loss(s, "1", journal="1")
    expect(any(s.peer(1).data.parent.glob("damaged-*/journal-*")), "the damaged files are gone")
