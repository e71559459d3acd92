# SPDX-License-Identifier: BSD-2-Clause
"""A class of 30 students with two tasks, and the marks that they must get.

Each Java solution has a model in Python. The marks come from these models and from all of a
student's submissions, so they do not depend on what jsl runs or keeps.

`classroom.py DIRECTORY` writes the course's files for a test in another language.
"""

import ctypes
import json
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Callable

Model = Callable[[list[int]], int | None]


@dataclass
class Solution:
    expression: str  # in Java, of the IntStream `numbers`
    model: Model  # returns None if the program prints nothing

    def source(self, author: str) -> str:
        return f"""// Written by {author}
public class Main {{
    public static void main(String[] args) {{
        var numbers = new java.util.Scanner(System.in).tokens().mapToInt(Integer::parseInt);
        System.out.println({self.expression});
    }}
}}
"""


SUM = Solution("numbers.asLongStream().sum()", sum)
OVERFLOWS = Solution("numbers.sum()", lambda numbers: ctypes.c_int32(sum(numbers)).value)
DROPS_SIGNS = Solution("numbers.asLongStream().map(Math::abs).sum()",
                       lambda numbers: sum(abs(number) for number in numbers))
MAX = Solution("numbers.max().getAsInt()", max)
STARTS_AT_ZERO = Solution("numbers.reduce(0, Math::max)", lambda numbers: max(0, *numbers))
THROWS = Solution("numbers.toArray()[9]", lambda _: None)
DOES_NOT_COMPILE = Solution("total", lambda _: None)

INPUTS = {"sample/1": [1, 2], "secret/large": [2_000_000_000] * 2, "secret/negative": [-4, -9]}

# The solutions that produce the answer files. At first, secret/large.ans of sum is wrong.
FAULTY = {"max": MAX, "sum": OVERFLOWS}
CORRECTED = {"max": MAX, "sum": SUM}

# The students take these sequences of submissions in turn. The first student sends nothing.
HISTORIES: dict[str, list[list[Solution]]] = {
    "sum": [[], [SUM], [OVERFLOWS], [OVERFLOWS, SUM], [SUM, DOES_NOT_COMPILE], [DROPS_SIGNS],
            [THROWS], [DOES_NOT_COMPILE, OVERFLOWS, SUM]],
    "max": [[], [MAX], [STARTS_AT_ZERO], [MAX, THROWS], [DOES_NOT_COMPILE]],
}

ID_COLUMN = "ID number"
TITLES = ["First name", "Last name", ID_COLUMN, "Email address"]
NAMES = [(first, last) for last in ("O'Neil", "Groß", "Nguyễn", "van der Berg", "Lee-Park")
         for first in ("Zoë", "Ada", "Łukasz", "José", "Mei", "Alan")]


@dataclass
class Student:
    number: int

    @property
    def id(self) -> str:
        """Also the name of the API key. It has leading zeros, and the list is not sorted by it."""
        return f"{(self.number + 1) * 37 % 101:04}"

    @property
    def cells(self) -> list[str]:
        return [*NAMES[self.number], self.id, f"s{self.id}@example.org"]

    def history(self, task: str) -> list[Solution]:
        return HISTORIES[task][self.number % len(HISTORIES[task])]

    def mark(self, task: str, answers: dict[str, Solution]) -> int | None:
        return max((score(sent, answers[task]) for sent in self.history(task)), default=None)


STUDENTS = [Student(number) for number in range(len(NAMES))]


def score(solution: Solution, answers: Solution) -> int:
    return sum(solution.model(numbers) == answers.model(numbers) for numbers in INPUTS.values())


def sheet(answers: dict[str, Solution]) -> list[list[str]]:
    """The class list with a column for each task."""
    rows = [[*TITLES, *answers]]
    for student in STUDENTS:
        marks = (student.mark(task, answers) for task in answers)
        rows.append(student.cells + ["" if mark is None else str(mark) for mark in marks])
    return rows


def changes() -> dict[str, tuple[int | None, int | None]]:
    """The old and the new mark of each student whom the correction affects."""
    marks = {s.id: (s.mark("sum", FAULTY), s.mark("sum", CORRECTED)) for s in STUDENTS}
    return {key: (old, new) for key, (old, new) in marks.items() if old != new}


def write_file(path: Path, text: str) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")
    return path


def write_files(directory: Path) -> None:
    """Writes the teacher's files: class.csv, and the test cases in faulty/ and corrected/."""
    write_file(directory / "class.csv", "".join(",".join(row) + "\r\n" for row in sheet({})))
    for folder, answers in ("faulty", FAULTY), ("corrected", CORRECTED):
        for task, solution in answers.items():
            for name, numbers in INPUTS.items():
                case = directory / folder / task / name
                write_file(case.with_suffix(".in"), " ".join(map(str, numbers)) + "\n")
                write_file(case.with_suffix(".ans"), f"{solution.model(numbers)}\n")


def describe() -> dict[str, object]:
    """The submissions and the expected outcomes."""
    students = [{task: [sent.source(student.id) for sent in student.history(task)]
                 for task in HISTORIES} for student in STUDENTS]
    return {"column": ID_COLUMN, "students": students, "solution": SUM.source("a late student"),
            "faulty": sheet(FAULTY), "corrected": sheet(CORRECTED), "changes": changes()}


if __name__ == "__main__":
    write_files(Path(sys.argv[1]))
    write_file(Path(sys.argv[1], "course.json"), json.dumps(describe()))
