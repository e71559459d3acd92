# SPDX-License-Identifier: BSD-2-Clause
"""Generates the JSON Schema of jsl.json, and the table with which jsl-client reads that file."""

import json

import english
import for_client
from c_text import NOTICE, initializer, string
from for_openapi import Json, add_fields, value_schema
from table import Field, Tables

# A project is shared with others, so it holds no secrets and makes no one-time decisions.
EXCLUDED = {"env", "owner", "force", "function", "try"}
TYPES = {"integer": "INTEGER", "real": "REAL", "boolean": "BOOLEAN", "word": "WORD", "text": "TEXT",
         "schedule": "TEXT_OR_NULL", "time": "TEXT_OR_NULL", "zone": "TEXT_OR_NULL",
         "bytes": "PATH", "list": "TEXTS", "object": "OBJECT"}

PATH = {"type": "string", "minLength": 1}
PATHS = {"anyOf": [PATH, {"type": "array", "items": PATH}]}
OWN_PROPERTIES = {
    "$schema": {"type": "string", "description": "The location of this schema, for editors."},
    "name": {"type": "string", "pattern": "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$",
             "description": "The name of the function."},
    "artifact": {**PATHS, "minItems": 1,
                 "description": "The code to deploy: a jar, a zip, a directory or Java sources. "
                                "A `*` stands for a part of a name, such as the version."},
}


def select(fields: list[Field]) -> list[Field]:
    """Returns the fields that a command line can set, because the file is converted to one."""
    return [field for field in fields if field.name not in EXCLUDED
            and (field.option or field.name in ("args", "limits"))]


def type_of(field: Field) -> str:
    """Where a request has the contents of files, the project has their paths."""
    if field.of == "schedule":
        return "OBJECTS"
    if field.type == "list" and field.of:
        return "PATH" if field.of == "case" else "PATHS"
    return TYPES[field.type]


def row(field: Field) -> str:
    option = field.option
    words = "".join(f"{string(word)}, " for word in field.words)
    return initializer(
        name=string(field.name),
        location=string(("limits." if field.table == "limits" else "") + field.name),
        option=string(option.name.removeprefix("--") if option else ""),
        type=f"JSL_PROJECT_{type_of(field)}",
        min=field.min,
        max=field.max,
        words=words and f"(const char *const[]){{{words}NULL}}",
        is_limit=field.table == "limits",
        is_shared=field.scope == "function",
        is_on_by_default=field.is_on_by_default,
        is_flag=option is not None and for_client.kind(field, option) == "FLAG")


def rows(tables: Tables) -> str:
    return NOTICE + "".join(map(row, select(tables["request"] + tables["limits"])))


def property_schema(field: Field, tables: Tables) -> Json:
    description = english.meaning_and_default(field)
    subject = field.help.split(". ")[0]  # the rest may describe the form in a request
    if field.type == "bytes":
        return {**PATH, "description": f"{subject}. The value is the path of a text file."}
    if type_of(field) == "PATH":
        return {**PATH, "description": f"{description} The value is the path of their directory."}
    if type_of(field) == "PATHS":
        return {**PATHS, "description": f"{subject}. The value is a path or a list of paths."}
    if type_of(field) == "OBJECTS":
        item: Json = {"type": "object"}
        add_fields(item, tables[field.of], tables)
        return {"type": "array", "items": item, "maxItems": field.max, "description": description}
    if field.type == "object":
        return {**object_schema(field.of, tables), "description": description}
    value = {keyword: argument for keyword, argument in value_schema(field, tables).items()
             if keyword not in ("format", "uniqueItems")}
    return {**value, "description": description}


def object_schema(table: str, tables: Tables) -> Json:
    properties = {field.name: property_schema(field, tables) for field in select(tables[table])}
    return {"type": "object", "additionalProperties": False, "properties": properties}


def schema(tables: Tables) -> str:
    document: Json = {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "The project file of jsl-client",
        "required": ["name"],
        "anyOf": [{"required": [name]} for name in ("artifact", "cases", "support")],
        **object_schema("request", tables)}
    document["properties"] = OWN_PROPERTIES | document["properties"]
    return json.dumps(document, indent=2) + "\n"
