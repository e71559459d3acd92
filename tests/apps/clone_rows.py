# SPDX-License-Identifier: BSD-2-Clause
"""A migration of Spring Boot on H2 is tried on a clone, while production keeps serving."""

import json
import shutil
import zipfile

from fixture import expect, same
from fixture.sleep import instances
from harness import APPS, Row, Run

PROJECT = {"name": "shop", "artifact": "app.jar", "server": True, "volume": "data",
           "access": "public", "domains": ["shop.test"]}
CLONE = "jsl-client clone shop staging"
TRIAL = "jsl-client deploy --name staging"


def build(run: Run, migration: str = "") -> None:
    with zipfile.ZipFile(shutil.copy(run.project / "target/app.jar", run.project), "a") as jar:
        if migration:
            jar.writestr("BOOT-INF/classes/db/migration/V2__logins.sql", migration)


def try_migration(run: Run) -> None:
    """The first migration fails only on real data, in which two names differ by their case."""
    shop, staging = run.function("shop"), run.function("staging")
    rename = "ALTER TABLE customer RENAME COLUMN name TO login;\n"
    unique = "CREATE UNIQUE INDEX logins ON customer (login);\n"
    (run.project / "jsl.json").write_text(json.dumps(PROJECT))
    build(run)
    run.shell("jsl-client deploy --env 'SPRING_DATASOURCE_URL=jdbc:h2:./data/live;WRITE_DELAY=0'")
    for name in "ann", "Ann":
        shop.ok("PUT", f"/customers/{name}")
    before = [instance["id"] for instance in instances(run.cluster, "shop")]
    version = shop.ok("GET", "/customers").headers["JSL-Version"]

    print(run.shell(f"{CLONE} 2>&1"))
    shop.ok("PUT", "/customers/bob")
    build(run, f"{rename}UPDATE customer SET login = UPPER(login);\n{unique}")
    output = run.shell(f"{TRIAL} 2>&1 || echo status $?")
    expect("V2__logins.sql" in output and output.endswith("status 1\n"), output)
    build(run, rename + unique)
    print(run.shell(f"{TRIAL} 2>&1"))
    same("the migrated clone", [{"LOGIN": "Ann"}, {"LOGIN": "ann"}],
         staging.ok("GET", "/customers").json)

    response = shop.ok("GET", "/customers")
    same("production", (version, [{"NAME": name} for name in ("Ann", "ann", "bob")]),
         (response.headers["JSL-Version"], response.json))
    same("its instance", before, [instance["id"] for instance in instances(run.cluster, "shop")])
    run.shell("jsl-client deploy")
    same("the migrated production", [{"LOGIN": name} for name in ("Ann", "ann", "bob")],
         shop.ok("GET", "/customers").json)


ROWS = [Row("flyway-clone", APPS / "flyway", try_migration, documented=f"{CLONE}\n{TRIAL}",
            guide="doc/guides/clones.md")]
