#!/usr/bin/python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks alone
# test-needs: ceph ext4 iproute2 maven restic
"""usage: ceph_faults.py [--faults N] [--seed S] [--without-fence] [FAULT...]

Clients commit numbered rows to SQLite, H2, Lucene and an unlocked file on a real Ceph, through the
gateways of all three machines, while 30 faults strike (O1 to O5). The test brings machines back,
but never helps jsl.

After each fault, the function must commit again, the databases must be intact and have every
acknowledged row, and no response may have been stale. At the end, e2fsck must find nothing.

With --without-fence, the driver fences nobody, and the test passes only if it finds damage.
The seed determines the faults, but not their exact timing. Each kind occurs before any is repeated.
"""

import argparse
import contextlib
import itertools
import random
import time
from typing import Iterator

from cluster_lab import Damage, Disk, Lab, Server
from fixture import CONNECTION_ERRORS, Failure, same, wait_for
from namespace_hosts import restart_in_namespaces
from rows_function import Clients, Rows, libraries, upload_code

STEPS = ["raise_epoch", "fence", "confirm", "mount", "give_to_user"]
DRIVER_TIMEOUT_MS = 30_000
COMMAND_ROWS = 1000  # more than it can commit before the fault
IDLE_MS, ALONE_S = 500, 2


class Scenario:
    def __init__(self, lab: Lab, seed: int) -> None:
        self.lab, self.dice, self.clients = lab, random.Random(seed), Clients()
        self.disk, code = Disk(lab, "safe", size_gb=2), upload_code(lab)
        self.busy = Rows(lab, "safe", "busy", code)
        self.sleeper = Rows(lab, "safe", "sleeper", code | {"hibernate": True, "idle_ms": IDLE_MS})
        self.began = time.monotonic()

    def note(self, text: str) -> None:
        print(f"  {time.monotonic() - self.began:5.1f} s: {text}")

    # ---- parts of faults

    def await_takeover(self, lost: Server) -> Server:
        owner = self.disk.owner(self.lab.others(lost)[0], lost)
        self.note(f"{owner} serves the disk")
        self.busy.await_commit(owner)
        self.note("it has committed a row")
        return owner

    def kill(self, owner: Server) -> None:
        owner.kill()
        self.note(f"{owner} is dead")
        self.await_takeover(owner)
        owner.boot()

    def bring_back(self, old: Server) -> None:
        """Its gateway gets calls before the machine can learn what has happened."""
        self.clients.once(self.busy.read, old)
        self.clients.once(self.busy.add, old)
        old.thaw()
        time.sleep(ALONE_S)
        self.clients.once(self.busy.read, old)
        old.reconnect()
        self.note(f"{old} is back")

    def isolate(self, owner: Server) -> None:
        self.dice.choice([owner.cut, owner.freeze])()
        self.note(f"{owner} is {'frozen' if owner.frozen else 'cut off'}")

    @contextlib.contextmanager
    def held_attachment(self, owner: Server) -> Iterator[Server]:
        """Yields the next owner, whose driver waits before a step until the block ends.

        The old owner has handed the disk over, or has been lost and is back by now.
        """
        step, successor = self.dice.choice(STEPS), self.dice.choice(self.lab.others(owner))
        (self.lab.orders / f"hold-{step}").touch()
        if is_planned := self.dice.random() < 0.5:
            self.clients.once(owner.api.try_send, "POST", f"{self.disk.path}/move",
                              {"worker": successor.number})
        else:
            self.isolate(owner)
        held = wait_for("a driver", lambda: list(self.lab.orders.glob("held-*")))[0]
        server = self.lab.servers[int(held.name.removeprefix("held-")) - 1]
        self.note(f"the driver of {server} waits before {step}")
        if not is_planned:
            self.bring_back(owner)
            self.lab.await_health()
        yield server
        held.unlink()

    # ---- faults

    def death(self, owner: Server) -> None:
        self.kill(owner)

    def death_of_another_machine(self, owner: Server) -> None:
        other = self.dice.choice(self.lab.others(owner))
        other.kill()
        self.busy.await_commit(owner)
        other.boot()

    def return_after_a_cut(self, owner: Server) -> None:
        owner.cut()
        self.await_takeover(owner)
        self.bring_back(owner)

    def return_after_a_freeze(self, owner: Server) -> None:
        owner.freeze()
        self.await_takeover(owner)
        self.bring_back(owner)

    def return_at_any_moment(self, owner: Server) -> None:
        self.isolate(owner)
        time.sleep(self.dice.uniform(2, 12))
        self.bring_back(owner)

    def death_while_attaching(self, owner: Server) -> None:
        with self.held_attachment(owner) as successor:
            self.kill(successor)

    def frozen_driver(self, owner: Server) -> None:
        """The driver either exceeds its time limit, or freezes with its whole machine."""
        with self.held_attachment(owner) as successor:
            if with_machine := self.dice.random() < 0.5:
                successor.freeze()
            self.await_takeover(successor)
        if with_machine:
            self.bring_back(successor)

    def death_during_a_release(self, owner: Server) -> None:
        """It strikes while the data is copied, or while the candidate opens the databases."""
        via = self.dice.choice(self.lab.others(owner))
        sign = self.dice.choice(['"state"', "opening"])
        self.clients.once(self.busy.release, via)
        wait_for("the release", lambda: via.api.send("GET", f"{self.busy.path}/rollout").text,
                 lambda rollout: sign in rollout)
        time.sleep(self.dice.uniform(0, 0.5))
        self.kill(owner)

    def death_during_a_command(self, owner: Server) -> None:
        """The rows of a command that has succeeded stay, and an interrupted command is undone."""
        via = self.dice.choice(self.lab.others(owner))
        same("the rows of the first command", 2, len(list(self.busy.command(via, 2))))
        rows = self.busy.command(via, COMMAND_ROWS)
        self.busy.undone |= {next(rows) for _ in range(self.dice.randint(1, 5))}
        self.kill(owner)
        with contextlib.suppress(*CONNECTION_ERRORS):
            list(rows)

    def death_during_a_sleep(self, owner: Server) -> None:
        """The instance is asleep, or is just falling asleep."""
        self.sleeper.await_commit(owner)
        if self.dice.random() < 0.5:
            wait_for("the sleep", lambda: self.sleeper.states(owner), ["sleeping"].__eq__)
        else:
            time.sleep(IDLE_MS / 1000 + self.dice.uniform(0, 0.3))
        self.kill(owner)

    FAULTS = {fault.__name__: fault for fault in (
        death, death_of_another_machine, return_after_a_cut, return_after_a_freeze,
        return_at_any_moment, death_while_attaching, frozen_driver, death_during_a_release,
        death_during_a_command, death_during_a_sleep)}

    # ---- the run

    def recover(self) -> None:
        self.lab.await_health()
        for server in self.lab.servers:
            self.busy.await_commit(server)
        witness = self.dice.choice(self.lab.servers)
        self.busy.verify(witness)
        self.sleeper.await_commit(witness)
        self.sleeper.verify(witness)
        self.note(f"all {len(self.busy.acknowledged)} rows are there")

    def run(self, kinds: list[str], count: int) -> None:
        for server in self.lab.servers:
            self.clients.repeat(self.busy.add, server)
            self.clients.repeat(self.busy.read, server)
        self.recover()
        decks = (self.dice.sample(kinds, len(kinds)) for _ in range(count))
        for number, kind in enumerate(list(itertools.chain(*decks))[:count], 1):
            owner = self.disk.owner(self.lab.servers[0])
            print(f"fault {number}: {kind}; the owner is {owner}")
            self.began = time.monotonic()
            self.FAULTS[kind](self, owner)
            self.recover()

    def finish(self) -> None:
        """The last move empties the page cache, so the rows come from Ceph."""
        self.clients.stop()
        self.disk.move(self.lab.others(self.disk.owner(self.lab.servers[0]))[0])
        self.recover()
        self.lab.cluster.stop()
        self.disk.check_file_system()
        for (call, status, error), count in sorted(self.busy.outcomes.items(), key=str):
            print(f"{count:6} times {call}: {status} {error or ''}")


@contextlib.contextmanager
def without_fence(lab: Lab) -> Iterator[None]:
    (lab.orders / "no-fence").touch()
    try:
        yield
    except Damage as damage:
        print(f"as expected without the fence: {damage}")
        lab.power_off()
    else:
        raise Failure("the test has found no damage, although nobody was fenced")


def main() -> None:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--faults", type=int, default=30)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 16))
    parser.add_argument("--without-fence", action="store_true")
    parser.add_argument("kinds", nargs="*", default=list(Scenario.FAULTS))
    args = parser.parse_args()
    if args.faults < 1 or set(args.kinds) - set(Scenario.FAULTS):
        parser.error(f"--faults is at least 1, and the faults are {', '.join(Scenario.FAULTS)}")
    libraries()  # while Maven still has a network
    restart_in_namespaces()
    print(f"ceph_faults.py --faults {args.faults} --seed {args.seed}")
    with Lab(f"driver-timeout-ms = {DRIVER_TIMEOUT_MS}", is_rigged=True).running() as lab:
        scenario = Scenario(lab, args.seed)
        with without_fence(lab) if args.without_fence else contextlib.nullcontext():
            scenario.run(args.kinds, args.faults)
            scenario.finish()


if __name__ == "__main__":
    main()
