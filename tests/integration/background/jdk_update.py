#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W34: a private copy of the JDK is updated under running and sleeping instances."""

import shutil
import tempfile
import unittest
from pathlib import Path

from fixture import Cluster, wait_for
from fixture.jdks import copy_jdk
from script_function import Script

private = tempfile.TemporaryDirectory(dir="/var/tmp")  # a sandbox has its own /tmp
home = Path(private.name)
original = Path(shutil.which("java") or "java").resolve().parents[1]
copy_jdk(original, home)

cluster = Cluster(settings=f"""volumes {{ snapshots = no }}
    runner {{ slots = 1 archive = false jdk "own" {{ home = "{home}" }} }}""").start()
api = cluster.gateway.client


def install(name: str, content: bytes) -> None:
    """Renames a new file over the old one, as dpkg does."""
    fresh = home / f"{name}.dpkg-new"
    fresh.write_bytes(content)
    fresh.chmod(0o755)
    fresh.replace(home / name)


class Update(unittest.TestCase):
    def test_instances_keep_their_files_until_they_are_replaced(self) -> None:
        functions = [Script(api, name) for name in ("shop", "wiki", "sleeper")]
        shop, wiki, sleeper = functions
        for function, options in zip(functions, ("", "--volume data", "--hibernate --idle-ms 500")):
            function.deploy(f"--server --health-path / --jdk own {options} -- serve")
        wait_for("a sleeper", sleeper.instances, lambda found: "asleep_ms" in found[0])
        old = {function.instances()[0]["id"] for function in functions}

        def start_children() -> None:
            for function in shop, wiki:
                self.assertEqual(api.ok("POST", f"/fn/{function.name}/child").text, "0")

        def are_replaced() -> bool:
            start_children()
            found = [instance for function in functions for instance in function.instances()]
            return len(found) == 3 and all(instance["id"] not in old for instance in found)

        install("lib/jspawnhelper", b"of another version")
        start_children()
        install("lib/jspawnhelper", (original / "lib/jspawnhelper").read_bytes())
        install("release", (original / "release").read_bytes())
        self.assertIn("JDK has been updated", shop.client("profile", "- --seconds 1", 125))
        wait_for("an outdated instance", shop.instances, lambda found: found[0]["outdated"])
        wait_for("new instances", are_replaced)
        wait_for("a new sleeper", sleeper.instances, lambda found: "asleep_ms" in found[0])
        for function in functions:
            function.await_log("the instance has ended: its JDK has been updated")
            self.assertEqual([instance["outdated"] for instance in function.instances()], [False])


with private, cluster:
    unittest.main()
