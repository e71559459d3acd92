#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: caddy
"""Caddy runs the configuration that jsl-setup drafts. One of its own sites acts as the gateway."""

import os
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from fixture import SOURCE, Client, wait_for
from fixture.process import Process
from fixture.proxies import HttpsClient, create_certificate, find_program, isolate_network

CADDY = find_program("caddy")
OWN_SITES = """{
    skip_install_trust
}
http://:8888 {
    respond gateway
}
"""
SCRIPT = """fail() { echo "$*" >&2; exit 1; }
complain() { echo "$*" >>"$etc/warnings"; }
. "$helpers/setup/caddy.sh"
check_certificate
draft_sites
draft_caddyfile
check_caddyfile"""


class Drafts(unittest.TestCase):
    def setUp(self) -> None:
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.caddyfile = self.dir / "jsl/Caddyfile"
        self.caddyfile.parent.mkdir()
        create_certificate(self.dir, "*.fn.jsl.test")
        self.environment = {"HOME": str(self.dir),
                            "PATH": f"{Path(CADDY).parent}:{os.environ['PATH']}"}

    def draft(self, own_caddyfile: str, **changes: str) -> str:
        """Returns the new Caddyfile, or the error."""
        (self.dir / "own").write_text(own_caddyfile)
        variables = {
            "helpers": f"{SOURCE}/deploy", "etc": str(self.dir), "drafts": f"{self.dir}/jsl",
            "caddyfile": f"{self.dir}/own", "admin_socket": f"{self.dir}/admin",
            "http": "127.0.0.1:8888", "domain": "jsl.test", "internal_ca": "yes",
            "functions_domain": "fn.jsl.test", "functions_cert": f"{self.dir}/certificate",
            "functions_key": f"{self.dir}/key"}
        run = subprocess.run(["sh", "-euc", SCRIPT], env=self.environment | variables | changes,
                             capture_output=True, text=True)
        return run.stderr if run.returncode else self.caddyfile.read_text()

    def start_caddy(self) -> Process:
        caddy = Process([CADDY, "run", "--config", self.caddyfile], self.dir / "log",
                        env=self.environment)
        self.addCleanup(caddy.end)
        wait_for("Caddy to listen", lambda: self.get("shop.fn.jsl.test", "certificate"))
        return caddy

    def get(self, host: str, authority: str) -> bool:
        client = HttpsClient(f"{host}:443", "", self.dir / authority)
        return client.try_send("GET", "/").text == "gateway"

    def test_hosts_outside_the_wildcard_get_their_own_certificates(self) -> None:
        self.draft(OWN_SITES)
        self.start_caddy()
        root = ".local/share/caddy/pki/authorities/local/root.crt"
        for host in "jsl.test", "prod.shop.fn.jsl.test", "custom.test":
            wait_for(f"a certificate for {host}", lambda: self.get(host, root))

    def test_the_admin_api_is_private_and_works_after_a_crash(self) -> None:
        self.draft(OWN_SITES)
        self.start_caddy().end()
        self.start_caddy()
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", 2019))
        self.assertEqual((self.dir / "admin").stat().st_mode & 0o022, 0)
        subprocess.run([CADDY, "reload", "--force", "--config", self.caddyfile],
                       env=self.environment, check=True)

    def test_a_second_run_and_the_operators_address_change_nothing(self) -> None:
        first = self.draft("")
        self.assertIn("admin unix/", first)
        for own in first, first.replace(f"unix/{self.dir}/admin", "localhost:2019"):
            self.assertEqual(self.draft(own), own)

    def test_an_unknown_challenge_goes_to_the_gateway(self) -> None:
        self.draft(OWN_SITES.replace("gateway", '"{header.JSL-Domain} {uri}"').replace(
            "respond", "respond / gateway\nrespond"))
        self.start_caddy()
        for host in "jsl.test", "custom.test":
            client = Client("127.0.0.1:80", Host=host)
            self.assertEqual(client.ok("GET", "/x/../.well-known/acme-challenge/a_-0?b").text,
                             f"{host} /acme-challenge/a_-0")
            self.assertEqual(client.send("GET", "/a?b").headers["Location"], f"https://{host}/a?b")
        self.assertFalse((self.dir / "warnings").exists())

    def test_the_operator_keeps_a_site_for_port_80(self) -> None:
        for site in "http://jsl.test", "http://", ":80":
            (self.dir / "more").write_text(f"{site} {{\nrespond own\n}}\n")
            self.draft(f"{OWN_SITES}import {self.dir}/jsl/*.caddy\nimport {self.dir}/more\n")
            self.assertIn(f"your site '{site}'", (self.dir / "warnings").read_text())
        self.start_caddy()
        self.assertEqual(Client("127.0.0.1:80", Host="custom.test").ok("GET", "/").text, "own")

    def test_a_wrong_certificate_or_key_is_refused(self) -> None:
        create_certificate(self.dir / "jsl", "other.test")
        self.assertIn("--functions-cert", self.draft("", functions_domain="other.test"))
        self.assertIn("--functions-key", self.draft("", functions_key=f"{self.dir}/jsl/key"))


isolate_network()
os.umask(0o022)  # as under systemd
unittest.main()
