# SPDX-License-Identifier: BSD-2-Clause
"""Describes the attributes of a field in English, with `code` as in Markdown."""

from table import Field

UNITS_MS = {"day": 86_400_000, "hour": 3_600_000, "minute": 60_000}
SCOPES = {
    "version": "Only for a function.",
    "instance": "Only for a handler or a server.",
    "function": "Only for a function; a deployment without this field keeps its value.",
}


def series(items: list[str], conjunction: str = "or") -> str:
    return f"{', '.join(items[:-1])} {conjunction} {items[-1]}" if len(items) > 1 else items[0]


def quantity(field: Field, value: int) -> str:
    if field.name.endswith("_ms") and value:
        for unit, ms in UNITS_MS.items():
            if value % ms == 0:
                return f"{value} ({value // ms} {unit}{'s' if value > ms else ''})"
    return f"0 ({field.zero})" if field.zero and value == 0 else str(value)


def default(field: Field) -> str:
    """Returns nothing if the default is just that the field is absent or false."""
    if field.unset:
        return field.unset
    if field.is_on_by_default:
        return "`true`"
    if field.type == "word":
        return f"`{field.words[0]}`"
    if field.type != "integer" or field.default < field.min:
        return ""
    for_server = f", or {field.server_default} for a server" if field.server_default else ""
    return quantity(field, field.default) + for_server


def meaning(field: Field) -> str:
    if not field.hosting:
        return field.help
    what = f"`{field.hosting}`" if isinstance(field.hosting, str) else "this"
    return f"{field.help} An API key needs `hosting` for {what}."


def meaning_and_default(field: Field) -> str:
    return meaning(field) + (f" The default is {default(field)}." if default(field) else "")


def description(field: Field) -> str:
    """Returns everything that a JSON Schema does not say with its own keywords."""
    sentences = [meaning_and_default(field)]
    if field.rule:
        subject = "Each item" if field.type == "list" else "The value"
        sentences.append(f"{subject} must be {field.rule.text}".removesuffix(".") + ".")
    if field.is_of_function:
        sentences.append(SCOPES[field.scope])
    return " ".join(sentences)
