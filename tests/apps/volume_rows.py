# SPDX-License-Identifier: BSD-2-Clause
"""Real software keeps its data on a volume, and a failed migration undoes itself."""

import json
import re
import shutil
import time
import zipfile
from dataclasses import replace
from pathlib import Path
from typing import Callable

import maven
import product_rows
import quiet
from comparison import Commands
from fixture import SOURCE, Client, Cluster, expect, same, wait_for
from fixture.sleep import instances, wait_for_state
from harness import APPS, Row, Run
from product_rows import BLOB, FORM, GUIDE, PRODUCTS
from server_rows import PASSWORD

ENVIRONMENT = {"KC_BOOTSTRAP_ADMIN_USERNAME": "admin", "KC_BOOTSTRAP_ADMIN_PASSWORD": PASSWORD,
               "SPRING_SECURITY_USER_PASSWORD": PASSWORD}
INSERTS_MAX = 50_000


class Data:
    """Stores words in a deployed product, and finds them again."""

    survives_crash = True  # the product syncs a write before it responds

    def __init__(self, run: Run, function: str) -> None:
        self.client = run.function(function)

    def add(self, word: str) -> None:
        raise NotImplementedError

    def has(self, word: str) -> bool:
        raise NotImplementedError

    def run_commands(self, run: Run, words: list[str]) -> None:
        """Checks the product's administrative commands, if it has any."""


class Triples(Data):
    def add(self, word: str) -> None:
        self.client.ok("POST", "/ds/update", f'INSERT DATA {{ <a:{word}> <a:p> "{word}" }}',
                       Content_Type="application/sparql-update")

    def words(self) -> list[str]:
        return self.client.ok("POST", "/ds/query", "SELECT ?o { ?s ?p ?o }", Accept="text/csv",
                              Content_Type="application/sparql-query").text.split()[1:]

    def has(self, word: str) -> bool:
        return word in self.words()


class Users(Data):
    survives_crash = False

    def admin(self) -> Client:
        form = f"grant_type=password&client_id=admin-cli&username=admin&password={PASSWORD}"
        response = self.client.ok("POST", "/realms/master/protocol/openid-connect/token", form,
                                  Content_Type=FORM)
        return self.client.with_token(response.json["access_token"])

    def add(self, word: str) -> None:
        self.admin().ok("POST", "/admin/realms/master/users", {"username": word},
                        Content_Type="application/json")

    def has(self, word: str) -> bool:
        users = self.admin().ok("GET", "/admin/realms/master/users").json
        return word in [user["username"] for user in users]

    def run_commands(self, run: Run, words: list[str]) -> None:
        run.shell(KEYCLOAK_EXPORT)
        realm = json.loads((run.project / "master.json").read_text())
        same("the exported users", {"admin", *words}, {user["username"] for user in realm["users"]})
        same("the users after the command", words, list(filter(self.has, words)))


class Objects(Data):
    survives_crash = False

    def add(self, word: str) -> None:
        self.client.ok("PUT", f"/{word}")
        self.client.ok("PUT", f"/{word}/cat", BLOB, Content_Type="image/png", x_amz_meta_by=word)

    def has(self, word: str) -> bool:
        response = self.client.send("GET", f"/{word}/cat")
        metadata = response.headers["Content-Type"], response.headers["x-amz-meta-by"]
        return response.data == BLOB and metadata == ("image/png", word)


class Texts(Data):
    def add(self, word: str) -> None:
        self.client.ok("POST", "/", f"Some words, and {word}.")

    def has(self, word: str) -> bool:
        return self.client.ok("GET", f"/{word}").text == "1"


class Values(Data):
    def add(self, word: str) -> None:
        self.client.ok("PUT", f"/{word}", word.encode() + BLOB)

    def has(self, word: str) -> bool:
        return self.client.ok("GET", f"/{word}").data == word.encode() + BLOB


class Notes(Data):
    def __init__(self, run: Run, function: str) -> None:
        super().__init__(run, function)
        self.function = function

    def log_in(self) -> quiet.Site:
        site = quiet.Site(self.client.address, self.function)
        quiet.log_in(site, PASSWORD)
        return site

    def add(self, word: str) -> None:
        self.log_in().submit("/", "/notes", text=word)

    def has(self, word: str) -> bool:
        return f">{word}<" in self.log_in().request("/")


def deploy(run: Run, commands: Commands) -> None:
    run.environment |= ENVIRONMENT
    run.shell(f"{commands.download}\n{commands.prepare}\n{commands.deploy}")


def restart(run: Run, name: str, crash: bool = False) -> None:
    for node in run.cluster.nodes if crash else []:
        node.kill()
    run.cluster.stop()
    run.cluster.start()
    wait_for("the volume", lambda: run.api.retry("GET", f"/volumes/{name}"),
             lambda response: response.json["state"] == "ready", interval_s=0.2)


def live_through_changes(run: Run, name: str, data: Data) -> list[str]:
    """Adds a word before each event, and expects all words after it. Returns the words."""
    def sleep() -> None:
        wait_for_state(run.cluster, name, "sleeping")
        expect("JSL-Woken" in data.client.send("GET", "/").headers, "the instance has not woken")

    events: dict[str, Callable[[], object]] = {
        "release": lambda: run.shell(f"jsl-client update {name} --hibernate --idle-ms 2000"),
        "sleep": sleep,
        "restart": lambda: restart(run, name)}
    if data.survives_crash:
        events["crash"] = lambda: restart(run, name, crash=True)
    words = []
    for word, event in events.items():
        data.add(word)
        words.append(word)
        began = time.monotonic()
        event()
        same(f"the data after the {word}", words, list(filter(data.has, words)))
        print(f"the data was back {time.monotonic() - began:.1f} s after the {word} began")
    return words


def kept(name: str, project: Path, kind: type[Data], commands: Commands, function: str = "",
         guide: str = GUIDE) -> Row:
    function = function or commands.function

    def check(run: Run) -> None:
        deploy(run, commands)
        data, archive = kind(run, function), run.directory / "data.tar.zst"
        words = [*live_through_changes(run, function, data), "export"]
        data.add("export")
        data.run_commands(run, words)
        run.shell(f"jsl-client volume {function} export {archive}")
        print(run.shell("jsl-client volumes"), f"{archive.stat().st_size} bytes were exported")
        run.delete_functions()
        other = Cluster(settings=run.cluster.settings)
        other.peers[0].prefix = run.cluster.peers[0].prefix
        other.gateway.settings = run.cluster.gateway.settings
        with other.start(), Run(run.row, maven.package(project), run.jdk, other) as there:
            deploy(there, commands)
            there.shell(f"jsl-client volume {function} import {archive} --yes")
            data = kind(there, function)
            data.add("import")
            words.append("import")
            same("the data in the other cluster", words, list(filter(data.has, words)))

    return Row(f"{name}-volume", project, check, native="--native" in commands.deploy, guide=guide,
               documented=f"{commands.prepare}\n{commands.deploy}")


def fuseki_fills_its_volume(run: Run) -> None:
    """TDB2 grows with each transaction. Writes then fail, and the committed ones stay."""
    commands = product_rows.FUSEKI
    deploy(run, replace(commands, deploy=commands.deploy.replace(" -- ", " --volume-mb 256 -- ")))
    data, words = Triples(run, "fuseki"), list[str]()
    for number in range(INSERTS_MAX):
        response = data.client.send("POST", "/ds/update", f"INSERT DATA {{ <a:s> <a:p> {number} }}",
                                    Content_Type="application/sparql-update")
        if response.status != 204:
            break
        words.append(str(number))
    print(f"after {len(words)} inserts: {response!r:.500}\n{run.shell('jsl-client volumes 2>&1')}")
    expect(response.status >= 500, "the volume has not filled up")
    wait_for("the instance to stop", lambda: not instances(run.cluster, "fuseki"))
    refusal = data.client.send("GET", "/ds/query?query=ASK%7B%7D")
    expect(refusal.status == 503 and "volume" in refusal.text, f"a query got {refusal!r}")
    run.shell("jsl-client volume fuseki resize 4096")
    data.client.retry("GET", "/$/ping")
    same("the lost triples", set(), set(words) - set(data.words()))


def flyway(run: Run) -> None:
    """H2 commits each change of a table at once, so Flyway cannot roll the migration back."""
    def release(last_statement: str) -> str:
        with zipfile.ZipFile(shutil.copy(run.project / "target/app.jar", run.project), "a") as jar:
            jar.writestr("BOOT-INF/classes/db/migration/V2__logins.sql",
                         "ALTER TABLE customer RENAME COLUMN name TO login;\n"
                         f"UPDATE customer SET login = UPPER(login);\n{last_statement};\n")
        return run.shell("jsl-client update shop app.jar 2>&1 || echo status $?")

    shop = run.function("shop")
    run.shell(FLYWAY)
    version = shop.ok("PUT", "/customers/ann").headers["JSL-Version"]
    output = release("ALTER TABLE customer ADD COLUMN mail VARCHAR(100) NOT NULL")
    print(*output.splitlines()[-5:], sep="\n")
    expect("V2__logins.sql" in output and output.endswith("status 1\n"), output)
    shop.ok("PUT", "/customers/bob")
    response = shop.ok("GET", "/customers")
    same("the old version and data", (version, [{"NAME": "ann"}, {"NAME": "bob"}]),
         (response.headers["JSL-Version"], response.json))

    h2 = maven.package(PRODUCTS) / "target/h2.jar"
    discarded = run.shell(f"""jsl-client volume shop export - --data discarded | tar -x
        java -cp {h2} org.h2.tools.Shell -url jdbc:h2:./shop -user shop -password '' \
            -sql 'SELECT * FROM customer'""")
    expect(re.match(r"LOGIN\nANN\n", discarded), f"the discarded data is {discarded}")

    # The history has no failed migration either, so the correction needs no "flyway repair".
    output = release("ALTER TABLE customer ADD COLUMN mail VARCHAR(100)")
    expect(f"shop@{int(version) + 1}" in output, output)
    same("the migrated data", [{"LOGIN": login, "MAIL": None} for login in ("ANN", "BOB")],
         shop.ok("GET", "/customers").json)


def file_from_snapshot(run: Run) -> None:
    """One command fetches the earlier database, while the application keeps its newer rows."""
    shop = run.function("shop")
    run.shell(f"{FLYWAY} --env 'SPRING_DATASOURCE_URL=jdbc:h2:./data/live;WRITE_DELAY=0'")
    shop.ok("PUT", "/customers/ann")
    snapshot = run.shell("jsl-client volume shop snapshot").strip()
    shop.ok("PUT", "/customers/bob")
    before = [instance["id"] for instance in instances(run.cluster, "shop")]
    print(run.shell(f"jsl-client volume shop get live.mv.db old.mv.db --snapshot {snapshot} 2>&1"))
    rows = run.shell(f"""java -cp {maven.package(PRODUCTS)}/target/h2.jar org.h2.tools.Shell \
        -url jdbc:h2:./old -user shop -password '' -sql 'SELECT * FROM customer'""")
    expect(re.match(r"NAME\nann\n\(1 row", rows), f"the earlier data is {rows}")
    same("the live data", [{"NAME": "ann"}, {"NAME": "bob"}], shop.ok("GET", "/customers").json)
    same("the instance", before, [instance["id"] for instance in instances(run.cluster, "shop")])


FLYWAY = "jsl-client deploy shop target/app.jar --server --volume data"
KEYCLOAK = replace(
    product_rows.KEYCLOAK, prepare="keycloak/bin/kc.sh build --db=dev-file --health-enabled=true",
    deploy="jsl-client deploy login keycloak --main-jar lib/quarkus-run.jar --server --volume data"
           " --health-port 9000 --health-path /health/ready --start-ms 180000 --memory-mb 512"
           " --env KC_BOOTSTRAP_ADMIN_USERNAME --env KC_BOOTSTRAP_ADMIN_PASSWORD"
           " --env 'KC_DB_URL_PROPERTIES=;WRITE_DELAY=0' --jvm-option=-Dkc.home.dir=/var/task"
           f" -- {product_rows.KEYCLOAK_ARGUMENTS}")
KEYCLOAK_EXPORT = """
jsl-client exec login -- export --optimized --realm master --file data/master.json
jsl-client volume login get master.json ."""
EXAMPLE = Commands(java="", deploy="jsl-client deploy --env SPRING_SECURITY_USER_PASSWORD")

ROWS = [
    kept("fuseki", PRODUCTS, Triples, product_rows.FUSEKI),
    kept("keycloak", APPS / "keycloak", Users, KEYCLOAK),
    kept("s3proxy", PRODUCTS, Objects, product_rows.S3PROXY),
    kept("lucene", PRODUCTS, Texts, product_rows.LUCENE),
    kept("rocksdb", PRODUCTS, Values, product_rows.ROCKSDB),
    kept("spring", SOURCE / "examples/spring-boot", Notes, EXAMPLE, "notes", Row.guide),
    Row("h2-file", APPS / "flyway", file_from_snapshot, tools=[PRODUCTS]),
    Row("full-volume", PRODUCTS, fuseki_fills_its_volume),
    Row("flyway-volume", APPS / "flyway", flyway, tools=[PRODUCTS], documented=FLYWAY, guide=GUIDE),
]
