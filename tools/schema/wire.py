# SPDX-License-Identifier: BSD-2-Clause
"""Checks that proto/store.proto agrees with the table of fields.

store.proto is written by hand, because it is the contract with stored data and older nodes.
"""

import re
from pathlib import Path
from typing import NamedTuple

from table import Field, SchemaError, Tables

MESSAGES = {"request": "Request", "limits": "Limits", "case": "Case", "source": "File",
            "file": "File", "jar": "File", "key": "ApiKey", "schedule": "Schedule"}
SCALAR_TYPES = {"integer": "uint32", "real": "double", "boolean": "bool", "time": "uint64"}
NUMBERS_PER_FORMAT = 100
LAST_UNNUMBERED_FORMAT = 2  # formats 1 and 2 share the numbers below 300

MESSAGE = re.compile(r"^message (\w+) \{(.*?)^\}", re.MULTILINE | re.DOTALL)
MEMBER = re.compile(r"^  (\w+) (\w+) (\w+) = (\d+)(?: \[default = (\w+)\])?;", re.MULTILINE)


class Member(NamedTuple):
    label: str
    type: str
    number: int
    default: int


def read_default(text: str) -> int:
    return int(text) if text.isdigit() else int(text == "true")


def read_messages(source: Path) -> dict[str, dict[str, Member]]:
    text = (source / "proto/store.proto").read_text("utf-8")
    return {message: {name: Member(label, kind, int(number), read_default(default))
                      for label, kind, name, number, default in MEMBER.findall(body)}
            for message, body in MESSAGE.findall(text)}


def check_member(field: Field, message: str, member: Member | None) -> None:
    where = f"{message}.{field.member} in store.proto"
    if member is None:
        raise field.error(f"{where} is missing")
    if member.type != SCALAR_TYPES.get(field.type, member.type):
        raise field.error(f"{where} must be a {SCALAR_TYPES[field.type]}")
    if member.label == "optional" and member.default != field.default:
        default = "true" if field.is_on_by_default else field.default
        raise field.error(f"{where} must have [default = {default}]")
    numbered = member.number // NUMBERS_PER_FORMAT
    if max(numbered, field.format) <= LAST_UNNUMBERED_FORMAT:
        return
    if numbered != field.format:
        raise field.error(f"the number of {where} does not belong to format {field.format}")
    if member.label != "optional":
        raise field.error(f"{where} must be optional, because older nodes do not send it")


def messages_of(field: Field) -> list[str]:
    messages = [MESSAGES[field.table]]
    if field.is_in_endpoint:
        messages.append("Endpoint")
    if field.scope == "function" and field.is_scalar:
        messages.append("Settings")
    return messages


def check(tables: Tables, source: Path) -> None:
    messages = read_messages(source)
    for fields in tables.values():
        for field in fields:
            for message in messages_of(field):
                check_member(field, message, messages[message].get(field.member))
    # The field `function` also fills the members `version` and `alias`. A password has a route of
    # its own, so that no client can send or read a hash.
    declared = {field.member for field in tables["request"]} | {"version", "alias", "password_hash"}
    for name in messages["Request"]:
        if name not in declared:
            raise SchemaError(f"Request.{name} in store.proto has no field")
