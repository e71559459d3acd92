#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: maven
"""Maven builds and deploys real projects over HTTPS, with the lines of doc/guides/maven.md.

The local repository is empty at first. The directory in $JSL_MAVEN_REPOSITORY replaces it.
"""

import json
import os
import re
import sys
import unittest
from pathlib import Path

import maven
from fixture import BIN, SOURCE
from harness import APPS

sys.path.append(str(SOURCE / "tests/integration/client"))
from plugin_setup import QUICK_JVM, TOKEN, Site, plan_for, run, scripted  # noqa: E402

site = Site().start()
REPOSITORY = os.environ.get("JSL_MAVEN_REPOSITORY", site.dir / "m2")
OPTIONS = " ".join([*QUICK_JVM, *site.trusting_options(), os.environ.get("MAVEN_OPTS", "")])
POM_LINES, SERVER_LINES = site.lines("xml")
SETTINGS = site.dir / "settings.xml"
SETTINGS.write_text(f"<settings>{SERVER_LINES}</settings>")


def copy_with_plugin(project: Path, folder: Path) -> Path:
    """Merges the guide's lines into the POM, which already has plugins."""
    maven.write_sources(maven.read_sources(project), folder)
    repositories, plugin = re.findall(r"(?s)(.*)<build>\s*<plugins>(.*)</plugins>", POM_LINES)[0]
    pom = (folder / "pom.xml").read_text().replace("<build>", f"{repositories}<build>")
    (folder / "pom.xml").write_text(pom.replace("</plugins>", f"{plugin}</plugins>"))
    return folder


def mvn(folder: Path, *words: str, code: int = 0, **variables: str) -> str:
    """The user's settings stay in effect for mirrors and proxies."""
    own = Path.home() / ".m2/settings.xml"
    output = run(["mvn", "-B", "-ntp", "-s", SETTINGS, *(["-gs", own] if own.exists() else []),
                  f"-Dmaven.repo.local={REPOSITORY}", "-Dquarkus.analytics.disabled=true", *words],
                 code, folder, MAVEN_OPTS=OPTIONS, **variables)
    assert site.secret not in output and TOKEN not in output, "the log has a credential"
    return output


def size_of_archive(name: str) -> int:
    archive = site.api.expect(200, "GET", f"/functions/{name}")["archive"]
    head = site.api.with_token(site.secret).ok("HEAD", f"/files/{archive}")
    return int(head.headers["Content-Length"])


class Builds(unittest.TestCase):
    def test_spring_boot(self) -> None:
        folder = copy_with_plugin(SOURCE / "examples/spring-boot", site.dir / "notes")
        output = mvn(folder, "-X", "package", "jsl:deploy", JSL_GATEWAY=site.url, JSL_TOKEN=TOKEN)
        self.assertRegex(output, r"(?s)notes \| .*notes is deployed as version 1")
        self.assertIn('"UP"', site.api.ok("GET", "/fn/notes/actuator/health").text)
        self.assertIn("Started", mvn(folder, "jsl:logs", "-Djsl.follow=false", JSL_TOKEN=TOKEN))

    def test_quarkus_uploads_no_more_than_the_client(self) -> None:
        folder = copy_with_plugin(APPS / "quarkus", site.dir / "quarkus")
        (folder / "jsl.json").write_text(json.dumps({
            "name": "quarkus", "artifact": "target/quarkus-app", "main_jar": "quarkus-run.jar",
            "server": True}))
        self.assertIn("quarkus is deployed as version 1", mvn(folder, "package", "jsl:deploy"))
        self.assertNotIn("uploading", mvn(folder, "jsl:deploy"))
        (folder / "src/main/java/Added.java").write_text("class Added {}")
        self.assertEqual(mvn(folder, "package", "jsl:deploy").count("MiB"), 1)
        by_plugin = size_of_archive("quarkus")
        run([BIN / "jsl-client", "deploy", "--cacert", site.authority], 0, folder,
            JSL_GATEWAY=site.url, JSL_TOKEN=site.secret)
        print(f"the plugin uploads {by_plugin} bytes, and jsl-client {size_of_archive('quarkus')}")
        self.assertLessEqual(by_plugin, size_of_archive("quarkus"))

    def test_a_module_is_deployed_only_if_all_modules_are_built(self) -> None:
        def pom(name: str, rest: str) -> str:
            parent = "<groupId>t</groupId><artifactId>all</artifactId><version>1</version>"
            identity = f"<parent>{parent}</parent><artifactId>{name}</artifactId>"
            return (f"<project><modelVersion>4.0.0</modelVersion>{identity if name else parent}"
                    f"{rest}</project>")

        modules = "".join(f"<module>{name}</module>" for name in ("core", "app", "last"))
        files = {
            "pom.xml": pom("", f"<packaging>pom</packaging><modules>{modules}</modules><properties>"
                               "<maven.compiler.source>11</maven.compiler.source>"
                               "<maven.compiler.target>11</maven.compiler.target></properties>"
                               + POM_LINES),
            "core/pom.xml": pom("core", ""),
            "core/src/main/java/Word.java": 'public class Word { static String s = "hello"; }',
            "app/pom.xml": pom("app", (
                "<dependencies><dependency><groupId>t</groupId><artifactId>core</artifactId>"
                "<version>1</version></dependency></dependencies><build><plugins><plugin>"
                "<artifactId>maven-dependency-plugin</artifactId><executions><execution><goals>"
                "<goal>copy-dependencies</goal></goals><phase>package</phase></execution>"
                "</executions></plugin></plugins></build>")),
            "app/src/main/java/App.java":
                "public class App { public static void main(String[] a) { "
                "System.out.print(Word.s); } }",
            "app/jsl.json": json.dumps({"name": "app", "artifact": "target/app-*.jar",
                                        "jars": "target/dependency", "main": "App"}),
            "last/pom.xml": pom("last", ""),
            "last/src/main/java/Last.java": "not Java"}
        folder = site.dir / "größere Anwendung"
        maven.write_sources({Path(name): text.encode() for name, text in files.items()}, folder)
        mvn(folder, "package", "jsl:deploy", code=1)
        site.api.expect(404, "GET", "/functions/app")
        self.assertIn("app is deployed", mvn(folder, "-pl", "app", "-am", "package", "jsl:deploy"))
        self.assertEqual(site.api.ok("POST", "/functions/app").text, "hello")

    def test_an_upload_that_stalls_fails(self) -> None:
        maven.write_sources({Path("jsl.json"): b"{}", Path("a.zip"): b"PK"}, site.dir / "stall")
        with scripted(plan_for("a.zip"), (404, None), (0, None)) as (url, _):
            output = run(["java", "-jar", site.jar, "deploy"], 1, site.dir / "stall",
                         JSL_GATEWAY=url)
        self.assertRegex(output, "(?s)uploading a.zip: 100 %.*the gateway has gone silent")


with site.cluster:
    unittest.main()
