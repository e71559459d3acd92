#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: caddy chromium maven npm
"""Runs doc/guides/passwords.md: H2's console behind a password, and then behind forward_auth."""

import os
import re
import shutil
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import maven
import npm
from fixture import BIN, SOURCE, Client, Cluster, expect, same, skip
from fixture.proxies import FUNCTIONS_DOMAIN, GATEWAY_SETTINGS, LOOPBACK, Caddy, isolate_network
from harness import APPS, COMMAND_TIMEOUT_S

DOMAIN, PASSWORD, SESSION = "sql.example.org", "pässword of the test", "session=of-ann"
NAMELESS_SESSION = "session=of-nobody"
PLAYWRIGHT = SOURCE / "tests/integration/page/npm"
GUIDE = (SOURCE / "doc/guides/passwords.md").read_text()
DEPLOYMENT, CREDENTIALS = re.findall(r"(?:^    .*\n)+", GUIDE, re.M)
SITE, = re.findall(r"```caddyfile\n(.*?)```", GUIDE, re.S)


class IdentityService(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/verify" and self.headers["Cookie"] == SESSION:
            self.send_response(200)
            self.send_header("Remote-User", "ann")
        elif self.headers["Cookie"] == NAMELESS_SESSION:
            self.send_response(200)
        else:
            self.send_response(302)
            self.send_header("Location", "/login")
        self.end_headers()


def shell(cluster: Cluster, commands: str) -> str:
    return subprocess.check_output(["sh", "-ec", commands], cwd=cluster.dir, input=PASSWORD,
                                   encoding="utf-8", timeout=COMMAND_TIMEOUT_S).strip()


def check_password(cluster: Cluster, chromium: str) -> None:
    shell(cluster, DEPLOYMENT)
    caddy = Caddy(cluster.gateway)
    subprocess.run([*npm.command(APPS / "h2_console.mjs", PLAYWRIGHT, cluster.dir), chromium,
                    caddy.client(DOMAIN).url(), PASSWORD], check=True, timeout=COMMAND_TIMEOUT_S)
    caddy.process.terminate()
    caddy.process.wait()


def check_single_sign_on(cluster: Cluster, owner: Client) -> None:
    service = HTTPServer((LOOPBACK, 9091), IdentityService)
    threading.Thread(target=service.serve_forever, daemon=True).start()
    caddy = Caddy(cluster.gateway, SITE.replace("CREDENTIALS", shell(cluster, CREDENTIALS)))
    site = caddy.client(DOMAIN)
    same("a visitor without a session", 302, site.retry("GET", "/", Remote_User="ann").status)
    expect("H2 Console" in site.ok("GET", "/", Cookie=SESSION).text, "no console")
    site.expect(403, "POST", "/", Cookie=SESSION, Origin="https://other.example.org")
    site.expect(400, "GET", "/", Cookie=SESSION, Connection="keep-alive, remote-USER")
    site.expect(403, "GET", "/", Cookie=NAMELESS_SESSION, Remote_User="root")
    caddy.client(caddy.host).expect(401, "GET", "/fn/sql/", Remote_User="ann")
    caddy.client(f"sql.{FUNCTIONS_DOMAIN}").expect(401, "GET", "/", Remote_User="ann")

    mirror = (SOURCE / "tests/integration/api/Mirror.java").read_text()
    owner.ok("PUT", "/functions/sql", {"source": mirror, "handler": "Mirror"})
    headers = site.ok("GET", "/", Cookie=SESSION, Remote_User="root").headers
    same("the user and the password at the function", ("ann", None),
         (headers["X-Got-Remote-User"], headers["X-Got-Authorization"]))


def main() -> None:
    chromium = shutil.which("chromium") or skip("chromium is not installed")
    jar = maven.package(APPS / "products") / "target/h2.jar"
    npm.install(PLAYWRIGHT)
    isolate_network()
    with Cluster(token="the-admin-token-of-this-test-run") as cluster:
        cluster.gateway.settings = GATEWAY_SETTINGS
        owner = cluster.start().gateway.client.with_new_key("team", hosting=True, domains=[DOMAIN])
        os.environ.update(JSL_GATEWAY=owner.url(), PATH=f"{BIN}:{os.environ['PATH']}",
                          JSL_TOKEN_FILE=str(cluster.write_secret("key", owner.token)))
        shutil.copy(jar, cluster.dir)
        check_password(cluster, chromium)
        check_single_sign_on(cluster, owner)


if __name__ == "__main__":
    main()
