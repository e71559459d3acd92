# SPDX-License-Identifier: BSD-2-Clause
"""Histories in which an operator's mistake or bad luck could lose accepted data in silence."""

import shutil
import signal

from fixture import BIN, expect, release_programs, wait_for
from ledger import Gateway, Ledger, job_request
from machines import GATEWAY, PEER, Machine
from scenario import GATEWAY_SECTION, Scenario, cluster_section, peer_section, scenario


def grow(s: Scenario) -> None:
    """Voter 1 founds a cluster, which grows to three voters. Its configuration stays."""
    s.found("1", others="23", bootstrap=True)
    s.change_voter("add", "2")
    s.change_voter("add", "3")
    s.ledger.add_some(s.gateway)
    s.wait_for_copies("123")


def upgrade(s: Scenario) -> None:
    s.programs = BIN
    for machine in list(s.machines.values()):
        machine.install()
        s.ledger.add_some(s.gateway)


def stored_files(machine: Machine) -> bytes:
    return b"".join(path.read_bytes() for path in machine.data.rglob("*") if path.is_file())


def lose_first_disk(s: Scenario, origin: str, gateway: str, bootstrap: bool) -> None:
    """Voter 1 of a grown cluster starts with an empty disk, while the others are down."""
    s.programs = release_programs("0.2.0") if origin == "upgraded" else BIN
    grow(s)
    if origin == "upgraded":
        upgrade(s)
    s.configure(cluster_section(bootstrap))
    for machine in s.peers("123"):
        machine.kill()
    s.peer(1).lose_disk()
    s.peer(1).start()
    if gateway == "lost":  # as with the packages, where it shares the disk of voter 1
        s.front.kill(GATEWAY)
        shutil.rmtree(s.front.root / "var/lib/jsl/peer-100")
        s.front.start(GATEWAY)


def gateway_of_stray(s: Scenario, gateway: str) -> Gateway:
    """Returns a gateway that has never heard of the voters 2 and 3."""
    if gateway == "lost":
        return s.gateway
    s.set_up([s.machine(22)], s.front.config.read_text().replace("10.0.0.21", "10.0.0.22")
             .replace("gateway 100", "gateway 101"))
    s.machine(22).run(r"sed -i '/^gateway 100\b/d' /etc/jsl/jsl.conf")
    s.machine(22).set_arguments(GATEWAY, "--id 101")
    s.machine(22).start(GATEWAY)
    return Gateway("10.0.0.22:8888", s.gateway.token)


ORIGINS = ["new", "upgraded"]
GATEWAYS = ["stays", "lost"]


@scenario(origin=ORIGINS, gateway=GATEWAYS)
def split_prevented(s: Scenario, origin: str, gateway: str) -> None:
    """With bootstrap = no, voter 1 founds nothing, and gets the store from the others."""
    lose_first_disk(s, origin, gateway, bootstrap=False)
    expect(not Ledger().offer_job(gateway_of_stray(s, gateway), "anew"), "voter 1 accepts a job")
    s.write_after_each_start()
    for machine in s.peers("23"):
        machine.start()
    s.check("123")


@scenario(origin=ORIGINS, gateway=GATEWAYS)
def split_unused(s: Scenario, origin: str, gateway: str) -> None:
    """Voter 1 founds a second cluster, which stores nothing. It then joins the first one."""
    lose_first_disk(s, origin, gateway, bootstrap=True)
    for restarts in range(7):  # Its epoch becomes higher than that of the others.
        if restarts > 0:
            s.peer(1).systemctl(["restart", PEER])
        wait_for("voter 1 to lead alone", lambda: "to LEADING" in s.peer(1).output())
    for machine in s.peers("23"):
        machine.start()
    s.check("321")


@scenario(origin=ORIGINS, gateway=GATEWAYS)
def split_used(s: Scenario, origin: str, gateway: str) -> None:
    """The second cluster accepts a job. Voter 1 then stops and keeps it; the others go on."""
    lose_first_disk(s, origin, gateway, bootstrap=True)
    Ledger().add_job(gateway_of_stray(s, gateway), job_request("of the stray voter"))
    for machine in s.peers("23"):
        machine.start()
    wait_for("voter 1 to stop or follow",
             lambda: not s.peer(1).runs() or "to FOLLOWING" in s.peer(1).output())
    if s.peer(1).runs():
        s.check("321")
    expect("history" in s.peer(1).wait_for_refusal(), "voter 1 does not name the reason")
    expect(b"of the stray voter" in stored_files(s.peer(1)), "voter 1 has given up its job")
    s.wait_for_role(2, "LEADING", "FOLLOWING")
    s.ledger.add_some(s.gateway)
    s.ledger.check(s.gateway)
    for machine in s.peers("23"):
        s.follow({"On the voter": [machine]}, "Set `bootstrap = no`")
    s.configure(cluster_section(False))
    s.follow({"On the voter": [s.peer(1)]}, "Give a voter an empty directory")
    s.check("123")


def grow_by_joining(s: Scenario, others: str) -> None:
    """The other peers join voter 1 and get their votes. Nothing waits after the last 200."""
    s.set_up([*s.peers("1" + others), s.front, s.admin],
             cluster_section(True) + GATEWAY_SECTION + peer_section("1"))
    s.peer(1).start()
    s.front.start(GATEWAY)
    s.ledger.add_some(s.gateway)
    for machine in s.peers(others):
        machine.set_arguments(PEER, f"--id {machine.id} --join 10.0.0.11:8010 "
                              f"--listen {machine.address}:8010 --http 127.0.0.{machine.id}:8013")
        machine.start()
    for machine in s.peers(others):
        s.gateway.store("POST", "/voters", f"add {machine.id} {machine.address}:8010")
    s.ledger.add_job(s.gateway, job_request("after the last change"))


@scenario(lost=["1", "2"])
def loss_after_growth(s: Scenario, lost: str) -> None:
    """Three voters survive the loss of a disk as soon as the third one has been added."""
    grow_by_joining(s, "23")
    s.peer(lost).lose_disk()
    s.ledger.add_some(s.gateway)
    s.ledger.check(s.gateway)


def found_again(s: Scenario, others: str) -> Gateway:
    """Voter 1 loses its disk, and stores a job while the others are paused."""
    for machine in s.peers(others):
        machine.processes[PEER].send_signal(signal.SIGSTOP)
    s.front.kill(GATEWAY)
    s.peer(1).lose_disk()
    s.peer(1).start()
    gateway = gateway_of_stray(s, "stays")
    Ledger().add_job(gateway, job_request("of the stray voter"))
    return gateway


def resume(s: Scenario, peers: str) -> None:
    for machine in s.peers(peers):
        machine.processes[PEER].send_signal(signal.SIGCONT)


@scenario(others=["23", "234"])
def split_after_growth(s: Scenario, others: str) -> None:
    """The second founder stops, even if the voters 2 and 3 cannot elect a leader."""
    grow_by_joining(s, others)
    found_again(s, others)
    resume(s, "23")
    expect("Two histories" in s.peer(1).wait_for_refusal(), "voter 1 does not name the guide")
    expect(b"of the stray voter" in stored_files(s.peer(1)), "voter 1 has given up its job")
    resume(s, others)
    s.front.start(GATEWAY)
    s.configure(cluster_section(False))
    s.follow({"On the voter": [s.peer(1)]}, "Give a voter an empty directory")
    s.check("1" + others)


@scenario()
def split_advice(s: Scenario) -> None:
    """A single survivor cannot stop the second founder, and must not be discarded for it."""
    def advice() -> list[str]:
        problems = gateway.try_send("GET", "/health").json["problems"]
        return [each["detail"] for each in problems if each["code"] == "other_history"]

    grow_by_joining(s, "23")
    gateway = found_again(s, "23")
    resume(s, "2")
    wait_for("/health to name voter 2", lambda: any("Voter 2" in text for text in advice()))
    wait_for("the alarm of voter 1", lambda: "another history" in s.peer(1).log())
    alarms = [line for line in s.peer(1).log().splitlines() if "another history" in line]
    for text in advice() + alarms:
        expect("Two histories" in text and "away" not in text, f"the advice is: {text}")


def lose_majority(s: Scenario, state: str) -> None:
    """Voters 2 and 3 lose their disks, and voter 1 is down."""
    if state == "grown":
        grow(s)
    elif state == "replaced":
        s.found("124", others="3", bootstrap=True)
        s.change_voter("add", "3")
        s.change_voter("remove", "4")
        s.peer(4).stop()
    else:
        s.found(bootstrap=state != "nobootstrap")
    if state == "snapshot":
        s.fill_until_snapshot("123")
    s.ledger.add_some(s.gateway)
    s.wait_for_copies("123")
    for machine in s.peers("123"):
        machine.kill()
    for machine in s.peers("23"):
        machine.lose_disk()


STATES = ["plain", "snapshot", "grown", "replaced", "nobootstrap"]


@scenario(state=STATES, start=["first", "second"])
def survivor_is_late(s: Scenario, state: str, start: str) -> None:
    """The two successors get --accept-loss, at their first or second start, and meet alone."""
    lose_majority(s, state)
    if start == "second":
        for machine in s.peers("23"):
            machine.start()
        s.ledger.offer_job(s.gateway, "at the first start")
    for machine in s.peers("23"):
        machine.stop()
        machine.start(options="--accept-loss")
    s.ledger.offer_job(s.gateway, "without the survivor")
    s.peer(1).start()
    s.check("123")


@scenario(state=["plain", "nobootstrap"])
def survivor_was_there(s: Scenario, state: str) -> None:
    """All three have met, and the journal is shut. The survivor restarts with the others."""
    lose_majority(s, state)
    for machine in s.peers("123"):
        machine.start()
    expect(not s.ledger.offer_job(s.gateway, "while shut"), "one voter of three accepts a job")
    s.peer(1).stop()
    for machine in s.peers("23"):
        machine.stop()
        machine.start(options="--accept-loss")
    s.ledger.offer_job(s.gateway, "without the survivor")
    s.peer(1).start()
    s.check("123")


@scenario(others=["up", "down"])
def lost_disks_return(s: Scenario, others: str) -> None:
    """After an accepted loss, the lost disks are found again and replace their successors."""
    s.found(bootstrap=True)
    for machine in s.peers("123"):
        machine.kill()
    for machine in s.peers("23"):
        machine.data.rename(machine.root / "lost")
    for machine in s.peers("123"):
        machine.start()
    s.ledger.offer_job(s.gateway, "while shut")
    s.peer(2).stop()
    s.peer(2).start(options="--accept-loss")
    s.ledger.add_some(s.gateway)
    s.wait_for_copies("123")
    for machine in s.peers("3" if others == "up" else "23"):
        machine.kill()
    s.peer(3).data.rename(s.peer(3).root / "successor")
    (s.peer(3).root / "lost").rename(s.peer(3).data)
    s.peer(3).launch()
    s.ledger.offer_job(s.gateway, "with the old disk")
    s.peer(3).wait_for_refusal()
    s.peer(3).data.rename(s.peer(3).root / "lost")
    (s.peer(3).root / "successor").rename(s.peer(3).data)
    for machine in s.peers("23"):
        machine.start()
    s.check("123")
