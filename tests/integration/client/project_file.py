#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""jsl.json: its fields and paths, its error messages, its schema, and the report of changes."""

import json
import os
import re
import tomllib
import unittest
import zipfile
from pathlib import Path
from typing import Any

from fixture import BUILD, SOURCE, Client, Cluster, restart_with_system_python

from commands import InFolder
from layouts import jar, write
from scripted import CLIENT, NO_FUNCTION, Request, answer, client, execute, problem
from uploads import DEPLOYED, HAS

# Only some machines have the types of jsonschema.
# mypy: no-warn-unused-ignores
try:
    from jsonschema import Draft7Validator  # type: ignore
except ImportError:
    restart_with_system_python("python3-jsonschema")

SCHEMA = json.loads((BUILD / "proto/jsl.schema.json").read_text())
VALIDATOR = Draft7Validator(SCHEMA)
FILE = Path("jsl.json")
TOKEN = "the-admin-token-of-this-test"
HANDLER = """import com.sun.net.httpserver.*;
public class A implements HttpHandler {
    public void handle(HttpExchange %s) {}
}"""

cluster = Cluster(token=TOKEN).start()


def project(**fields: Any) -> dict[str, Any]:
    """Writes the file, with the artifact in line 3 and further fields from line 4 on."""
    document = {"name": "f", "artifact": "A.java", **fields}
    FILE.write_text(json.dumps(document, indent=2))
    return document


def sent(words: str = "deploy", uploads: int = 0) -> Request:
    return client(words, *[HAS] * uploads, DEPLOYED).requests[-1]


def refusal(**fields: object) -> str:
    project(**fields)
    return client("deploy", code=2).err


class Fields(InFolder):
    def test_fields_reach_the_api_unchanged(self) -> None:
        fields = {"server": True, "stream": False, "limits": {"memory_mb": 64}, "args": ["-x", ""],
                  "jvm_options": ["-Da=$HOME"], "domains": [], "schedule": None}
        project(**fields, jdk="21", junit=False, class_path=[])
        request = sent()
        self.assertEqual((request.line, request.headers["JSL-JDK"]), ("PUT /functions/f", "21"))
        self.assertEqual(request.json(), fields | {"sources": request.json()["sources"]})

    def test_another_name_keeps_what_a_clone_does_not_get(self) -> None:
        def settings(options: str = "", **request: object) -> Any:
            stored = answer({"version": 1, "request": request}) if request else NO_FUNCTION
            put = client(f"deploy --name g{options}", DEPLOYED, stored=stored).requests[0]
            self.assertEqual(put.line, "PUT /functions/g")
            return {field: value for field, value in put.json().items() if field != "sources"}

        written = project(access="public", domains=["a.test"], schedule="@daily", services=["s"],
                          network=["db:1"], volume_disk="safe", background=True, min_instances=2)
        new = {"access": "owner", "background": True, "min_instances": 0}
        own = {"background": True, "network": ["test:1"], "min_instances": 1}
        self.assertEqual(settings(), new)
        self.assertEqual(settings(" --access keys --service t"),
                         new | {"access": "keys", "services": ["t"]})
        self.assertEqual(settings("", **own), own)
        self.assertEqual(settings(background=True), {"background": True})
        self.assertEqual(sent("deploy --name f").json()["domains"], written["domains"])
        client("deploy --name g", code=125, stored=problem(403, "forbidden", "no"))
        self.assertIn("--name is for a project", client("deploy --name g f A.java", code=2).err)

    def test_the_command_line_wins(self) -> None:
        project(limits={"memory_mb": 64, "cpu_ms": 5}, args=["a"], files="missing")
        body = sent("deploy --memory-mb 99 --file A.java -- b").json()
        self.assertEqual((body["limits"], body["args"]), ({"memory_mb": 99, "cpu_ms": 5}, ["b"]))
        self.assertEqual(list(sent("deploy f A.java").json()), ["sources"])

    def test_a_task_needs_no_artifact(self) -> None:
        write("t/1.in")
        FILE.write_text('{"name": "f", "cases": "t"}')
        self.assertEqual(list(sent().json()), ["cases"])

    def test_each_mistake_has_its_line_in_any_encoding(self) -> None:
        text = ('{"args": ["ä\\"}",\n"acess"], "acess": 1,\n"memory_mb": 1, "limits": {\n'
                '"cpu-ms": 1},\n"--jvm-option": [],\n"port":\n"80"}')
        for encoding, newline in ("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n"):
            FILE.write_text(text, encoding, newline=newline)
            self.assertEqual(re.findall("jsl.json:(.*)", client("deploy", code=2).err), [
                '2: unknown field "acess"; did you mean "access"?',
                '3: "memory_mb" belongs inside "limits"',
                '4: unknown field "cpu-ms"; did you mean "cpu_ms"?',
                '5: unknown field "--jvm-option"; did you mean "jvm_options"?',
                '6: "port" is "80", but must be a whole number from 1 to 65535'])

    def test_a_longer_name_suggests_its_field(self) -> None:
        self.assertIn('did you mean "main"?', refusal(mainClass="A"))

    def test_an_error_about_an_option_names_the_line_of_its_field(self) -> None:
        self.assertIn('jsl.json:5: "main_jar"', refusal(main="A", main_jar="../a.jar"))

    def test_a_syntax_error_has_its_line_and_a_remedy(self) -> None:
        for text, message in [('{"a": 1,\n}', "2: .*remove the comma"), ("[]", "1: .*one object"),
                              ('{"a": 1\n"b": 2}', "2: .*add a comma"), ("{}\0", "1: .*NUL"),
                              ('{"a": 1,\n"a": 2}', "2: duplicate"), ("{}", '1: "name" is missing'),
                              ("{\n// a\n}", "2: .*no comments"), ("", "1: .*end of file")]:
            FILE.write_text(text)
            self.assertRegex(client("deploy", code=2).err, "jsl.json:" + message)

    def test_the_file_has_no_say_about_secrets_or_credentials(self) -> None:
        for name in "env", "env_file", "gateway", "token-file", "cacert", "owner", "force":
            message = refusal(**{name: "s3cret"})
            self.assertIn(f'jsl.json:4: "{name}" is not allowed', message)
            self.assertNotIn("s3cret", message)
        self.assertIn("one line", refusal(jdk="21\r\nJSL-Force: true"))

    def test_commands_other_than_undeploy_take_the_name(self) -> None:
        self.assertIn("jsl-client init", client("deploy", code=2).err)
        project(artifact="unbuilt.jar")
        for words in "instances", "restart", "rollback", "update --cpu-ms 1", "env A=1":
            self.assertIn(" /functions/f", client(words, NO_FUNCTION, code=125).requests[0].line)
        self.assertIn(" /functions/f", client("call", answer(b"")).requests[0].line)
        client("undeploy", code=2)

    def test_a_version_without_a_name_gets_a_hint(self) -> None:
        project(artifact="unbuilt.jar")
        self.assertIn("rollback NAME 3", client("rollback 3", NO_FUNCTION, code=125).err)
        self.assertNotIn("NAME", client("rollback g", NO_FUNCTION, code=125).err)


class Paths(InFolder):
    def test_a_wildcard_selects_exactly_one_application(self) -> None:
        write("pom.xml")
        self.assertRegex(refusal(artifact="t/*.jar"), "jsl.json:3: .* run mvn package")
        for name in "f-1", "f-1-plain", "f-1-sources", "original-f-1":
            jar(f"t/{name}.jar")
        self.assertEqual(list(sent(uploads=1).json()), ["archive"])
        jar("t/f-2.jar")
        self.assertIn("t/f-1.jar and t/f-2.jar; run mvn clean", refusal(artifact="t/*.jar"))

    def test_a_wildcard_selects_many_sources_and_libraries(self) -> None:
        write("B.java")
        jar("[t]/a.jar")
        jar("[t]/b.jar")
        project(artifact="*.java", jars="[t]/*.jar")
        body = sent(uploads=2).json()
        self.assertEqual((len(body["sources"]), len(body["jars"])), (2, 2))

    def test_backslashes_separate_directories_too(self) -> None:
        jar("t/app/run.jar")
        project(artifact="t\\app", main_jar=".\\run.jar")
        self.assertEqual(sent(uploads=1).json()["main_jar"], "run.jar")
        for path in "t\\..\\..\\A.java", "C:\\A.java", "\\\\host\\A.java":
            self.assertIn("inside the project", refusal(artifact=path))

    def test_an_outdated_jar_gets_a_warning(self) -> None:
        write("src/main/java/A.java")
        jar("t/f.jar")
        project(artifact="t/f.jar")
        self.assertNotIn("warning", client("deploy", HAS, DEPLOYED).err)
        os.utime("t/f.jar", (1, 1))
        self.assertIn("older than src/main/java/A.java", client("deploy", HAS, DEPLOYED).err)

    def test_a_newer_build_file_or_version_gets_a_warning(self) -> None:
        jar("target/f-1.jar")
        os.utime("target/f-1.jar", (1, 1))
        write("pom.xml")
        command = "deploy f target/f-1.jar"
        self.assertIn("older than pom.xml; run mvn clean", client(command, HAS, DEPLOYED).err)
        write("target/f-1.jar.original")
        self.assertNotIn("warning", client(command, HAS, DEPLOYED).err)
        os.unlink("target/f-1.jar.original")
        jar("target/f-2.jar")
        self.assertIn("older than target/f-2.jar", client(command, HAS, DEPLOYED).err)

    def test_only_the_modules_in_the_jar_make_it_outdated(self) -> None:
        write("pom.xml", "<module>web</module>")
        write("web/pom.xml")
        for module in "admin", "core":
            write(f"{module}/src/main/A.java")
            jar(f"{module}/target/shop-{module}-1.jar")
        os.chdir("web")
        with zipfile.ZipFile("f.jar", "w") as archive:
            archive.writestr("BOOT-INF/lib/shop-core-1.jar", "")
        for path in "f.jar", "pom.xml", "../pom.xml":
            os.utime(path, (1, 1))
        project(artifact="f.jar")
        self.assertIn("older than ../core/src/main/A.java; run mvn -f .. -pl web -am package",
                      client("deploy", HAS, DEPLOYED).err)

    def test_the_poms_tell_which_modules_a_thin_jar_uses(self) -> None:
        def pom(folder: str, *modules: str, **scopes: str) -> None:
            listed = "".join(f"<module>{module}</module>" for module in modules)
            used = "".join(f"<dependency><artifactId>{name}</artifactId><scope>{scope}</scope>"
                           "</dependency>" for name, scope in scopes.items())
            write(f"{folder}/pom.xml",
                  f"<project><artifactId>{Path(folder).name}</artifactId><modules>{listed}"
                  f"</modules><dependencies>{used}</dependencies></project>")
            write(f"{folder}/src/main/resources/m.txt")

        pom(".", "./apps/", "libs/core/pom.xml", "libs/a/b/c/util", "libs/mocks", "libs/other")
        pom("apps", "web", "..")
        pom("apps/web", core="", mocks="test")
        pom("libs/core", util="runtime")
        for folder in "libs/a/b/c/util", "libs/mocks", "libs/other":
            pom(folder)
        jar("apps/web/target/web.jar")
        for path in Path().rglob("*"):
            os.utime(path, (1, 1))
        self.assertNotIn("warning", client("deploy f apps/web/target/web.jar", HAS, DEPLOYED).err)
        os.utime("apps/web/pom.xml")
        self.assertIn("warning", client("deploy f apps/web/target/web.jar", HAS, DEPLOYED).err)
        os.chdir("apps/web")
        os.utime("pom.xml", (1, 1))
        project(artifact="target/web.jar")
        for module, counts in [("libs/core", True), ("libs/a/b/c/util", True), ("apps", True),
                               ("libs/mocks", False), ("libs/other", False)]:
            changed = f"../../{module}/src/main/resources/m.txt"
            os.utime(changed)
            messages = client("deploy", HAS, DEPLOYED).err
            self.assertEqual(counts, f"older than {changed}; run mvn -f ../.." in messages, module)
            os.utime(changed, (1, 1))

    def test_no_path_or_link_leaves_the_project(self) -> None:
        outside = os.path.abspath("A.java")
        write("t/A.java")
        os.chdir("t")
        os.mkdir("links")
        os.mkfifo("pipe")
        for name in "links/a.jar", "links/1.in":
            os.symlink(outside, name)
        for path in outside, "../A.java", ".*/A.java", "links/a.jar", "pipe":
            self.assertRegex(refusal(files=["A.java", path]), "jsl.json:6: .*inside the project")
        for field in "jars", "cases":
            self.assertIn("inside the project", refusal(**{field: "links"}))
        project(files="links")
        self.assertNotIn("files", sent().json())
        FILE.rename("../jsl.json")
        FILE.symlink_to("../jsl.json")
        self.assertIn("inside the project", client("deploy", code=2).err)


class Schema(InFolder):
    def test_the_gateway_serves_it_to_anyone(self) -> None:
        Draft7Validator.check_schema(SCHEMA)
        stranger = Client(cluster.gateway.http)
        self.assertEqual(stranger.ok("GET", "/jsl.schema.json").json, SCHEMA)

    def test_the_schema_and_the_client_refuse_the_same_fields(self) -> None:
        api = tomllib.loads((SOURCE / "proto/fields.toml").read_text())
        names = {*api["request"], *api["limits"], *SCHEMA["properties"]} - {"limits"}
        value: Any
        document: Any
        for value in (None, True, -1, 0, 1, 257, 2**32, 0.5, "", "public", "a b", [], ["a"], [""],
                      ["a", "a"], [1], list("abcdefghijklmnopq"), {}):
            fields = dict.fromkeys(names, value)
            for table, document in ((SCHEMA, fields),
                                    (SCHEMA["properties"]["limits"], {"limits": fields})):
                valid = {name for name, schema in table["properties"].items()
                         if Draft7Validator(schema).is_valid(value)}
                refused = re.findall(r'jsl.json:\d+: [^"]*"(.*?)"', refusal(**document))
                self.assertEqual(set(refused), names - valid, value)

    def test_the_examples_of_the_manual_are_valid(self) -> None:
        for page in "reference/project-file.md", "guides/projects.md":
            for text in re.findall("(?s)```json\n(.*?)```", (SOURCE / "doc" / page).read_text()):
                VALIDATOR.validate(json.loads(text))


class RealCluster(InFolder):
    def deploy(self, code: int = 0, **fields: object) -> list[str]:
        VALIDATOR.validate(project(**fields))
        Path("token").write_text(TOKEN)
        done = execute([CLIENT, "-g", f"http://{cluster.gateway.http}", "--token-file", "token",
                        "deploy"], b"", False)
        self.assertEqual(done.returncode, code, done)
        return re.findall("jsl-client: (?!it answers)(.*)", done.stderr.decode())

    def test_deploy_prints_what_has_changed(self) -> None:
        Path("A.java").write_text(HANDLER % "one")
        self.assertEqual(self.deploy(limits={"memory_mb": 64}), [
            "limits.memory_mb: 64",
            "callers need an API key; to let anyone call it, use: "
            "jsl-client update f --access public"])
        Path("A.java").write_text(HANDLER % "two")
        self.assertEqual(self.deploy(access="public"), [
            'warning: jsl.json widens the access to all versions of f from "keys" to "public"; '
            "a rollback does not undo this",
            "code: changed", 'access: "keys" -> "public"', "limits.memory_mb: 64 -> not set"])
        self.assertEqual(self.deploy(access="public"), ["f is unchanged"])
        self.assertIn('access: stays "public"', self.deploy()[0])
        self.assertIn("class_archive: true -> false", self.deploy(class_archive=False))

    def test_a_field_that_the_cluster_refuses_has_its_line(self) -> None:
        fields: Any
        for line, fields in [(4, {"port": 80}), (4, {"health_path": "up"}), (4, {"schedule": "x"}),
                             (6, {"jvm_options": ["-Da=b", "-jar"]}), (4, {"min_instances": 9}),
                             (4, {"network": ["db.invalid:1"]}), (4, {"jdk": "0"}),
                             (5, {"limits": {"memory_mb": 10**9}}), (5, {"domains": ["a b"]})]:
            with self.subTest(fields):
                self.assertIn(f"jsl.json:{line}: ", str(self.deploy(125, name="g", **fields)))


with cluster:
    unittest.main()
