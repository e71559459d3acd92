# SPDX-License-Identifier: BSD-2-Clause
"""The recipes of doc/operations/written-list.md that build and change a cluster."""

import shutil
import threading
from collections.abc import Iterator
from contextlib import contextmanager

import stored_volume
from fixture import expect, same
from ledger import Gateway, Ledger, job_request
from machines import GATEWAY, Machine
from scenario import TOKEN, Scenario, orders, scenario


def start_as_installed(machine: Machine, ledger: Ledger) -> Gateway:
    """Starts the cluster of one node that the packages bring, and uses its store."""
    gateway = Gateway("127.0.0.1:8888", "")
    machine.start()
    machine.start(GATEWAY)
    ledger.add_some(gateway)
    return gateway


@contextmanager
def load(s: Scenario) -> Iterator[None]:
    """Submits jobs while the block runs."""
    def submit() -> None:
        while not ended.wait(0.1):
            s.ledger.add_job(s.gateway, job_request("load"))

    ended = threading.Event()
    client = threading.Thread(target=submit, daemon=True)
    client.start()
    yield
    expect(client.is_alive(), "the client has failed")
    ended.set()
    client.join()


@scenario("Start a new cluster", order=orders("123"))
def new_cluster(s: Scenario, order: str) -> None:
    def offer_job() -> None:
        s.take_token(s.peer(1))
        s.ledger.offer_job(s.gateway, "after a start")

    start_as_installed(s.peer(1), Ledger())
    for machine in s.peers(order):
        machine.after_start = offer_job
    s.follow({"On the first machine": [s.peer(1)], "On each voter": s.peers(order),
              "On each other machine": s.nodes("23G")})
    s.ledger.add_some(s.gateway)
    s.check("123")


@scenario("Prepare a machine")
def join_another_cluster(s: Scenario) -> None:
    """The only voter of another cluster becomes the successor of voter 3."""
    s.found()
    s.peer(3).lose_disk()
    s.peer(3).config.write_text(s.machine(40).config.read_text().replace("peer 1", "peer 3"))
    start_as_installed(s.peer(3), Ledger())
    s.peer(3).stop()
    s.peer(3).config.write_text(s.peer(1).config.read_text())
    expect(not s.peer(3).launch(), "a peer starts with the directory of another cluster")
    s.peer(3).wait_for_refusal()
    expect("another cluster" in s.peer(3).output(), f"the peer says: {s.peer(3).output()}")
    s.follow({"On the machine": [s.peer(3)]})
    s.peer(3).start()
    s.check("123")


@scenario("Add a worker")
def add_worker(s: Scenario) -> None:
    s.found()
    start_as_installed(s.peer(4), Ledger())
    s.follow({"On the new machine": [s.peer(4)]})
    s.wait_for_role(4, "OBSERVING")
    s.check("123")


@scenario("Set `bootstrap = no`")
def no_bootstrap(s: Scenario) -> None:
    """Afterwards even a majority of empty voters founds nothing."""
    s.found(bootstrap=True)
    for machine in s.peers("123"):
        s.follow({"On the voter": [machine]})
    s.check("123")
    for machine in s.peers("123"):
        machine.lose_disk()
    for machine in s.peers("123"):
        machine.start()
    expect(not s.ledger.offer_job(s.gateway, "anew"), "empty voters accept a job")


@scenario("Restart a peer", order=["123", "321"])
def restart(s: Scenario, order: str) -> None:
    s.found()
    with load(s):
        s.follow({"On the machine": s.peers(order)})
    s.check("123")


@scenario("Rotate the cluster secret", order=["123", "321"])
def replace_secret(s: Scenario, order: str) -> None:
    s.found()
    secret = s.peer(1).root / "etc/jsl/secret"
    old = secret.read_text()
    with load(s):
        s.follow({"On the first machine": [s.peer(1)], "On each machine": s.nodes(order + "G"),
                  "On each other machine": s.nodes("23G")})
    expect(old not in secret.read_text(), "the old secret is still there")
    for machine in s.peers("123"):
        refused = s.metric(machine, 'jsl_datagrams_refused_total{cause="secret"}')
        expect(refused == 0, f"peer {machine.id} has refused {refused} datagrams")
    s.check_after_power_cut(s.peers(order))


@scenario("Rotate the admin token")
def replace_token(s: Scenario) -> None:
    s.found()
    s.follow({"On the first machine": [s.peer(1)], "On each machine": s.nodes("123G"),
              "On each other machine": s.nodes("23G"), "On each client": [s.admin]})
    expect(s.gateway.try_send("GET", "/keys").status == 401, "the old token still works")
    s.gateway.token = (s.admin.root / "etc/jsl/token").read_text().strip()
    expect(s.gateway.token != TOKEN, "the client has the old token")
    s.check("123")


@scenario("Grow from one voter", order=orders("123"))
def grow(s: Scenario, order: str) -> None:
    """Afterwards the first voter loses its disk, and all three start in this order."""
    del s.env["JSL_GATEWAY"]
    s.gateway = start_as_installed(s.peer(1), s.ledger)
    s.follow({"On the first machine": [s.peer(1)], "On each machine": s.peers("123"),
              "On each new machine": s.peers(order.replace("1", ""))})
    s.take_token(s.peer(1))
    s.check("123")
    s.wait_for_copies("123")
    for machine in s.peers("123"):
        machine.kill()
    s.peer(1).lose_disk()
    s.write_after_each_start()
    for machine in s.peers(order):
        machine.start()
    s.check("123")


def use_remote_repository(s: Scenario, machine: Machine) -> None:
    (s.top / "repository").mkdir()
    (s.top / "repository").chmod(0o777)
    (machine.root / "etc/jsl/snapshot-password").touch(0o600)
    (machine.root / "etc/jsl/snapshot-password").write_text("the password of the repository\n")
    with machine.config.open("a") as config:
        config.write(f'volumes {{ repository = "{s.top}/repository" '
                     'password-file = "etc/jsl/snapshot-password" }\n')


def move_diary(s: Scenario, worker: int) -> None:
    stored_volume.wait_until_ready(s.gateway)
    if s.gateway.get(stored_volume.VOLUME)["worker"] != worker:
        s.admin.run(f"jsl-client volume diary move {worker}")


@scenario("Remove a voter")
def volume_outlives_its_machines(s: Scenario) -> None:
    """The cluster grows, machine 3 is lost and replaced, and then it is removed."""
    s.use_real_jdk()
    s.env.pop("JSL_GATEWAY")
    use_remote_repository(s, s.peer(1))
    s.gateway = start_as_installed(s.peer(1), s.ledger)
    s.follow({"On the first machine": [s.peer(1)], "On each machine": s.peers("123"),
              "On each new machine": s.peers("23")}, "Grow from one voter")
    s.take_token(s.peer(1))
    s.gateway.store("PUT", stored_volume.FUNCTION, stored_volume.SETTINGS)
    move_diary(s, 3)
    stored_volume.write(s.gateway, "saved")
    s.admin.run("jsl-client volume diary snapshot")
    s.peer(3).lose_disk()
    shutil.rmtree(s.peer(3).root / "var/lib/jsl/volumes")
    s.follow({"On each machine": [], "On the new machine": [s.peer(3)],
              "On each other machine": []}, "Replace a lost machine")
    same("the restored text", "saved", s.gateway.retry("GET", stored_volume.CALL).text)
    move_diary(s, 3)
    stored_volume.write(s.gateway, "newest")
    s.follow({"On the removed machine": [s.peer(3)], "On each machine": s.peers("12")},
             "Remove a voter")
    same("the moved text", "newest", s.gateway.retry("GET", stored_volume.CALL).text)


@scenario("Add a voter", order=["1234", "4321", "3412", "2143"])
def add_voter(s: Scenario, order: str) -> None:
    s.found()
    with load(s):
        s.follow({"On each machine": s.nodes("1234G"), "On the new machine": [s.peer(4)]})
    s.check_after_power_cut(s.peers(order))


@scenario("Remove a voter", role=["leader", "follower", "dead"])
def remove_voter(s: Scenario, role: str) -> None:
    s.found()
    s.make_leader("3" if role == "leader" else "1")
    if role == "dead":
        s.peer(3).kill()
    with load(s):
        s.follow({"On the removed machine": [s.peer(3)], "On each machine": s.nodes("12G")})
    s.check_after_power_cut(s.peers("12"))


@scenario("Replace a voter", order=orders("124"))
def replace_voter(s: Scenario, order: str) -> None:
    s.found()
    s.peer(3).lose_disk()
    with load(s):
        s.follow({"On each machine": s.nodes("124G"), "On the new machine": [s.peer(4)],
                  "On the removed machine": []})
    s.check_after_power_cut(s.peers(order))


@scenario("Move a voter", order=orders("12G"))
def move_voter(s: Scenario, order: str) -> None:
    s.found()
    s.write_after_each_start()
    s.follow({"On the old machine": [s.peer(3)], "On the new machine": [s.moved(3)],
              "On each machine": s.nodes(order), "On each other machine": s.nodes(order)})
    s.check("123")


# Voters of one kind differ only by their ids, so these are all orders of old and new voters.
OLD_AND_NEW = sorted({order for order in orders("12345") if order.index("4") < order.index("5")
                      and order.index("1") < order.index("2") < order.index("3")})


@scenario("Change the voters while stopped", order=OLD_AND_NEW)
def change_list(s: Scenario, order: str) -> None:
    s.found()
    s.write_after_each_start()
    s.follow({"On each machine": s.nodes("123G"), "On each new machine": s.peers("45"),
              "On each voter": s.peers(order)})
    s.check("12345")
