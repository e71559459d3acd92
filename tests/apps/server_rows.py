# SPDX-License-Identifier: BSD-2-Clause
"""The servers of the compatibility suite, which together cover every layout."""

import random
import re
import shutil
import signal
import subprocess
import time
import urllib.parse

import quiet
from comparison import Commands, Hibernating, Side, compared
from fixture import SOURCE, expect, same, wait_for
from fixture.jdks import java_version
from harness import APPS, Row, Run
from stream_rows import default_streams

# Large enough for the frameworks to store it in a file, and within their default limits.
UPLOAD = random.Random(1).randbytes(900_000)
STATIC_TEXT = "A static file.\n"
PASSWORD = "password-of-the-test"


def common_routes(side: Side) -> None:
    """Starts an application, and uses the routes that ours have on every framework."""
    side.start()
    same("the greeting", {"hello": f"Zoë & co on Java {java_version(side.run.jdk)}"},
         side.request(200, "GET", "/hello?name=Zo%C3%AB%20%26%20co").json)
    same("the static file", STATIC_TEXT, side.request(200, "GET", "/static.txt").text)
    form = (b'--boundary\r\nContent-Disposition: form-data; name="file"; filename="a.bin"\r\n'
            b"Content-Type: application/octet-stream\r\n\r\n" + UPLOAD + b"\r\n--boundary--\r\n")
    echo = side.request(200, "POST", "/upload", form,
                        Content_Type="multipart/form-data; boundary=boundary")
    expect(echo.data == UPLOAD, "the uploaded file has changed")
    side.request(302, "GET", "/redirect")
    side.request(404, "GET", "/missing")
    side.request(500, "GET", "/fail")
    side.wait_for_log("IllegalStateException: deliberate failure")


def query(sql: str) -> str:
    """The result is empty while PostgreSQL starts."""
    url = f"postgresql://shop:{PASSWORD}@127.0.0.1:5432/postgres"
    return subprocess.run(["psql", "-XAtc", sql, url], capture_output=True, text=True).stdout


def start_postgresql(side: Side) -> None:
    expect(shutil.which("pg_ctlcluster"), "postgresql is not installed")
    name = f"postgresql-for-{side.name}"
    server = side.run.spawn(name, [SOURCE / "tests/integration/outside/postgres.sh",
                                   side.run.directory / name, "5432", PASSWORD])
    side.callback(server.end, signal.SIGINT)
    wait_for("PostgreSQL", lambda: query("SELECT 1"), interval_s=0.5)


def sleep_without_connections(side: Hibernating) -> None:
    sessions = "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE '%JDBC%'"
    side.wait_for("a connection to PostgreSQL", lambda: int(query(sessions)))
    side.wait_until_asleep()
    wait_for("PostgreSQL to end the sessions", lambda: query(sessions) == "0\n")
    time.sleep(side.run.sleep_s or 0)


def spring_mvc(side: Side) -> None:
    csrf_token = r'name="_csrf"[^>]* value="([^"]+)"'

    def submit(status: int, page: str, action: str, **fields: str) -> None:
        fields["_csrf"] = re.findall(csrf_token, side.request(200, "GET", page).text)[0]
        side.request(status, "POST", action, urllib.parse.urlencode(fields),
                     Content_Type="application/x-www-form-urlencoded", Accept="text/html,*/*;q=0.8")

    side.varying.append(csrf_token)
    start_postgresql(side)
    side.start(SPRING_DATASOURCE_URL="jdbc:postgresql://localhost:5432/postgres",
               SPRING_DATASOURCE_USERNAME="shop", SPRING_DATASOURCE_PASSWORD=PASSWORD,
               SPRING_SECURITY_USER_PASSWORD=PASSWORD)
    side.request(302, "GET", "/", Accept="text/html")
    submit(302, "/login", "/login", username="user", password="wrong")
    submit(302, "/login", "/login", username="user", password=PASSWORD)
    if isinstance(side, Hibernating):
        sleep_without_connections(side)
    submit(302, "/", "/notes", text="<b>a note</b>")
    submit(400, "/", "/notes", text=" ")
    same("the table in PostgreSQL", "user|<b>a note</b>\n", query("SELECT author, text FROM note"))
    side.request(200, "GET", "/actuator/health")
    submit(302, "/", "/logout")
    side.request(401, "GET", "/actuator/metrics", Accept="application/json")


def spring_example(run: Run) -> None:
    """The first rounds of the quiet soak, with the example's database in memory."""
    run.shell(f"SPRING_SECURITY_USER_PASSWORD={PASSWORD} jsl-client deploy example target/notes.jar"
              " --server --env SPRING_SECURITY_USER_PASSWORD --env SPRING_PROFILES_ACTIVE=memory")
    notes = quiet.Site(run.api.address, "example")
    quiet.log_in(notes, PASSWORD)
    for number in 1, 2, 3:
        quiet.write_note(notes, number)
    quiet.Instances(quiet.Site(run.api.address), "example").check()


def spring_webflux(side: Side) -> None:
    side.varying += [r'"requestId":"[^"]*"', r"(?<=epoll-)\d+"]
    common_routes(side)
    default_streams(side)
    thread = side.request(200, "GET", "/thread").text
    expect("-epoll-" in thread, f"the thread {thread} does not use the native transport")
    same("a range", "static", side.request(206, "GET", "/static.txt", Range="bytes=2-7").text)


def quarkus(side: Side) -> None:
    common_routes(side)
    default_streams(side)
    same("the log manager", "org.jboss.logmanager.LogManager",
         side.request(200, "GET", "/log-manager").text)


def vertx(side: Side) -> None:
    common_routes(side)
    default_streams(side)


def tomcat(side: Side) -> None:
    side.run.shell("mkdir -p tomcat/webapps/news; echo today >tomcat/webapps/news/index.html")
    common_routes(side)
    # A browser must not keep the page of an earlier deployment.
    side.request(200, "GET", "/news/", If_Modified_Since="Wed, 01 Jan 2020 00:00:00 GMT")
    for number in 1, 2:
        same("the JSP", f"Visit {number}, WAR unpacked: true",
             side.request(200, "GET", "/visits.jsp").text.strip())
    head = side.request(200, "HEAD", "/static.txt").headers
    same("the length in a HEAD response", str(len(STATIC_TEXT)), head["Content-Length"])
    side.request(304, "GET", "/static.txt", If_None_Match=head["ETag"])


def wiremock(side: Side) -> None:
    side.start()
    same("the deployed stub", "Hello, Ann", side.request(200, "GET", "/hello?name=Ann").text)
    same("the static file", STATIC_TEXT, side.request(200, "GET", "/static.txt").text)
    side.request(404, "GET", "/missing")
    # WireMock saves a persistent stub beside the deployed one, and a reset reads both again.
    side.request(201, "POST", "/__admin/mappings", {
        "persistent": True, "request": {"url": "/tea"}, "response": {"status": 418}})
    side.request(200, "POST", "/__admin/reset")
    side.request(418, "PUT", "/tea")


ROWS = [
    Row("spring-example", SOURCE / "examples/spring-boot", spring_example, quick=True),
    compared("spring-mvc", SOURCE / "examples/spring-boot", spring_mvc, Commands(
        java="java -jar target/notes.jar",
        deploy="jsl-client deploy notes target/notes.jar --server --min-instances 1"
               " --max-instances 1 --network localhost:5432 --env-file notes.env"
               " --env SPRING_SECURITY_USER_PASSWORD")),
    compared("spring-webflux", APPS / "webflux", spring_webflux, Commands(
        java="java -jar target/app.jar",
        deploy="jsl-client deploy app target/app.jar --server --native"), quick=True),
    compared("quarkus", APPS / "quarkus", quarkus, Commands(
        java="java -jar target/quarkus-app/quarkus-run.jar",
        deploy="jsl-client deploy app target/quarkus-app --main-jar quarkus-run.jar --server")),
    compared("micronaut", APPS / "micronaut", common_routes, Commands(
        java="java -jar target/app.jar",
        deploy="jsl-client deploy app target/app.jar --server")),
    compared("ktor", APPS / "ktor", common_routes, Commands(
        java="java -cp 'build/install/app/lib/*' app.MainKt",
        deploy="jsl-client deploy app build/install/app --main app.MainKt --class-path 'lib/*'"
               " --server")),
    compared("vertx", APPS / "vertx", vertx, Commands(
        java="java -jar target/app.jar", port=9000,
        deploy="jsl-client deploy app target/app.jar --server --port 9000"), quick=True),
    compared("tomcat", APPS / "tomcat", tomcat, Commands(
        prepare="""mkdir tomcat
                   tar -xf tomcat.tar.gz -C tomcat --strip-components 1
                   rm -r tomcat/webapps/*
                   cp target/app.war tomcat/webapps/ROOT.war""",
        java="env -C tomcat java -cp bin/bootstrap.jar:bin/tomcat-juli.jar"
             " org.apache.catalina.startup.Bootstrap",
        deploy="jsl-client deploy app tomcat --main org.apache.catalina.startup.Bootstrap"
               " --class-path bin/bootstrap.jar:bin/tomcat-juli.jar"
               " --server --port 8080"), quick=True),
    compared("wiremock", APPS / "wiremock", wiremock, Commands(
        java="env -C mock java -jar wiremock-standalone.jar",
        deploy="jsl-client deploy mock mock --main-jar wiremock-standalone.jar --server"
               " --port 8080"), guide="doc/guides/products.md"),
]
