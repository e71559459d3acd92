#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: caddy chromium maven npm
"""Chromium uses examples/spring-boot on a custom domain, through Caddy with HTTPS.

An API key owns the function, and all limits of the cluster have their defaults.
"""

import hashlib
import os
import random
import shutil
import subprocess

import maven
import npm
from fixture import BIN, SOURCE, Cluster, same, skip
from fixture.proxies import GATEWAY_SETTINGS, Caddy, isolate_network
from harness import APPS, COMMAND_TIMEOUT_S

DOMAIN = "notes.example.org"
PLAYWRIGHT = SOURCE / "tests/integration/page/npm"
UPLOAD_BYTES = 200 << 20


def main() -> None:
    chromium = shutil.which("chromium") or skip("chromium is not installed")
    jar = maven.package(SOURCE / "examples/spring-boot") / "target/notes.jar"
    npm.install(PLAYWRIGHT)
    isolate_network()
    with Cluster(token="the-admin-token-of-this-test-run", secret=True) as cluster:
        cluster.gateway.settings = GATEWAY_SETTINGS
        site = Caddy(cluster.start().gateway).client(DOMAIN)
        owner = cluster.gateway.client.with_new_key("team", hosting=True, domains=[DOMAIN])
        os.environ.update(JSL_GATEWAY=owner.url(),
                          JSL_TOKEN_FILE=str(cluster.write_secret("key", owner.token)),
                          SPRING_SECURITY_USER_PASSWORD="password-of-the-test")
        subprocess.run([f"{BIN}/jsl-client", "deploy", "notes", str(jar), "--server",
                        "--access", "public", "--domain", DOMAIN, "--max-instances", "1",
                        "--max-body-mb", "500", "--env", "SPRING_SECURITY_USER_PASSWORD",
                        "--env", "SPRING_PROFILES_ACTIVE=memory"], check=True)
        # Unlike the browser, this client verifies the certificate.
        site.ok("GET", "/login")

        upload, data = cluster.dir / "upload", random.Random(1).randbytes(UPLOAD_BYTES)
        upload.write_bytes(data)
        checksum = f"{UPLOAD_BYTES} bytes, SHA-256 {hashlib.sha256(data).hexdigest()}"
        subprocess.run([*npm.command(APPS / "custom_domain.mjs", PLAYWRIGHT, cluster.dir),
                        chromium, site.url(), str(upload), checksum],
                       check=True, timeout=COMMAND_TIMEOUT_S)
        lines = owner.expect(200, "GET", "/functions/notes/logs?limit=1000")["lines"]
        # The browser can leave a page while one of its requests is still running.
        events = [line for line in lines if line["kind"] not in ("stdout", "stderr")
                  and not line["text"].startswith("clients have disconnected")]
        same(f"the events {events}", ["start"], [event["kind"] for event in events])


if __name__ == "__main__":
    main()
