#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-console
"""S48: a course gets the right marks despite a wrong answer file and the loss of the leader."""

from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import classroom
from classroom import CORRECTED, FAULTY, STUDENTS, SUM
from commandline import ADMIN_TOKEN, Course
from fixture import Cluster, expect, same, wait_for

STATEMENT = "Read some integers, and print one number."
ATTEMPTS = {student.id: len(sent) for student in STUDENTS if (sent := student.history("sum"))}
LATECOMER = STUDENTS[0]

cluster = Cluster(peers=3, token=ADMIN_TOKEN)
api = cluster.gateway.client
course = Course(cluster)


def from_now(seconds: int) -> datetime:
    return datetime.now(timezone.utc).replace(microsecond=0) + timedelta(seconds=seconds)


def count(field: str) -> int:
    return int(api.retry("GET", "/functions/sum/results?limit=1").json[field])


def publish_tasks() -> None:
    classroom.write_file(course.dir / "statement.txt", STATEMENT)
    for task in FAULTY:
        course.deploy(task, "faulty", "--statement", "statement.txt",
                      "--deadline", from_now(86400).isoformat())


def let_the_deadline_pass() -> datetime:
    deadline = from_now(2)
    local = deadline.astimezone(timezone(timedelta(hours=5, minutes=30)))
    course.run("update", "sum", "--deadline", local.isoformat())
    wait_for("the deadline", lambda: bool(api.retry("GET", "/functions/sum").json.get("closed")))
    same("the outdated results after moving the deadline", 0, count("outdated"))
    return deadline


def correct_the_answer() -> None:
    hint = course.deploy("sum", "corrected").stderr
    expect(f" {len(ATTEMPTS)} " in hint and "jsl-client regrade sum" in hint, hint)
    same("the outdated results", len(ATTEMPTS), count("outdated"))


def check_that_a_late_student_can_only_read_and_try(deadline: datetime) -> None:
    run = course.run("functions", "sum", key=LATECOMER.id)
    shown = run.stdout + run.stderr
    expect(STATEMENT in run.stdout and "secret/" not in shown, shown)
    course.submit(LATECOMER, "sum", SUM, "--try")
    refusal = course.submit(LATECOMER, "sum", SUM, code=125).stderr
    expect(f"{deadline:%Y-%m-%dT%H:%M:%S}" in refusal, refusal)


def regrade_and_kill_the_leader() -> None:
    with ThreadPoolExecutor() as pool:
        command = pool.submit(course.regrade, "sum")
        wait_for("the first new mark", lambda: count("outdated") < len(ATTEMPTS))
        cluster.leader().kill()
        remaining = count("regrading")
        print(f"the new leader has {remaining} of {len(ATTEMPTS)} results left to regrade")
        expect(0 < remaining < len(ATTEMPTS), "the leader was not killed during the regrade")
        same("the printed changes", classroom.changes(), command.result())
    same("the outdated results", 0, count("outdated"))
    same("the attempts", ATTEMPTS,
         {row["key"]: row["attempts"] for row in course.lines("results", "sum")})


with cluster.start():
    course.create_keys("--submit-only")
    publish_tasks()
    course.submit_all(STUDENTS)
    same("the sheet with the wrong answer", classroom.sheet(FAULTY), course.sheet())
    closed_at = let_the_deadline_pass()
    correct_the_answer()
    regrade_and_kill_the_leader()
    check_that_a_late_student_can_only_read_and_try(closed_at)
    same("the final sheet", classroom.sheet(CORRECTED), course.sheet())
