# SPDX-License-Identifier: BSD-2-Clause
"""Prints the differences between tests/timers.txt and the source tree.

It finds the constants in C, Java and JavaScript whose names end with a unit of time, and the
defaults of settings and of protobuf fields. It cannot find a number without such a name.
"""

import re
from collections.abc import Iterator
from pathlib import Path

TABLE = Path("tests/timers.txt")
ROOTS = ("bin", "include", "java", "lib", "proto")
LONG_S = 60
NAME_UNITS = {"NS": 1e-9, "US": 1e-6, "MS": 1e-3, "S": 1, "SECONDS": 1, "MINUTES": 60,
              "HOURS": 3600, "DAYS": 86400}
TABLE_UNITS = {"s": 1, "min": 60, "h": 3600, "d": 86400}
UNIT = re.compile(rf"(?<!_PER)[_-]({'|'.join(NAME_UNITS)})(_MAX|_MIN)?$", re.IGNORECASE)
DEFINITIONS = [
    r"#define[ \t]+(\w+)[ \t]+(.+)",
    r"\b([A-Z][A-Z0-9_]*) = ([^,;}\[]+)[,;}]",  # an enumerator; Java; JavaScript
    r'\bU(?:32|64)\("([a-z-]+)",[^()]*,\s*(\w+)\)',  # a setting
    r"(\w+) = \d+ \[default = (\d+)\]",
]

Constants = dict[str, str]  # the expression of each name
Timer = tuple[str, str]  # the file and the name


def read_constants(path: Path) -> Constants:
    text = path.read_text(encoding="utf-8").replace("\\\n", "")
    code = re.sub(r"(?<!\S)(/\*.*?\*/|//[^\n]*)", "", text, flags=re.DOTALL)
    return {name: value for pattern in DEFINITIONS for name, value in re.findall(pattern, code)}


def evaluate(expression: str, constants: Constants) -> float:
    """Raises KeyError or SyntaxError unless this is arithmetic with numbers and constants."""
    text = re.sub(r'U?INT\d+_C|\(u?int\d+_t\)|(?<=\d)[uUlL]+\b|["\s]', "", expression)
    text = re.sub(r"\b[A-Za-z_]\w*", lambda m: str(evaluate(constants[m[0]], constants)), text)
    value: float = eval(text, {"__builtins__": {}})
    return value


def find_timers() -> dict[Timer, float | None]:
    """Returns the seconds of each named time, or None if they cannot be computed."""
    files = {path: read_constants(path)
             for root in ROOTS for path in Path(root).rglob("*")
             if path.suffix in (".c", ".h", ".java", ".js", ".proto")
             and not {".pb-c", ".gen"} & set(path.suffixes)}
    shared = {name: value for path, constants in files.items() if path.suffix == ".h"
              for name, value in constants.items()}
    timers: dict[Timer, float | None] = {}
    for path, constants in files.items():
        for name, expression in constants.items():
            if not (unit := UNIT.search(name)):
                continue
            try:
                value = evaluate(expression, shared | constants)
                timers[str(path), name] = round(value * NAME_UNITS[unit[1].upper()], 3)
            except (KeyError, SyntaxError):
                timers[str(path), name] = None
    return timers


def has_text(path: Path, text: str) -> bool:
    return path.is_file() and text in path.read_text(encoding="utf-8")


def check_row(row: str, timers: dict[Timer, float | None]) -> Iterator[str]:
    """Removes the timer of the row from timers."""
    file, name, value, unit, test, case = row.split(maxsplit=5)
    seconds = timers.pop((file, name), None)
    if not has_text(Path(file), name):
        yield f"{file} has no {name}"
    if seconds not in (None, int(value) * TABLE_UNITS[unit]):
        yield f"{name} is {seconds} s, not {value} {unit}"
    if test != "-" and not has_text(TABLE.parent / test, case):
        yield f"tests/{test} has no test '{case}'"


def main() -> None:
    timers = find_timers()
    for number, row in enumerate(TABLE.read_text(encoding="utf-8").splitlines(), 1):
        if row and not row.startswith("#"):
            for problem in check_row(row, timers):
                print(f"{TABLE}:{number}: {problem}")
    for (file, name), seconds in sorted(timers.items()):
        if seconds is None or seconds >= LONG_S:
            print(f"{file}: {name} ({seconds or '?'} s) needs a test and a row in {TABLE}")


if __name__ == "__main__":
    main()
