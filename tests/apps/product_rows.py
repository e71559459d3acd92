# SPDX-License-Identifier: BSD-2-Clause
"""Finished products, which depend on details: the client's address, file times and attributes."""

import hashlib
import random
import urllib.parse

from comparison import Commands, Side, compared
from fixture import expect, same
from fixture.proxies import VISITOR
from harness import APPS
from server_rows import PASSWORD, query, start_postgresql

GUIDE = "doc/guides/products.md"
WAKES = 20
BLOB = random.Random(1).randbytes(3_000_000)
FORM = "application/x-www-form-urlencoded"
DATABASE_URL = "jdbc:postgresql://localhost:5432/postgres"


def keycloak(side: Side) -> None:
    def log_in(status: int, password: str) -> str:
        form = urllib.parse.urlencode({"grant_type": "password", "client_id": "admin-cli",
                                       "username": "admin", "password": password})
        response = side.request(status, "POST", "/realms/master/protocol/openid-connect/token",
                                form, Content_Type=FORM)
        return f"Bearer {response.json.get('access_token')}"

    side.varying.append(r'"(\w+_token|session_state|scope)":"[^"]*"|expires_in":\d+')
    start_postgresql(side)
    side.start(KC_DB_URL=DATABASE_URL, KC_DB_USERNAME="shop", KC_DB_PASSWORD=PASSWORD,
               KC_BOOTSTRAP_ADMIN_USERNAME="admin", KC_BOOTSTRAP_ADMIN_PASSWORD=PASSWORD)
    log_in(400, "wrong")
    tokens = [log_in(200, PASSWORD) for _ in range(WAKES)]
    side.request(201, "POST", "/admin/realms/master/users", {"username": "ann"},
                 Content_Type="application/json", Authorization=tokens[-1])
    same("the users", "admin\nann\n", query("SELECT username FROM user_entity ORDER BY 1"))


def quarkus_with_database(side: Side) -> None:
    start_postgresql(side)
    side.start(QUARKUS_DATASOURCE_JDBC_URL=DATABASE_URL, QUARKUS_DATASOURCE_USERNAME="shop",
               QUARKUS_DATASOURCE_PASSWORD=PASSWORD)
    for number in range(1, WAKES + 2):  # the first call opens the connection
        same("the counter", str(number), side.request(200, "POST", "/").text)


def fuseki(side: Side) -> None:
    side.varying.append(r"(?<=^fuseki-request-id: )\d+")
    side.start()
    side.request(200, "POST", "/$/datasets", "dbName=mine&dbType=mem", Content_Type=FORM)
    side.client.source = VISITOR
    side.request(403, "DELETE", "/$/datasets/mine")
    side.request(204, "POST", "/ds/update", 'INSERT DATA { <a:s> <a:p> "tea" }',
                 Content_Type="application/sparql-update")
    result = side.request(200, "POST", "/ds/query", "SELECT ?o { ?s ?p ?o }",
                          Content_Type="application/sparql-query", Accept="text/csv")
    same("the result", ["o", "tea"], result.text.split())


def s3proxy(side: Side) -> None:
    side.varying.append(r"(?<=^x-amz-request-id: ).*")
    side.start()
    side.request(200, "PUT", "/photos")
    side.request(200, "PUT", "/photos/cat", BLOB, Content_Type="image/png", x_amz_meta_by="Ann")
    head = side.request(200, "HEAD", "/photos/cat").headers
    same("the metadata", ["image/png", "Ann", f'"{hashlib.md5(BLOB).hexdigest()}"'],
         [head["Content-Type"], head["x-amz-meta-by"], head["ETag"]])
    expect(side.request(200, "GET", "/photos/cat").data == BLOB, "the object has changed")


def rocksdb(side: Side) -> None:
    side.start()
    side.request(204, "PUT", "/large", BLOB)
    side.request(204, "PUT", "/small", "tea")
    expect(side.request(200, "GET", "/large").data == BLOB, "the value has changed")
    same("the value", "tea", side.request(200, "GET", "/small").text)


def lucene(side: Side) -> None:
    side.start()
    for text in "Green tea", "Black tea", "Coffee":
        side.request(204, "POST", "/", text)
    same("the number of hits", "2", side.request(200, "GET", "/tea").text)


PRODUCTS = APPS / "products"
KEYCLOAK_ARGUMENTS = "start --optimized --cache=local --http-enabled=true --hostname-strict=false"
FUSEKI_ARGUMENTS = "--tdb2 --loc=data --update /ds"

KEYCLOAK = Commands(
    download="mv target/keycloak-* keycloak; jar -cf keycloak/providers/example.jar pom.xml",
    prepare="keycloak/bin/kc.sh build --db=postgres --health-enabled=true",
    java=f"keycloak/bin/kc.sh {KEYCLOAK_ARGUMENTS}", ready_path="/realms/master",
    deploy="jsl-client deploy login keycloak --main-jar lib/quarkus-run.jar --server"
           " --max-instances 1 --health-port 9000 --health-path /health/ready"
           " --start-ms 180000 --memory-mb 512 --network localhost:5432 --env-file login.env"
           " --jvm-option=-Dkc.home.dir=/var/task"
           " --jvm-option=-Dquarkus.datasource.jdbc.validate-on-borrow=true"
           f" -- {KEYCLOAK_ARGUMENTS}")
FUSEKI = Commands(
    download="mv target/jena-fuseki-server.jar .; mkdir data", port=3030,
    java=f"java -jar jena-fuseki-server.jar {FUSEKI_ARGUMENTS}",
    deploy="jsl-client deploy fuseki jena-fuseki-server.jar --server --port 3030"
           f" --volume data -- {FUSEKI_ARGUMENTS}")
S3PROXY = Commands(
    download="mv target/s3proxy.jar .; mkdir data",
    java="java -jar s3proxy.jar --properties s3proxy.conf",
    deploy="jsl-client deploy s3 s3proxy.jar --server --port 8080 --volume data"
           " --max-body-mb 100 --file s3proxy.conf -- --properties s3proxy.conf")
LUCENE = Commands(
    download="mv target/lucene-core.jar .", java="java -cp lucene-core.jar Search.java",
    deploy="jsl-client deploy search Search.java --jar lucene-core.jar --server --volume index")
ROCKSDB = Commands(
    download="mv target/rocksdbjni.jar .", java="java -cp rocksdbjni.jar Store.java",
    deploy="jsl-client deploy store Store.java --jar rocksdbjni.jar --server --native"
           " --volume data")

ROWS = [
    compared("keycloak", APPS / "keycloak", keycloak, KEYCLOAK, guide=GUIDE),
    compared("quarkus-jdbc", APPS / "quarkus-jdbc", quarkus_with_database, Commands(
        prepare="jsl-client init app", java="java -jar target/quarkus-app/quarkus-run.jar",
        deploy="jsl-client deploy --network localhost:5432 --env-file app.env")),
    compared("fuseki", PRODUCTS, fuseki, FUSEKI, guide=GUIDE),
    compared("s3proxy", PRODUCTS, s3proxy, S3PROXY, guide=GUIDE),
    compared("lucene", PRODUCTS, lucene, LUCENE, guide=GUIDE),
    compared("rocksdb", PRODUCTS, rocksdb, ROCKSDB, guide=GUIDE),
]
