#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: maven
"""The Maven plugin as a program and in Maven, and the routes that serve it. Nothing is downloaded
from elsewhere; tests/apps/plugin_builds.py has real builds."""

import io
import json
import os
import shutil
import socket
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any

from fixture import BIN, SOURCE
from fixture.proxies import isolate_network
from guide import blocks
from plugin_setup import FOLDER, GUIDE, QUICK_JVM, TOKEN, Site, plan_for, run, scripted

SERVER = """public class App { public static void main(String[] args) throws Exception {
    System.out.println("starting \\u001b[2J" + args[0]);
    if (args[0].equals("badly")) throw new IllegalStateException("no database");
    var address = new java.net.InetSocketAddress(Integer.parseInt(System.getenv("PORT")));
    var server = com.sun.net.httpserver.HttpServer.create(address, 0);
    server.createContext("/", x -> {
        var file = new java.io.File(x.getRequestURI().getPath().substring(1));
        byte[] text = (file.length() + " " + file.lastModified()).getBytes();
        x.sendResponseHeaders(200, text.length);
        try (var out = x.getResponseBody()) { out.write(text); }
    });
    server.start(); } }"""

isolate_network()
site = Site().start()
api = site.api


def write(path: str | Path, data: str | bytes = b"") -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_bytes(data.encode() if isinstance(data, str) else data)


def jar(path: str | Path, class_path: str = "", note: str = "") -> None:
    write(path)
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("META-INF/MANIFEST.MF", f"Main-Class: App\nClass-Path: {class_path}\n")
        archive.write(site.dir / "App.class", "App.class")
        archive.writestr("note", note)


def project(name: str, artifact: str = "app.jar", folder: str = ".", **fields: Any) -> None:
    text = json.dumps({"name": name, "artifact": artifact, **fields}, indent=1)
    write(f"{folder}/jsl.json", text)


def plugin(*words: str, code: int = 0, cacert: bool = True, **variables: str) -> str:
    options = ["--cacert", site.authority] if cacert else []
    output = run(["java", *QUICK_JVM, "-jar", site.jar, *(words or ["deploy"]), *options], code,
                 **{"JSL_GATEWAY": site.url, "JSL_TOKEN": site.secret, **variables})
    assert site.secret not in output
    return output


def client(code: int = 0) -> str:
    return run([BIN / "jsl-client", "deploy", "--cacert", site.authority], code,
               JSL_GATEWAY=site.url, JSL_TOKEN=site.secret, XDG_CONFIG_HOME=str(site.dir))


def stored(name: str) -> Any:
    return api.expect(200, "GET", f"/functions/{name}")


def archive_of(name: str) -> bytes:
    return api.with_token(site.secret).ok("GET", f"/files/{stored(name)['archive']}").data


def setUpModule() -> None:
    write(site.dir / "App.java", SERVER)
    subprocess.run(["javac", "--release", "11", "App.java"], cwd=site.dir, check=True)


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=site.dir)) / "mein Büro"
        folder.mkdir()
        os.chdir(folder)


class Routes(unittest.TestCase):
    def test_the_repository_has_only_fixed_files(self) -> None:
        for path in "/maven", f"{FOLDER}/", f"{FOLDER}/1.0/x.pom", "/maven/../ui.js":
            self.assertEqual(api.with_token("").send("GET", path).status, 404, path)
        self.assertEqual(api.send("PUT", f"{FOLDER}/maven-metadata.xml", b"x").status, 405)

    def test_the_host_of_a_function_has_no_repository(self) -> None:
        plain, path = site.cluster.gateway.client, f"{FOLDER}/maven-metadata.xml"
        self.assertIn(site.version, plain.ok("GET", path).text)
        self.assertEqual(plain.retry("GET", path, Host="none.fn.localhost").status, 404)

    def test_the_console_has_the_lines_of_the_guide(self) -> None:
        script = (SOURCE / "lib/app/gateway/page/functions/plugin.js").read_text()
        script = script.replace("${url}", "https://jsl.example.org")
        script = script.replace("${version}", "VERSION")
        for lines in blocks(GUIDE, "xml") + blocks(GUIDE, "kotlin"):
            self.assertIn(lines.rstrip(), script)

    def test_only_deployers_may_have_a_small_project_read(self) -> None:
        file = {"name": "f", "artifact": "a.jar"}
        self.assertEqual(api.with_token("").send("POST", "/project", file).status, 401)
        student = api.with_new_key("student", submit_only=True)
        self.assertEqual(student.send("POST", "/project", file).status, 403)
        self.assertEqual(api.send("POST", "/project", file | {"main": "x" * 70000}).status, 413)

    def test_a_project_gets_the_warnings_of_the_client(self) -> None:
        api.with_token(site.secret).ok("PUT", "/functions/hers", {"source": SERVER})
        file = {"name": "hers", "artifact": "a.jar", "access": "public", "domains": ["a.test"]}
        owner, access = api.expect(200, "POST", "/project", file)["messages"]
        self.assertIn("belongs to the API key ann", owner)
        self.assertIn('from "keys" to "public"', access)
        copy = api.expect(200, "POST", "/project?name=copy", file)
        self.assertEqual((copy["name"], copy["request"]), ("copy", {"access": "owner"}))


class Program(InFolder):
    def test_it_stores_the_same_version_as_the_client(self) -> None:
        jar("target/shöp 1.jar")
        jar("target/shöp 1-plain.jar")
        jar("lib/a.jar", note="a")
        write("conf/a/b.bin", b"\xff\0")
        write("conf/a/.hidden")
        write("large.txt", bytes(3 << 20))
        fields = {"name": "same", "artifact": "target\\shöp *.jar", "jars": "lib",
                  "files": ["conf", "large.txt"], "args": ["ü", ""], "limits": {"memory_mb": 64},
                  "server": False, "schedule": None}
        Path("jsl.json").write_text(json.dumps(fields, indent=1, ensure_ascii=False), "utf-8-sig",
                                    newline="\r\n")
        self.assertIn("same is deployed as version 1", plugin())
        self.assertIn("same is unchanged", client())
        api.ok("PUT", "/functions/same", {"schedule": "@yearly"})
        output = plugin()
        self.assertIn("same stays at version 1", output)
        self.assertNotIn("uploading", output)
        self.assertIsNone(stored("same").get("schedule"))
        jar("target/shöp 1.jar", note="changed")
        os.utime("target/shöp 1.jar", (1, 1))
        write("src/main/java/A.java")
        output = plugin()
        self.assertEqual(output.count("uploading"), 1)
        self.assertIn("warning: target/shöp 1.jar is older than A.java", output)

    def test_a_directory_becomes_a_server_and_a_failed_release_fails(self) -> None:
        jar("out/run.jar")
        write("out/www/grüße.txt", "hello")
        os.utime("out/www/grüße.txt", ns=(0, 1714521601_234000000))
        for path in "out/.env", "out/._run.jar", "secret":
            write(path)
        os.symlink("../secret", "out/link")
        os.symlink("..", "out/www/loop")
        fields: Any = {"artifact": "out", "main_jar": ".\\run.jar", "server": True}
        project("site", **fields, args=["well"])
        self.assertIn(f"it answers at {site.url}/fn/site/", plugin())
        self.assertEqual(zipfile.ZipFile(io.BytesIO(archive_of("site"))).namelist(),
                         ["run.jar", "www/", "www/grüße.txt"])
        self.assertEqual(api.ok("GET", "/fn/site/www/gr%C3%BC%C3%9Fe.txt").text, "5 1714521601234")
        self.assertIn("stdout: starting ?[2Jwell", plugin("logs", "--no-follow"))
        self.assertEqual(api.expect(200, "GET", "/instances")["functions"]["site"]["instances"], 1)
        self.assertEqual(api.with_new_key("bob").expect(200, "GET", "/instances")["functions"], {})

        project("site", **fields, args=["badly"])
        output = plugin(code=1, TZ="JST-9")
        self.assertNotIn("uploading", output)
        self.assertRegex(output, r"(?s)site \| starting \?\[2Jbadly.*no database.*does_not_start")
        self.assertEqual(stored("site")["version"], 1)

    def test_a_thin_jar_takes_its_libraries(self) -> None:
        jar("t/app.jar", "lib/a%20b.jar ../outside.jar ./")
        jar("t/lib/a b.jar", note="a")
        jar("t/unused.jar")
        jar("outside.jar")
        project("thin", "t/app.jar")
        self.assertIn("../outside.jar of its Class-Path is left out", plugin())
        self.assertEqual(zipfile.ZipFile(io.BytesIO(archive_of("thin"))).namelist(),
                         ["app.jar", "lib/a b.jar"])
        self.assertEqual(stored("thin")["request"]["main_jar"], "app.jar")
        plain = api.with_new_key("plain").token
        plugin("deploy", "--name", "thin2", JSL_TOKEN=plain)
        self.assertEqual([j["name"] for j in stored("thin2")["request"]["jars"]], ["lib/a b.jar"])
        with zipfile.ZipFile("t/app.jar", "a") as archive:
            archive.write("t/lib/a b.jar", "lib/a b.jar")
        plugin("deploy", "--name", "thin2", JSL_TOKEN=plain)
        self.assertNotIn("jars", stored("thin2")["request"])

    def test_mistakes_get_the_advice_of_the_client(self) -> None:
        def advice(output: str) -> list[str]:
            return [line.partition(": ")[2] for line in output.splitlines() if "jsl.json:" in line]

        write("pom.xml")
        jar("f-1.jar")
        jar("f-2.jar")
        jar("../outside.jar")
        os.symlink("../outside.jar", "link.jar")
        fields: Any
        for fields, code in [({"acess": 1, "env": {}}, 2), ({"artifact": "missing.jar"}, 2),
                             ({"artifact": "f-*.jar"}, 2), ({"artifact": "link.jar"}, 2),
                             ({"artifact": "..\\outside.jar"}, 2),
                             ({"artifact": "f-1.jar", "jvm_options": ["-Da=1", "x"]}, 125)]:
            project("wrong", **fields)
            expected = advice(client(code))
            self.assertTrue(expected, fields)
            self.assertEqual(advice(plugin(code=1)), expected)
        project("wrong", "pom.xml")
        self.assertIn("pom.xml is not a jar", plugin(code=1))

    def test_a_wrong_url_certificate_or_key_gets_advice(self) -> None:
        project("f")
        self.assertIn("name its file in --cacert", plugin(code=1, cacert=False))
        self.assertIn("the token in JSL_TOKEN is not valid", plugin(code=1, JSL_TOKEN="jsl_wrong"))
        self.assertIn("must be one word", plugin(code=1, JSL_TOKEN=f"{site.secret}\nX: y"))
        self.assertIn("JSL_GATEWAY must be the URL", plugin(code=1, JSL_GATEWAY=site.secret))
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            url = f"http://127.0.0.1:{closed.getsockname()[1]}"
            self.assertIn("is the gateway running?", plugin(code=1, JSL_GATEWAY=url))

    def test_a_gateway_cannot_ask_for_files_outside_the_project(self) -> None:
        jar("../outside.jar")
        project("f")
        with scripted(plan_for("../outside.jar")) as (url, requests):
            self.assertIn("inside the project", plugin(code=1, JSL_GATEWAY=url))
        self.assertEqual(requests, ["POST /project"])

    def test_it_waits_for_a_leader_and_uploads_a_file_that_has_gone(self) -> None:
        jar("app.jar")
        project("f")
        with scripted(plan_for("app.jar"), (200, None), (503, {"code": "no_leader"}),
                      (404, {"code": "no_file"}), (201, {}),
                      (201, {"version": 7, "kind": "program"})) as (url, requests):
            self.assertRegex(plugin(JSL_GATEWAY=url), "(?s)trying again.*deployed as version 7")
        put = "PUT /functions/f"
        self.assertEqual(requests[2:], [put, put, "POST /files", put])


@unittest.skipUnless(shutil.which("mvn"), "maven is not installed")
class Maven(InFolder):
    options: str

    @classmethod
    def setUpClass(cls) -> None:
        cls.options = " ".join(QUICK_JVM + site.trusting_options())
        # Before 3.9, Maven adds this library to every plugin. Ours does not use it.
        jar(site.dir / "m2/org/codehaus/plexus/plexus-utils/1.1/plexus-utils-1.1.jar")
        write(site.dir / "m2/org/codehaus/plexus/plexus-utils/1.1/plexus-utils-1.1.pom",
              cls.pom("org.codehaus.plexus", "plexus-utils", "1.1"))
        mirror = f"<id>m</id><mirrorOf>central</mirrorOf><url>{site.dir.as_uri()}/none</url>"
        write(site.dir / "settings.xml",
              f"<settings><mirrors><mirror>{mirror}</mirror></mirrors>{site.lines('xml')[1]}"
              "</settings>")

    @staticmethod
    def pom(group: str, name: str, version: object, rest: str = "") -> str:
        return (f"<project><modelVersion>4.0.0</modelVersion><groupId>{group}</groupId><artifactId>"
                f"{name}</artifactId><version>{version}</version>{rest}</project>")

    def setUp(self) -> None:
        super().setUp()
        modules = "<packaging>pom</packaging><modules><module>core</module><module>web</module>"
        write("pom.xml", self.pom("t", "all", 1, f"{modules}</modules>{site.lines('xml')[0]}"))
        parent = ("<parent><groupId>t</groupId><artifactId>all</artifactId><version>1</version>"
                  "</parent><packaging>pom</packaging>")
        for module in "core", "web":
            write(f"{module}/pom.xml", self.pom("t", module, 1, parent))
        jar("web/app.jar")

    def mvn(self, *words: str, code: int = 0, **variables: str) -> str:
        output = run(["mvn", "-B", "-C", "-s", site.dir / "settings.xml",
                      f"-Dmaven.repo.local={site.dir}/m2", *words], code, None,
                     MAVEN_OPTS=self.options, **variables)
        self.assertNotIn(site.secret, output)
        self.assertNotIn(TOKEN, output)
        return output

    def test_it_deploys_the_module_with_the_credential_of_the_settings(self) -> None:
        project("web", folder="web")
        self.assertIn("[INFO] web is deployed as version 1", self.mvn("-X", "jsl:deploy"))
        self.assertEqual(stored("web")["key"], "ann")

    def test_the_variable_wins_and_is_hidden_from_other_plugins(self) -> None:
        # -X prints each parameter, which any plugin could fill from the environment like this.
        project("web2", folder="web")
        # Maven 3.10 would replace a plain ${env.JSL_TOKEN} before it loads any plugin.
        self.mvn("-X", "jsl:deploy", "-Djsl.name=${session.systemProperties(env.JSL_TOKEN)}",
                 JSL_TOKEN=TOKEN)
        self.assertIsNone(stored("web2")["key"])

    def test_the_saved_credential_stays_with_its_gateway(self) -> None:
        project("web3", folder="web")
        other = f"http://{site.cluster.gateway.http}"
        self.assertIn("needs an API key; set JSL_TOKEN",
                      self.mvn("jsl:deploy", code=1, JSL_GATEWAY=other))


with site.cluster:
    unittest.main()
