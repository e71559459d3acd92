# SPDX-License-Identifier: BSD-2-Clause
"""How long jsl-client waits. The tests play the gateway and advance the client's clock."""

import os
import pty
import re
import select
import socket
import subprocess
import unittest

from commands import NO_LEADER, OK, RUNNING, InFolder, end, health
from scripted import (ENV, NO_FUNCTION, accept_request, answer, launched, problem, read_request,
                      read_screen, stream)

ENV["LD_PRELOAD"] = os.environ["FAKE_CLOCK_LIBRARY"]
DAY_S = 86400
CHECK_S = 1.3  # libcurl checks its timeouts once a second


def skip(seconds: int) -> None:
    """Adds to the second field of the file; see tests/lib/fake_clock.c."""
    with open(os.environ["FAKE_CLOCK_FILE"], "r+b") as file:
        skipped = int(os.pread(file.fileno(), 15, 16) or b"0")
        os.pwrite(file.fileno(), b"%015d" % (skipped + seconds), 16)


class Waiting(InFolder):
    def launch(self, words: str, output: int = subprocess.PIPE) -> socket.socket:
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.child = self.enterContext(launched(words, self.listener, output))
        return self.accept()

    def accept(self) -> socket.socket:
        return self.enterContext(accept_request(self.listener, NO_FUNCTION)[0])

    def expect_waiting(self) -> None:
        self.assertRaises(subprocess.TimeoutExpired, self.child.wait, CHECK_S)

    def expect_exit(self, code: int, text: str = "") -> None:
        err = self.child.communicate(timeout=30)[1].decode()
        self.assertEqual(self.child.returncode, code, err)
        self.assertIn(text, err)


class Timeouts(Waiting):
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

    def test_the_wait_for_an_undo_ends(self) -> None:
        undo = {"time": "2026-01-01T00:00:00Z", "cause": "import", "snapshot": None}
        volume: dict[str, object] = {"name": "f", "id": "1"}
        cases: list[tuple[dict[str, object], str]] = [
            ({}, "to find the earlier data"), ({"undo": undo}, "only on the worker's disk")]
        for later, text in cases:
            listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
            self.child = self.enterContext(launched("volume f restore a --yes", listener))
            for body in volume, {"snapshots": [{"id": "a"}]}, {"bytes": 0}, volume | later:
                with accept_request(listener, volume=None)[0] as gateway:
                    gateway.sendall(answer(body))
            with accept_request(listener, volume=None)[0] as gateway:
                skip(10 if later else 3)
                gateway.sendall(answer(volume | later))
            self.expect_exit(0, text)

    def test_user_code_may_run_as_long_as_the_cluster_allows(self) -> None:
        for words in "call f", "run A.java --json":
            with self.subTest(words):
                gateway = self.launch(words)
                skip(3 * DAY_S)
                self.expect_waiting()
                gateway.sendall(OK)
                self.expect_exit(0)
        self.launch("call f")
        skip(4 * DAY_S + 1)
        self.expect_exit(125, "timed out")

    def test_a_stream_times_out_only_when_it_is_silent(self) -> None:
        gateway = self.launch("show j1 --retry 0")
        gateway.sendall(stream(RUNNING))
        for _ in range(20):
            self.print_through(gateway)
            skip(60)
        self.expect_waiting()
        skip(91)
        self.expect_exit(125, "gone silent")

    def test_a_watcher_waits_a_minute_and_ends_a_program_that_hangs(self) -> None:
        self.launch("health --watch --run sleep -- 1000").sendall(health("down", "no_leader"))
        assert self.child.stdout and self.child.stderr
        for seconds in 24, 26:
            gateway = self.accept()
            self.assertFalse(select.select([self.child.stdout], [], [], 0)[0])
            skip(seconds)
            gateway.sendall(health("down", "no_leader"))
        self.assertEqual(self.child.stdout.readline(), b"Status: down\n")
        self.expect_waiting()
        skip(45)
        self.assertIn(b"sleep took too long", self.child.stderr.readline())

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


def rollout(output: str = "", end: int = 0, id: str = "a", state: str = "starting") -> bytes:
    return answer({"rollout": {"id": id, "state": state, "output": output, "next": end}})


class Rollouts(Waiting):
    DEPLOYED = answer({"name": "f", "version": 2}, 201)
    FAILED = problem(422, "does_not_start", "", job={
        "status": "exception", "message": "x", "stdout": "out\nlast out\n",
        "stderr": "\x1b[2J\nagain\nagain\nlast err\n"})

    def play(self, gateway: socket.socket, polls: list[bytes], result: bytes,
             seconds: int = 5) -> list[int]:
        """After a pause, responds to the polls and then to the change. Returns their offsets."""
        offsets = []
        skip(seconds)
        for response in polls:
            # A further byte of the status line wakes the client.
            gateway.sendall(result[:1])
            result = result[1:]
            with self.listener.accept()[0] as connection:
                line = read_request(connection).line
                offsets.append(int(line.removeprefix("GET /functions/f/rollout?since=")))
                connection.sendall(response)
        self.listener.close()
        gateway.sendall(result)
        return offsets

    def test_a_change_may_take_as_long_as_the_cluster_allows(self) -> None:
        for words in "deploy f A.java", "alias f prod 2", "rollback f":
            with self.subTest(words):
                self.play(self.launch(words), [rollout("up\n")], self.DEPLOYED, 3 * DAY_S)
                self.expect_exit(0, "up\n")

    def test_the_output_continues_after_a_failed_poll_and_restarts_with_a_new_id(self) -> None:
        polls = [rollout("one\n", 4), NO_LEADER, rollout("three\n", 10, "b"),
                 rollout("two\nthree\n", 10, "b")]
        offsets = self.play(self.launch("update f --port 1"), polls, self.DEPLOYED)
        title = b"jsl-client: f is starting; its output follows\n"
        self.assertEqual(offsets, [0, 4, 4, 0])
        self.assertEqual(self.child.communicate(),
                         (b"f@2\n", title + b"one\n" + title + b"two\nthree\n"))

    def test_a_terminal_shows_each_line_of_a_failure_once_and_safely(self) -> None:
        screen, tty = pty.openpty()
        gateway = self.launch("deploy f A.java", tty)
        os.close(tty)
        self.play(gateway, [rollout("\x1b[2J\nout\nagain\n")], self.FAILED)
        self.assertEqual(read_screen(screen).decode().splitlines()[1:-1],
                         ["^[[2J", "out", "again", "last out", "again", "last err"])

    def test_stdout_of_a_failure_does_not_depend_on_the_polls(self) -> None:
        self.play(self.launch("deploy f A.java"), [rollout("out\n")], self.FAILED)
        self.assertEqual((self.child.communicate()[0], self.child.returncode),
                         (b"out\nlast out\n", 1))

    def test_only_a_silent_start_gets_a_hint(self) -> None:
        for options, poll, hints in [("", NO_FUNCTION, ["add --port"]), ("", rollout("up\n"), []),
                                     (" --health-path /up", rollout(), ["--health-path"]),
                                     ("", rollout(state="waiting"), ["a worker"])]:
            self.play(self.launch(f"deploy f A.java --server{options}"), [poll], self.DEPLOYED, 16)
            err = self.child.communicate()[1].decode()
            self.assertEqual(re.findall("add --port|--health-path|a worker", err), hints)


class SlowStarts(Waiting):
    def deploy(self, words: str, age_ms: int = 3000, **fields: object) -> str:
        """Returns stderr of a change that takes 3 s, and whose instance has this age."""
        gateway = self.launch(words)
        assert self.child.stdout
        skip(3)
        gateway.sendall(answer({"name": "f", "version": 2, "hibernate": False, **fields}, 201))
        while True:
            if self.listener in select.select([self.listener, self.child.stdout], [], [])[0]:
                with self.listener.accept()[0] as connection:
                    found = read_request(connection).line == "GET /functions/f@2/instances"
                    connection.sendall(answer({"instances": [{"age_ms": age_ms}] if found else []}))
            elif not os.read(self.child.stdout.fileno(), 4096):
                return self.child.communicate()[1].decode()

    def test_deploy_suggests_hibernation(self) -> None:
        self.assertRegex(self.deploy("deploy f A.java"), "took 3 s .* update f --hibernate")

    def test_a_slow_compiler_or_a_queue_is_no_slow_start(self) -> None:
        self.assertEqual(self.deploy("deploy f A.java", age_ms=2999), "")

    def test_nothing_is_suggested_if_the_user_has_decided(self) -> None:
        self.assertEqual(self.deploy("deploy f A.java", min_instances=1), "")
        for words in "deploy f A.java --hibernate=no", "update f --reset hibernate":
            self.assertEqual(self.deploy(words), "", words)

    def test_nothing_is_suggested_if_the_gateway_lacks_hibernation(self) -> None:
        self.assertEqual(self.deploy("deploy f A.java", hibernate=None), "")


if __name__ == "__main__":
    unittest.main()
