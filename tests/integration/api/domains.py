#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The host names of functions (S45), and the headers of trusted proxies."""

import socket
import subprocess
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from fixture import BIN, Client, Cluster, Response, wait_for

MIRROR = {"source": Path(__file__).with_name("Mirror.java").read_text(), "handler": "Mirror",
          "force": True}
NO_CODE: dict[str, Any] = {"cases": [{}]}
PROXY, STRANGER = "127.0.1.15", "127.0.1.16"

cluster = Cluster(gateways=2, settings="runner { slots = 1 archive = no }", token="the-admin-token")
cluster.gateway.settings = ('trusted-proxies = {"127.0.1.0/28", "fd00::/8"} '
                            'functions-domain = "fn.test" origins = {"https://console.test:8443"}')
cluster.gateways[1].token = ""
api, plain_gateway = (gateway.client for gateway in cluster.start().gateways)
api.ok("PUT", "/functions/shop", MIRROR | {"domains": ["shop.test", "www.shop.test=prod"]})
api.ok("PUT", "/functions/shop/aliases/prod", {"version": 1})
api.ok("PUT", "/functions/shop", MIRROR | {"access": "public", "concurrency": 2})


def get_from(address: str, path: str, **headers: str) -> Response:
    return send_from(address, api.with_token(""), "GET", path, **headers)


def send_from(address: str, client: Client, method: str, path: str, **headers: str) -> Response:
    with closing(client.connect()) as c:
        c.sock = socket.create_connection((c.host, c.port), c.timeout, (address, 0))
        return c.begin(method, path, **headers).receive()


def holder(host: str) -> Any:
    """The function of a host, as a proxy learns it."""
    response = wait_for("a complete catalog", lambda: get_from(PROXY, f"/known-host?domain={host}"),
                        lambda response: response.status != 503)
    return None if response.status == 404 else response.json["function"]


def claim(client: Client, status: int, name: str, *domains: str) -> Any:
    return client.expect(status, "PUT", f"/functions/{name}", NO_CODE | {"domains": domains})


def run_client(*words: str) -> str:
    return subprocess.check_output(
        [BIN / "jsl-client", "-g", api.url(), "--token-file", cluster.dir / "gateway-100.token",
         *words], stderr=subprocess.STDOUT, text=True)


class Hosts(unittest.TestCase):
    def test_a_host_selects_the_newest_version_or_an_alias(self) -> None:
        for host, version in (("shop.test", "2"), ("SHOP.Test.:80", "2"), ("www.shop.test", "1"),
                              ("shop.fn.test", "2"), ("Prod.shop.fn.test", "1")):
            headers = api.ok("GET", "/keys", Host=host, Cookie="a=b").headers
            self.assertEqual(
                [headers[n] for n in ("JSL-Version", "X-Target", "X-Got-Cookie", "Set-Cookie")],
                [version, "/keys", "a=b", "session=1"], host)
        self.assertEqual(plain_gateway.ok("GET", "/", Host="shop.test").headers["JSL-Version"], "2")

    def test_other_hosts_reach_no_function(self) -> None:
        for labels in "none.shop", "1.shop", "a.prod.shop", ".shop", "a" * 300:
            api.expect(404, "GET", "/", Host=f"{labels}.fn.test")
        for host in "a.shop.test", "shop.tes", "a" * 300 + ".test":
            api.expect(403, "GET", "/", Host=host)

    def test_a_gateway_without_a_catalog_asks_for_a_retry(self) -> None:
        with Cluster(settings="gateway-limits { queue-wait-ms = 500 }") as leaderless:
            leaderless.gateway.settings = cluster.gateway.settings
            leaderless.configure()
            leaderless.gateway.start()
            client = leaderless.gateway.client
            client.retry("GET", "/healthz")
            client.expect(503, "GET", "/readyz?for=traffic")
            api.expect(200, "GET", "/readyz?for=traffic")
            for address, host, path, verdict in (
                    (PROXY, "shop.test", "/", (503, "no_leader")),
                    (STRANGER, "shop.test", "/cart", (503, "no_leader")),
                    (STRANGER, "shop.test", "/", (503, "no_leader")),
                    (STRANGER, "shop.test", "/about", (503, "no_leader")),
                    (STRANGER, "console.test:8443", "/", (200, None)),
                    (STRANGER, "shop.test", "/healthz", (403, None)),
                    (STRANGER, "console.test:8443", "/cart", (404, None))):
                self.assertEqual(send_from(address, client, "GET", path, Host=host).verdict,
                                 verdict, f"{host}{path}")
            unknown = send_from(PROXY, client, "GET", "/known-host?domain=shop.test")
            self.assertEqual((unknown.json["code"], unknown.headers["Retry-After"]),
                             ("no_leader", "1"))
        api.expect(403, "GET", "/cart", Host="other.test")

    def test_a_domain_gives_no_access(self) -> None:
        claim(api, 201, "closed", "closed.test")
        self.assertEqual(get_from(PROXY, "/", Host="closed.test").verdict, (401, "no_key"))
        api.expect(403, "GET", "/", Host="closed.test", Origin="https://other.test")

    def test_a_server_gets_an_authorization_that_is_not_for_jsl(self) -> None:
        api.ok("PUT", "/functions/app", {"source": MIRROR["source"], "server": True, "force": True})
        for client, wanted in ((plain_gateway.with_token("abc"), "Bearer abc"), (api, None),
                               (api.with_new_key("caller"), None)):
            self.assertEqual(client.ok("GET", "/fn/app/").headers["X-Got-Authorization"], wanted)

    def test_the_configuration_of_a_gateway_wins(self) -> None:
        for host, setting in ("console.test", "origins"), ("shop.fn.test", "functions-domain"):
            self.assertIn(setting, claim(api, 403, "rival", host)["detail"])
        claim(plain_gateway, 201, "rival", "console.test", "shop.fn.test")
        self.assertIn("keys", api.expect(200, "GET", "/keys", Host="console.test:8443"))
        self.assertEqual([holder("console.test"), holder("shop.fn.test")], [None, "shop"])
        self.assertEqual(len(api.expect(200, "GET", "/functions/rival")["warnings"]), 2)

    def test_by_default_a_host_needs_no_hosting(self) -> None:
        claim(api.with_new_key("guest"), 201, "guests")
        self.assertEqual(holder("guests.fn.test"), "guests")

    def test_only_a_proxy_itself_may_ask_for_a_host(self) -> None:
        path = "/known-host?domain=shop.test"
        self.assertEqual(get_from(STRANGER, path).status, 403)
        self.assertEqual(get_from(PROXY, path, X_Forwarded_For=PROXY).status, 403)
        for query in "", "?domain=", "?domain=127.0.0.1", "?domain=shop.test%00":
            self.assertEqual(get_from(PROXY, "/known-host" + query).status, 400)
        self.assertEqual([holder(f"{name}.fn.test") for name in ("prod.shop", "x.shop", "x")],
                         ["shop", None, None])


class Claims(unittest.TestCase):
    def test_invalid_domains_get_a_remedy(self) -> None:
        for domain, remedy in (
                ("", "full host"), ("localhost", "full host"), ("127.0.0.1", "not an address"),
                ("*.a.test", "wildcard"), ("a.test=", "alias"), ("a.test=1", "alias"),
                ("a." * 125 + "test", "253"),
                *((text, "lower-case") for text in (
                    "A.test", "https://a.test", "a.test:80", "a.test.", "a..test", "-a.test",
                    "ü.test", "a" * 64 + ".test"))):
            self.assertIn(remedy, claim(api, 400, "bad", domain)["detail"])
        self.assertIn("twice", claim(api, 400, "bad", "a.test", "a.test=prod")["detail"])
        for grant in "*", "*.", "a.*.test", "a.test=prod":
            api.expect(400, "PUT", "/keys/bad", {"domains": [grant]})

    def test_the_longest_lists_fit(self) -> None:
        hosts = [f"{i:02}." + "a." * 123 + "test" for i in range(17)]
        key = api.with_new_key("long", domains=hosts[:16])
        claim(key, 201, "long", *hosts[:16])
        claim(key, 400, "long", *hosts)
        self.assertEqual(holder(hosts[15]), "long")

    def test_a_domain_has_one_function_at_a_time(self) -> None:
        self.assertIn("alias later", claim(api, 201, "first", "one.test=later")["warnings"][0])
        self.assertEqual(claim(api, 409, "second", "one.test")["code"], "domain_taken")
        api.expect(204, "DELETE", "/functions/first")
        self.assertEqual(claim(api, 201, "second", "one.test")["domains"], ["one.test"])
        self.assertEqual(holder("one.test"), "second")
        self.assertNotIn("domains", api.expect(200, "PUT", "/functions/second", {"domains": []}))
        self.assertIsNone(holder("one.test"))

    def test_a_domain_ends_with_its_grant(self) -> None:
        ann = api.with_new_key("ann", domains=["*.ann.test"])
        self.assertIn("--allow-domain", claim(ann, 403, "anns", "ann.test")["detail"])
        claim(ann, 201, "anns", "a.ann.test", "b.ann.test")
        for change in {"share": 5}, {"domains": ["b.ann.test"]}, {"domains": ["*.ann.test"]}:
            api.ok("PUT", "/keys/ann", change)
        self.assertEqual([holder("a.ann.test"), holder("b.ann.test")], [None, "anns"])
        api.ok("DELETE", "/keys/ann")
        self.assertIsNone(holder("b.ann.test"))

    def test_a_new_owner_needs_the_grants(self) -> None:
        api.with_new_key("bob", domains=["bob.test"])
        claim(api, 201, "gift", "bob.test", "gift.test")
        api.expect(403, "PUT", "/functions/gift", {"owner": "bob"})
        api.expect(200, "PUT", "/functions/gift", {"owner": "bob", "domains": ["bob.test"]})
        api.expect(200, "PUT", "/functions/gift", {"owner": "@admin"})
        api.ok("DELETE", "/keys/bob")
        self.assertEqual(holder("bob.test"), "gift")

    def test_the_commands_of_the_client(self) -> None:
        run_client("key", "cli", "--allow-domain", "cli.test", "--allow-domain", "*.cli.test")
        self.assertRegex(run_client("keys"),
                         r"(?s)STREAMS +SLEEPING +DISKS\n.* cli\.test,\*\.cli\.test +2048 +32 +-\n")
        api.ok("PUT", "/functions/cli", MIRROR | {"owner": "cli"})
        output = run_client("update", "cli", "--domain", "cli.test", "--domain", "a.cli.test=prod")
        for line in ("for browsers at http://cli.fn.test", "for browsers at http://cli.test",
                     "and its alias prod at http://a.cli.test"):
            self.assertIn(f"{line}:{cluster.gateway.http_port}/\n", output)
        self.assertRegex(run_client("functions", "cli"),
                         r"\ndomains +(cli\.test\s+)?a\.cli\.test=prod\n")
        self.assertIn("cli@1", run_client("update", "cli", "--reset", "domain"))
        self.assertIsNone(holder("cli.test"))
        run_client("update", "cli", "--domain", "cli.test")
        self.assertIn("cli loses its domain cli.test",
                      run_client("key", "cli", "--allow-domain", "none"))
        self.assertEqual(api.expect(200, "GET", "/keys/cli")["domains"], [])


def forwarded(address: str, name: str, value: str, **more: str) -> Any:
    """What the function gets if a request has X-Forwarded-NAME."""
    response = get_from(address, "/fn/shop/", **{f"X-Forwarded-{name}": value}, **more)
    return response.headers[f"X-Got-X-Forwarded-{name}"]


class Proxies(unittest.TestCase):
    def test_headers_count_only_from_a_trusted_address(self) -> None:
        for name, value, trusted, untrusted in (
                ("For", "192.0.2.7", "192.0.2.7", STRANGER), ("Proto", "HTTPS", "https", "http"),
                ("Host", "a.test:81", "a.test:81", api.address), ("User", "ann", "ann", None),
                ("Prefix", "/jsl/", "/jsl/fn/shop", "/fn/shop")):
            self.assertEqual([forwarded(address, name, value) for address in (PROXY, STRANGER)],
                             [trusted, untrusted])

    def test_the_client_is_the_last_untrusted_address(self) -> None:
        for value, client in (
                ("192.0.2.1, 192.0.2.7, fd00::1,127.0.1.1", "192.0.2.7"),
                ('", 192.0.2.7', "192.0.2.7"), ("192.0.2.7:4711", "192.0.2.7"),
                ("2001:DB8::1", "2001:db8::1"), ("[2001:db8::1]:4711", "2001:db8::1"),
                ("127.0.1.1", "127.0.1.1"), ("192.0.2.1, unknown", PROXY), ("192.0.2.1,", PROXY),
                ("", PROXY), ("1" * 9000, PROXY)):
            self.assertEqual(forwarded(PROXY, "For", value), client, value)
        for second, client in ("192.0.2.7", "192.0.2.7"), (PROXY, "192.0.2.1"):
            self.assertEqual(forwarded(PROXY, "For", "192.0.2.1", x_forwarded_for=second), client)

    def test_malformed_values_and_credentials_do_not_pass(self) -> None:
        for prefix in "jsl", "/", "//other.test", "/\\other.test", "/a" * 200, f"/{api.token}":
            self.assertEqual(forwarded(PROXY, "Prefix", prefix), "/fn/shop")
        self.assertEqual(forwarded(PROXY, "Proto", "https, ftp"), "http")
        self.assertEqual(forwarded(PROXY, "Host", "a.test/path"), api.address)
        for name in "Host", "User":
            self.assertIsNone(forwarded(PROXY, name, api.token))

    def test_only_the_gateways_own_names_have_the_console(self) -> None:
        for host, status in ("console.test:8443", 200), ("localhost", 200), ("other.test", 404):
            response = get_from(PROXY, "/", Host=host, X_Forwarded_Host="localhost")
            self.assertEqual(response.status, status)

    def test_the_audit_log_names_the_client(self) -> None:
        send_from(PROXY, api, "PUT", "/keys/audited", X_Forwarded_For="192.0.2.7")
        self.assertRegex(wait_for("the line", cluster.logs, lambda text: "key audited" in text),
                         rf"key audited .* from {PROXY}:\d+ for 192\.0\.2\.7")


with cluster:
    unittest.main()
