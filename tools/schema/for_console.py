# SPDX-License-Identifier: BSD-2-Clause
"""Generates the module fields.js of the web console. types.d.ts describes its objects."""

import json

import for_project
from c_text import NOTICE
from table import Field, Tables

EXPORTS = {"REQUEST_FIELDS": "request", "LIMIT_FIELDS": "limits", "KEY_FIELDS": "key"}


def is_setting(field: Field) -> bool:
    """Returns true if a jsl.json can have the field, and its value is no path."""
    return (field.table != "key" and bool(for_project.select([field]))
            and for_project.type_of(field) not in ("PATH", "PATHS", "OBJECT"))


def row(field: Field) -> str:
    names = ["name", "type", "scope"]
    if field.title or is_setting(field):
        names += ["title", "help", "min", "max", "default", "zero", "words", "hosting"]
    values = {name: getattr(field, name) for name in names if getattr(field, name)}
    if is_setting(field):
        values["setting"] = True
    return f"\t{json.dumps(values)},\n"


def constant(name: str, value: object) -> str:
    return f"export const {name} = /** @type {{const}} */ ({json.dumps(value)});\n"


def module(tables: Tables) -> str:
    text = NOTICE
    for export, table in EXPORTS.items():
        rows = "".join(map(row, tables[table]))
        text += f"\n/** @type {{Field[]}} */\nexport const {export} = [\n{rows}];\n"
    return text + constant("CASES_MAX", next(f.max for f in tables["request"] if f.name == "cases"))
