#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""S47, W22: what a function can reach through `services`, and what its target sees."""

import unittest

from fixture import Cluster, wait_for
from service_caller import CALLER, call, deploy

TOKEN = "token-of-the-test"
CALLS = 3

cluster = Cluster(token=TOKEN)
cluster.gateway.settings = 'functions-domain = "fn.test" trusted-proxies = {"127.0.0.0/8"}'
admin = cluster.start().gateway.client
ann = admin.with_new_key("ann", hosting=True, calls=CALLS)
bob = admin.with_new_key("bob")


def send_bytes(line: str, *headers: str) -> str:
    request = "\r\n".join([f"{line} HTTP/1.1", *headers, "", ""])
    return call(ann, "shop", "stock", body=request, via="socket")


class Calls(unittest.TestCase):
    def test_the_target_sees_the_caller_and_its_owner(self) -> None:
        seen = call(ann, "shop", "stock", "/items?a=b", "order").splitlines()
        self.assertEqual((seen[0], seen[-1]), ("200 POST /items?a=b", "order"))
        self.assertLessEqual({"jsl-caller=shop", "jsl-key=ann", "host=stock.jsl.internal"},
                             set(seen))

    def test_no_client_can_name_the_caller(self) -> None:
        self.assertNotIn("jsl-caller", ann.ok("GET", "/fn/stock/", JSL_Caller="shop").text)
        seen = send_bytes("GET /", "Host: a", "JSL-Caller: bank", "Connection: JSL-Caller",
                          "X-Forwarded-Proto: https")
        self.assertIn("\njsl-caller=shop\n", seen)
        self.assertIn("\nx-forwarded-proto=http\n", seen)

    def test_the_internal_host_is_unknown_outside(self) -> None:
        ann.expect(404, "GET", "/", Host="stock.jsl.internal")

    def test_each_host_path_and_credential_leads_to_the_target(self) -> None:
        for host, path in ((cluster.gateway.http, "/keys"), ("localhost", "/fn/shop/"),
                           ("shop.fn.test", "/"), ("shop.jsl.internal", "/../metrics")):
            for target in path, f"http://{host}{path}":
                seen = send_bytes(f"GET {target}", f"Host: {host}",
                                  f"Authorization: Bearer {TOKEN}")
                self.assertLessEqual({f"GET {path}", "host=stock.jsl.internal", "jsl-key=ann"},
                                     set(seen.splitlines()), seen)
                self.assertNotIn(TOKEN, seen)
        for line in "OPTIONS *", "CONNECT stock:80", "CONNECT /", "NONSENSE":
            self.assertRegex(send_bytes(line, "Host: a"), r"^HTTP/1.1 4")

    def test_the_credentials_of_the_application_pass(self) -> None:
        seen = send_bytes("GET /", "Host: a", "Authorization: Bearer jwt", "Cookie: a=b")
        self.assertLessEqual({"authorization=Bearer jwt", "cookie=a=b"}, set(seen.splitlines()))

    def test_each_request_checks_access(self) -> None:
        self.assertRegex(call(ann, "shop", "stock"), "^200")
        bob.ok("PUT", "/functions/stock", {"access": "owner"})
        self.addCleanup(bob.ok, "PUT", "/functions/stock", {"access": "keys"})
        self.assertRegex(call(ann, "shop", "stock"), "^403")
        self.assertRegex(send_bytes("GET /", "Host: a", f"Authorization: Bearer {bob.token}"),
                         "^HTTP/1.1 403")
        ann.expect(403, "PATCH", "/functions/shop", {"services": ["stock"]})

    def test_not_even_the_owner_gets_a_trace(self) -> None:
        self.assertIn("confidential", ann.send("GET", "/fn/shop/throw").text)
        seen = call(ann, "shop", "shop", "/throw")
        self.assertRegex(seen, "^502")
        self.assertNotIn("confidential", seen)

    def test_a_loop_ends_at_a_quota_of_its_own(self) -> None:
        self.assertRegex(call(ann, "shop", "shop", "", via="loop"),
                         f"^{'200 ' * CALLS}429 .*loop")

    def test_the_log_explains_an_undeclared_service(self) -> None:
        ann.expect(502, "GET", "/fn/shop/url?http://bank.jsl.internal/")
        wait_for("the remedy", lambda: "--service" in ann.ok("GET", "/functions/shop/logs").text)


class Deployments(unittest.TestCase):
    def test_mistakes_are_refused_with_a_remedy(self) -> None:
        for services, remedy in ((["bank"], "no function bank; deploy it first"),
                                 (["stock@prod"], "no alias prod"),
                                 (["stock@1"], "only an alias"),
                                 (["stock=prod"], "as in stock or stock@prod"),
                                 (["stock,shop"], "repeat --service"),
                                 (["My_Stock"], "lower-case letters"),
                                 (["http://stock.jsl.internal"], "only the name"),
                                 (["shop", "shop@prod"], "both be at shop.jsl.internal")):
            refusal = ann.expect(400, "PATCH", "/functions/shop", {"services": services})
            self.assertIn(remedy, refusal["detail"])

    def test_network_is_no_way_to_a_function(self) -> None:
        for destination in "stock.jsl.internal:80", f"localhost:{cluster.gateway.http_port}":
            refusal = ann.expect(403, "PUT", "/functions/f", {**CALLER, "network": [destination]})
            self.assertIn("--service", refusal["detail"])

    def test_services_need_hosting(self) -> None:
        refusal = bob.expect(403, "PATCH", "/functions/stock", {"services": ["shop"]})
        self.assertIn("hosting", refusal["detail"])

    def test_only_the_owner_sees_the_services(self) -> None:
        self.assertEqual(ann.ok("GET", "/functions/shop").json["services"], ["stock", "shop"])
        self.assertNotIn("stock", bob.ok("GET", "/functions/shop").text)


with cluster:
    deploy(bob, "stock")
    deploy(ann, "shop", "stock", "shop")
    unittest.main()
