# SPDX-License-Identifier: BSD-2-Clause
"""A scenario is one test on machines of its own: a recipe in one order of starts, or a history.

The machine 10.0.0.1N has the peer N, 10.0.0.21 has the gateway, and the administrator works on
10.0.0.99. All nodes have the timing of the product.
"""

import itertools
import os
import time
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import handbook
from fixture import BIN, Client, expect, wait_for
from ledger import Gateway, Ledger, job_request
from machines import GATEWAY, PEER, Machine

SECRET, TOKEN = "s" * 64, "t" * 64
SCENARIOS: dict[str, Callable[["Scenario"], None]] = {}
RECIPES_TESTED: set[str] = set()


def scenario(recipe: str = "", **choices: Sequence[Any]) -> Callable[[Callable[..., None]], None]:
    """Makes a scenario of a function, for each combination of the choices for its arguments."""
    def register(function: Callable[..., None]) -> None:
        RECIPES_TESTED.add(recipe)
        for values in itertools.product(*choices.values()):
            def run(s: Scenario, values: tuple[Any, ...] = values) -> None:
                s.recipe = recipe
                function(s, **dict(zip(choices, values)))

            SCENARIOS["-".join([f"{function.__module__}.{function.__name__}", *values])] = run
    return register


def orders(ids: str) -> list[str]:
    return ["".join(order) for order in itertools.permutations(ids)]


def peer_section(peer: str, more: str = "") -> str:
    return (f'peer {peer} {{ address = "10.0.0.1{peer}:8010" '
            f'token-file = "/etc/jsl/token" {more} }}\n')


def cluster_section(bootstrap: bool) -> str:
    more = "" if bootstrap else "bootstrap = no"
    return f'cluster {{ name = "prod" secret-file = "/etc/jsl/secret" {more} }}\n'


GATEWAY_SECTION = """gateway 100 { address = "10.0.0.21:8010" http = "10.0.0.21:8888"
    token-file = "/etc/jsl/token" change-voters = true }\n"""


class Scenario:
    def __init__(self, top: Path) -> None:
        self.top = top
        self.recipe = ""
        self.writes = False
        self.programs = BIN  # of machines that are made from now on
        self.machines: dict[int, Machine] = {}
        self.ledger = Ledger()
        self.gateway = Gateway("10.0.0.21:8888", TOKEN)
        self.env = dict(os.environ, JSL_GATEWAY="http://10.0.0.21:8888", no_proxy="*",
                        JSL_TOKEN_FILE="etc/jsl/token")
        self.use_idle_jdk()

    def use_idle_jdk(self) -> None:
        """Each start of a peer starts JVMs, which takes seconds of CPU. These ones only wait."""
        programs = self.top / "jdk/bin"
        programs.mkdir(parents=True)
        for name in "java", "javac":
            (programs / name).write_text("#!/bin/sh\nexec sleep 600\n")
            (programs / name).chmod(0o755)
        self.env["PATH"] = f"{programs}:{os.environ['PATH']}"
        self.runner = 'runner { slots = 1 isolation = "none" cgroup = "none" archive = no }'

    def use_real_jdk(self) -> None:
        self.env["PATH"] = os.environ["PATH"]
        self.runner = "runner { slots = 1 archive = no }"

    # ---- machines

    def machine(self, host: int) -> Machine:
        """Returns the machine 10.0.0.HOST. At first it is as the packages leave it."""
        if host not in self.machines:
            self.machines[host] = Machine(self.top, host, self.env, self.programs)
            self.machines[host].configure(self.runner)
            self.machines[host].after_start = self.after_start
        return self.machines[host]

    def peer(self, peer: object) -> Machine:
        return self.machine(10 + int(str(peer)))

    def peers(self, ids: Iterable[object]) -> list[Machine]:
        return [self.peer(peer) for peer in ids]

    def nodes(self, names: str) -> list[Machine]:
        """Like peers(); G stands for the gateway."""
        return [self.front if name == "G" else self.peer(name) for name in names]

    def moved(self, peer: int) -> Machine:
        """The machine 10.0.0.3N, to which the peer N moves."""
        self.machine(30 + peer).id = peer
        return self.machine(30 + peer)

    @property
    def front(self) -> Machine:
        """The machine of the gateway."""
        return self.machine(21)

    @property
    def admin(self) -> Machine:
        return self.machine(99)

    def set_up(self, machines: Iterable[Machine], sections: str) -> None:
        for machine in machines:
            for name, text in ("secret", SECRET), ("token", TOKEN):
                (machine.root / "etc/jsl" / name).touch(0o600)
                (machine.root / "etc/jsl" / name).write_text(text + "\n")
            machine.configure(sections)
            machine.set_arguments(PEER, f"--id {machine.id}")

    def configure(self, sections: str) -> None:
        for machine in self.machines.values():
            machine.configure(sections)

    def shut_down(self) -> None:
        """Fails if a node has exited unnoticed, or does not stop cleanly."""
        for service in GATEWAY, PEER:
            for machine in self.machines.values():
                machine.stop(service)

    def end(self) -> None:
        for machine in self.machines.values():
            while machine.processes:
                machine.processes.popitem()[1].end()

    # ---- clusters

    def found(self, voters: str = "123", others: str = "", bootstrap: bool = False) -> None:
        """Starts a cluster and stores some of everything. The other peers have no vote."""
        self.set_up([*self.peers(voters + others), self.front, self.admin],
                    cluster_section(True) + GATEWAY_SECTION + "".join(map(peer_section, voters))
                    + "".join(peer_section(peer, "vote = false") for peer in others))
        for machine in self.peers(voters + others):
            machine.start()
        self.front.start(GATEWAY)
        self.ledger.add_some(self.gateway)
        self.wait_for_copies(voters)
        if not bootstrap:
            self.configure(cluster_section(False))
            for machine in self.peers(voters + others):
                machine.systemctl(["restart", PEER])
            self.ledger.add_some(self.gateway)
            self.wait_for_copies(voters)

    def change_voter(self, verb: str, peer: str) -> None:
        """Adds or removes a voter. A change of the leader may refuse or hide an attempt."""
        def changed() -> bool:
            self.admin.shell(f"jsl-client voters {verb} {peer}")
            listed = self.admin.shell("jsl-client voters")
            return listed.returncode == 0 and (peer in listed.stdout.split()) == (verb == "add")

        wait_for(f"voters {verb} {peer}", changed)

    def fill_until_snapshot(self, voters: str) -> None:
        def has_snapshots() -> bool:
            self.ledger.add_job(self.gateway, job_request("large", 100_000))
            time.sleep(0.2)  # There is no snapshot of this size in the first 2 s (L15).
            return all((peer.data / "snapshot").exists() for peer in self.peers(voters))

        wait_for("a snapshot at each voter", has_snapshots)

    def metric(self, machine: Machine, name: str) -> float | None:
        return Client(f"{machine.address}:8013", self.gateway.token).metrics().get(name)

    def wait_for_copies(self, voters: str) -> None:
        """Waits until all these voters have the same store, and count for a majority."""
        def same() -> bool:
            sizes = {self.metric(peer, "jsl_store_bytes") for peer in self.peers(voters)}
            current = {self.metric(peer, "jsl_journal_current") for peer in self.peers(voters)}
            return len(sizes) == 1 and sizes != {None} and 0 not in current  # 0.2 lacks the metric

        wait_for(f"the same store at {voters}", same)

    def wait_for_role(self, peer: object, *roles: str) -> None:
        def has_role() -> bool:
            info = self.gateway.try_send("GET", "/cluster-info").text
            return any(f"Server {peer} - {role}\n" in info for role in roles)

        wait_for(f"peer {peer} to be {' or '.join(roles)}", has_role)

    def write_after_each_start(self) -> None:
        """From now on a client offers a job whenever a peer has started.

        The next peer starts only after the answer. So the cluster has the time to elect a leader
        and to take a write with each set of peers on the way.
        """
        self.writes = True

    def after_start(self) -> None:
        if self.writes:
            self.ledger.offer_job(self.gateway, "after a start")

    def follow(self, places: dict[str, list[Machine]], recipe: str = "") -> None:
        handbook.follow(recipe or self.recipe, {
            "As an administrator": [self.admin], "On each gateway": [self.front]} | places)

    def take_token(self, machine: Machine) -> None:
        """The clients use the token of this machine from now on."""
        self.gateway.token = (machine.root / "etc/jsl/token").read_text().strip()
        (self.admin.root / "etc/jsl/token").write_text(self.gateway.token)

    def check(self, voters: str) -> None:
        """The cluster has these voters and takes writes. Each voter has all that was accepted."""
        self.ledger.add_job(self.gateway, job_request("at the end"))
        listed = "".join(self.admin.run("jsl-client voters").split())
        expect(listed == "".join(sorted(voters)), f"the voters are {listed}, not {voters}")
        for voter in voters:
            self.make_leader(voter)
            self.ledger.check(self.gateway)

    def make_leader(self, voter: str) -> None:
        def leads() -> bool:
            if self.gateway.get("/about")["leader"] == int(voter):
                return True
            self.gateway.try_send("POST", "/voters", f"lead {voter}")
            return False

        self.wait_for_role(voter, "LEADING", "FOLLOWING")
        wait_for(f"voter {voter} to lead", leads)
        print(f"voter {voter} leads")

    def check_after_power_cut(self, machines: list[Machine]) -> None:
        """Kills the gateway and these voters, starts them in this order, and checks the cluster."""
        for machine in machines:
            machine.kill()
        self.front.kill(GATEWAY)
        self.front.start(GATEWAY)
        self.writes = False
        for machine in machines:
            machine.start()
        self.check("".join(str(machine.id) for machine in machines))
