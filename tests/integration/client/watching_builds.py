#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""deploy --watch with built artifacts, for which the client waits longer."""

import shutil
import unittest
from pathlib import Path

from layouts import jar, write
from uploads import DEPLOYED, sha256
from watching import Watching


class Builds(Watching):
    def test_a_clean_build_is_deployed_when_its_jar_is_complete(self) -> None:
        write("jsl.json", '{"name": "f", "artifact": "target/f-*.jar"}')
        jar("target/f-1.jar")
        self.watch("")
        self.respond("PUT", DEPLOYED)
        write("src/main/java/A.java")
        self.expect_message("A.java has changed; run your build")
        shutil.rmtree("target")
        self.expect_message("still watching")
        write("target/f-2.jar", "PK\3\4 the first bytes")
        self.expect_message("f-2.jar is incomplete")
        jar("target/f-2.jar", "other.jar")
        self.assertEqual(self.respond("PUT", DEPLOYED)["archive"],
                         sha256(Path("target/f-2.jar").read_bytes()))

    def test_the_libraries_of_a_thin_jar_are_watched(self) -> None:
        jar("app/run.jar", "lib/a.jar")
        jar("app/lib/a.jar")
        self.watch("f app/run.jar")
        first = self.respond("PUT", DEPLOYED)
        jar("app/lib/a.jar", "other.jar")
        self.assertNotEqual(self.respond("PUT", DEPLOYED)["archive"], first["archive"])


if __name__ == "__main__":
    unittest.main()
