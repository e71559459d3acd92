#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""How jsl-client calls and describes a function, and what it says when a handler is run."""

import unittest
from unittest.mock import patch

from scripted import ENV, answer, client

OK = answer(b"", 200, "JSL-Request-Id: 1")


class Calls(unittest.TestCase):
    def test_the_method_depends_on_the_path_and_the_input(self) -> None:
        for words, stdin, line, body in [
                ("f", b"", "POST /functions/f", b""),
                ("f@2 /a%2Fb?c=/../é#", b"", "GET /fn/f@2/a%2Fb?c=/../%C3%A9%23", b""),
                ("f /a", b"x", "POST /fn/f/a", b"x"),
                ("f -X put", b"x", "PUT /fn/f/", b"x"),
                ("f -XHEAD", b"x", "HEAD /fn/f/", b"")]:
            request = client(f"call {words}", OK, stdin=stdin).requests[0]
            self.assertEqual((request.line, request.body), (line, body))

    def test_headers_replace_those_of_the_client(self) -> None:
        own = {"content-type": "text/csv", "authorization": "x" * 5000}
        with patch.dict(ENV, JSL_TOKEN="token"):
            run = client("call f" + "".join(f" -H {k}:{v}" for k, v in own.items()), OK)
        for name, value in own.items():
            self.assertEqual(run.requests[0].headers.get_all(name), [value])

    def test_include_prints_the_headers_as_text(self) -> None:
        response = answer(b"gone", 404, "JSL-Request-Id: \x1b")
        self.assertEqual(client("call f / -i", response, code=1).out,
                         b"HTTP/1.1 404 X\nContent-Length: 4\nJSL-Request-Id: \x1b\n\ngone")
        self.assertIn(b"Id: ^[", client("call f / -i", response, code=1, terminal=True).out)

    def test_deploy_does_not_take_an_option_of_java_for_a_method(self) -> None:
        self.assertIn("--jvm-option", client("deploy f A.java -Xss2m", code=2).err)
        self.assertIn("--memory-mb", client("run A.java -Xmx1g", code=2).err)

    def test_an_invalid_call_is_not_sent(self) -> None:
        for words in ["/../../keys", "/a/%2E./b", "-X A/B", "-H s3cret", "-H A:s3cret\r\nB:c",
                      "-H host:other"]:
            self.assertNotIn("s3cret", client(f"call f {words}", code=2).err)

    def test_settings_go_to_stderr_and_leave_out_the_code(self) -> None:
        function = {"versions": [{"name": "f"}], "path": "/fn/f/", "application": True,
                    "env": ["A", "\x1b"], "private": False, "aliases": {"prod": 1},
                    "request": {"sources": [{"name": "A.java"}], "limits": {"memory_mb": 64}}}
        about = {"applications": {"defaults": {"memory_mb": 512, "processes": 9}}}
        run = client("functions f", answer(function), answer(about))
        self.assertEqual(run.column(0), ["NAME", "f"])
        self.assertEqual(" ".join(run.err.split()),
                         f"url http://{run.requests[0].headers['Host']}/fn/f/ application true "
                         "env A ^[ aliases.prod 1 memory_mb 64 processes 9 (default)")

    def test_run_says_to_deploy_a_handler(self) -> None:
        message = "NoSuchMethodException: A has no public static void main(String[])\n"
        result = answer({"status": "exception", "message": message}, 400)
        for source, is_handler in [(b"class A implements HttpHandler {}", True),
                                   (b"class A {}", False)]:
            err = client("run /dev/stdin", result, code=1, stdin=source).err
            self.assertEqual(("deploy" in err, message in err), (is_handler, not is_handler))


unittest.main()
