# SPDX-License-Identifier: BSD-2-Clause
"""Generates the constants of the fields, and the functions of lib/app/store/model/fields.h."""

from c_text import NOTICE, function, literal, string, when
from table import UINT32_MAX, Field, Tables
from wire import LAST_UNNUMBERED_FORMAT

REQUEST = "const Store__Request *r"
C_TYPES = {"integer": "uint32_t", "word": "uint32_t", "real": "double", "boolean": "bool"}


def has_flag(field: Field) -> bool:
    """protobuf-c gives such a member a has_ flag. Other members are pointers."""
    return field.is_scalar or field.type in ("bytes", "base64", "sha256")


def is_set(field: Field, message: str) -> str:
    return f"{message}->{'has_' if has_flag(field) else ''}{field.member}"


def is_used(field: Field) -> str:
    """Unlike is_set(), this condition is false for 0, false, an empty text and an empty list."""
    value = f"r->{field.member}"
    if field.type in ("list", "variables"):
        return f"{value} && {value}->n_of > 0"
    if field.type in ("text", "schedule"):
        return f"{value} && {value}[0] != '\\0'"
    return f"{is_set(field, 'r')} && {value} > 0" if field.is_scalar else is_set(field, "r")


def copy(field: Field) -> str:
    if has_flag(field):
        return f"JSL_STORE_SET(to, {field.member}, from->{field.member});"
    return f"to->{field.member} = from->{field.member};"


def clear(field: Field, message: str) -> str:
    return f"{is_set(field, message)} = {'false' if has_flag(field) else 'NULL'};"


def first_name(name: str, conditions: dict[str, str]) -> str:
    tests = [when(condition, f"return {string(text)};") for text, condition in conditions.items()]
    return function(f"const char *jsl_fields_{name}({REQUEST})", [*tests, "return NULL;"])


def inheritance(fields: list[Field]) -> str:
    return function(
        "void jsl_fields_inherit(Store__Request *to, const Store__Request *from, unsigned groups)",
        (when(f"(groups & JSL_INHERIT_{f.inherit.upper()}) && "
              f"!{is_set(f, 'to')} && {is_set(f, 'from')}", copy(f))
         for f in fields if f.inherit != "never"))


def scopes(fields: list[Field]) -> str:
    of_function = {f.name: is_set(f, "r") for f in fields if f.is_of_function}
    of_instance = {f.name: is_set(f, "r") for f in fields if f.scope == "instance"}
    return first_name("of_function", of_function) + first_name("of_instance", of_instance)


def hosting(fields: list[Field]) -> str:
    """An error names the field with the widest scope."""
    widest_first = ["function", "version", "instance", "job", "run"]
    conditions = {}
    for f in sorted(fields, key=lambda f: (widest_first.index(f.scope), f.name)):
        if isinstance(f.hosting, str):
            conditions[f"{f.name}: {f.hosting}"] = f"r->{f.member} == {f.words.index(f.hosting)}"
        elif f.hosting:
            conditions[f.name] = is_used(f)
    return first_name("of_hosting", conditions)


def application(fields: list[Field]) -> str:
    used = {f.name: is_used(f) for f in fields if "JSL_FEATURE_APPLICATIONS" in f.feature}
    return first_name("of_application", used)


def permissions(tables: Tables, role: str) -> str:
    fields = [clear(f, "r") for f in tables["request"] if role in f.set_by]
    limits = [f"r->limits->{f.member} = 0;" for f in tables["limits"] if role in f.set_by]
    return function(f"void jsl_fields_clear_for_{role}(Store__Request *r)", fields + limits)


def range_violations(field: Field) -> list[str]:
    if field.type == "list":
        return [f"r->{field.member}->n_of > {field.max}"]
    if field.type == "bytes" and field.max:
        return [f"r->{field.member}.len > {field.max}"]
    if field.type not in ("integer", "word"):
        return []
    value = f"(uint32_t)r->{field.member}"
    return ([f"{value} < {field.min}"] if field.min else []) + \
        ([f"{value} > {field.max}"] if field.max < UINT32_MAX else [])


def ranges(signature: str, fields: list[Field]) -> str:
    tests = [when(f"{is_set(f, 'r')} && {violation}", "return false;")
             for f in fields for violation in range_violations(f)]
    return function(signature, [*tests, "return true;"])


def features(fields: list[Field]) -> str:
    tests = [when(is_used(f), f"needs |= {f.feature};") for f in fields if f.feature]
    return function(f"uint64_t jsl_fields_features({REQUEST})",
                    ["uint64_t needs = 0;", *tests, "return needs;"])


def gateways(fields: list[Field]) -> str:
    need = "struct jsl_formats_need"
    tests = [when(is_used(f), f"return ({need}){{{f.format}, {string(f.name)}}};")
             for f in sorted(fields, key=lambda f: -f.format) if f.gateways]
    return function(f"{need} jsl_fields_of_gateways({REQUEST})", [*tests, f"return ({need}){{0}};"])


def endpoint(fields: list[Field]) -> str:
    statements = []
    for f in (f for f in fields if f.is_in_endpoint):
        value = f"r->{f.member}"
        if f.server_default:
            value = f"r->server && !{is_set(f, 'r')} ? {f.server_default} : {value}"
        if f.hosting is True:
            value = f"hosting ? ({value}) : 0"
        statements.append(f"to->{f.member} = {value};")
        if f.format > LAST_UNNUMBERED_FORMAT:  # the older members are required
            statements.append(f"{is_set(f, 'to')} = true;")
    return function(f"void jsl_fields_fill_endpoint(Store__Endpoint *to, {REQUEST}, bool hosting)",
                    statements)


def settings(fields: list[Field]) -> str:
    scalars = [f for f in fields if f.scope == "function" and f.is_scalar]
    moves = [when(is_set(f, "from"), copy(f), clear(f, "from"), "any = true;") for f in scalars]
    merges = [when(f"{is_set(f, 'from')} && from->{f.member} != to->{f.member}",
                   copy(f), "any = true;") for f in scalars]
    return function("bool jsl_fields_move_settings(Store__Settings *to, Store__Request *from)",
                    ["bool any = false;", *moves, "return any;"]) + \
        function("bool jsl_fields_merge_settings(Store__Settings *to, const Store__Settings *from)",
                 ["bool any = false;", *merges, "return any;"])


def key(fields: list[Field]) -> str:
    return function("void jsl_fields_merge_key(Store__ApiKey *to, const Store__ApiKey *from)",
                    (when(is_set(f, "from"), copy(f)) for f in fields if f.is_scalar))


def source(tables: Tables) -> str:
    request = tables["request"]
    return "".join([
        NOTICE,
        '#include "app/store/model/features.h"\n#include "app/store/model/fields.h"\n',
        inheritance(request),
        scopes(request),
        hosting(request),
        application(request),
        permissions(tables, "caller"),
        permissions(tables, "student"),
        ranges(f"bool jsl_fields_in_range({REQUEST})", request),
        ranges("bool jsl_fields_case_in_range(const Store__Case *r)", tables["case"]),
        features(request),
        gateways(request),
        endpoint(request),
        settings(request),
        key(tables["key"]),
    ])


def constant(name: str, value: object) -> str:
    return f"#define JSL_{name} {literal(value).removeprefix('{').removesuffix('}')}\n"


def header(tables: Tables) -> str:
    fields = tables["request"] + tables["key"]
    macros = {f"JSL_FIELD_{f.name.upper()}_MAX": str(f.max) for f in fields if f.max}
    for rule in (f.rule for f in fields if f.rule):
        macros[f"JSL_FIELDS_{rule.name.upper()}_RULE"] = string(rule.text)
    macros["JSL_FIELDS_EACH_LIMIT(X)"] = " ".join(f"X({f.member})" for f in tables["limits"])
    macros["JSL_FIELDS_EACH_SETTING(X)"] = " ".join(
        f"X({C_TYPES[f.type]}, {f.member})" for f in fields if f.is_in_endpoint)
    return NOTICE + "#pragma once\n" + "".join(f"#define {a} {b}\n" for a, b in macros.items())
