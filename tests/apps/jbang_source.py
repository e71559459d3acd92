#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: maven
"""//DEPS with the real Maven: a BOM, transitive libraries, an update and a wrong version."""

import os
import shutil
import subprocess
import unittest

from fixture import BIN, DevCluster, skip

SOURCE = """///usr/bin/env jbang "$0" "$@" ; exit $?
//DEPS com.fasterxml.jackson:jackson-bom:%s@pom
//DEPS com.fasterxml.jackson.core:jackson-databind
class Version {
    public static void main(String[] args) {
        System.out.print(new com.fasterxml.jackson.databind.ObjectMapper().version());
    }
}
"""

if not shutil.which("mvn"):
    skip("maven is not installed")
cluster = DevCluster().start()
api = cluster.gateway.client


class Maven(unittest.TestCase):
    def client(self, words: str, version: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        source = cluster.dir / "Version.java"
        source.write_text(SOURCE % version)
        done = subprocess.run([f"{BIN}/jsl-client", "-g", api.url(), *words.split(), source],
                              env=dict(os.environ, XDG_CACHE_HOME=f"{cluster.dir}/my cache"),
                              input="", capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done)
        return done

    def test_programs_and_functions_get_the_declared_version(self) -> None:
        self.assertEqual(self.client("run", "2.18.2").stdout, "2.18.2")
        self.assertNotIn("Maven", self.client("deploy f", "2.18.2").stderr)
        self.client("update f", "2.18.3")
        self.assertIn("nothing was stored", self.client("deploy f", "0.0.0", 2).stderr)
        self.assertEqual(api.ok("POST", "/fn/f").text, "2.18.3")

    def test_an_unknown_version_is_named(self) -> None:
        self.assertRegex(self.client("deploy g", "0.0.0", 126).stderr, "mvn: .*jackson-bom.*0.0.0")


with cluster:
    unittest.main()
