# SPDX-License-Identifier: BSD-2-Clause
"""Pieces of generated C source."""

import json
from collections.abc import Iterable

NOTICE = "/* Generated from proto/fields.toml. Do not edit. */\n"


def string(text: str) -> str:
    """Returns a string literal, or nothing for an empty text."""
    return json.dumps(text) if text else ""


def literal(value: object) -> str:
    if isinstance(value, list):
        return "{" + ", ".join(map(literal, value)) + "}"
    return json.dumps(value, ensure_ascii=False)


def initializer(**members: str | int) -> str:
    """Returns one row of an array of structs, without the members that are empty or zero."""
    parts = [f".{name} = {'true' if value is True else value}"
             for name, value in members.items() if value]
    return "\t{" + ", ".join(parts) + "},\n"


def function(signature: str, statements: Iterable[str]) -> str:
    """Returns a function. Fields that share a member yield equal statements, which appear once."""
    lines = "\n".join(dict.fromkeys(statements)).splitlines()
    return f"\n{signature}\n{{\n" + "".join(f"\t{line}\n" for line in lines) + "}\n"


def when(condition: str, *statements: str) -> str:
    return f"if ({condition}) {{\n" + "".join(f"\t{line}\n" for line in statements) + "}"
