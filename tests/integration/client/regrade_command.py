#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""jsl-client regrade against a scripted gateway."""

import json
import signal
import socket
import unittest

from commands import NO_LEADER
from scripted import LOST, NO_FUNCTION, accept_request, answer, client, launched, problem

STARTED = answer({"version": 2, "regrading": 3}, 202)


def row(key: str, ok: int, **more: object) -> dict[str, object]:
    return {"key": key, "ok": ok, "cases": 2, "status": "ok" if ok == 2 else "wrong_answer", **more}


def page(*rows: object, **more: object) -> bytes:
    totals: dict[str, object] = {"version": 2, "total": 3, "regrading": 0}
    return answer(totals | {"results": rows, "next": None} | more)


class Regrade(unittest.TestCase):
    def test_only_changed_marks_are_printed(self) -> None:
        run = client("regrade t", page(row("b", 2, job="1"), next="b"), page(row("c", 1)),
                     STARTED, page(), page(row("a", 0), row("b", 2, job="2"), row("c", 2)))
        self.assertEqual(run.requests[2].line, "POST /functions/t/regrade")
        self.assertEqual(run.out.decode().splitlines(),
                         ["KEY  BEFORE            AFTER", "c    1/2 wrong_answer  2/2 ok"])
        self.assertIn("t@2: 1 of 3 results changed", run.err)

    def test_keys_with_the_same_name_are_compared_separately(self) -> None:
        before, after = row("a", 0, key_deleted=True), row("a", 1, key_deleted=True)
        run = client("regrade t --json", page(before, row("a", 2)), STARTED, page(),
                     page(after, row("a", 2, key_deleted=True)))
        self.assertEqual(json.loads(run.out), {"key": "a", "before": before, "after": after})

    def test_it_waits_through_a_change_of_leader_and_shows_the_progress(self) -> None:
        run = client("regrade t", page(), LOST, STARTED, page(regrading=2), NO_LEADER, page(),
                     LOST, page(), terminal=True)
        self.assertIn(b"2 of 3 results remain\r\033[Kjsl-client: ", run.out)

    def test_an_outdated_result_is_named_and_fails_the_command(self) -> None:
        rows = page(row("a", 2, outdated=True))
        run = client("regrade t", rows, STARTED, page(), rows, code=1)
        self.assertRegex(run.out, b"\na .* still outdated\n")
        self.assertRegex(run.err, "(?s)jobs --function t.*jobs-mb.*repeat: jsl-client regrade t")

    def test_the_list_of_jobs_marks_its_jobs(self) -> None:
        jobs = answer({"jobs": [{"id": "1", "regrade": True}], "next": None})
        self.assertIn(b"  (regrade)\n", client("jobs", jobs).out)

    def test_a_failed_wait_prints_no_changes(self) -> None:
        run = client("regrade t", page(row("a", 1)), STARTED, NO_FUNCTION, code=125)
        self.assertEqual(run.out, b"")
        self.assertIn("no such function", run.err)

    def test_an_interrupt_says_that_the_regrade_continues(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener, \
                launched("regrade t", listener) as child:
            for response in page(), STARTED:
                with accept_request(listener)[0] as connection:
                    connection.sendall(response)
            with accept_request(listener)[0]:
                child.send_signal(signal.SIGINT)
                self.assertIn(b"the regrade continues", child.communicate()[1])

    def test_an_old_gateway_is_named_as_the_cause(self) -> None:
        no_route = problem(404, "not_found", "there is no such route")
        self.assertIn("too old to regrade", client("regrade t", page(), no_route, code=125).err)

    def test_wrong_usage_sends_no_request(self) -> None:
        for words in "regrade t@1", "regrade a b", "regrade ..", "regrade t --key a":
            client(words, code=2)


if __name__ == "__main__":
    unittest.main()
