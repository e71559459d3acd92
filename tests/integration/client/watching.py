#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""deploy --watch with sources, against a gateway that the test plays step by step."""

import os
import signal
import socket
import unittest
from typing import Any, Callable

from commands import InFolder
from layouts import write
from scripted import LOST, NO_FUNCTION, answer, client, launched, problem, read_request
from uploads import DEPLOYED, HAS

COMPILE_ERROR = problem(422, "does_not_compile", "';' expected")


def save(path: str, text: str) -> None:
    """Replaces the file by renaming another one, as many editors do."""
    write(".new", text)
    os.rename(".new", path)


def texts(request: Any) -> list[str]:
    return [source["text"] for source in request["sources"]]


def page(text: str) -> bytes:
    return answer({"lines": [{"text": text}], "next": text, "more": True})


class Watching(InFolder):
    def watch(self, words: str) -> None:
        self.listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.child = self.enterContext(launched(f"deploy --watch {words}".strip(), self.listener))
        assert self.child.stderr is not None
        self.stderr = self.child.stderr

    def respond(self, start: str, response: bytes,
                meanwhile: Callable[[], object] = lambda: None) -> Any:
        """Waits for the request that begins with `start`. Only queries may precede it."""
        while True:
            with self.listener.accept()[0] as connection:
                request = read_request(connection)
                if request.line.startswith(start):
                    meanwhile()
                    connection.sendall(response)
                    return request.json() if request.body else request.line
                self.assertRegex(request.line, "^(GET|HEAD) ")
                connection.sendall(HAS if " /files/" in request.line else NO_FUNCTION)

    def poll(self, response: bytes = page("")) -> str:
        return str(self.respond("GET /functions/f/logs", response))

    def expect_message(self, text: str) -> None:
        os.set_blocking(self.stderr.fileno(), False)
        err = b""
        while text.encode() not in (err := err + (self.stderr.read() or b"")):
            self.poll()


class Sources(Watching):
    def test_each_change_is_deployed_even_after_an_error(self) -> None:
        save("t/A.java", "a")
        self.watch("f t")
        self.respond("PUT", COMPILE_ERROR, meanwhile=lambda: save("t/A.java", "b"))
        self.assertEqual(texts(self.respond("PUT", DEPLOYED)), ["b"])
        save("t/C.java", "c")
        self.assertEqual(texts(self.respond("PUT", DEPLOYED)), ["b", "c"])
        os.remove("t/A.java")
        self.assertEqual(texts(self.respond("PUT", DEPLOYED)), ["c"])
        save("t/C.java~", "a backup is no change")
        for _ in range(4):
            self.poll()

    def test_only_new_lines_of_the_log_are_printed(self) -> None:
        self.watch("f A.java")
        self.poll(page("old"))
        self.respond("PUT", DEPLOYED)
        self.assertIn("since=old", self.poll(page("new")))
        self.assertIn("since=new", self.poll(answer({"lines": []})))
        self.child.send_signal(signal.SIGINT)
        out, err = self.child.communicate()
        self.assertEqual((out.count(b"old"), out.count(b"new")), (0, 1))
        self.assertTrue(err.endswith(b"stopped watching\n"), err)

    def test_a_function_is_restored_after_a_restart_but_not_after_undeploy(self) -> None:
        self.watch("f A.java")
        self.respond("PUT", DEPLOYED)
        self.poll(LOST)
        self.respond("PUT", DEPLOYED)
        self.poll()
        self.poll(NO_FUNCTION)
        self.respond("GET /history", answer({"calls": []}))
        self.respond("PUT", DEPLOYED)
        self.poll()
        self.poll(NO_FUNCTION)
        self.respond("GET /history", answer({"calls": [0]}))
        self.expect_message("f was deleted")

    def test_the_project_file_is_read_again(self) -> None:
        save("jsl.json", "{")
        self.watch("")
        self.assertIn(b"jsl.json:1", self.stderr.readline())
        for name in "f", "g":
            save("jsl.json", f'{{"name": "{name}", "artifact": "A.java"}}')
            self.respond(f"PUT /functions/{name}", DEPLOYED)
            self.respond(f"GET /functions/{name}/logs", page(""))

    def test_a_wrong_command_line_is_not_watched(self) -> None:
        for words in "", " f --memory-mb 64", " f Missing.java", " A.java":
            client(f"deploy --watch{words}", code=2)


if __name__ == "__main__":
    unittest.main()
