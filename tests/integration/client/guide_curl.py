#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: [GUIDE_SHELL=zsh|pwsh] guide_curl.py

Runs the curl commands of the guide for macOS and Windows, by default in bash.
"""

import json
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path
from zipfile import ZipFile

from fixture import SOURCE, DevCluster
from guide import blocks

SHELL = os.environ.get("GUIDE_SHELL", "bash")
PAGE = (SOURCE / "doc/guides/maven.md").read_text("utf-8")
CREATE, RELEASE = blocks(PAGE, "sh")
LOGINS = dict(re.findall(r"^\| (.+) \| `(.*SECRET.*)` \|$", PAGE, re.M))
PATH = "/functions/shop"
SHOP = """
public class Shop {
    public static void main(String[] args) throws Exception {
        byte[] text = Shop.class.getResourceAsStream("/text").readAllBytes();
        var address = new java.net.InetSocketAddress(Integer.parseInt(System.getenv("PORT")));
        var server = com.sun.net.httpserver.HttpServer.create(address, 0);
        server.createContext("/", x -> {
            x.sendResponseHeaders(200, text.length);
            try (var out = x.getResponseBody()) { out.write(text); }
        });
        server.start();
    }
}
"""

cluster = DevCluster().start()
api = cluster.gateway.client
secret = api.expect(201, "PUT", "/keys/ann", {"hosting": True})["secret"]
project = Path(cluster.dir) / "project"


def for_windows(command: str, variable: str, continuation: str) -> str:
    return (command.replace("curl ", "curl.exe ").replace("$JSL_TOKEN", variable)
            .replace("\\", continuation))


def for_powershell(command: str) -> str:
    return for_windows(command, "$env:JSL_TOKEN", "`")


def build_jar(text: str | None) -> None:
    """Without a text, the server fails to start. Like most real jars, this one exceeds body-kb."""
    with ZipFile(project / "target/shop.jar", "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nMain-Class: Shop\n")
        jar.write(project / "Shop.class", "Shop.class")
        jar.writestr("padding", bytes(5 << 20))
        if text:
            jar.writestr("text", text)


class Commands(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        (project / "target").mkdir(parents=True)
        (project / "curl.exe").symlink_to(str(shutil.which("curl")))
        (project / "Shop.java").write_text(SHOP)
        subprocess.run(["javac", "--release", "11", "Shop.java"], cwd=project, check=True)

    def shell(self, command: str, code: int = 0) -> str:
        script = f"{LOGINS['zsh or bash']}\n{command}"
        if SHELL == "pwsh":
            script = f"{LOGINS['PowerShell']}\n{for_powershell(command)}\nexit $LASTEXITCODE"
        script = script.replace("https://jsl.example.org", f"http://{cluster.gateway.http}")
        env = {**os.environ, "PATH": f"{project}:{os.environ['PATH']}", "no_proxy": "*",
               "POWERSHELL_TELEMETRY_OPTOUT": "1", "POWERSHELL_UPDATECHECK": "Off"}
        done = subprocess.run([SHELL, "-c", script.replace("SECRET", secret)], cwd=project,
                              env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_the_shells_have_the_same_command(self) -> None:
        self.assertEqual(blocks(PAGE, "powershell"), [for_powershell(RELEASE)])
        self.assertEqual(blocks(PAGE, "bat"), [for_windows(RELEASE, "%JSL_TOKEN%", "^")])

    def test_releases_keep_the_settings(self) -> None:
        build_jar("one")
        self.assertEqual(json.loads(self.shell(CREATE))["key"], "ann")
        self.shell(RELEASE.rstrip() + " " + re.findall(r"`(-H .*?)`", PAGE)[0])

        build_jar("two")
        self.shell(RELEASE)
        function = api.expect(200, "GET", PATH)
        self.assertEqual((function["version"], function["kind"], function["access"]),
                         (3, "server", "public"))
        self.assertEqual(function["request"]["limits"], {"memory_mb": 512})

        build_jar(None)
        self.assertIn("NullPointerException", self.shell(RELEASE, code=22))
        self.assertEqual(api.ok("GET", "/fn/shop/").body, b"two")


with cluster:
    unittest.main()
