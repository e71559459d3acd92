# SPDX-License-Identifier: BSD-2-Clause
"""A cluster with HTTPS for the tests of the Maven plugin, and the lines of its guide."""

import contextlib
import json
import os
import re
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Iterator

from fixture import SOURCE, Cluster, skip
from fixture.proxies import LOOPBACK, HttpsClient, create_certificate, find_program
from guide import blocks

TOKEN = "the-admin-token-of-this-test"
FOLDER = "/maven/jsl/jsl-maven-plugin"
GUIDE = (SOURCE / "doc/guides/maven.md").read_text("utf-8")
QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]


class Site:
    """The first gateway of the cluster serves HTTP for the test, and the second serves HTTPS."""

    def __init__(self, settings: str = "") -> None:
        self.cluster = Cluster(gateways=2, settings=settings, token=TOKEN)
        self.dir = self.cluster.dir
        self.authority = self.dir / "certificate"
        create_certificate(self.dir, "localhost")
        (self.dir / "key").chmod(0o600)
        plain, secure = self.cluster.gateways
        plain.settings = 'functions-domain = "fn.localhost"'
        secure.http_host = LOOPBACK
        secure.settings = f'tls-cert = "{self.authority}" tls-key = "{self.dir / "key"}"'
        self.url = f"https://{secure.http}"
        self.api = HttpsClient(secure.http, TOKEN, self.authority)

    def start(self) -> "Site":
        self.cluster.configure()
        self.cluster.launch()
        self.secret = self.api.retry("PUT", "/keys/ann", {"hosting": True}).body["secret"]
        metadata = self.api.with_token("").send("GET", f"{FOLDER}/maven-metadata.xml")
        if metadata.status == 404:
            skip("the gateway was built without the Maven plugin")
        self.version = re.findall("<release>(.*)</release>", metadata.text)[0]
        self.jar = self.dir / "jsl.jar"
        path = f"{FOLDER}/{self.version}/jsl-maven-plugin-{self.version}.jar"
        self.jar.write_bytes(self.api.with_token("").ok("GET", path).data)
        return self

    def lines(self, language: str) -> list[str]:
        return [block.replace("https://jsl.example.org", self.url).replace("VERSION", self.version)
                .replace("YOUR API KEY", self.secret) for block in blocks(GUIDE, language)]

    def trusting_options(self) -> list[str]:
        """Makes a JVM trust the gateway, in addition to the authorities of its JDK."""
        store = self.dir / "cacerts"
        keytool = Path(os.path.realpath(find_program("keytool")))
        store.write_bytes((keytool.parent.parent / "lib/security/cacerts").read_bytes())
        subprocess.run([keytool, "-importcert", "-noprompt", "-alias", "gateway", "-keystore",
                        store, "-storepass", "changeit", "-file", self.authority],
                       check=True, capture_output=True)
        return [f"-Djavax.net.ssl.trustStore={store}",
                "-Djavax.net.ssl.trustStorePassword=changeit"]


def plan_for(path: str) -> tuple[int, Any]:
    paths = [{"field": "artifact", "path": path, "line": 1}]
    return 200, {"name": "f", "request": {}, "paths": paths}


@contextlib.contextmanager
def scripted(*responses: tuple[int, Any]) -> Iterator[tuple[str, list[str]]]:
    """Yields a URL, and the requests that it has got. The status 0 stands for silence."""
    class Gateway(BaseHTTPRequestHandler):
        def respond(self) -> None:
            requests.append(f"{self.command} {self.path.partition('?')[0][:12]}")
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            status, value = next(script, (500, None))
            if status == 0:
                has_ended.wait()
                return
            body = b"" if value is None else json.dumps(value).encode()
            self.send_response(status)
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Connection", "close")
            self.end_headers()
            self.wfile.write(body)

        def do_GET(self) -> None:
            self.send_error(404)  # the polls of a rollout

        do_HEAD = do_POST = do_PUT = respond

        def log_message(self, *_: object, **__: object) -> None:
            pass

    script = iter(responses)
    requests: list[str] = []
    has_ended = threading.Event()
    with ThreadingHTTPServer((LOOPBACK, 0), Gateway) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://{LOOPBACK}:{server.server_port}", requests
        finally:
            has_ended.set()
            server.shutdown()


def run(command: list[Any], code: int, cwd: Path | None = None, **variables: str) -> str:
    """Returns the output."""
    env = {name: value for name, value in os.environ.items() if not name.startswith("JSL_")}
    env |= {"LC_ALL": "C.UTF-8", **variables}
    done = subprocess.run(command, cwd=cwd, env=env, stdin=subprocess.DEVNULL, encoding="utf-8",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    assert done.returncode == code, f"exit code {done.returncode}:\n{done.stdout[-5000:]}"
    return done.stdout
