# SPDX-License-Identifier: BSD-2-Clause
"""Upgrades of a running cluster, and the stored files of all released versions.

stored/VERSION.tar.xz has the data directories of a cluster of that version, its configuration, and
a ledger of their contents. From 0.3.0 on it also has a backup, and from 0.4.0 on function logs, a
saved login and a project. From 0.5.0 on it has volumes with snapshots and an export, an access log
and a background service, and from 0.6.0 on scheduled calls, a replicated disk and records of
machines. The scenario `keep` makes that file; see doc/internals/releasing.md.
"""

import copy
import dataclasses
import json
import os
import shutil
import subprocess
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any

import stored_machines
import stored_volume
from backups import restore_at
from fixture import BIN, SOURCE, expect, release_programs, same, wait_for
from ledger import Ledger
from machines import GATEWAY, PEER
from scenario import GATEWAY_SECTION, Scenario, orders, scenario

STORED = SOURCE / "tests/integration/recipes/stored"
BACKUP = "10.0.0.99/root/jsl.backup"  # where the recipe "Make a backup" leaves it
LOGS = "*/var/lib/jsl/function-logs-*"
INSTANCES = "*/var/lib/jsl/instances-*"  # the functions that a worker starts again
VOLUMES = "*/var/lib/jsl/volumes"
PROJECT = "10.0.0.99/root/project"
EXPORT = "10.0.0.99/root/diary.tar.zst"
IN_PROJECT = """unset JSL_GATEWAY JSL_TOKEN_FILE
mkdir -p root/project; cd root/project; export JSL_CONFIG_DIR="$PWD/.logins"
"""
RELEASED = [line.split()[0] for line in
            (SOURCE / "tools/release/released.txt").read_text().splitlines() if line[0] != "#"]


def use_for_long(s: Scenario) -> None:
    """Voter 4 has replaced voter 3. The voters have a snapshot, and entries after it."""
    s.found("123", others="4", bootstrap=True)
    s.change_voter("remove", "3")
    s.change_voter("add", "4")
    s.peer(3).stop()
    s.fill_until_snapshot("124")
    s.ledger.add_some(s.gateway)


@contextmanager
def clients(s: Scenario, with_runs: bool) -> Iterator[None]:
    """While the block runs, one client stores jobs, functions and keys, and one may run jobs."""
    def store() -> None:
        while not ended.wait(0.2):
            s.ledger.add_some(s.gateway)

    def run() -> None:
        while with_runs and not ended.is_set():
            s.ledger.run_job(s.gateway)

    ended = threading.Event()
    with ThreadPoolExecutor() as pool:
        results = [pool.submit(store), pool.submit(run)]
        try:
            yield
        finally:
            ended.set()
    for result in results:
        result.result()


def upgrade(s: Scenario, order: str, with_runs: bool, version: str = RELEASED[-1]) -> None:
    s.programs = release_programs(version)
    use_for_long(s)
    s.admin.install()
    if with_runs:
        s.ledger.run_job(s.gateway)
    before = len(s.ledger.jobs)
    s.write_after_each_start()
    with clients(s, with_runs):
        s.follow({"On each peer": s.peers(order), "On each voter": s.peers(order)})
    s.check("124")
    s.check_after_power_cut(s.peers(order))
    ran = sum(job["status"] == "ok" for job in s.ledger.jobs.values())
    print(f"note: {before} jobs before, then {len(s.ledger.jobs)} jobs ({ran} have run),",
          f"{len(s.ledger.keys)} keys")


@scenario("Rolling upgrade", order=orders("124"))
def rolling(s: Scenario, order: str) -> None:
    upgrade(s, order, with_runs=False)


@scenario("Rolling upgrade", version=["0.2.0", RELEASED[-1]])
def rolling_with_runs(s: Scenario, version: str) -> None:
    s.use_real_jdk()
    upgrade(s, "124", with_runs=True, version=version)


def epoch(s: Scenario, voter: str) -> int:
    return int(s.metric(s.peer(voter), "jsl_leader_epoch") or 0)


def wait_for_log(s: Scenario, function: str, text: str) -> None:
    wait_for(f"the log of {function}",
             lambda: s.gateway.try_send("GET", f"/functions/{function}/logs").text,
             lambda log: text in log)


def wait_for_log_on_disk(s: Scenario, function: str, text: str) -> None:
    wait_for(f"the log of {function} on disk", lambda: any(
        text in path.read_text() for path in s.top.glob(f"{LOGS}/{function}.*/*.jsonl")))


def use_log_and_project(s: Scenario) -> None:
    wait_for_log(s, "shop", "a line of the log")
    s.gateway.retry("DELETE", "/functions/project")
    s.admin.run("jsl-client deploy", IN_PROJECT)
    written = json.loads((s.top / PROJECT / "jsl.json").read_text())
    deployed = s.gateway.get("/functions/project")
    same("the project's concurrency", 5, deployed["concurrency"])
    for name in written.keys() & {"access_log", "schedule", "time_zone"}:
        same(f"the project's {name}", written[name], deployed[name])


@scenario(version=RELEASED)
def stored(s: Scenario, version: str) -> None:
    """This build opens the files of a release. All that they had is there, and epochs go on."""
    subprocess.run(["tar", "-xf", STORED / f"{version}.tar.xz"], cwd=s.top, check=True)
    facts = json.loads((s.top / "facts.json").read_text())
    voters, s.ledger = facts["voters"], Ledger(**copy.deepcopy(facts["ledger"]))
    if has_project := (s.top / PROJECT).exists():
        s.use_real_jdk()
    s.set_up([*s.nodes(voters + "G"), s.admin], facts["configuration"])
    s.front.configure(GATEWAY_SECTION)
    if has_disk := (s.top / stored_machines.STORAGE).exists():
        stored_machines.install_driver(s, s.peers(voters))
    for machine in s.peers(voters):
        machine.start()
    s.front.start(GATEWAY)
    first_epoch = wait_for("a leader", lambda: epoch(s, voters[0]))
    expect(first_epoch > facts["epoch"], f"the epoch was {facts['epoch']}, and is {first_epoch}")
    if has_disk:
        stored_machines.check_and_resume(s.gateway)
    s.check(voters)
    if has_project:
        use_log_and_project(s)
    if "snapshots" in facts:
        wait_for_log(s, "club", "GET /fn/club/first-visit 204")
        wait_for("the background service",
                 lambda: list(s.gateway.get("/functions/service/instances")["instances"]))
        stored_volume.check(s.gateway, s.top / EXPORT, facts["snapshots"])
    s.check_after_power_cut(s.peers(voters))
    if (s.top / BACKUP).exists():
        s.ledger = Ledger(**facts["ledger"])
        shutil.copy(s.top / BACKUP, s.peer(1).root / "root")
        s.peer(1).config.write_text(stored_machines.configuration_without_driver(s, s.peer(1)))
        restore_at(s, voters)


def fill_and_back_up(s: Scenario, voters: str) -> list[dict[str, Any]]:
    """Returns the snapshots of the volume."""
    s.use_real_jdk()
    stored_machines.install_driver(s, s.peers(voters))
    use_for_long(s)
    s.ledger.run_job(s.gateway)
    s.ledger.add_file(s.gateway)
    s.ledger.add_handler(s.gateway)
    s.ledger.add_application(s.gateway)
    s.ledger.add_protected(s.gateway)
    s.ledger.add_service(s.gateway)
    s.ledger.add_scheduled(s.gateway)
    snapshots = stored_volume.fill(s.gateway, s.top / EXPORT)
    s.ledger.answers["/volumes/attic"] = {"has_password": True}
    s.admin.run(f"""jsl-client init project --concurrency 5 --memory-mb 128 --hibernate \\
            --access-log --schedule '0 0 29 2 *' --time-zone Asia/Kolkata
        jsl-client login kept {s.gateway.url()} <../../etc/jsl/token""", IN_PROJECT)
    use_log_and_project(s)
    wait_for_log_on_disk(s, "shop", "a line of the log")
    wait_for_log_on_disk(s, "club", "first-visit")
    s.check(voters)
    s.follow({}, "Make a backup")
    # A restored cluster with a disk is healthy only after an adoption, so the backup has none.
    stored_machines.add_disk(s.gateway)
    stored_machines.drain_and_invite(s.gateway)
    s.wait_for_copies(voters)
    return snapshots


@scenario()
def keep(s: Scenario) -> None:
    """Makes stored/VERSION.tar.xz with the programs in JSL_BIN, which it kills at the end."""
    version = subprocess.check_output([BIN / PEER, "--version"], text=True).split()[-1]
    target = STORED / f"{version}.tar.xz"
    expect(not target.exists(), f"{target} exists, and must never change")
    expect(os.getuid() == 0, "run this as root, so that the volume belongs to the user of the jobs")
    voters = "124"
    snapshots = fill_and_back_up(s, voters)
    configuration = stored_machines.configuration_without_driver(s, s.peer(1)).replace(s.runner, "")
    facts = {"voters": voters, "epoch": epoch(s, "1"), "ledger": dataclasses.asdict(s.ledger),
             "configuration": configuration, "snapshots": snapshots}
    s.end()
    (s.top / "facts.json").write_text(json.dumps(facts, indent=1))
    directories = [machine.data.relative_to(s.top) for machine in s.peers(voters)]
    directories += [path.relative_to(s.top)
                    for pattern in (PROJECT, EXPORT, LOGS, INSTANCES, VOLUMES,
                                    stored_machines.STORAGE)
                    for path in s.top.glob(pattern)]
    for journal in s.top.glob("*/var/lib/jsl/peer-*/journal-*"):
        subprocess.run(["fallocate", "--dig-holes", journal], check=True)
    subprocess.run(["tar", "--sparse", "--sort=name", "--numeric-owner",
                    "-cJf", target, "facts.json", BACKUP, *directories], cwd=s.top, check=True)
    print(f"note: {target.name} has {os.path.getsize(target)} bytes")
