# SPDX-License-Identifier: BSD-2-Clause
"""A replicated disk and the records of machines among the stored files of a release.

The disk has the volume of `vault`. The cluster has made an invitation, and one machine is drained.
"""

from collections.abc import Iterable

from fixture import SOURCE, same, wait_for
from ledger import Gateway
from machines import Machine
from scenario import Scenario
from stored_volume import SETTINGS, wait_until_ready

STORAGE = "storage"
DRIVER = SOURCE / "tests/integration/disks/copying_driver.sh"


def driver_section(s: Scenario) -> str:
    return f'disk-driver test {{ program = "{s.top}/driver" }}\n'


def install_driver(s: Scenario, peers: Iterable[Machine]) -> None:
    """The driver knows the storage, because a path in the disk's options would be stored."""
    (s.top / STORAGE).mkdir(exist_ok=True)
    program = s.top / "driver"
    program.write_text(f'#!/bin/sh\nJSL_DISK_OPTION_DIR={s.top / STORAGE} exec {DRIVER} "$@"\n')
    program.chmod(0o755)
    for peer in peers:
        peer.config.write_text(peer.config.read_text() + driver_section(s))


def configuration_without_driver(s: Scenario, peer: Machine) -> str:
    return peer.config.read_text().replace(driver_section(s), "")


def drained_machines(gateway: Gateway) -> list[int]:
    return [m["id"] for m in gateway.get("/machines")["machines"] if m["state"] == "drained"]


def drain_and_invite(gateway: Gateway) -> None:
    """A move would leave the earlier data of a volume behind, so the machine has no volume."""
    empty = next(m["id"] for m in gateway.get("/machines")["machines"]
                 if m["up"] and not m["volumes"])
    gateway.expect(202, "POST", f"/machines/{empty}/drain")
    wait_for("the drain", lambda: drained_machines(gateway) == [empty])
    gateway.store("POST", "/invitations", {})


def add_disk(gateway: Gateway) -> None:
    gateway.expect(202, "PUT", "/disks/safe",
                   {"driver": "test", "size_gb": 1, "options": {"note": "kept"}})
    wait_for("the disk", lambda: str(gateway.get("/disks/safe")["state"]) == "ready")
    gateway.store("PUT", "/functions/vault", SETTINGS | {"volume_disk": "safe"})
    gateway.store("PUT", "/fn/vault/", "replicated")
    wait_until_ready(gateway, "/volumes/vault")


def check_and_resume(gateway: Gateway) -> None:
    drained, = wait_for("the drained machine", lambda: drained_machines(gateway))
    gateway.expect(202, "POST", f"/machines/{drained}/resume")
    same("the options of the disk", {"note": "kept"}, gateway.get("/disks/safe")["options"])
    wait_until_ready(gateway, "/volumes/vault")
    same("the text on the disk", "replicated", gateway.retry("GET", "/fn/vault/").text)
