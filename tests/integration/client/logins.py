#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Which gateway jsl-client selects, which credential it sends there, and how it saves them."""

import json
import os
import pty
import ssl
import subprocess
import tempfile
import termios
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from fixture import wait_for
from scripted import CLIENT, ENV, WAIT_S, answer, problem, read_screen

ADMIN, ANN = "s3cret-of-admin", "s3cret-of-ann"


class Gateway(HTTPServer):
    """Responds to everything as to GET /about, and records the tokens."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.tokens: list[str] = []
        self.responses = {ADMIN: answer({"key": None}), ANN: answer({"key": {"name": "ann"}})}
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    server: Gateway

    def do_GET(self) -> None:
        token = self.headers.get("Authorization", "").removeprefix("Bearer ")
        self.server.tokens.append(token)
        self.wfile.write(self.server.responses.get(token, problem(401, "unauthorized", "no")))

    do_DELETE = do_GET


class Logins(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file = self.home / ".config/jsl/gateways.json"
        self.env = {**ENV, "HOME": str(self.home), "XDG_CONFIG_HOME": "", "JSL_CONFIG_DIR": "",
                    "JSL_GATEWAY": ""}
        self.prod, self.other = Gateway(), Gateway()
        self.client(f"login prod {self.prod.url}/", stdin=f"\ufeff{ADMIN}\r\n")

    def client(self, words: str, code: int = 0, stdin: str = "", **env: str) -> str:
        done = subprocess.run([CLIENT, *words.split()], input=stdin, encoding="utf-8",
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd=self.home,
                              env={**self.env, **env}, timeout=WAIT_S)
        self.assertEqual(done.returncode, code, done)
        self.assertNotIn("s3cret", done.stdout)
        return done.stdout

    def test_a_login_is_private_and_becomes_the_default(self) -> None:
        self.assertEqual([p.stat().st_mode & 0o777 for p in (self.file, self.file.parent)],
                         [0o600, 0o700])
        self.assertEqual(json.loads(self.client("whoami --json")), {
            "gateway": self.prod.url, "name": "prod", "selected_by": "default",
            "credential": str(self.file), "admin": True, "key": None})
        self.assertIn(f"using the gateway prod ({self.prod.url})", self.client("undeploy f", 125))

    def test_use_switches_and_logout_returns_to_local(self) -> None:
        self.client(f"login ann {self.prod.url}", stdin=ANN)
        self.assertIn("API key ann", self.client("whoami"))
        self.client("use prod")
        self.assertIn("administrator", self.client(f"whoami -g {self.prod.url}"))
        self.client("logout")
        self.assertNotIn(ADMIN, self.file.read_text())
        self.assertRegex(self.client("gateways"), r"\nlocal .* no +yes\nann .* yes +no\n$")

    def test_a_failed_command_changes_nothing(self) -> None:
        before, url = self.file.read_text(), self.other.url
        self.client("login prod", 125, "wrong")
        self.client("login prod", 2, "two\nlines")
        self.client(f"login {url}", 2, JSL_TOKEN=ADMIN)
        for words in [f"login prod {url}", f"login {url} {ANN}", f"login a/b {url}", "use prdo",
                      f"login {url.replace('//', '//me:s3cret@')}", "logout prdo"]:
            self.client(words, 2, ANN)
        self.assertEqual((self.file.read_text(), self.other.tokens), (before, [""]))

    def test_a_saved_credential_goes_only_to_its_own_url(self) -> None:
        self.prod.tokens.clear()
        for url in [self.other.url, f"{self.prod.url}/fn/f",
                    self.prod.url.replace("127.0.0.1", "localhost")]:
            self.assertIn(f"jsl-client login {url}", self.client("whoami", 125, JSL_GATEWAY=url))
        self.assertEqual(self.prod.tokens + self.other.tokens, ["", "", ""])
        self.client(f"whoami -g {self.prod.url.upper()}/")

    def test_a_saved_credential_reaches_no_proxy_and_follows_no_redirect(self) -> None:
        self.client("whoami", http_proxy=self.other.url, no_proxy="unused.invalid")
        self.prod.responses[ADMIN] = answer(b"", 307, f"Location: {self.other.url}/about")
        self.client("whoami", 125)
        self.assertEqual(self.other.tokens, [])

    def test_options_precede_the_environment_which_precedes_a_login(self) -> None:
        (self.home / "ann").write_text(ANN)
        for output in [self.client("whoami", JSL_TOKEN=f"{ANN}\n"),
                       self.client(f"whoami -g {self.other.url}", JSL_TOKEN=ANN),
                       self.client("whoami --token-file ann", JSL_TOKEN=ADMIN),
                       self.client("whoami", JSL_GATEWAY="prod", JSL_TOKEN_FILE="ann",
                                   JSL_TOKEN=ADMIN)]:
            self.assertIn("API key ann", output)
        self.assertIn("JSL_TOKEN: ", self.client("whoami", 2, JSL_TOKEN=f"{ANN}\nX: y"))

    def test_a_token_in_the_environment_stays_with_its_gateway(self) -> None:
        output = self.client("whoami -g prod", JSL_GATEWAY=self.other.url, JSL_TOKEN=ANN)
        self.assertIn("ignoring JSL_TOKEN", output)
        self.assertNotIn(ANN, self.prod.tokens)
        # logout reveals the selection without a request to the default port.
        self.assertIn("the gateway local", self.client("logout", JSL_TOKEN_FILE="token"))

    def test_a_revoked_credential_can_be_replaced(self) -> None:
        del self.prod.responses[ADMIN]
        self.assertIn("jsl-client login prod", self.client("whoami", 125))
        self.client("login prod", stdin=ANN)
        self.client("whoami")

    def test_a_token_that_an_open_gateway_ignores_is_not_saved(self) -> None:
        self.other.responses = dict.fromkeys(["", "typo"], answer({"key": None}))
        for token in self.other.responses:
            self.client(f"login {self.other.url}", stdin=token)
            self.assertRegex(self.client("whoami"), "Credential: +none")

    def test_a_damaged_file_is_never_overwritten(self) -> None:
        good = self.file.read_text()
        for text in [good.replace(f'"{ADMIN}"', ADMIN), good.replace(ADMIN, r"a\nb"), "[]"]:
            self.file.write_text(text)
            for words in [f"login {self.other.url}", "logout"]:
                self.assertIn(str(self.file), self.client(words, 2, ANN))
            self.assertEqual(self.file.read_text(), text)
        self.client(f"whoami -g {self.other.url}", JSL_TOKEN=ANN)

    def test_concurrent_logins_are_all_saved(self) -> None:
        with ThreadPoolExecutor(6) as pool:
            list(pool.map(lambda n: self.client(f"login g{n} {self.prod.url}", 0, ANN), range(6)))
        self.assertEqual(self.file.read_text().count(ANN), 6)

    def test_cacert_is_remembered_for_its_gateway_only(self) -> None:
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -keyout key -out ca -subj /CN=t "
                       "-addext subjectAltName=IP:127.0.0.1".split(),
                       cwd=self.home, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.home / "ca", self.home / "key")
        self.client(f"login {Gateway(tls).url} --cacert ca", stdin=ANN)
        self.home = Path("/")
        self.client("whoami")
        self.assertIn("--cacert", self.client(f"whoami -g {Gateway(tls).url}", 125))

    def test_the_prompt_hides_the_token_and_restores_the_terminal(self) -> None:
        screen, tty = pty.openpty()
        child = subprocess.Popen([CLIENT, "login", "prod"], env=self.env, stdin=tty, stdout=tty,
                                 stderr=tty, start_new_session=True)
        self.addCleanup(child.kill)
        wait_for("hidden input", lambda: not termios.tcgetattr(tty)[3] & termios.ECHO)
        os.write(screen, f"{ANN}\n".encode())
        self.assertEqual(child.wait(WAIT_S), 0)
        self.assertTrue(termios.tcgetattr(tty)[3] & termios.ECHO)
        os.close(tty)
        self.assertNotIn(b"s3cret", read_screen(screen))
        self.assertIn(ANN, self.file.read_text())


unittest.main()
