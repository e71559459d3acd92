# SPDX-License-Identifier: BSD-2-Clause
"""Generates jsl-client's tables: the options that set a field, and the settings of functions."""

import english
from c_text import NOTICE, initializer, string
from table import Field, Option, Tables

TABLE_GROUPS = {"limits": "LIMITS", "key": "QUOTA"}
SCOPE_GROUPS = {"run": "PROGRAM", "job": "GRADING"}
KINDS = {"integer": "WHOLE", "real": "REAL", "list": "TEXTS"}
VALUES = {"integer": "N", "real": "X", "boolean": ""}
NOT_SETTINGS = {"source", "sources", "archive", "function", "limits", "force", "try"}


def options(fields: list[Field]) -> list[tuple[Field, Option]]:
    return [(field, field.option) for field in fields if field.option and not field.option.custom]


def kind(field: Field, option: Option) -> str:
    if field.type == "boolean":
        # A value that outlasts the request needs --NAME=no to turn it off.
        is_setting = field.table == "key" or field.scope in ("function", "instance")
        return "SWITCH" if is_setting else "FLAG"
    if option.value == "JSON":
        return "JSON_LIST"
    is_duration = field.type == "integer" and option.value == "TIME"
    return "SECONDS" if is_duration else KINDS.get(field.type, "TEXT")


def value_name(field: Field, option: Option) -> str:
    return option.value or "|".join(field.listed) or VALUES.get(field.type, "TEXT")


def default(field: Field, option: Option) -> str:
    text = option.default or field.zero or english.default(field)
    return text.replace("`", "").replace(" (", " = ").replace(")", "")


def row(field: Field, option: Option) -> str:
    group = TABLE_GROUPS.get(field.table) or SCOPE_GROUPS.get(field.scope, "FUNCTION")
    return initializer(
        group=f"CLIENT_{option.group or group}",
        name=string(option.name.removeprefix("--")),
        kind=kind(field, option),
        value=string(value_name(field, option)),
        words=string("|".join(field.listed)),
        help=string(option.summary),
        usual=string(default(field, option)),
        section=option.section,
        field=string(field.name),
        limit=field.table == "limits")


def rows(tables: Tables) -> str:
    return NOTICE + "".join(row(*pair) for fields in tables.values() for pair in options(fields))


def setting(field: Field) -> str:
    return initializer(
        field=string(field.name),
        option=string(field.option.name.removeprefix("--") if field.option else ""),
        is_limit=field.table == "limits",
        is_shared=field.scope == "function",
        is_on_by_default=field.is_on_by_default)


def settings(tables: Tables) -> str:
    fields = tables["request"] + tables["limits"]
    return NOTICE + "".join(setting(field) for field in fields if field.name not in NOT_SETTINGS)
