# SPDX-License-Identifier: BSD-2-Clause
"""Generates the module fields.js of the web console. types.d.ts describes its objects."""

import json

from c_text import NOTICE
from table import Field, Tables

EXPORTS = {"REQUEST_FIELDS": "request", "LIMIT_FIELDS": "limits", "KEY_FIELDS": "key"}


def row(field: Field) -> str:
    names = ["name", "type", "scope"]
    if field.title:
        names += ["title", "help", "min", "max", "default", "zero", "words", "hosting"]
    values = {name: getattr(field, name) for name in names if getattr(field, name)}
    return f"\t{json.dumps(values)},\n"


def constant(name: str, value: object) -> str:
    return f"export const {name} = /** @type {{const}} */ ({json.dumps(value)});\n"


def module(tables: Tables) -> str:
    text = NOTICE
    for export, table in EXPORTS.items():
        rows = "".join(map(row, tables[table]))
        text += f"\n/** @type {{Field[]}} */\nexport const {export} = [\n{rows}];\n"
    return text + constant("CASES_MAX", next(f.max for f in tables["request"] if f.name == "cases"))
