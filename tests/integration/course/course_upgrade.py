#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S48: results that 0.3 stored are kept and can be regraded, after an upgrade or a restore.

JSL_PREVIOUS may name an existing build of 0.3.
"""

import json
import subprocess
from typing import Any

import classroom
from classroom import CORRECTED, FAULTY, STUDENTS
from commandline import ADMIN_TOKEN, Course
from fixture import BIN, SOURCE, Cluster, Node, expect, release_programs, same, wait_for

BACKUPS = SOURCE / "tests/integration/store/backups"
# 0.3 keeps only the best submission. For these students, it is the best with both answer files.
EARLY = [STUDENTS[number] for number in (1, 2, 4, 5)]
DURING_UPGRADE = STUDENTS[9]


def check_kept(old_rows: list[Any], rows: list[Any]) -> None:
    same("the results", old_rows,
         [{field: row[field] for field in old} for old, row in zip(old_rows, rows, strict=True)])


def upgrade(node: Node) -> None:
    node.stop()
    node.programs = BIN
    node.start()
    cluster = node.cluster
    wait_for("the node to respond", lambda: node.client.try_send("GET", "/metrics").status)
    wait_for("all peers", lambda: cluster.peers_in_role("LEADING", "FOLLOWING") == cluster.peers)


def check_refusals(course: Course) -> None:
    """A feature that a node of 0.3 would ignore is refused, with the advice to upgrade."""
    source = f"{EARLY[0].id}/Main.java"
    task = "sum", "--cases", "faulty/sum", "--private"
    for words in (("deploy", *task, "--deadline", "2020-01-31T23:59:00Z"),
                  ("deploy", *task, "--statement", source),
                  ("deploy", *task, "--starter", source),
                  ("test", "--function", "sum", "--try", source),
                  ("regrade", "sum")):
        refusal = course.run(*words, "--retry", "0", code=125, programs=BIN).stderr
        expect("upgrade" in refusal, refusal)


def check_rolling_upgrade(cluster: Cluster) -> None:
    course, api = Course(cluster), cluster.gateway.client
    course.create_keys()
    for task in FAULTY:
        course.deploy(task, "faulty")
    course.submit_all(EARLY)
    for job in course.lines("jobs"):  # results outlive their jobs
        api.ok("DELETE", f"/jobs/{job['id']}")
    stored = course.lines("results", "sum")

    for node in *cluster.peers[:2], cluster.gateway:
        upgrade(node)
        check_kept(stored, course.lines("results", "sum"))
        check_refusals(course)
    check_kept(stored, course.lines("results", "sum"))
    course.submit_history(DURING_UPGRADE)
    stored = course.lines("results", "sum")
    upgrade(cluster.peers[2])
    check_kept(stored, course.lines("results", "sum"))

    course.deploy("sum", "corrected")
    students = [*EARLY, DURING_UPGRADE]
    same("the changes", {s.id: classroom.changes()[s.id] for s in students}, course.regrade("sum"))
    cluster.stop()
    cluster.start()
    rows = zip(STUDENTS, classroom.sheet(CORRECTED)[1:], course.sheet()[1:], strict=True)
    for student, expected, row in rows:
        same("the marks", expected if student in students else [*student.cells, "", ""], row)


def check_restore(cluster: Cluster) -> None:
    """In the backup, ann prints her argument. bob always prints 2, and his API key is deleted."""
    course = Course(cluster)
    cluster.configure()
    subprocess.run([*cluster.peers[0].command(), "--restore", f"{BACKUPS}/0.3-rows.backup"],
                   check=True)
    cluster.start()
    stored = json.loads((BACKUPS / "0.3-rows.json").read_text())["rows"]["echo"]["results"]
    check_kept(stored, course.lines("results", "echo"))

    cases = [{"args": [argument], "expected": "2"} for argument in "123"]
    cluster.gateway.client.ok("PUT", "/functions/echo",
                              {"cases": cases, "private": True, "owner": "teacher"})
    same("the changes", {"ann": (2, 1), "bob": (1, 3)}, course.regrade("echo"))
    unchanged = "key", "attempts", "label", "submitted", "sources"
    check_kept([{field: row[field] for field in unchanged} for row in stored],
               course.lines("results", "echo"))


with Cluster(peers=3, token=ADMIN_TOKEN, programs=release_programs("0.3.0")).start() as upgraded:
    check_rolling_upgrade(upgraded)
with Cluster(token=ADMIN_TOKEN) as restored:
    check_restore(restored)
