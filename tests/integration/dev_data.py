#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
"""jsl-gateway --dev --data-dir keeps its data, and touches no directory of others."""

import subprocess
import unittest
from pathlib import Path

from fixture import BIN, WAIT_S, DevCluster

SOURCE = """public class Main { public static void main(String[] a) throws Exception {
    var note = java.nio.file.Files.readString(java.nio.file.Path.of("note"));
    System.out.print(note + System.getenv("CITY")); } }"""

cluster = DevCluster()
gateway = cluster.gateway
project = cluster.dir / "my project"
data = project / "state"
cluster.options = ("--data-dir", str(data), "--set", "runner.slots=1")


def run(program: str, *args: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BIN / program, *args], capture_output=True, text=True, timeout=WAIT_S)


class DataDirectory(unittest.TestCase):
    def assert_refused(self, directory: Path, reason: str) -> None:
        result = run("jsl-gateway", "--dev", "--http", gateway.http, "--data-dir", directory)
        self.assertEqual(result.returncode, 1)
        self.assertIn(reason, result.stderr)

    def test_data_survives_a_kill_a_stop_and_another_port(self) -> None:
        ann = gateway.client.with_new_key("ann", hosting=True)
        note = ann.ok("POST", "/files", b"Hello, ").json["sha256"]
        ann.ok("PUT", "/functions/kept", {
            "source": SOURCE, "env": {"CITY": "Rome"}, "files": [{"name": "note", "file": note}]})
        for end in gateway.kill, gateway.stop:
            end()
            gateway.http_port += 1
            cluster.start()
        ann = gateway.client.with_token(ann.token)
        self.assertEqual(ann.retry("GET", "/about").json["key"]["name"], "ann")
        self.assertEqual(ann.retry("POST", "/fn/kept/", b"").text, "Hello, Rome")

    def test_a_second_process_is_refused(self) -> None:
        self.assert_refused(data, "another jsl-gateway --dev is using")

    def test_other_directories_stay_untouched(self) -> None:
        for name in "peer-1", ".git":
            entry = cluster.dir / f"with-{name}" / name
            entry.mkdir(parents=True)
            self.assert_refused(entry.parent, "files that --dev did not create")
            self.assertEqual(list(entry.parent.rglob("*")), [entry])

    def test_the_command_for_a_free_port_keeps_the_directory(self) -> None:
        self.assert_refused(cluster.dir / "ann's", f"--data-dir '{cluster.dir}/ann'\\''s'")

    def test_git_and_the_client_skip_the_directory(self) -> None:
        self.assertEqual((data / ".gitignore").read_text(), "*\n")
        (data / "Main.java").write_text(SOURCE)
        result = run("jsl-client", "-g", gateway.client.url(), "deploy", "leak", project)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn(".java", result.stderr)


with cluster.start():
    unittest.main()
