#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W33: heap use, heap dumps and profiles, on the newest JDK."""

import signal
import subprocess
import unittest

from fixture import WAIT_S, Cluster, wait_for
from fixture.jdks import choose_jdks, prefix_for
from patient import Patient, count_leaks, holders

LEAKS = 30_000
cluster = Cluster()
cluster.peers[0].prefix = prefix_for(*choose_jdks("newest"))
admin = cluster.start().gateway.client
owner, other = admin.with_new_key("owner"), admin.with_new_key("other")


class Captures(unittest.TestCase):
    f: Patient

    @classmethod
    def setUpClass(cls) -> None:
        cls.f = Patient(owner, "f", access="keys", limits={"memory_mb": 128})
        cls.f.call(f"/leak?{LEAKS}")

    def test_the_list_has_the_heap_use(self) -> None:
        wait_for("the leak", lambda: int(self.f.instance().get("heap_used_bytes", 0)),
                 lambda used: int(used) > LEAKS * 1000)
        self.assertEqual(128 << 20, self.f.instance()["heap_max_bytes"])
        self.assertRegex(subprocess.check_output(self.f.client("instances"), text=True),
                         r"HEAP +HEAP_MAX .*\n.* \d+MB +128MB ")

    def test_the_client_saves_a_private_heap_dump(self) -> None:
        file = cluster.dir / "f.hprof"
        subprocess.run(self.f.client("heap-dump", file, self.f.id), check=True)
        self.assertEqual(LEAKS, count_leaks(file.read_bytes()))
        self.assertEqual(0o600, file.stat().st_mode & 0o777)
        wait_for("the audit",
                 lambda: "heap dump of function f taken by the key owner" in cluster.logs())
        self.f.expect_no_trace(cluster)

    def test_a_stalled_download_does_not_hold_the_instance(self) -> None:
        with admin.open("POST", "/functions/f/heap-dump") as response:
            self.assertEqual(b"JAVA", response.read(4))
            self.assertEqual("fine", self.f.call("/"))
            self.assertEqual(1, len(holders(cluster)))
        self.f.expect_no_trace(cluster)

    def test_an_interrupted_profile_leaves_nothing(self) -> None:
        command = self.f.client("profile", cluster.dir / "cut.jfr", "--seconds", "300")
        with subprocess.Popen(command) as client:
            try:
                wait_for("the recorder's files", lambda: not self.f.call("/files").startswith("[]"))
                self.assertIn("another heap dump or profile", self.f.refusal("heap-dump"))
                self.f.call("/temporary")  # jsl-box sees this file, but must not divert it
            finally:
                client.terminate()
            self.assertEqual(-signal.SIGTERM, client.wait(WAIT_S))
        self.assertEqual([], list(cluster.dir.glob("cut*")))
        self.f.expect_no_trace(cluster)
        self.assertEqual(b"FLR\0", self.f.capture("profile?seconds=1")[:4])

    def test_refusals(self) -> None:
        owner.expect(201, "PUT", "/functions/program",
                     {"source": "class P { public static void main(String[] a) {} }"})
        for route in "heap-dump", "profile":
            other.expect(403, "POST", f"/functions/f/{route}")
            owner.expect(404, "POST", f"/functions/f@2/{route}")
            owner.expect(404, "POST", f"/functions/f/{route}?instance=1-999")
            owner.expect(409, "POST", f"/functions/program/{route}")
            for query in "instance=1", "seconds=0", "seconds=301", "format=svg":
                owner.expect(400, "POST", f"/functions/f/{route}?{query}")


with cluster:
    unittest.main()
