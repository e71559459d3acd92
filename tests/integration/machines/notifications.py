#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: apprise
"""The parts of notifications: the route, the watcher, and jsl-setup without systemd."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from fixture import BIN, SOURCE, Client, Cluster, Process, wait_for
from inbox import SECRET, Inbox

HELPERS = SOURCE / "deploy/setup"
cluster = Cluster(peers=1, gateways=2).start()
first, second = (gateway.client for gateway in cluster.gateways)
inbox = Inbox()
os.environ["no_proxy"] = "*"


def write_script(path: Path, text: str) -> Path:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


class Route(unittest.TestCase):
    def await_sender(self, api: Client, seconds: int, sender: str) -> None:
        wait_for(f"the sender {sender}",
                 lambda: api.send("GET", f"/health?claim_s={seconds}"),
                 lambda response: response.json["sender"] == sender)

    def test_a_claim_lasts_until_it_is_given_up_or_expires(self) -> None:
        self.await_sender(second, 3600, "this")
        self.await_sender(first, 0, "other")
        self.assertEqual(first.send("GET", "/health?claim_s=9").json["sender"], "other")
        self.assertNotIn("sender", second.send("GET", "/health").json)
        self.await_sender(second, 0, "none")
        self.await_sender(first, 1, "this")
        self.await_sender(first, 3600, "this")
        self.await_sender(second, 0, "other")
        self.await_sender(first, 1, "this")
        self.await_sender(second, 0, "none")

    def test_of_two_claims_the_older_wins(self) -> None:
        self.await_sender(second, 3600, "this")
        self.await_sender(first, 3600, "other")
        self.await_sender(second, 0, "none")
        self.await_sender(first, 0, "none")

    def test_only_known_parameters_are_checked(self) -> None:
        wait_for("health", lambda: first.send("GET", "/health?a=b&strict=true").status == 200)
        for query in "strict=1", "strict", "claim_s=", "claim_s=-1", "claim_s=3601":
            first.expect(400, "GET", f"/health?{query}")


class Watcher(unittest.TestCase):
    def test_text_stays_text_and_a_failure_is_repeated(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        text = "$(touch x) `touch x` ; touch x '\" %s --help"
        (folder / "warning").write_text(f"{text}\nanother line\n")
        program = write_script(folder / "program",
                               'mkdir failed && exit 1; { echo "$*"; cat; } >>received')
        (received := folder / "received").touch()
        watcher = Process([BIN / "jsl-client", "-g", first.url(), "health", "--watch", "--after",
                           "0", "--warning-file", "warning", "--run", program, "--", "-a", "b"],
                          folder / "output", cwd=folder)
        self.addCleanup(watcher.end)
        wait_for("the warning", received.read_text, lambda got: f"Warning: local: {text}\n" in got)
        (folder / "warning").unlink()
        wait_for("its end", received.read_text, lambda got: f"Resolved: local: {text}\n" in got)
        self.assertTrue(received.read_text().startswith("-a b\nStatus: "))
        self.assertFalse((folder / "x").exists())

    def test_apprise_gets_text_and_no_more_than_a_service_accepts(self) -> None:
        url = cluster.write_secret("url", inbox.url("json", "long"))
        line = "--tag=x $(id) <b>größe</b> \\n {app_id}"
        subprocess.run([HELPERS / "notifier.sh", "send", url], text=True, check=True,
                       input=f"{line}\n" * 100)
        self.assertEqual(inbox.messages[-1][1].splitlines(),
                         [line] * 43 + ["Further lines: 57; see jsl-client health."])


class Setup(unittest.TestCase):
    """The script gets a directory in place of the system's, and stubs for what needs root."""

    def setUp(self) -> None:
        self.root = root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in "jsl", "bin", "run/systemd/system":
            (root / folder).mkdir(parents=True)
        (root / "token").write_text("token\n")
        (root / "jsl/jsl.conf").write_text(f"""peer 1 {{ address = "127.0.0.1:1" }}
            gateway 100 {{ address = "127.0.0.1:2"  token-file = "{root}/token"
                           http = "127.0.0.1:{inbox.server_port}" }}\n""")
        script = (HELPERS / "jsl-setup.sh").read_text()
        script = re.sub("/(run|etc|var)/", lambda path: f"{root}{path[0]}", script)
        script = script.replace("@setupdir@", str(HELPERS)).replace("@sysconfdir@", str(root))
        self.script = write_script(root / "jsl-setup", script)
        for name, text in {
                "id": "echo 0", "runuser": 'shift 3; exec "$@"',
                "install": 'exec /usr/bin/install $(echo "$*" | sed "s/-o jsl//")',
                "systemctl": f'echo "$*" >>{root}/systemctl'}.items():
            write_script(root / "bin" / name, text)

    def setup(self, *words: str, status: int = 0, stdin: str = "") -> str:
        env = os.environ | {"PATH": f"{self.root}/bin:{BIN}:{os.environ['PATH']}"}
        done = subprocess.run([self.script, *words], input=stdin, text=True, env=env,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, done.stdout)
        self.assertNotIn(SECRET, done.stdout)
        return done.stdout

    def shared(self) -> dict[str, str]:
        return {path.name: path.read_text().strip() for path in self.root.glob("jsl/shared/*")}

    def test_urls_are_tried_shared_and_withdrawn(self) -> None:
        urls = {"notify": inbox.url("json", "setup"), "heartbeat": inbox.url("http", "setup")}
        self.setup("--notify", "-", "--heartbeat", urls["heartbeat"], stdin=urls["notify"])
        self.assertEqual((inbox.senders("test message"), self.shared()), (["setup"], urls))
        self.assertIn(("setup", ""), inbox.beats)
        self.assertIn("--heartbeat is on", self.setup("--notify", "off"))
        self.assertNotIn("disable", (self.root / "systemctl").read_text())
        self.setup("--heartbeat", "off")
        self.assertEqual(self.shared(), {})
        self.assertIn("disable --now jsl-alerts", (self.root / "systemctl").read_text())

    def test_a_bad_url_changes_nothing(self) -> None:
        inbox.refused.add("bad")
        for option, url, status, text in [
                ("--notify", inbox.url("json", "bad"), 1, "error=500"),
                ("--notify", inbox.url("nosuch", "bad"), 1, "could not send"),
                ("--notify", f"{inbox.url('json', 'a')}\n{inbox.url('json', 'b')}", 2, "one URL"),
                ("--notify", SECRET, 2, "one URL"), ("--notify", "-", 2, "one URL"),
                ("--heartbeat", inbox.url("http", "bad"), 1, "500"),
                ("--heartbeat", inbox.url("http", 'a"b'), 2, "one URL"),
                ("--heartbeat", inbox.url("json", "a"), 2, "one URL")]:
            self.assertIn(text, self.setup(option, url, status=status))
        self.assertEqual(self.shared(), {})
        self.assertFalse((self.root / "systemctl").exists())


with cluster:
    unittest.main()
