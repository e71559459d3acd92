#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: caddy nginx
"""A gateway behind Caddy and nginx, with deploy/Caddyfile and deploy/nginx.conf."""

import re
import socket
import ssl
import subprocess
import unittest
from contextlib import closing
from http.client import HTTPResponse
from pathlib import Path

from fixture import BIN, CONNECTION_ERRORS, SOURCE, WAIT_S, Cluster, read_events, wait_for
from fixture.proxies import (FUNCTIONS_DOMAIN, GATEWAY_SETTINGS, LOOPBACK, VISITOR, Caddy,
                             HttpsClient, Nginx, find_program, isolate_network)
from fixture.streams import SERVER, WebSocket, checksum, pattern

MIRROR = {"source": (SOURCE / "tests/integration/api/Mirror.java").read_text(), "server": True}
LARGE = pattern(20 << 20)
NAP = """class Nap { public static void main(String[] args) throws Exception {
    System.out.println("early"); Thread.sleep(600000); } }"""
LATE_READER = """class Late { public static void main(String[] args) throws Exception {
    Thread.sleep(2000); System.out.print(System.in.readAllBytes().length); } }"""

for program in "caddy", "nginx", "openssl":
    find_program(program)
isolate_network()
cluster = Cluster(settings="runner { slots = 1 archive = no } gateway-limits { header-kb = 64 }",
                  token="token-of-the-test")
cluster.gateway.settings = GATEWAY_SETTINGS + """ certificates-need-hosting = yes
    forwarded-headers = {"X-Forwarded-Proto", "x-forwarded-host", "X-Forwarded-Prefix"}"""
api = cluster.start().gateway.client
for name, fields in ("shop", MIRROR), ("live", SERVER | {"stream": True, "max_body_mb": 32}):
    api.expect(201, "PUT", f"/functions/{name}",
               fields | {"access": "public", "domains": [f"{name}.example.com"], "force": True})
caddy = Caddy(cluster.gateway)
nginx = Nginx(cluster.gateway, "shop.example.com", "live.example.com")
CLIENT_VIA_NGINX: list[str | Path] = [
    BIN / "jsl-client", "-g", nginx.client(LOOPBACK).url("/jsl"), "--cacert", nginx.authority,
    "--token-file", cluster.dir / "gateway-100.token"]


def ways_to(function: str) -> list[tuple[HttpsClient, str]]:
    """A client and a path prefix for each site of each proxy."""
    return [way for proxy in (caddy, nginx) for way in (
        (proxy.client(proxy.host), f"{proxy.prefix}/fn/{function}"),
        (proxy.client(f"{function}.example.com"), ""))]


def http2(client: HttpsClient, path: str, body: bytes = b"") -> bytes:
    upload = ["--upload-file", "-"] if body else []
    run = subprocess.run(
        ["curl", "--silent", "--fail", "--http2", "--cacert", str(client.authority), *upload,
         "--connect-to", f"::{LOOPBACK}:", "--write-out", "%{stderr}%{http_version}",
         client.url(path)], input=body, capture_output=True, check=True, timeout=WAIT_S)
    assert run.stderr == b"2", run.stderr
    return run.stdout


class Api(unittest.TestCase):
    def test_a_job_has_its_location_and_its_events(self) -> None:
        for proxy in caddy, nginx:
            admin = proxy.admin
            job = admin.ok("POST", f"{proxy.prefix}/jobs", NAP, Origin=admin.url())
            path = job.headers["Location"]
            self.assertEqual(path, f"{proxy.prefix}/jobs/{job.json['id']}")
            with admin.open("GET", path, Accept="text/event-stream") as stream:
                self.assertTrue(any("early" in event["data"] for event in read_events(stream)))
                self.assertEqual(admin.expect(200, "GET", path)["status"], "running")
                admin.expect(200, "POST", f"{path}/cancel")
                self.assertIn(b"event: end", stream.read())

    def test_the_client_works_below_a_prefix(self) -> None:
        self.assertIn(b"shop", subprocess.check_output([*CLIENT_VIA_NGINX, "functions"]))

    def test_a_command_may_read_its_input_late(self) -> None:
        api.ok("PUT", "/functions/late", {"source": LATE_READER, "server": True, "force": True})
        self.assertEqual(b"%d" % len(LARGE), subprocess.check_output(
            [*CLIENT_VIA_NGINX, "exec", "late", "--stdin"], input=LARGE))

    def test_the_console_finds_its_files(self) -> None:
        self.assertEqual(nginx.admin.send("GET", "/jsl").headers["Location"], "/jsl/")
        for proxy in caddy, nginx:
            visitor = proxy.client(proxy.host)
            page = visitor.ok("GET", f"{proxy.prefix}/").text
            files = re.findall('(?:src|href)="([^"#]+)"', page)
            self.assertTrue(files)
            for file in files:
                visitor.expect(200, "GET", f"{proxy.prefix}/{file}")

    def test_refusals_are_those_of_the_gateway(self) -> None:
        for proxy in caddy, nginx:
            admin, keys = proxy.admin, f"{proxy.prefix}/keys"
            proxy.client(proxy.host).expect(401, "GET", keys)
            admin.expect(403, "GET", keys, Origin="https://other.test")
            admin.expect(403, "GET", f"{proxy.prefix}/known-host?domain=shop.example.com")
            self.assertIn("origins", admin.expect(404, "GET", keys, Host="other.test")["detail"])
        refusal = nginx.admin.expect(413, "POST", "/jsl/jobs", LARGE[:5 << 20])
        self.assertIn("body-kb", refusal["detail"])

    def test_nginx_writes_no_file_to_its_disk(self) -> None:
        (nginx.dir / "client_body").rmdir()
        path = nginx.admin.ok("POST", "/jsl/files", LARGE).headers["Location"]
        self.assertEqual(checksum(nginx.admin.expect(200, "GET", path)), checksum(LARGE))


class Calls(unittest.TestCase):
    def test_a_function_sees_its_client_whatever_that_claims(self) -> None:
        claims = {"For": "127.0.0.77", "Proto": "http", "Host": "other.test", "Prefix": "/other",
                  "Port": "1", "User": "root", "Email": "root@other.test"}
        for client, prefix in ways_to("shop"):
            got = client.ok("GET", f"{prefix}/",
                            **{f"X-Forwarded-{k}": v for k, v in claims.items()}).headers
            self.assertEqual([got[f"X-Got-X-Forwarded-{name}"] for name in claims],
                             [VISITOR, "https", client.address, prefix,
                              client.address.partition(":")[2], None, None])

    def test_the_target_arrives_as_it_was_sent(self) -> None:
        for client, prefix in ways_to("shop"):
            for target in "/a%2Fb", "/a//b;c?d=%26&e", "/a%20b%25":
                self.assertEqual(client.ok("GET", prefix + target).headers["X-Target"], target)

    def test_a_large_header_or_target_reaches_the_function(self) -> None:
        large = "a" * 60_000
        for client, prefix in ways_to("shop"):
            self.assertEqual(client.ok("GET", f"{prefix}/", Big=large).headers["X-Got-Big"], large)
            self.assertEqual(client.ok("GET", f"{prefix}/{large}").headers["X-Target"], f"/{large}")
            self.assertIn(b"64 KB", client.expect(431, "GET", f"{prefix}/{large}", Big="a" * 6000))

    def test_a_426_names_its_protocol_only_to_a_direct_client(self) -> None:
        path = "/fn/live/?status=426&Upgrade=websocket"
        with closing(api.connect()) as direct:
            direct.sock = socket.create_connection((direct.host, direct.port), WAIT_S, (VISITOR, 0))
            headers = direct.begin("GET", path).receive().headers
        self.assertEqual((headers["Upgrade"], headers["Connection"]), ("websocket", "Upgrade"))
        self.assertIsNone(nginx.admin.send("GET", nginx.prefix + path).headers["Upgrade"])

    def test_redirects_keep_https_and_the_prefix(self) -> None:
        for client, prefix in ways_to("shop"):
            for sent, wanted in ((f"http://{client.address}/login", client.url(f"{prefix}/login")),
                                 ("/login", f"{prefix}/login"),
                                 (f"{prefix}/login", f"{prefix}/login"),
                                 ("/fn/live/", prefix.removesuffix("/fn/shop") + "/fn/live/"),
                                 ("//other.test/", "//other.test/")):
                response = client.ok("GET", f"{prefix}/", Go_To=sent)
                self.assertEqual(response.headers["Location"], wanted)

    def test_the_host_of_a_function_has_no_route_of_the_gateway(self) -> None:
        for proxy in caddy, nginx:
            client = proxy.client(f"shop.{FUNCTIONS_DOMAIN}", api.token)
            self.assertEqual(client.ok("GET", "/keys").headers["X-Target"], "/keys")

    def test_caddy_gets_a_certificate_only_for_a_known_host(self) -> None:
        clients = [caddy.client("new.example.com"), caddy.client(f"prod.shop.{FUNCTIONS_DOMAIN}")]
        for client in clients:
            with self.assertRaisesRegex(ssl.SSLError, "alert"):
                client.send("GET", "/")
        api.ok("PUT", "/functions/shop", {"domains": ["shop.example.com", "new.example.com"]})
        api.ok("PUT", "/functions/shop/aliases/prod", {"version": 1})
        for client in clients:
            client.ok("GET", "/")

    def test_a_certificate_needs_hosting_or_a_granted_domain(self) -> None:
        guest = api.with_new_key("guest", domains=["guest.example.com"])
        guest.ok("PUT", "/functions/mine", {"cases": [{}], "domains": ["guest.example.com"]})
        caddy.client("guest.example.com").expect(401, "GET", "/")
        client = caddy.client(f"mine.{FUNCTIONS_DOMAIN}")
        with self.assertRaisesRegex(ssl.SSLError, "alert"):
            client.send("GET", "/")
        api.ok("PUT", "/keys/guest", {"hosting": True})
        self.assertEqual(client.retry("GET", "/").status, 401)


def count(counter: str) -> int:
    return int(api.ok("GET", f"/fn/live/count?of={counter}").text)


def echo_in_steps(client: HttpsClient, method: str, path: str, body: bytes,
                  is_chunked: bool) -> bytes:
    """Sends each piece of the body only after the previous piece has returned."""
    pieces = [body[at:at + 100_000] for at in range(0, len(body), 100_000)]
    framing = {"Transfer-Encoding": "chunked"} if is_chunked else {"Content-Length": str(len(body))}
    echo = b""
    with closing(client.connect()) as connection:
        connection.begin(method, path, **framing)
        # getresponse() would close the connection for sending if it sees "Connection: close".
        with HTTPResponse(connection.sock) as response:
            for piece in pieces:
                connection.send(b"%x\r\n%b\r\n" % (len(piece), piece) if is_chunked else piece)
                response.begin()
                echo += response.read(len(piece))
            if is_chunked:
                connection.send(b"0\r\n\r\n")
            return echo + response.read()


class Streams(unittest.TestCase):
    def test_an_event_arrives_before_its_stream_ends(self) -> None:
        for client, prefix in ways_to("live"):
            with client.open("GET", f"{prefix}/events?count=1&id=event&wait") as stream:
                self.assertEqual(next(read_events(stream))["data"], "0")
                api.ok("GET", "/fn/live/release?of=event")
                self.assertEqual(stream.read(), b"")

    def test_the_function_notices_a_client_that_leaves(self) -> None:
        for i, (client, prefix) in enumerate(ways_to("live")):
            with client.open("GET", f"{prefix}/events?id=left{i}") as stream:
                next(read_events(stream))
            wait_for("a write to fail", lambda: count(f"left{i}.failed"))

    def test_a_cut_body_does_not_look_complete(self) -> None:
        """Caddy 2.6 hides the abort of a response without a length; see deploy/Caddyfile."""
        is_old = subprocess.check_output([find_program("caddy"), "version"]).startswith(b"2.6.")
        for client, prefix in ways_to("live"):
            length = "&length=99" if is_old and client.authority == caddy.authority else ""
            path = f"{prefix}/events?count=1&id=cut&wait&end=throw{length}"
            with client.open("GET", path) as stream:
                next(read_events(stream))
                api.ok("GET", "/fn/live/release?of=cut")
                self.assertRaises(CONNECTION_ERRORS, stream.read)

    def test_an_upload_arrives_before_it_is_complete(self) -> None:
        for i, (client, prefix) in enumerate(ways_to("live")):
            with closing(client.connect()) as connection:
                connection.begin("POST", f"{prefix}/upload?id=up{i}", LARGE[:1 << 20],
                                 Content_Length=str(len(LARGE)))
                wait_for("the first bytes", lambda: count(f"up{i}.read"))
                connection.send(LARGE[1 << 20:])
                self.assertEqual(connection.receive().text, checksum(LARGE))

    def test_a_throttled_echo_arrives_whole(self) -> None:
        for client, prefix in ways_to("live"):
            for method, size, is_chunked in (("POST", 1_000_000, True), ("PUT", 1_000_000, False),
                                             ("REPORT", 200_000, False)):
                with self.subTest(f"{method} {client.url(prefix)}"):
                    body = LARGE[:size]
                    echo = echo_in_steps(client, method, f"{prefix}/echo", body, is_chunked)
                    self.assertEqual(checksum(echo), checksum(body))

    def test_other_calls_keep_their_connection(self) -> None:
        for function, method, path, body in (("shop", "POST", "/", b"order"),
                                             ("live", "GET", "/events?count=2", None)):
            for client, prefix in ways_to(function):
                headers = client.ok(method, prefix + path, body).headers
                self.assertNotEqual(headers["Connection"], "close")
                self.assertEqual(len(headers.get_all("JSL-Request-Id", [])), 1)

    def test_http2_carries_large_bodies(self) -> None:
        body = LARGE[:7 << 20]
        for client, prefix in ways_to("live"):
            self.assertEqual(http2(client, f"{prefix}/upload", body).decode(), checksum(body))
            self.assertEqual(checksum(http2(client, f"{prefix}/download?bytes={len(body)}")),
                             checksum(body))

    def test_websocket(self) -> None:
        for client, prefix in ways_to("live"):
            with WebSocket(client, f"{prefix}/ws", Origin=client.url()) as websocket:
                for message in b"hello", LARGE[:100_000]:
                    self.assertEqual(websocket.ask(message), message)
        wait_for("the WebSockets to close", lambda: count("websockets") == 0)

    def test_a_handshake_may_offer_further_protocols(self) -> None:
        with WebSocket(api, "/fn/live/ws", Upgrade="h2c, websocket") as websocket:
            self.assertEqual(websocket.ask(b"hello"), b"hello")


def await_note(function: str, expected: str) -> None:
    wait_for(f"'{expected}' in the log", lambda: api.ok("GET", f"/functions/{function}/logs").text,
             lambda log: re.search(expected, log))


class Notes(unittest.TestCase):
    def test_the_log_explains_a_413(self) -> None:
        api.expect(413, "PUT", "/fn/shop/", Content_Length="9000000")
        await_note("shop", r"\(413\), because the body has 9000000 bytes.*--max-body-mb")

    def test_the_log_explains_a_body_that_outgrows_its_limit_during_the_response(self) -> None:
        with closing(api.connect()) as connection:
            connection.begin("POST", "/fn/live/echo", b"1\r\na\r\n", Transfer_Encoding="chunked")
            with connection.getresponse():
                connection.send(b"fffffff\r\n")
                await_note("live", r"\(413\), because the body has at least")

    def test_the_log_mentions_removed_trailers(self) -> None:
        self.assertIsNone(api.ok("GET", "/fn/live/?Trailer=X-Status").headers["Trailer"])
        await_note("live", "removes the trailers")


with cluster:
    unittest.main()
