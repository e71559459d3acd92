#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: profiles.py [TEST...]

Who gets the application profile with its fields and limits (S39), and what each refusal says.
"""

import io
import subprocess
import unittest
import zipfile
from typing import Any

from fixture import BIN, SOURCE, Client, Cluster, DevCluster

cluster = DevCluster("--set", "runner.slots=1", "--set", "functions.max-heap-mb=8192",
                     "--set", "functions.memory-mb=4096").start()
admin = cluster.gateway.client
host, guest = admin.with_new_key("host", hosting=True), admin.with_new_key("guest")

PROBE = SOURCE / "tests/integration/api/Surroundings.java"
HANDLER = {"source": PROBE.read_text(), "handler": "Surroundings"}
PROGRAM = {"source": PROBE.read_text(), "main": "Surroundings"}
LARGE: dict[str, Any] = {"jvm_options": ["-Dstage=live"],
                         "limits": {"memory_mb": 2048, "disk_mb": 512}}
AS_PROGRAM = "heap=256 disk=16 stage=null"
AS_APPLICATION = "heap=256 disk=256 stage=null"
AS_LARGE = "heap=2048 disk=512 stage=live"


def build_jar() -> bytes:
    classes, jar = cluster.dir / "classes", cluster.dir / "probe.jar"
    subprocess.run(["javac", "-d", classes, PROBE], check=True)
    subprocess.run(["jar", "cfe", jar, "Surroundings", "-C", classes, "."], check=True)
    return jar.read_bytes()


def build_boot_jar() -> bytes:
    """It lacks the launcher, so it runs only in the extracted layout."""
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Start-Class: Surroundings\n"
                     "Main-Class: org.springframework.boot.loader.launch.JarLauncher\n")
        for path in (cluster.dir / "classes").iterdir():
            jar.write(path, f"BOOT-INF/classes/{path.name}")
    return data.getvalue()


JAR = build_jar()
BOOT_JAR = build_boot_jar()


def upload(client: Client, jar: bytes = JAR) -> str:
    return str(client.ok("POST", "/files", jar).json["sha256"])


def deploy(client: Client, name: str, **fields: Any) -> Any:
    return client.ok("PUT", f"/functions/{name}", fields).json


def call(client: Client, path: str) -> str:
    return client.ok("POST", f"/fn/{path}").text


def run_job(client: Client, **fields: Any) -> str:
    job = client.ok("POST", "/jobs", fields, Prefer="wait=100").json
    return str(job.get("result") or job["stdout"])


class Case(unittest.TestCase):
    def refused(self, client: Client, status: int, words: str, name: str = "refused",
                **fields: Any) -> None:
        self.assertIn(words, client.expect(status, "PUT", f"/functions/{name}", fields)["detail"])


class WithoutHosting(Case):
    def test_its_own_jar_is_a_program(self) -> None:
        self.assertNotIn("application", deploy(guest, "own", archive=upload(guest)))
        self.assertEqual(call(guest, "own/"), AS_PROGRAM)
        self.assertIsNone(guest.ok("GET", "/about").json["applications"])

    def test_it_gets_no_field_and_no_higher_limit(self) -> None:
        jar = upload(guest)
        upload(admin)
        fields = {"jvm_options": ["-Da=b"], "native": True, "port": 9000, "main_jar": "a.jar",
                  "class_path": ["."]}
        self.refused(guest, 403, "extract needs the field hosting", archive=jar, extract=True,
                     handler="Surroundings")
        for name, value in fields.items():
            body: dict[str, Any] = {"archive": jar, name: value}
            self.refused(guest, 403, f"{name} needs the field hosting", **body)
            guest.expect(400, "POST", "/jobs", body)
        for name, status in {"memory_mb": 400, "processes": 400, "disk_mb": 403,
                             "archive_mb": 403}.items():
            body = {"archive": jar, "limits": {name: 300}}
            self.refused(guest, status, "hosting", **body)
            self.refused(admin, 403, "hosting of the key guest", owner="guest", **body)
            guest.expect(400, "POST", "/jobs", body)

    def test_it_can_only_call_the_application_of_another_key(self) -> None:
        self.assertTrue(deploy(host, "large", **PROGRAM, **LARGE)["private"])
        self.assertEqual(run_job(guest, function="large"), AS_LARGE)
        additions: list[dict[str, Any]] = [PROGRAM, {"jars": [upload(guest)]}, {"args": ["x"]}]
        for addition in additions:
            guest.expect(403, "POST", "/jobs", {"function": "large", **addition})
            self.refused(guest, 403, "is private", function="large", **addition)
        self.refused(guest, 403, "only its owner may copy", function="large")
        self.refused(guest, 403, "another client", "large", **HANDLER, native=True)

    def test_a_jar_that_it_can_steer_is_a_program(self) -> None:
        self.assertFalse(deploy(host, "open", archive=upload(host))["private"])
        self.assertEqual(run_job(host, function="open"), AS_APPLICATION)
        self.assertEqual(run_job(guest, function="open", args=["x"]), AS_PROGRAM)
        self.assertEqual(run_job(guest, function="open", **PROGRAM), AS_PROGRAM)
        self.refused(guest, 403, "only its owner may copy", function="open")


class WithHosting(Case):
    def test_instances_follow_the_key(self) -> None:
        key = admin.with_new_key("changing", hosting=True)
        self.assertTrue(deploy(key, "jar", archive=upload(key), handler="Surroundings")
                        ["application"])
        deploy(key, "needy", **HANDLER, **LARGE)
        self.assertEqual((call(key, "jar/"), call(key, "needy/")), (AS_APPLICATION, AS_LARGE))

        admin.ok("PUT", "/keys/changing", {"limits": {"memory_mb": 1024, "disk_mb": 32}})
        self.assertEqual(call(key, "jar/"), "heap=256 disk=32 stage=null")
        self.assertEqual(call(key, "needy/"), "heap=1024 disk=32 stage=live")
        self.refused(key, 400, "the key allows 1024 at most; lower --memory-mb", **HANDLER, **LARGE)
        self.assertEqual(key.ok("GET", "/about").json["applications"], {
            "defaults": {"memory_mb": 256, "processes": 512, "disk_mb": 32, "archive_mb": 250},
            "limits": {"memory_mb": 1024, "processes": 2048, "disk_mb": 32, "archive_mb": 1024},
            "native": True})

        admin.ok("PUT", "/keys/changing", {"hosting": False})
        self.assertEqual(call(key, "jar/"), AS_PROGRAM)
        self.assertIn("jvm_options needs the field hosting",
                      key.expect(403, "POST", "/fn/needy/")["detail"])

    def test_a_spring_boot_jar_is_extracted_until_other_code_replaces_it(self) -> None:
        def stored(**fields: Any) -> tuple[Any, Any]:
            host.ok("PATCH", "/functions/boot", fields)
            request = host.ok("GET", "/functions/boot").json["request"]
            return request.get("extract"), request.get("class_archive")

        fields = {"archive": upload(host, BOOT_JAR), "handler": "Surroundings"}
        host.expect(422, "PUT", "/functions/boot", fields)
        deploy(host, "boot", **fields, extract=True)
        self.assertEqual(stored(class_archive=False), (True, False))
        self.assertEqual(call(host, "boot/"), AS_APPLICATION)
        host.expect(422, "PATCH", "/functions/boot", {"extract": False})
        self.assertEqual(stored(**HANDLER), (None, False))

    def test_a_refusal_has_a_remedy_and_keeps_the_old_version(self) -> None:
        deploy(host, "kept", **HANDLER)
        jar = {"source": None, "handler": None, "archive": upload(host)}
        refusals: dict[str, dict[str, Any]] = {
            "--memory-mb, or raise functions.max-heap-mb": {"limits": {"memory_mb": 9000}},
            "--processes, or raise functions.max-threads": {"limits": {"processes": 9000}},
            "--disk-mb, or raise functions.max-disk-mb": {"limits": {"disk_mb": 513}},
            "--archive-mb, or raise functions.max-archive-mb": {"limits": {"archive_mb": 9000}},
            "--stack-mb, or raise runner.stack-mb": {"limits": {"stack_mb": 2}},
            "raise runner.memory-mb": {"limits": {"memory_mb": 512}, "cases": [{}]},
            "no worker has 5120 MB": {"limits": {"memory_mb": 5000}},
            "cases run in the program profile": {"cases": [{"limits": {"disk_mb": 1}}]},
            "tasks run in the program profile": {"native": True, "cases": [{}]},
            "only a server has a port": {"port": 9000},
            "only a server has a health path": {"health_path": "/health"},
            "paths inside an archive": {"main_jar": "a.jar"},
            "together with class_path": {**jar, "main_jar": "a.jar", "class_path": ["."]},
            "add main (--main)": {**jar, "class_path": ["."], "server": True},
            "only a Spring Boot jar can be extracted": {"extract": True},
            "deploy the Spring Boot jar by itself": {
                **jar, "extract": True, "main_jar": "a.jar", "server": True},
            "add the agent to files": {"jvm_options": ["-javaagent:a.jar"]},
            "two garbage collectors": {"jvm_options": ["-XX:+UseG1GC", "-XX:+UseSerialGC"]},
            "jvm_options (--jvm-option)": {"env": {"JDK_JAVA_OPTIONS": "-Da=b"}},
        }
        for words, fields in refusals.items():
            with self.subTest(words):
                self.refused(host, 400, words, "kept", **{**HANDLER, **fields})
        self.assertEqual(host.ok("GET", "/functions/kept").json["version"], 1)
        self.assertEqual(call(host, "kept/"), AS_PROGRAM)


class Variables(Case):
    def test_every_function_can_have_a_time_zone(self) -> None:
        deploy(guest, "zoned", **HANDLER, env={"TZ": "Asia/Tokyo", "AWS_LAMBDA_LOG_LEVEL": "INFO"})
        self.assertEqual(call(guest, "zoned/zone"), "Asia/Tokyo")

    def test_java_opts_gets_a_warning(self) -> None:
        self.assertNotIn("warnings", deploy(admin, "scripted", **PROGRAM))
        run = subprocess.run([BIN / "jsl-client", "-g", admin.url(), "env", "scripted",
                              "JAVA_OPTS=-Da=b"], check=True, capture_output=True, text=True)
        self.assertRegex(run.stderr, "warning: .* JAVA_OPTS; .*--jvm-option")
        self.assertNotIn("warnings", guest.ok("GET", "/functions/scripted").json)


class Operator(Case):
    def test_the_configuration_decides(self) -> None:
        with Cluster().start() as other:
            api = other.gateway.client
            self.refused(api, 403, "allow-native = yes", **HANDLER, native=True)
            deploy(api, "jar", archive=upload(api), handler="Surroundings")
            deploy(api, "needy", **PROGRAM, jvm_options=["-Da=b"])
            other.stop()
            other.settings = "functions { applications = no }"
            other.start()
            self.assertEqual(api.retry("POST", "/fn/jar/").text, AS_PROGRAM)
            self.assertEqual(run_job(api, function="jar"), AS_PROGRAM)
            self.assertIn("turned off", api.expect(403, "POST", "/fn/needy/")["detail"])
            self.refused(api, 403, "functions.applications", **HANDLER, jvm_options=["-Da=b"])
            self.refused(api, 400, "runner.memory-mb", **HANDLER, limits={"memory_mb": 512})


with cluster:
    unittest.main()
