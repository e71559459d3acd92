#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: maven
"""usage: readme.py [PICTURE]

Runs the example of the README as it is written, against jsl-gateway --dev. With PICTURE, Chromium
then saves the web console's list, with this server and Spring Boot.
"""

import os
import re
import shutil
import subprocess
import sys

import maven
from fixture import BIN, SOURCE, Cluster, DevCluster, expect, wait_for
from fixture.proxies import LOOPBACK, isolate_network
from harness import APPS, COMMAND_TIMEOUT_S

README, PRODUCTS = SOURCE / "README", APPS / "products"


def take_picture(cluster: Cluster, path: str) -> None:
    api = cluster.gateway.client
    notes = maven.package(SOURCE / "examples/spring-boot") / "target/notes.jar"
    archive = api.expect(201, "POST", "/files", notes.read_bytes())["sha256"]
    api.ok("PUT", "/functions/notes",
           {"archive": archive, "server": True, "access": "public", "volume": "data"})
    api.ok("PUT", "/functions/notes/password", {"password": "for the picture"})
    api.ok("POST", "/functions/notes/clone", {"name": "notes-staging"})
    for name in "fuseki", "notes":
        api.ok("POST", f"/volumes/{name}/snapshots", {})
    wait_for("the sleep", lambda: "sleeping" in api.ok("GET", "/functions/fuseki/instances").text)
    subprocess.run(["chromium", "--headless", "--no-sandbox", "--hide-scrollbars",
                    f"--user-data-dir={cluster.dir}/chromium", "--window-size=1280,400",
                    "--virtual-time-budget=3000", f"--screenshot={path}",
                    api.url("/")], check=True, timeout=COMMAND_TIMEOUT_S)


def main() -> None:
    ((artifact, version),) = re.findall(r"-Dartifact=\S+:(\S+):(\S+)", README.read_text())
    expect(re.search(rf"{artifact}</artifactId>\s*<version>{version}<",
                     (PRODUCTS / "pom.xml").read_text()), "the README names an untested version")
    jar = maven.package(PRODUCTS) / f"target/{artifact}.jar"
    if sys.argv[1:]:
        maven.package(SOURCE / "examples/spring-boot")  # while there is a network
    isolate_network()
    with DevCluster() as cluster:
        cluster.gateway.http_host, cluster.gateway.http_port = LOOPBACK, 8888
        cluster.start()
        shutil.copy(jar, cluster.dir / f"{artifact}-{version}.jar")
        environment = dict(os.environ, PATH=f"{BIN}:{os.defpath}", no_proxy="*", JSL_TOKEN_FILE="",
                           JSL_GATEWAY=cluster.gateway.client.url())
        subprocess.run([sys.executable, SOURCE / "tests/integration/client/guide.py", README],
                       check=True, cwd=cluster.dir, env=environment)
        if sys.argv[1:]:
            take_picture(cluster, sys.argv[1])


if __name__ == "__main__":
    main()
