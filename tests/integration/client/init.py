#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""What jsl-client init writes for each kind of project. tests/apps deploys real projects."""

import json
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

from fixture import BIN

PROPERTIES = "src/main/resources/application.properties"
YAML = "src/main/resources/application.yml"
WEB, ACTUATOR = "spring-boot-starter-webmvc", "spring-boot-starter-actuator"
SERVER = {"server": True, "stream": True, "hibernate": True, "access": "public"}


def pom(*dependencies: str, more: str = "", name: str = "shop") -> str:
    items = "".join(f"<dependency><artifactId>{d}</artifactId></dependency>" for d in dependencies)
    return (f"<project>{more}<artifactId>\n {name} </artifactId>"
            f"<dependencies>{items}</dependencies></project>")


def plugin(name: str, configuration: str = "") -> str:
    return (f"<build><plugins><plugin><artifactId>{name}</artifactId>"
            f"<configuration>{configuration}</configuration></plugin></plugins></build>")


class Project(unittest.TestCase):
    def create(self, files: dict[str, str], name: str = "project") -> None:
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory())) / name
        self.dir.mkdir()
        for path, text in files.items():
            (self.dir / path).parent.mkdir(parents=True, exist_ok=True)
            (self.dir / path).write_text(text)

    def run_init(self, status: int, *arguments: str) -> None:
        result = subprocess.run([BIN / "jsl-client", "init", *arguments], cwd=self.dir,
                                capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stderr)
        self.messages = result.stderr

    def init(self, *arguments: str) -> dict[str, Any]:
        self.run_init(0, *arguments)
        return dict(json.loads((self.dir / "jsl.json").read_text()))

    def expect(self, files: dict[str, str], *arguments: str, **fields: Any) -> None:
        with self.subTest(files=files):
            self.create(files)
            written = self.init(*arguments)
            self.assertEqual({name: written.get(name) for name in fields}, fields)

    def refuses(self, files: dict[str, str], message: str, *arguments: str) -> None:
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
        ]:
            self.expect({"pom.xml": pom(WEB, more=more)}, artifact=f"target/{artifact}")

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

    def test_a_built_jar_shows_transitive_dependencies(self) -> None:
        self.create({"pom.xml": pom("spring-boot-starter"), "target/other": ""})
        with zipfile.ZipFile(self.dir / "target/shop-1.jar", "w") as jar:
            jar.writestr("BOOT-INF/lib/spring-webmvc-7.0.jar", "")
        self.assertTrue(self.init()["server"])
        self.assertNotIn("mvn package", self.messages)

    def test_only_the_used_entries_of_a_version_catalog_count(self) -> None:
        catalog = (f'[libraries]\nboot-web = {{ module = "a:{WEB}" }}\nops = "a:{ACTUATOR}:1"\n'
                   'unused = "a:quarkus-rest"\n[bundles]\nall = [\n  "boot-web",\n]')
        self.expect({"build.gradle.kts": "api(libs.bundles.all)\napi(libs.ops)",
                     "settings.gradle.kts": 'rootProject.name = "My_Shop"',
                     "gradle/libs.versions.toml": catalog},
                    name="my-shop", artifact="build/libs/*.jar", health_path="/actuator/health")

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
        profile = "---\nspring.config.activate.on-profile: dev\nmanagement.server.port: 1"
        for file, text, path in [
            (PROPERTIES, "server.servlet.contextPath = ${ROOT:/a/} \r\n", "/a/actuator/health"),
            (PROPERTIES, "server.servlet.context-path=${ROOT}", None),
            (PROPERTIES, "management.endpoint.health.access=none", None),
            (YAML, "a: @b@\nmanagement:\n  endpoints.web: {base-path: /}", "/health"),
            (YAML, "management.endpoints.web.exposure.include: [info, env]", None),
            (YAML, profile, "/actuator/health"),
            (YAML, f"spring.profiles.active: dev\n{profile}", None),
        ]:
            self.expect({"pom.xml": pom(WEB, ACTUATOR), file: text}, health_path=path)
        self.expect({"pom.xml": pom("spring-boot-starter-webflux", ACTUATOR),
                     PROPERTIES: "spring.webflux.base-path=/a"}, health_path="/a/actuator/health")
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
            ("quarkus.management.enabled=true", {"health_path": None}),
        ]:
            self.expect({"pom.xml": pom("quarkus-smallrye-health"), PROPERTIES: text}, **fields)

    def test_quarkus_without_a_start_page_gets_a_path_to_try(self) -> None:
        self.expect({"pom.xml": pom("quarkus-rest"), "src/main/java/A.java": '@Path("/hello")'})
        self.assertIn("such as /hello ", self.messages)

    def test_micronaut_uses_its_shaded_jar(self) -> None:
        script = ('id("io.micronaut.application")\nid("com.gradleup.shadow")\nruntime("netty")\n'
                  'implementation("io.micronaut:micronaut-management")')
        self.expect({"build.gradle.kts": script}, **SERVER, artifact="build/libs/*-all.jar",
                    health_path="/health")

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
                    jvm_options=["-Dserver.forward-headers-strategy=native", "-Da"])
        self.assertNotIn("public", self.messages)
        self.expect({"pom.xml": pom()}, "cart", "a-*.jar", artifact="a-*.jar")

    def test_wrong_arguments_write_nothing(self) -> None:
        self.refuses({}, "does not save --env", "--env", "A=secret")
        self.refuses({}, "not a function name", "../shop")
        self.refuses({}, "inside the project", "shop", "../shop.jar")
        self.refuses({}, "nothing was written", "--port", "70000")


unittest.main()
