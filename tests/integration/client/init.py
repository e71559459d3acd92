#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""What jsl-client init writes for each kind of project. tests/apps deploys real projects."""

import io
import json
import os
import subprocess
import tempfile
import unittest
import zipfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from fixture import BIN

PROPERTIES = "src/main/resources/application.properties"
YAML = "src/main/resources/application.yml"
WEB, ACTUATOR = "spring-boot-starter-webmvc", "spring-boot-starter-actuator"
SERVER = {"server": True, "stream": True, "hibernate": True, "access": "public"}
READY = "/actuator/health/readiness"
FORWARD = "-Dserver.forward-headers-strategy=native"
MAIN = {"META-INF/MANIFEST.MF": "Main-Class: App\n"}
BOOT = {"META-INF/MANIFEST.MF": "Main-Class: org.springframework.boot.loader.launch.JarLauncher\n"}
Files = Mapping[str, str | bytes]


def pom(*dependencies: str, more: str = "", name: str = "shop") -> str:
    items = "".join(f"<dependency><artifactId>{d}</artifactId></dependency>" for d in dependencies)
    return (f"<project>{more}<artifactId>\n {name} </artifactId>"
            f"<dependencies>{items}</dependencies></project>")


def plugin(name: str, configuration: str = "") -> str:
    return (f"<build><plugins><plugin><artifactId>{name}</artifactId>"
            f"<configuration>{configuration}</configuration></plugin></plugins></build>")


def jar(*empty: str, texts: Files | None = None) -> bytes:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name in "App.class", *empty:
            archive.writestr(name, "")
        for name, text in (texts or {}).items():
            archive.writestr(name, text)
    return data.getvalue()


def boot_jar(properties: str = "", version: str = "4.0.0") -> bytes:
    names = "spring-boot", "spring-webmvc", "spring-boot-actuator-autoconfigure"
    return jar(*(f"BOOT-INF/lib/{name}-{version}.jar" for name in names),
               texts=BOOT | {"BOOT-INF/classes/application.properties": properties})


def built(properties: str = "", version: str = "4.0.0") -> dict[str, str | bytes]:
    return {"pom.xml": pom(), "target/shop-1.jar": boot_jar(properties, version)}


class Project(unittest.TestCase):
    def create(self, files: Files, name: str = "project") -> None:
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory())) / name
        self.dir.mkdir()
        for time, (path, text) in enumerate(files.items(), 1):
            (self.dir / path).parent.mkdir(parents=True, exist_ok=True)
            (self.dir / path).write_bytes(text.encode() if isinstance(text, str) else text)
            os.utime(self.dir / path, (time, time))  # later files are newer

    def run_init(self, status: int, *arguments: str) -> None:
        result = subprocess.run([BIN / "jsl-client", "init", *arguments], cwd=self.dir,
                                capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stderr)
        self.messages = result.stderr

    def init(self, *arguments: str) -> dict[str, Any]:
        self.run_init(0, *arguments)
        return dict(json.loads((self.dir / "jsl.json").read_text()))

    def expect(self, files: Files, *arguments: str, **fields: Any) -> None:
        with self.subTest(files={path: text[:500] for path, text in files.items()}):
            self.create(files)
            written = self.init(*arguments)
            self.assertEqual({name: written.get(name) for name in fields}, fields)

    def refuses(self, files: Files, message: str, *arguments: str) -> None:
        self.create(files)
        before = set(self.dir.iterdir())
        self.run_init(2, *arguments)
        self.assertIn(message, self.messages)
        self.assertEqual(set(self.dir.iterdir()), before)


class Builds(Project):
    def test_the_artifact_follows_the_pom(self) -> None:
        for more, artifact in [
            ("<packaging>war</packaging>", "shop-*.war"),
            ("<build><finalName>${project.artifactId}</finalName></build>", "shop.jar"),
            ("<properties><revision>1</revision></properties>"
             "<build><finalName>a_${revision}</finalName></build>", "a_*.jar"),
            (plugin("spring-boot-maven-plugin", "<classifier>x</classifier>"), "shop-*-x.jar"),
            ("<properties><v>1</v></properties>"
             "<build><finalName>a-${v}${w}</finalName></build>", "a-*.jar"),
        ]:
            self.expect({"pom.xml": pom(WEB, more=more)}, artifact=f"target/{artifact}")
            self.assertIn("a guess from pom.xml", self.messages)

    def test_only_the_jar_of_a_spring_boot_server_or_service_is_extracted(self) -> None:
        self.expect(built(), extract=True)
        self.expect({"pom.xml": pom(WEB)}, extract=True)
        self.expect({"pom.xml": pom(ACTUATOR)}, "--background", extract=True)
        self.expect(built(), "--extract=no", extract=False)
        self.expect(built(), "--main-jar=a.jar", extract=None)
        self.expect({"pom.xml": pom(ACTUATOR)}, extract=None)
        self.expect({"pom.xml": pom(WEB, more="<packaging>war</packaging>")}, extract=None)
        self.expect({"A.java": f"//DEPS a:{WEB}:4"}, extract=None)
        other_launcher = jar("BOOT-INF/lib/spring-boot-4.0.0.jar", texts=MAIN)
        self.expect({"pom.xml": pom(), "target/shop-1.jar": other_launcher}, "--server",
                    extract=None)

    def test_only_packaged_dependencies_count(self) -> None:
        for text in [
            pom(WEB, more=f"<!-- {pom(ACTUATOR)} -->"),
            pom(WEB, ACTUATOR).replace("r</artifactId>", "r</artifactId><scope>test</scope>"),
        ]:
            self.expect({"pom.xml": text}, health_path=None)
        script = f"api 'a:{WEB}' // {ACTUATOR}\n  testImplementation 'a:{ACTUATOR}'"
        self.expect({"build.gradle": script}, server=True, health_path=None)

    def test_a_module_inherits_from_its_parent(self) -> None:
        self.expect({"../pom.xml": pom(WEB, name="all"),
                     "pom.xml": pom(more="<parent><artifactId>all</artifactId></parent>")},
                    name="shop", server=True)

    def test_a_renamed_shaded_jar_is_guessed_before_the_build(self) -> None:
        shade = plugin("maven-shade-plugin", "<finalName>all</finalName>")
        for library in "micronaut-http-server-netty", "spring-cloud-function-adapter-aws":
            self.expect({"pom.xml": pom(library, more=shade)}, artifact="target/all.jar")

    def test_a_module_is_built_with_its_siblings(self) -> None:
        self.expect({"../pom.xml": "<module>project</module>", "pom.xml": pom(WEB)})
        self.assertIn("run: mvn -f .. -pl project -am package &&", self.messages)

    def test_only_the_used_entries_of_a_version_catalog_count(self) -> None:
        catalog = (f'[libraries]\nboot-web = {{ module = "a:{WEB}" }}\nops = "a:{ACTUATOR}:1"\n'
                   'unused = "a:quarkus-rest"\n[bundles]\nall = [\n  "boot-web",\n]')
        self.expect({"build.gradle.kts": "api(libs.bundles.all)\napi(libs.ops)",
                     "settings.gradle.kts": 'rootProject.name = "My_Shop"',
                     "gradle/libs.versions.toml": catalog},
                    name="my-shop", artifact="build/libs/*.jar", health_path=READY)

    def test_the_encoding_of_a_pom_does_not_matter(self) -> None:
        for encoding in "utf-8-sig", "utf-16", "cp1252":
            self.create({})
            (self.dir / "pom.xml").write_text(pom(WEB, more="<name>é&nbsp;</name>\r\n"), encoding)
            self.assertEqual(self.init()["name"], "shop")

    def test_other_projects_get_advice(self) -> None:
        self.refuses({"pom.xml": "<project>\n</a>"}, "pom.xml:2: invalid XML")
        self.refuses({"pom.xml": pom("vertx-web")}, "init shop 'target/shop-*.jar' --server")
        self.refuses({"build.gradle": "plugins { id 'war' }"}, "servlet container")
        self.refuses({"pom.xml": pom(WEB, more="<packaging>pom</packaging>"), "web/pom.xml": ""},
                     "  web\n")
        self.refuses({"settings.gradle": "include 'app'", "app/build.gradle": ""}, "  app\n")
        self.refuses({"build.gradle": "id 'io.micronaut.application'"}, "Shadow plugin")
        self.refuses({"index.js": ""}, "no pom.xml")


class Artifacts(Project):
    def test_the_executable_jar_is_found_and_its_version_is_not_pinned(self) -> None:
        for path, pattern in [
            ("target/shop-1.0.jar", "target/shop-*.jar"),
            ("target/shop-1.0-exec.jar", "target/shop-*-exec.jar"),
            ("dist/shop-1.0.jar", "dist/shop-*.jar"),
            ("target/s3_v1.0-beta.war", "target/s3_*.war"),
            ("target/app.jar", "target/app.jar"),
        ]:
            others = {"tools/other-2.jar": boot_jar(), "target/agent.jar": jar(texts=MAIN),
                      "target/shop-broken.jar": b"PK"}
            self.expect({"pom.xml": pom(), "target/shop-1.0.jar": jar(), path: boot_jar(),
                         **others}, **SERVER, artifact=pattern)
            self.assertNotRegex(self.messages, "mvn|guess|warning")

    def test_a_version_that_must_be_pinned_gets_a_note(self) -> None:
        self.expect(built() | {"target/shop-1-stubs.jar": jar()}, artifact="target/shop-1.jar")
        self.assertIn("whenever the version changes", self.messages)

    def test_a_jar_that_is_not_executable_is_explained(self) -> None:
        for dependency, remedy in (WEB, "goal repackage"), ("quarkus-rest", "goal build"):
            self.refuses({"pom.xml": pom(dependency), "target/shop-1.jar": jar()}, remedy)

    def test_the_jar_takes_precedence_over_the_sources(self) -> None:
        self.expect({"pom.xml": pom("spring-boot-starter-security"),
                     "target/shop-1.jar": b"#!/bin/sh\n" + boot_jar("spring.mvc.servlet.path=/a"),
                     PROPERTIES: "spring.mvc.servlet.path=@root@"}, health_path=f"/a{READY}")
        self.assertIn(f"is older than {PROPERTIES}", self.messages)

    def test_of_two_build_tools_the_last_used_counts(self) -> None:
        self.expect(built() | {"build.gradle": "", "build/libs/a.jar": boot_jar()},
                    **SERVER, artifact="build/libs/*.jar")
        self.assertIn("both pom.xml and build.gradle", self.messages)

    def test_quarkus_is_read_from_its_newest_layout(self) -> None:
        configuration = {"application.properties": "quarkus.http.root-path=/a"}
        libraries = {f"target/q/lib/main/io.quarkus.quarkus-{name}-3.0.jar": b""
                     for name in ("core", "vertx-http", "smallrye-health")}
        self.expect({"pom.xml": pom(), **libraries,
                     "target/shop-1.jar": jar("io/quarkus/runtime/Quarkus.class", texts=MAIN),
                     "target/q/app/shop-1.jar": jar(texts=configuration),
                     "target/q/quarkus-run.jar": jar(texts=MAIN)},
                    artifact="target/q", main_jar="quarkus-run.jar",
                    health_path="/a/q/health/ready")

    def test_a_shaded_jar_is_recognised_by_its_packages(self) -> None:
        shaded = jar("io/micronaut/runtime/Micronaut.class", "io/micronaut/http/server/A.class",
                     texts=MAIN)
        self.expect({"build.gradle": "", "build/libs/a-1-all.jar": shaded,
                     "build/libs/a-1.jar": jar()}, **SERVER, artifact="build/libs/a-*-all.jar")

    def test_a_lambda_package_takes_precedence_over_the_executable_jar(self) -> None:
        package = jar("lib/spring-cloud-function-adapter-aws-4.0.jar")
        self.expect({"target/shop-1-aws.zip": package, **built()},
                    artifact="target/shop-*.zip", server=None)

    def test_a_transitive_lambda_library_does_not_make_a_handler(self) -> None:
        names = "spring-boot", "spring-webmvc", "aws-lambda-java-events"
        archive = jar(*(f"BOOT-INF/lib/{name}-4.jar" for name in names), texts=MAIN)
        self.expect({"src/main/A.java": "class A implements HttpRequestHandler {}",
                     "pom.xml": pom(), "target/shop-1.jar": archive}, **SERVER, handler=None)

    def test_a_script_with_spring_boot_is_a_server(self) -> None:
        self.expect({"A.java": f"//DEPS a:{WEB}:4"}, **SERVER, artifact=".")
        self.expect({"A.java": "//DEPS io.javalin:javalin:6"}, server=None)
        self.assertIn("--server", self.messages)


class Configuration(Project):
    def test_the_readiness_probe_is_enabled_where_it_exists(self) -> None:
        probes = "management.endpoint.health.probes.enabled"
        self.expect(built(), health_path=READY, jvm_options=[FORWARD])
        self.expect(built(version="3.5.1"), jvm_options=[f"-D{probes}=true", FORWARD])
        self.expect(built(version="2.2.1.RELEASE"), health_path=None)
        self.expect(built(f"{probes}=false"), health_path=None)

    def test_profile_expressions_compare_whole_names(self) -> None:
        for expression, root in [("prod", ""), ("!prod", "/a"), ("dev | eu", "/a"),
                                 ("dev, eu", "/a"), ("dev & eu", ""), ("eu & !(a | b)", "/a")]:
            self.expect(built("spring.profiles.active=preprod,eu\n#---\n"
                              f"spring.config.activate.on-profile={expression}\n"
                              "server.servlet.context-path=/a"), health_path=root + READY)

    def test_each_way_to_choose_a_profile_counts(self) -> None:
        files = {"pom.xml": pom(WEB, ACTUATOR), PROPERTIES: "spring.profiles.active=dev",
                 "src/main/resources/application-prod.yml": "server.servlet.context-path: /a"}
        self.expect(files, health_path=READY)
        self.expect(files, "--jvm-option=-Dspring.profiles.active=prod", health_path=f"/a{READY}")
        self.expect(files, "--", "--spring.profiles.active=prod", health_path=f"/a{READY}")
        self.expect(files | {PROPERTIES: "spring.profiles.default=prod"}, health_path=f"/a{READY}")

    def test_a_management_port_becomes_the_health_port(self) -> None:
        text = "server.servlet.context-path=/a\nmanagement.server.port="
        self.expect(built(text + "9001"), health_port=9001, health_path=READY)
        self.expect(built(text + "9001"), "--health-path=/a/", health_port=None)
        self.expect(built(text + "8080"), health_port=None, health_path=f"/a{READY}")
        for port in "0", "${PORT}", "70000":
            self.expect(built(text + port), health_port=None, health_path=None)
        self.expect({"pom.xml": pom("quarkus-smallrye-health"),
                     PROPERTIES: "quarkus.management.enabled=true\nquarkus.http.root-path=/a"},
                    health_port=9000, health_path="/q/health/ready")

    def test_public_actuator_endpoints_are_named(self) -> None:
        key = "management.endpoints.web.exposure"
        for files, names in [
            (built(f"{key}.include=*", "3.4.0"), "env, configprops, heapdump,"),
            (built(f"{key}.include=*\n{key}.exclude=env"), "configprops, threaddump,"),
            (built(f"{key}.include=health,\\\n  loggers"), "loggers;"),
            (built(f"{key}.include[0]=env\n{key}.include[1]=info"), "env;"),
        ]:
            self.expect(files)
            self.assertIn(f"Actuator endpoints such as {names}", self.messages)
        for value, access in [("health,info", "public"), ("*", "keys"),
                              ("*\nmanagement.server.port=-1", "public")]:
            self.expect(built(f"{key}.include={value}"), "--access", access)
            self.assertNotIn("warning", self.messages)

    def test_tls_is_turned_off_unless_it_authenticates_clients(self) -> None:
        tls = "server.ssl.key-store=a.p12\n"
        self.expect(built(tls), jvm_options=[FORWARD, "-Dserver.ssl.enabled=false"])
        self.expect(built(tls + "server.ssl.enabled=false"), jvm_options=[FORWARD])
        self.expect(built(tls + "server.ssl.client-auth=need"), jvm_options=[FORWARD])
        self.assertIn("client certificates", self.messages)

    def test_quarkus_validates_the_connections_of_each_datasource(self) -> None:
        text = ("quarkus.datasource:\n  my-DB.db-kind: h2\n"
                "  own: {db-kind: h2, jdbc.validate-on-borrow: false}")
        self.expect({"pom.xml": pom("quarkus-rest", "quarkus-jdbc-h2"), YAML: text},
                    jvm_options=["-Dquarkus.http.proxy.proxy-address-forwarding=true",
                                 "-Dquarkus.datasource.jdbc.validate-on-borrow=true",
                                 "-Dquarkus.datasource.my-DB.jdbc.validate-on-borrow=true"])


class Databases(Project):
    def advice(self, url: str, *arguments: str) -> str:
        self.create(built(f"spring.datasource.url={url}\nspring.flyway.url={url}"))
        self.assertEqual("volume" in self.init(*arguments), "--volume" in arguments)
        notes = [line for line in self.messages.splitlines() if "volume" in line]
        self.assertLessEqual(len(notes), 1, notes)
        self.assertNotIn("secret", self.messages)
        return "".join(notes)

    def test_a_database_file_gets_its_directory_suggested(self) -> None:
        for url, directory in [
            ("jdbc:h2:file:./data/shop;PASSWORD=se/secret", "data"), ("jdbc:h2:./a/b/shop", "a/b"),
            ("jdbc:h2:split:nio:/var/db/shop", "/var/db"), ("r2dbc:h2:file:///./db/shop", "db"),
            ("jdbc:sqlite:db/shop.db?password=secret", "db"), ("jdbc:sqlite:file:///db/a", "/db"),
            ("jdbc:derby:db/shop;create=true", "db"), ("jdbc:hsqldb:file:db/shop", "db"),
            ("jdbc:duckdb:/db/a", "/db"), ("${DB:jdbc:h2:file:./db/shop}", "db"),
        ]:
            self.assertIn(f'it, add "volume": "{directory}"', self.advice(url), url)
        self.assertIn("to its directory", self.advice("jdbc:h2:file:${DIR:.}/shop"))

    def test_a_file_without_a_suitable_directory_has_to_move(self) -> None:
        for url in ["jdbc:h2:./shop", "jdbc:sqlite:shop", "jdbc:h2:~/shop", "jdbc:derby:shop",
                    "jdbc:h2:/tmp/shop", "jdbc:sqlite:../shop", "jdbc:sqlite:/shop"]:
            self.assertIn('to ./data/shop, and add "volume": "data"', self.advice(url), url)

    def test_memory_and_servers_need_no_volume(self) -> None:
        for url in ["h2:mem:shop", "h2:mem:${NAME}", "h2:tcp://db/./data/shop", "sqlite:",
                    "sqlite::memory:", "sqlite:file:a?mode=memory", "sqlite::resource:db/a",
                    "derby:memory:a", "derby://db/shop", "hsqldb:mem:a", "hsqldb:hsql://db/a",
                    "duckdb:", "postgresql://db/shop"]:
            self.assertEqual(self.advice(f"jdbc:{url}"), "", url)

    def test_a_chosen_volume_must_contain_the_file(self) -> None:
        self.assertEqual(self.advice("jdbc:h2:./data/h2/shop", "--volume", "./data/"), "")
        for url in "jdbc:h2:./database/shop", "jdbc:h2:./shop":
            self.assertIn("outside the volume", self.advice(url, "--volume", "data"))

    def test_only_the_production_database_of_quarkus_counts(self) -> None:
        key, file = "quarkus.datasource.jdbc.url", "jdbc:h2:./db/shop"
        for text, is_file in [(f"%prod.{key}={file}", True), (f"%dev.{key}={file}", False),
                              (f"{key}={file}\n%prod.{key}=jdbc:postgresql://db/a", False)]:
            self.expect({"pom.xml": pom("quarkus-rest"), PROPERTIES: text})
            self.assertEqual('"volume": "db"' in self.messages, is_file, text)

    def test_a_script_names_its_database_in_the_code(self) -> None:
        self.expect({"A.java": 'class A { String url = "jdbc:sqlite:db/a.db"; }'})
        self.assertIn('"volume": "db"', self.messages)


class Frameworks(Project):
    def test_a_web_application_is_public_and_init_says_so(self) -> None:
        self.expect({"pom.xml": pom(WEB), PROPERTIES: "server.port=9000"}, **SERVER, port=None)
        self.assertIn("anyone can call it", self.messages)
        self.assertIn("mvn package && jsl-client deploy", self.messages)

    def test_an_application_without_a_web_server_is_a_program(self) -> None:
        for dependency in ACTUATOR, "quarkus-rest-client":
            self.expect({"pom.xml": pom(dependency)}, server=None, access=None, health_path=None)
        self.expect({"pom.xml": pom(ACTUATOR)}, "--server", **SERVER)

    def test_the_health_path_of_spring_follows_its_configuration(self) -> None:
        profile = "---\nspring.config.activate.on-profile: dev\nmanagement.server.port: -1"
        for file, text, path in [
            (PROPERTIES, "server.servlet.contextPath = ${ROOT:/a/} \r\n", f"/a{READY}"),
            (PROPERTIES, "server.servlet.context-path=${ROOT}", None),
            (PROPERTIES, "management.endpoint.health.access=none", None),
            (YAML, "a: @b@\nmanagement:\n  endpoints.web: {base-path: /}", "/health/readiness"),
            (YAML, "management.endpoints.web.exposure.include: [info, env]", None),
            (YAML, profile, READY),
            (YAML, f"spring.profiles.active: dev\n{profile}", None),
        ]:
            self.expect({"pom.xml": pom(WEB, ACTUATOR), file: text}, health_path=path)
        self.expect({"pom.xml": pom("spring-boot-starter-webflux", ACTUATOR),
                     PROPERTIES: "spring.webflux.base-path=/a"}, health_path=f"/a{READY}")
        self.expect({"pom.xml": pom(WEB, ACTUATOR, "spring-boot-starter-security")},
                    health_path=None)
        self.assertIn("may require a login", self.messages)

    def test_quarkus_follows_its_production_profile(self) -> None:
        fields: Any
        for text, fields in [
            ("", {"artifact": "target/quarkus-app", "main_jar": "quarkus-run.jar"}),
            ("quarkus.package.jar.type=uber-jar", {"artifact": "target/*-runner.jar"}),
            ("%prod.quarkus.http.root-path=/a", {"health_path": "/a/q/health/ready"}),
            ("%dev.quarkus.http.root-path=/a", {"health_path": "/q/health/ready"}),
        ]:
            self.expect({"pom.xml": pom("quarkus-smallrye-health"), PROPERTIES: text}, **fields)

    def test_quarkus_without_a_start_page_gets_a_path_to_try(self) -> None:
        self.expect({"pom.xml": pom("quarkus-rest"), "src/main/java/A.java": '@Path("/hello")'})
        self.assertIn("such as /hello ", self.messages)

    def test_micronaut_uses_its_shaded_jar(self) -> None:
        script = ('id("io.micronaut.application")\nid("com.gradleup.shadow")\nruntime("netty")\n'
                  'implementation("io.micronaut:micronaut-management")')
        self.expect({"build.gradle.kts": script}, **SERVER, artifact="build/libs/*-all.jar",
                    health_path="/health/readiness")

    def test_a_lambda_project_needs_exactly_one_handler(self) -> None:
        files = {"pom.xml": pom("aws-lambda-java-core", more=plugin("maven-assembly-plugin")),
                 "src/main/java/A.java": "package p; class A\nimplements RequestHandler<X, Y> {}",
                 "src/main/java/B.java": "abstract class B implements RequestStreamHandler {}"}
        self.expect(files, handler="p.A", artifact="target/*.zip", access=None)
        files["src/main/kotlin/C.kt"] = "package q\nclass C : RequestStreamHandler {}"
        self.refuses(files, "init --handler q.C")
        self.expect(files, "--handler", "q.C", handler="q.C")

    def test_a_lambda_adapter_takes_precedence_over_the_server(self) -> None:
        self.expect({"pom.xml": pom("quarkus-rest", "quarkus-amazon-lambda-http")},
                    artifact="target/function.zip", event="http-2.0", server=None)


class Command(Project):
    def test_the_handler_compiles_whatever_the_directory_is_called(self) -> None:
        sources = []
        for directory, name in [('My "Shop"', "my-shop"), ("2048", "2048"), ("日本", "app"),
                                ("http_handler", "http-handler"), ("a" * 62 + " b", "a" * 62)]:
            self.create({".git/HEAD": "", "README.md": ""}, directory)
            self.assertEqual(self.init(), {"name": name, "artifact": "."})
            sources.append(next(self.dir.glob("*.java")))
        subprocess.run(["javac", *sources], check=True)

    def test_force_replaces_only_the_project_file(self) -> None:
        self.refuses({"jsl.json": "mine", "Project.java": "mine"}, "--force")
        (self.dir / "jsl.json").unlink()
        (self.dir / "jsl.json").symlink_to("Project.java")
        self.assertEqual(self.init("--force"), {"name": "project", "artifact": "."})
        self.assertEqual((self.dir / "Project.java").read_text(), "mine")

    def test_the_command_line_takes_precedence(self) -> None:
        self.expect({"pom.xml": pom(WEB)}, "cart", "--access", "keys", "--memory-mb", "512",
                    "--jvm-option=-Da", "--", "x", name="cart", access="keys", args=["x"],
                    limits={"memory_mb": 512},
                    jvm_options=[FORWARD, "-Da"])
        self.assertNotIn("public", self.messages)
        self.expect({"pom.xml": pom()}, "cart", "a-*.jar", artifact="a-*.jar")

    def test_wrong_arguments_write_nothing(self) -> None:
        self.refuses({}, "does not save --env", "--env", "A=secret")
        self.refuses({}, "not a function name", "../shop")
        self.refuses({}, "inside the project", "shop", "../shop.jar")
        self.refuses({}, "nothing was written", "--port", "70000")


unittest.main()
