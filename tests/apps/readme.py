#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: maven
"""usage: readme.py [PICTURE]

Runs the example of the README as it is written, against jsl-gateway --dev. With PICTURE, Chromium
then saves the server's page of the web console.
"""

import os
import re
import shutil
import subprocess
import sys
import time

import maven
from fixture import BIN, SOURCE, Cluster, DevCluster, expect, wait_for
from fixture.proxies import LOOPBACK, isolate_network
from harness import APPS, COMMAND_TIMEOUT_S

README, PRODUCTS = SOURCE / "README", APPS / "products"


def take_picture(cluster: Cluster, path: str) -> None:
    api = cluster.gateway.client
    for calls in 100, 400, 250:  # to fill the graphs
        for _ in range(calls):
            api.ok("GET", "/fn/fuseki/books")
            time.sleep(15 / calls)
        wait_for("the sleep",
                 lambda: "sleeping" in api.ok("GET", "/functions/fuseki/instances").text)
    subprocess.run(["chromium", "--headless", "--no-sandbox", "--hide-scrollbars",
                    f"--user-data-dir={cluster.dir}/chromium", "--window-size=1280,650",
                    "--virtual-time-budget=3000", f"--screenshot={path}",
                    f"{api.url()}/#functions/fuseki"], check=True, timeout=COMMAND_TIMEOUT_S)


def main() -> None:
    ((artifact, version),) = re.findall(r"-Dartifact=\S+:(\S+):(\S+)", README.read_text())
    expect(re.search(rf"{artifact}</artifactId>\s*<version>{version}<",
                     (PRODUCTS / "pom.xml").read_text()), "the README names an untested version")
    jar = maven.package(PRODUCTS) / f"target/{artifact}.jar"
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
