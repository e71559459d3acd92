# SPDX-License-Identifier: BSD-2-Clause
"""Reads proto/fields.toml, and defines what its attributes mean."""

import dataclasses
import re
import tomllib
import typing
from pathlib import Path
from typing import Any, Literal

UINT32_MAX = 2**32 - 1

Type = Literal["integer", "real", "boolean", "text", "word", "function", "schedule", "time",
               "zone", "bytes", "base64", "sha256", "source", "variables", "object", "list"]

# Which requests may have a field:
#   run       all, including /compileandrun
#   job       stored jobs and functions
#   version   functions; the value belongs to one version
#   instance  like version, but only for handlers and servers. The value reaches the router, the
#             pool and the host of the runner in struct jsl_version_settings.
#   function  functions; the value applies to all versions, and stays until a request changes it
Scope = Literal["run", "job", "version", "instance", "function"]

# A request takes a missing field from the function that it names. Fields that depend on others
# are inherited as a group, and jsl_plan_init() has the condition of each group.
Inherit = Literal["always", "never", "code", "entry", "input", "comparison", "retries", "instance"]


class SchemaError(Exception):
    """A mistake in a table. The text names the row and the remedy."""

    def __init__(self, text: str, file: str = "proto/fields.toml") -> None:
        super().__init__(text)
        self.file = file


@dataclasses.dataclass
class Option:
    """An option of jsl-client."""

    name: str
    value: str = ""  # the name of its value in --help; TIME accepts units such as 5m
    group: str = ""  # of cli/options.h, if the scope does not select the right commands
    summary: str = ""  # its meaning in --help
    default: str = ""  # for --help, if the field has no default or states it in terms of the API
    section: str = ""  # its heading in --help, of enum section in cli/options.c
    custom: bool = False  # the client has its own row for it, for example to read files


@dataclasses.dataclass
class Rule:
    name: str
    check: str
    text: str
    explains: bool = False


@dataclasses.dataclass
class Field:
    table: str
    name: str
    type: Type
    help: str  # complete sentences; the range, the default and the scope are added to them

    # Values.
    min: int = 0  # of an integer, or of the length of a list
    max: int = 0  # also of bytes; the table may name a constant of jsl/job.h instead
    default: int = 0  # of an integer; the table may also say true for a boolean
    server_default: int = 0  # replaces the default for a server
    zero: str = ""  # the meaning of 0
    unset: str = ""  # describes a default that is not a constant
    words: list[str] = dataclasses.field(default_factory=list)  # as in the enum of store.proto
    listed: list[str] = dataclasses.field(default_factory=list)  # the words in the order to show
    rule: Rule | None = None  # of a text, or of each text in a list
    of: str = ""  # the table of an object, or of the items of a list; without it, strings
    abbreviates: bool = False  # a string stands for an item that has only its first field
    required: bool = False

    # Storage. Fields with the same member exclude each other.
    member: str = ""  # in store.proto, if it differs from the name
    instead_of: str = ""  # another member that it excludes
    format: int = 1  # of the store: all voters must know it before the field is accepted (S17)
    feature: str = ""  # only workers with these JSL_FEATURE_ bits run a request that uses it
    gateways: bool = False  # only gateways that know its format may serve it (S46)
    in_payload: bool = False  # it reaches an instance with the code, not with the settings

    # Scope and permissions.
    scope: Scope = "run"
    inherit: Inherit = "always"
    # Who may send it besides the owner: a "caller" of a private function (S25), and a "student"
    # of a private task (S32).
    set_by: list[str] = dataclasses.field(default_factory=list)
    seen_by: Literal["owner", "all"] = "owner"  # who gets it in the description of a function
    hosting: bool | str = False  # using the field, or this word of it, needs `hosting` (S24)

    # Interfaces.
    header: str = ""
    option: Option | None = None
    title: str = ""  # the label of its control in the web console

    def __post_init__(self) -> None:
        self.member = self.member or self.name
        self.listed = self.listed or self.words
        self.default = int(self.default)
        if self.type == "integer":
            self.max = self.max or UINT32_MAX
        if self.type == "word":
            self.max = len(self.words) - 1
        if self.scope == "instance":
            self.inherit = "instance"
        if self.scope == "function":
            self.inherit = "never"

    def error(self, text: str) -> SchemaError:
        return SchemaError(f"{self.table}.{self.name}: {text}")

    @property
    def is_scalar(self) -> bool:
        return self.type in ("integer", "real", "boolean", "word", "time")

    @property
    def is_on_by_default(self) -> bool:
        return self.type == "boolean" and self.default != 0

    @property
    def is_of_function(self) -> bool:
        return self.scope not in ("run", "job")

    @property
    def is_in_endpoint(self) -> bool:
        return self.scope == "instance" and not self.in_payload


Tables = dict[str, list[Field]]


def public_settings(tables: Tables) -> list[Field]:
    """Returns the settings of instances that the description of a function shows to everyone."""
    return [f for f in tables["request"] if f.is_in_endpoint and f.seen_by == "all"]


def validate(field: Field) -> None:
    for name, hint in typing.get_type_hints(Field).items():
        choices = typing.get_args(hint)
        if typing.get_origin(hint) is Literal and getattr(field, name) not in choices:
            raise field.error(f"{name} must be one of {', '.join(choices)}")
    if not set(field.set_by) <= {"caller", "student"}:
        raise field.error("set_by must be a list with caller, student or both")
    if field.type == "text" and not field.rule:
        raise field.error("a text needs a rule")
    if field.type == "list" and not field.max:
        raise field.error("a list needs max")
    if field.is_in_endpoint and not field.is_scalar:
        raise field.error("a text or a list reaches an instance only with in_payload")
    if (field.default or field.is_in_endpoint) and field.type == "integer":
        if not field.min <= field.default <= field.max:
            raise field.error("the default must be between min and max")
    option = field.option
    if option and not option.custom and not option.summary:
        raise field.error("the option needs a summary")


def read_field(table: str, name: str, row: dict[str, Any], rules: dict[str, Rule],
               constants: dict[str, str]) -> Field:
    try:
        if "option" in row:
            row["option"] = Option(**row["option"])
        if "rule" in row:
            row["rule"] = rules[row["rule"]]
        if isinstance(row.get("max"), str):
            row["max"] = int(constants[row["max"]])
        field = Field(table, name, **row)
    except KeyError as error:
        raise SchemaError(f"{table}.{name}: {error} is not defined") from error
    except TypeError as error:
        raise SchemaError(f"{table}.{name}: {error}") from error
    validate(field)
    return field


def load(source: Path) -> tuple[Tables, dict[str, Any]]:
    """Reads the fields and the shared constants of the source tree at the given path."""
    try:
        document = tomllib.loads((source / "proto/fields.toml").read_text("utf-8"))
    except tomllib.TOMLDecodeError as error:
        raise SchemaError(str(error)) from error
    header = (source / "include/jsl/job.h").read_text("utf-8")
    constants = dict(re.findall(r"^#define (\w+)\s+(\d+)\b", header, re.MULTILINE))
    rules = {name: Rule(name, **rule) for name, rule in document.pop("rules").items()}
    shared = document.pop("shared")
    return {table: [read_field(table, name, row, rules, constants) for name, row in rows.items()]
            for table, rows in document.items()}, shared
