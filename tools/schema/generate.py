# SPDX-License-Identifier: BSD-2-Clause
"""Prints one of the files that are generated from proto/fields.toml and the sources."""

import argparse
import sys
from pathlib import Path

import for_client
import for_console
import for_gateway
import for_manual
import for_openapi
import for_project
import for_store
import for_tables
import table
import wire

GENERATED = {
    "fields.gen.h": for_store.header,
    "fields.gen.c": for_store.source,
    "field_tables.gen.c": for_gateway.source,
    "options.gen.h": for_client.rows,
    "settings.gen.h": for_client.settings,
    "project.gen.h": for_project.rows,
    "jsl.schema.json": for_project.schema,
    "fields.js": for_console.module,
}
# These end with the shared constants.
CONSTANT = {"fields.gen.h": for_store.constant, "fields.js": for_console.constant}
# These complete a file of the source tree.
COMPLETED = {
    "openapi.json": (for_openapi.document, "lib/app/gateway/openapi.in.json"),
    "doc/reference/fields.md": (for_manual.reference_page, "doc/reference/fields.md"),
    "man/jsl-client.1": (for_manual.man_page, "man/jsl-client.1"),
}


def generate(source: Path, name: str) -> str:
    tables, shared = table.load(source)
    wire.check(tables, source)
    if name in GENERATED:
        constants = (CONSTANT[name](*item) for item in shared.items() if name in CONSTANT)
        return GENERATED[name](tables) + "".join(constants)
    if name in for_tables.PAGES:
        return for_tables.page(source, tables, name)
    complete, path = COMPLETED[name]
    return complete(tables, (source / path).read_text("utf-8"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=Path, help="the top of the source tree")
    parser.add_argument("name", choices=[*GENERATED, *COMPLETED, *for_tables.PAGES])
    args = parser.parse_args()
    try:
        sys.stdout.buffer.write(generate(args.source, args.name).encode())
    except table.SchemaError as error:
        sys.exit(f"{error.file}: {error}")


if __name__ == "__main__":
    main()
