# SPDX-License-Identifier: BSD-2-Clause
"""What the teacher and the students of classroom.py do with jsl-client."""

import csv
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import classroom
from classroom import FAULTY, ID_COLUMN, INPUTS, STUDENTS, Solution, Student
from fixture import WAIT_S, Cluster, same

ADMIN_TOKEN = "t" * 32
CLASS_LIST = "--from", "class.csv", "--column", ID_COLUMN
Run = subprocess.CompletedProcess[str]


class Course:
    """By default, uses the jsl-client that has the version of the cluster's gateway."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.dir = cluster, cluster.dir / "course"
        cluster.write_secret("admin.key", ADMIN_TOKEN)
        classroom.write_files(self.dir)

    def run(self, *words: str, key: str = "admin", code: int = 0,
            programs: Path | None = None) -> Run:
        gateway = self.cluster.gateway
        command = [f"{programs or gateway.programs}/jsl-client", "-g", gateway.client.url(),
                   "--token-file", f"{self.cluster.dir}/{key}.key", *words]
        run = subprocess.run(command, cwd=self.dir, stdin=subprocess.DEVNULL, capture_output=True,
                             encoding="utf-8", timeout=5 * WAIT_S)
        same(f"the exit code of {words}\n{run.stdout}{run.stderr}", code, run.returncode)
        return run

    def lines(self, *words: str) -> list[Any]:
        return [json.loads(line) for line in self.run(*words, "--json").stdout.splitlines()]

    def table(self, *words: str) -> list[list[str]]:
        return list(csv.reader(self.run(*words).stdout.removeprefix("\ufeff").splitlines()))

    def create_keys(self, *options: str) -> None:
        rows = self.table("key", *CLASS_LIST, *options)[1:]
        for student, (_, _, secret) in zip(STUDENTS, rows, strict=True):
            self.cluster.write_secret(f"{student.id}.key", secret)

    def deploy(self, task: str, folder: str, *options: str) -> Run:
        return self.run("deploy", task, "--cases", f"{folder}/{task}", "--private", *options)

    def submit(self, student: Student, task: str, solution: Solution, *options: str,
               code: int = 0) -> Run:
        classroom.write_file(self.dir / student.id / "Main.java", solution.source(student.id))
        return self.run("test", "--function", task, f"{student.id}/Main.java", *options,
                        key=student.id, code=code)

    def submit_history(self, student: Student) -> None:
        for task, answers in FAULTY.items():
            for solution in student.history(task):
                failure = 126 if solution is classroom.DOES_NOT_COMPILE else 1
                passes = classroom.score(solution, answers) == len(INPUTS)
                self.submit(student, task, solution, code=0 if passes else failure)

    def submit_all(self, students: list[Student]) -> None:
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(self.submit_history, students))

    def sheet(self) -> list[list[str]]:
        return self.table("results", *FAULTY, *CLASS_LIST, "--csv")

    def regrade(self, task: str) -> dict[str, tuple[int, int]]:
        """Returns the old and the new mark of each result that has changed."""
        return {change["key"]: (change["before"]["ok"], change["after"]["ok"])
                for change in self.lines("regrade", task)}
