# SPDX-License-Identifier: BSD-2-Clause
"""How long jsl-client waits. The tests play the gateway and advance the client's clock."""

import os
import socket
import subprocess
import unittest

from commands import NO_LEADER, OK, RUNNING, InFolder, end
from scripted import ENV, answer, launched, read_request, stream

ENV["LD_PRELOAD"] = os.environ["FAKE_CLOCK_LIBRARY"]
DAY_S = 86400
CHECK_S = 1.3  # libcurl checks its timeouts once a second


def skip(seconds: int) -> None:
    """Adds to the second field of the file; see tests/lib/fake_clock.c."""
    with open(os.environ["FAKE_CLOCK_FILE"], "r+b") as file:
        skipped = int(os.pread(file.fileno(), 15, 16) or b"0")
        os.pwrite(file.fileno(), b"%015d" % (skipped + seconds), 16)


class Timeouts(InFolder):
    def launch(self, words: str) -> socket.socket:
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.child = self.enterContext(launched(words, self.listener))
        return self.accept()

    def accept(self) -> socket.socket:
        gateway = self.enterContext(self.listener.accept()[0])
        read_request(gateway)
        return gateway

    def expect_waiting(self) -> None:
        self.assertRaises(subprocess.TimeoutExpired, self.child.wait, CHECK_S)

    def expect_exit(self, code: int, text: str = "") -> None:
        err = self.child.communicate(timeout=30)[1].decode()
        self.assertEqual(self.child.returncode, code, err)
        self.assertIn(text, err)

    def print_through(self, gateway: socket.socket) -> None:
        """Sends output, and waits until the client has printed it."""
        assert self.child.stdout
        gateway.sendall(stream(("stdout", "a")).removeprefix(stream()))
        self.assertEqual(self.child.stdout.read(1), b"a")

    def test_a_query_times_out_after_ten_minutes(self) -> None:
        self.launch("functions --retry 0")
        skip(540)
        self.expect_waiting()
        skip(61)
        self.expect_exit(125, "timed out")

    def test_user_code_may_run_as_long_as_the_cluster_allows(self) -> None:
        deployed = answer({"name": "f", "version": 1}, 201)
        for words, response in [("call f", OK), ("run A.java --json", OK),
                                ("deploy f A.java --retry 0", deployed)]:
            with self.subTest(words):
                gateway = self.launch(words)
                skip(3 * DAY_S)
                self.expect_waiting()
                gateway.sendall(response)
                self.expect_exit(0)
        self.launch("call f")
        skip(4 * DAY_S + 1)
        self.expect_exit(125, "timed out")

    def test_a_slow_server_gets_a_hint_about_its_port(self) -> None:
        gateway = self.launch("deploy f A.java --server")
        skip(16)
        self.expect_waiting()
        gateway.sendall(answer({"name": "f", "version": 1}, 201))
        self.expect_exit(0, "add --port")

    def test_a_stream_times_out_only_when_it_is_silent(self) -> None:
        gateway = self.launch("show j1 --retry 0")
        gateway.sendall(stream(RUNNING))
        for _ in range(20):
            self.print_through(gateway)
            skip(60)
        self.expect_waiting()
        skip(91)
        self.expect_exit(125, "gone silent")

    def test_retries_end_after_a_minute(self) -> None:
        self.launch("functions").sendall(NO_LEADER)
        for seconds in 40, 21:
            gateway = self.accept()
            skip(seconds)
            gateway.sendall(NO_LEADER)
        self.expect_exit(125, "no leader")

    def test_each_outage_of_a_stream_gets_its_own_minute(self) -> None:
        gateway = self.launch("show j1")
        for _ in range(3):
            gateway.sendall(stream(RUNNING))
            self.print_through(gateway)
            skip(61)
            gateway.close()
            gateway = self.accept()
        gateway.sendall(stream(end(stdout="aaa")))
        self.expect_exit(0)


if __name__ == "__main__":
    unittest.main()
