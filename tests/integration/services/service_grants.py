#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""S28, S47: which runs get the services of a function, and to whom the services lead."""

import subprocess
import unittest
from typing import Any

from fixture import BIN, Cluster, wait_for
from service_caller import CALLER, call, deploy

URL = "http://stock.jsl.internal/"
REPORT = """public class Report {
    public static void main(String[] args) throws Exception {
        java.net.URI.create("%s").toURL().openStream().transferTo(System.out);
    }
}""" % URL
ECHO = """public class Echo {
    public static void main(String[] args) throws Exception { System.in.transferTo(System.out); }
}"""

cluster = Cluster().start()
admin = cluster.gateway.client
ann = admin.with_new_key("ann", hosting=True, instances=16)
bob = admin.with_new_key("bob", hosting=True)


def run(**fields: object) -> Any:
    return ann.ok("POST", "/jobs", fields, Prefer="wait=100").json


class Grants(unittest.TestCase):
    def test_a_candidate_can_call_while_it_starts(self) -> None:
        deploy(ann, "early", "stock", env={"AT_START": URL})
        self.assertIn("jsl-caller=early", ann.ok("GET", "/fn/early/start").text)

    def test_a_job_gets_them_unless_it_brings_code(self) -> None:
        self.assertIn("jsl-caller=report", run(function="report")["stdout"])
        self.assertNotEqual(run(function="report", source=REPORT)["status"], "ok")
        ann.expect(400, "POST", "/jobs", {"source": REPORT, "services": ["stock"]})
        bob.expect(403, "POST", "/jobs", {"function": "report", "args": ["a"]})

    def test_the_job_of_a_schedule_gets_them(self) -> None:
        jobs = wait_for("a scheduled job", lambda: ann.ok("GET", "/jobs?function=timed&status=ok"),
                        lambda response: len(response.json["jobs"]), timeout_s=150).json["jobs"]
        self.assertIn("jsl-caller=timed", ann.ok("GET", f"/jobs/{jobs[0]['id']}").json["stdout"])

    def test_they_outlast_a_new_secret_and_end_with_hosting(self) -> None:
        deploy(admin.with_new_key("eve", hosting=True), "guest", "stock")
        self.assertRegex(call(admin, "guest", "stock", body="a"), "^200")
        admin.ok("POST", "/keys/eve/secret")
        self.assertRegex(call(admin, "guest", "stock", body="a"), "^200")
        admin.ok("PUT", "/keys/eve", {"hosting": False})
        self.assertNotIn("jsl-caller", admin.send("GET", f"/fn/guest/url?{URL}").text)


class Targets(unittest.TestCase):
    def test_only_naming_a_service_again_accepts_its_new_owner(self) -> None:
        ann.ok("PUT", "/functions/echo", {"source": ECHO, "access": "owner"})
        deploy(ann, "shop", "echo")
        self.assertEqual(call(ann, "shop", "echo", body="a"), "200 a")
        ann.ok("DELETE", "/functions/echo")
        self.assertRegex(call(ann, "shop", "echo"), "^404")
        admin.ok("PUT", "/functions/echo", {"source": ECHO, "owner": "bob", "access": "public"})
        self.assertRegex(call(ann, "shop", "echo"), "^403 .*another owner")
        ann.ok("PATCH", "/functions/shop", {"concurrency": 4})
        self.assertRegex(call(ann, "shop", "echo"), "^403")
        ann.ok("POST", "/functions/shop/rollback")
        self.assertRegex(call(ann, "shop", "echo"), "^403")
        ann.ok("PATCH", "/functions/shop", {"services": ["echo"]})
        self.assertEqual(call(ann, "shop", "echo", body="b"), "200 b")

    def test_an_alias_selects_the_version_for_each_request(self) -> None:
        for stage in "first", "second":
            deploy(ann, "staged", jvm_options=[f"-Dstage={stage}"])
        ann.ok("PUT", "/functions/staged/aliases/prod", {"version": 1})
        deploy(ann, "careful", "staged@prod")
        self.assertIn("stage=first", call(ann, "careful", "staged", via="client"))
        ann.ok("PUT", "/functions/staged/aliases/prod", {"version": 2})
        self.assertIn("stage=second", call(ann, "careful", "staged", via="client"))

    def test_two_functions_can_call_each_other(self) -> None:
        refusal = admin.expect(400, "PUT", "/functions/ping", {**CALLER, "services": ["pong"]})
        self.assertIn("update --service", refusal["detail"])
        deploy(admin, "ping")
        deploy(admin, "pong", "ping")
        subprocess.run([BIN / "jsl-client", "-g", admin.url(), "update", "ping", "--service",
                        "pong"], check=True)
        seen = call(admin, "ping", "pong", "/url?http://ping.jsl.internal/")
        self.assertIn("jsl-caller=pong", seen)


with cluster:
    deploy(bob, "stock")
    ann.ok("PUT", "/functions/report", {"source": REPORT, "services": ["stock"]})
    ann.ok("PUT", "/functions/timed", {"function": "report", "schedule": "* * * * *"})
    unittest.main(defaultTest=["Targets", "Grants"])
