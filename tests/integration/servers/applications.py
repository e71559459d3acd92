#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The application profile, as the owner of a function sees it."""

import shutil
import subprocess
import unittest
import zipfile
from pathlib import Path

from fixture import BIN, DevCluster, wait_for

HERE = Path(__file__).parent
SERVER, HANDLER = "Probe.java --server", "Probe.java --handler Probe"
AGENT = "--jvm-option -javaagent:agent.jar=agent.conf"

cluster = DevCluster().start()
api = cluster.gateway.client


def write_jar(name: str, manifest: str, *files: str) -> None:
    with zipfile.ZipFile(cluster.dir / name, "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", f"Manifest-Version: 1.0\n{manifest}\n")
        for file in files:
            jar.write(cluster.dir / file, file)


def setUpModule() -> None:
    shutil.copy(HERE / "Probe.java", cluster.dir)
    subprocess.run(["javac", "-d", cluster.dir, HERE / "Probe.java", HERE / "ProbeAgent.java"],
                   check=True)
    write_jar("agent.jar", "Premain-Class: ProbeAgent\nCan-Retransform-Classes: true",
              "ProbeAgent.class")
    write_jar("probe.jar", "Main-Class: Probe", "Probe.class", "agent.jar")
    (cluster.dir / "agent.conf").write_text("configured")


class Applications(unittest.TestCase):
    name = "probe"

    def deploy(self, arguments: str, succeeds: bool = True) -> str:
        """Deploys a new function, and returns what jsl-client has printed."""
        api.send("DELETE", f"/functions/{self.name}")
        Applications.name += "x"
        result = subprocess.run(
            [BIN / "jsl-client", "-g", api.url(), "deploy", self.name, *arguments.split()],
            cwd=cluster.dir, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.assertEqual(succeeds, result.returncode == 0, result.stdout)
        return result.stdout

    def get(self, action: str) -> str:
        return api.send("GET", f"/fn/{self.name}/{action}").text

    def log_with(self, text: str) -> str:
        def read() -> str:
            log = api.expect(200, "GET", f"/functions/{self.name}/logs?limit=1000")
            return "\n".join(line["text"] for line in log["lines"])

        return wait_for(f"{text!r} in the log", read, lambda log: text in log)

    def test_the_defaults_suit_a_framework(self) -> None:
        self.deploy("probe.jar --handler Probe")
        for action, result in {"lock": "true", "watch": "created", "udp": "true",
                               "host": "jsl/127.0.0.1", "property?user.name": "jsl",
                               "threads?400": "400", "files?1000": "1000"}.items():
            self.assertEqual(result, self.get(action), action)

    def test_variables_are_in_the_environment_and_not_in_the_arguments(self) -> None:
        self.deploy(f"{SERVER} --env TZ=Asia/Tokyo --env PASSWORD=open-sesame")
        self.assertEqual("Asia/Tokyo", self.get("zone"))
        self.assertIn("PASSWORD=open-sesame", self.get("read?/proc/self/environ"))
        arguments = self.get("read?/proc/1/cmdline")
        self.assertIn("-Xmx", arguments)
        self.assertNotIn("open-sesame", arguments)

    def test_a_plain_handler_gets_its_time_zone_and_nothing_else(self) -> None:
        self.deploy(f"{HANDLER} --env TZ=Asia/Tokyo")
        self.assertEqual("Asia/Tokyo", self.get("zone"))
        self.assertIn("Operation not permitted", self.get("lock"))

    def test_options_override_the_tuning(self) -> None:
        self.deploy(f"{SERVER} --jvm-option -XX:+UseParallelGC --jvm-option -Duser.country=DE "
                    "--jvm-option -Xss8m --jvm-option --add-opens=java.base/absent=ALL-UNNAMED")
        self.assertEqual("PS MarkSweep", self.get("collector"))
        self.assertEqual("DE", self.get("property?user.country"))
        self.assertEqual("400", self.get("threads?400"))
        self.log_with("package absent not in java.base")

    def test_an_agent_has_files_and_variables_and_sees_the_main_class(self) -> None:
        for code in f"{SERVER} --file agent.jar", f"{SERVER} --jar agent.jar", "probe.jar --server":
            with self.subTest(code):
                self.deploy(f"{code} {AGENT} --file agent.conf --env STAGE=live")
                self.assertEqual("configured live false", self.get("property?premain"))
                self.assertEqual("Probe", self.get("property?transformed"))

    def test_a_failed_start_has_its_reason(self) -> None:
        for arguments, reason in {
                "--jvm-option --add-modules=absent": "Module absent not found",
                "--jvm-option -javaagent:absent.jar": "Add it with --file",
                "--file probe.jar --jvm-option -javaagent:probe.jar": "has no Premain-Class",
                AGENT: "NoSuchFileException: agent.conf",
                "--start-ms 1": "raise it with --start-ms"}.items():
            self.assertIn(reason, self.deploy(f"probe.jar --server {arguments}", succeeds=False))

    def test_a_server_with_a_fixed_port(self) -> None:
        self.assertIn("deploy with --port 9000",
                      self.deploy(f"{SERVER} --start-ms 10000 -- 9000", succeeds=False))
        self.deploy(f"{SERVER} --port 9000 -- 9001 9000")
        self.assertEqual("fine", self.get(""))

    def test_native_code_needs_its_option(self) -> None:
        self.deploy("probe.jar --handler Probe")
        self.assertIn("--native", self.get("native"))
        self.log_with("deploy with --native")
        self.deploy(f"{HANDLER} --native")
        self.assertEqual("true", self.get("native"))

    def test_the_log_names_each_caught_failure_once(self) -> None:
        """Once for each instance, because some of these failures replace the instance."""
        notes = {"urgent": "denied the system call sendto",
                 "fill": "2 MB of temporary disk; raise it with --disk-mb",
                 "heap": "64 MB of heap; raise it with --memory-mb",
                 "threads?1000": "20 threads; raise it with --processes",
                 "files?5000": "open files; it grows with --processes"}
        for action, note in notes.items():
            self.deploy("probe.jar --handler Probe --disk-mb 2 --processes 20 --memory-mb 64")
            self.get(action)
            self.get(action)
            self.log_with(note)
            lines = api.expect(200, "GET", f"/functions/{self.name}/logs?limit=1000")["lines"]
            instances = [line["instance"] for line in lines if note in line["text"]]
            self.assertCountEqual(instances, set(instances), lines)

    def test_a_crash_leaves_its_summary(self) -> None:
        self.deploy(SERVER)
        self.get("crash")
        self.log_with("Problematic frame")


with cluster:
    unittest.main()
