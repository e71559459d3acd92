# SPDX-License-Identifier: BSD-2-Clause
"""The recipes of backups.md and recovery.md that restore a backup or start an empty store."""

import shutil

from fixture import expect
from histories import lose_majority
from ledger import Ledger
from machines import GATEWAY
from scenario import Scenario, orders, peer_section, scenario


@scenario("Start again with an empty store", order=orders("123"))
def start_again(s: Scenario, order: str) -> None:
    lose_majority(s, "nobootstrap")
    s.ledger = Ledger(deleted=list(s.ledger.jobs), revoked=list(s.ledger.keys.values()))
    s.write_after_each_start()
    s.follow({"On each machine": s.nodes("123G"), "On each peer": s.peers(order),
              "On each voter": s.peers("123")})
    s.check("123")
    expect(any(s.peer(1).root.glob("var/lib/jsl/old.*/peer-1/record")), "the old files are gone")


def back_up(s: Scenario) -> None:
    """Makes a backup for voter 1. Then a key is revoked and more is stored, in vain."""
    s.follow({}, "Make a backup")
    shutil.copy(s.admin.root / "root/jsl.backup", s.peer(1).root / "root")
    later = Ledger()
    later.add_some(s.gateway)
    name, secret = next(iter(s.ledger.keys.items()))
    s.admin.run(f"jsl-client revoke {name}")
    expect(s.gateway.with_token(secret).try_send("GET", "/jobs").status == 401,
           "the key still works")
    s.ledger.deleted += later.jobs
    s.ledger.revoked += later.keys.values()


@scenario("Restore a backup", order=orders("123"))
def restore(s: Scenario, order: str) -> None:
    """The same machines get the backup, and the gateway keeps running."""
    s.found()
    back_up(s)
    s.write_after_each_start()
    s.follow({"On each voter": s.peers(order), "On one voter": [s.peer(1)]})
    s.check("123")


def restore_at(s: Scenario, voters: str) -> None:
    """Ends the cluster, and founds one of these voters with the backup that voter 1 has."""
    s.end()
    s.peer(1).run(r"sed -i '/^peer\b/d' /etc/jsl/jsl.conf")
    sections = s.peer(1).config.read_text() + "".join(map(peer_section, voters))
    for machine in s.nodes(voters + "G"):
        machine.config.write_text("")
    s.set_up(s.nodes(voters + "G"), sections)
    s.front.start(GATEWAY)
    s.write_after_each_start()
    s.follow({"On each voter": s.peers(voters), "On one voter": [s.peer(1)]}, "Restore a backup")
    s.check(voters)


@scenario("Make a backup", voters=["1", "12345", "54321"])
def restore_as(s: Scenario, voters: str) -> None:
    """The backup of three voters becomes a cluster of another size."""
    s.found()
    back_up(s)
    restore_at(s, voters)
