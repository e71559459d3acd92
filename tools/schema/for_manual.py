# SPDX-License-Identifier: BSD-2-Clause
"""Fills the generated parts of the reference page and of jsl-client(1).

Such a part stands between two comments, "BEGIN FILE.toml: NAME" and "END FILE.toml".
"""

import re
import textwrap
from collections.abc import Callable, Iterable

import english
import for_client
from table import UINT32_MAX, Field, Option, Tables

PART = re.compile(r"(BEGIN \S+\.toml: (\w+).*\n)(?:.*\n)*?(?=.*END \S+\.toml)")

LINKS = {"source": "[source files](#source-files)", "file": "[files](#data-files)",
         "jar": "[libraries](#libraries)", "case": "[test cases](#test-cases)",
         "limits": "[limits](#limits)", "schedule": "[schedules](#schedules)"}
TYPES = {"real": "number, 0 or more", "boolean": "boolean", "base64": "string in base64",
         "sha256": "hash of a stored file", "variables": "object of strings",
         "time": "RFC 3339 time with an offset", "zone": "IANA time zone name"}


def select(tables: Tables, name: str) -> list[Field]:
    """The name is that of a table, or a scope of the fields of requests."""
    return tables.get(name) or [field for field in tables["request"] if field.scope == name]


def fill(text: str, part: Callable[[str], str]) -> str:
    return PART.sub(lambda match: match[1] + part(match[2]), text)


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def markdown_table(titles: list[str], rows: Iterable[Iterable[str]]) -> str:
    return "".join(f"| {' | '.join(row)} |\n" for row in [titles, ["---"] * len(titles), *rows])


def values(field: Field) -> str:
    if field.type == "integer" and field.max == UINT32_MAX:
        return f"integer, {field.min} or more"
    if field.type == "integer":
        return f"{field.min} to {english.quantity(field, field.max)}"
    if field.type == "word":
        return english.series([code(word) for word in field.listed])
    if field.type == "list":
        return f"{field.min or 'up'} to {field.max} {LINKS.get(field.of, 'strings')}"
    if field.type == "object":
        return LINKS[field.of]
    if field.type in ("schedule", "bytes") and field.max:
        return f"string of up to {field.max} bytes"
    return field.rule.text if field.rule else TYPES.get(field.type, "string")


def field_table(fields: list[Field]) -> str:
    columns = {
        "Field": [code(f.name) for f in fields],
        "Header": [code(f.header) for f in fields],
        "Option": [code(f.option.name if f.option else "") for f in fields],
        "Value": [values(f) for f in fields],
        "Default": ["required" if f.required else english.default(f) for f in fields],
        "Meaning": [english.meaning(f) for f in fields],
    }
    used = {title: cells for title, cells in columns.items() if any(cells)}
    return markdown_table(list(used), zip(*used.values()))


def permissions(tables: Tables) -> str:
    def names(wanted: Callable[[Field], bool]) -> str:
        fields = filter(wanted, tables["request"] + tables["limits"])
        return english.series([code(field.name) for field in fields], "and")

    items = [
        f"A job for a private function may have {names(lambda f: 'caller' in f.set_by)}.",
        f"A student's job for a private task may have {names(lambda f: 'student' in f.set_by)}.",
        f"The description of a function shows {names(lambda f: f.seen_by == 'all')}.",
    ]
    return "".join(textwrap.fill(item, 120, initial_indent="* ", subsequent_indent="  ") + "\n"
                   for item in items)


def reference_page(tables: Tables, text: str) -> str:
    def part(name: str) -> str:
        if name == "permissions":
            return f"\n{permissions(tables)}\n"
        return f"\n{field_table(select(tables, name))}\n"

    return fill(text, part)


def mdoc_item(field: Field, option: Option) -> str:
    head = f".It Fl {option.name[1:]}"
    if for_client.kind(field, option) == "SWITCH":
        head += " Ns Op = Ns Cm no"
    elif field.words:
        head += f" Cm {' | '.join(field.listed)}"
    elif field.type != "boolean":
        head += f" Ar {for_client.value_name(field, option).lower()}"
    text = re.sub(r"`(.*?)`", r"\\fB\1\\fP", english.meaning_and_default(field))
    return "\n".join([head, *re.split(r"(?<=\.) ", text), ""])


def man_page(tables: Tables, text: str) -> str:
    def part(name: str) -> str:
        return "".join(mdoc_item(*pair) for pair in for_client.options(select(tables, name)))

    return fill(text, part)
