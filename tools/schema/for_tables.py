# SPDX-License-Identifier: BSD-2-Clause
"""Fills the manual's tables of limits, routes, metrics and problems.

The facts come from the sources. A TOML file in this directory adds the prose for each table, and
explains its own form. It is an error if only one of the two has a route, a metric or a problem.
"""

import fnmatch
import json
import re
import textwrap
import tomllib
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, TypeVar

from for_manual import fill, markdown_table
from programs import Programs
from table import SchemaError, Tables

Prose = dict[str, Any]
Group = TypeVar("Group")

SIZES = {"GB": 1 << 30, "MB": 1 << 20, "KB": 1 << 10, "bytes": 1}
TIMES = {"days": 86_400_000_000, "hours": 3_600_000_000, "minutes": 60_000_000, "s": 1_000_000,
         "ms": 1000, "us": 1}
PLACEHOLDER = re.compile(r"\$\{([^,}]+)(?:, (\w+))?\}")


def number(value: int) -> str:
    return f"{value:,}" if value >= 10_000 else str(value)


def quantity(value: int, unit: str) -> str:
    """Converts to the largest unit that gives a whole number, or a half in the case of MB."""
    units = SIZES if unit in SIZES else TIMES
    if unit not in units:
        raise SchemaError(f"the unit {unit} must be one of {', '.join(SIZES | TIMES)}")
    value *= units[unit]
    unit, size = next(item for item in units.items() if value % item[1] == 0)
    if unit == "KB" and value > SIZES["MB"] and value % (SIZES["MB"] // 2) == 0:
        return f"{value / SIZES['MB']} MB"
    is_singular = value == size and len(unit) > 2
    return f"{number(value // size)} {unit.removesuffix('s') if is_singular else unit}"


def insert_values(text: str, programs: Programs) -> str:
    def format_value(match: re.Match[str]) -> str:
        value = programs.evaluate(match[1])
        return quantity(value, match[2]) if match[2] else number(value)

    return PLACEHOLDER.sub(format_value, text)


def assign(names: Iterable[str], patterns: dict[str, Group]) -> dict[str, Group]:
    """Returns the group of the first pattern that matches each name, in the patterns' order."""
    left, assigned = list(names), {}
    for pattern, group in patterns.items():
        matches = fnmatch.filter(left, pattern)
        if not matches:
            raise SchemaError(f"nothing in the sources matches {pattern}")
        assigned.update(dict.fromkeys(matches, group))
        left = [name for name in left if name not in assigned]
    if left:
        raise SchemaError(f"{left[0]} is in the sources, and needs an entry here")
    return assigned


def limits(part: str, prose: Prose, _: Programs) -> str:
    return str(prose[part])


def credential(ways: list[dict[str, Any]]) -> str:
    if any("key" in way for way in ways):
        return "API key"
    return "admin token" if ways else "none"


def routes(_: str, prose: Prose, programs: Programs) -> str:
    """tests/unit/test_openapi.c compares the paths, methods and credentials with routes.c."""
    api = json.loads((programs.source / "lib/app/gateway/openapi.in.json").read_text("utf-8"))
    rows: dict[tuple[str, str], dict[str, list[str]]] = {}
    for path, link in assign(api["paths"], prose).items():
        for method, operation in api["paths"][path].items():
            if method != "parameters":
                needs = credential(operation.get("security", api["security"]))
                rows.setdefault((link, needs), {}).setdefault(path, []).append(method.upper())

    def cell(paths: dict[str, list[str]]) -> str:
        return ", ".join(f"`{'/'.join(methods)} {path}`" for path, methods in paths.items())

    return markdown_table(["Reference", "Credential", "Routes"],
                          ([*heads, cell(paths)] for heads, paths in rows.items()))


def metrics(part: str, prose: Prose, programs: Programs) -> str:
    known = {metric.name: metric for metric in programs.metrics()}
    parts = assign(known, {pattern: name for name, group in prose.items()
                           for pattern in group["names"]})
    notes = prose[part].get("notes", {})
    names = [name for name in parts if parts[name] == part]
    if stray := notes.keys() - set(names):
        raise SchemaError(f"{stray.pop()} has a note, but is no metric of {part}")

    def item(name: str) -> str:
        _, meaning, label = known[name]
        text = f"`{name}{{{label}}}`" if label else f"`{name}`"
        text += f": {meaning.removesuffix('.')}. {insert_values(notes.get(name, ''), programs)}"
        return textwrap.fill(text, 120, initial_indent="* ", subsequent_indent="  ",
                             break_long_words=False, break_on_hyphens=False) + "\n"

    return "".join(map(item, names))


def problems(part: str, prose: Prose, programs: Programs) -> str:
    if part == "functions":
        texts = assign(programs.function_problems(), prose[part])
        return markdown_table(["Code", "Meaning", "Remedy"],
                              ([f"`{code}`", row["meaning"], row["remedy"]]
                               for code, row in texts.items()))
    status = programs.cluster_problems()
    return markdown_table(["Code", "Status", "Meaning", "Remedy"],
                          ([f"`{code}`", status[code], row["meaning"], row["remedy"]]
                           for code, row in assign(status, prose[part]).items()))


# The file with the prose for each page, and the function that makes a part of the page.
PAGES: dict[str, tuple[str, Callable[[str, Prose, Programs], str]]] = {
    "doc/reference/limits.md": ("tools/schema/limits.toml", limits),
    "doc/reference/http.md": ("tools/schema/routes.toml", routes),
    "doc/reference/monitoring.md": ("tools/schema/metrics.toml", metrics),
    "doc/operations/monitoring.md": ("tools/schema/problems.toml", problems),
}


def page(source: Path, fields: Tables, path: str) -> str:
    prose_path, make = PAGES[path]
    programs = Programs(source, fields)
    try:
        prose = tomllib.loads((source / prose_path).read_text("utf-8"))
        return fill((source / path).read_text("utf-8"),
                    lambda part: f"\n{insert_values(make(part, prose, programs), programs)}\n")
    except KeyError as error:
        raise SchemaError(f"{error} is missing", prose_path) from error
    except (SchemaError, tomllib.TOMLDecodeError) as error:
        raise SchemaError(str(error), prose_path) from error
