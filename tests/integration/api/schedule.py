#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: schedule.py [TEST...]

Sets, reads and ends schedules at a real gateway. schedule_ticks.sh checks their jobs.
"""

import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster

cluster = DevCluster().start()
api = Client(cluster.gateway.http)
SOURCE = "public class A { public static void main(String[] args) {} }"
PATH = "/functions/report"
RARE = "30 4 29 feb *"


def schedule_of(function: dict[str, Any]) -> tuple[Any, Any]:
    return function["schedule"], function["next_run"]


class Schedules(unittest.TestCase):
    def test_life_of_a_schedule(self) -> None:
        owner, other = api.new_key("owner", hosting=True), api.new_key("other")
        first = api.expect(201, "PUT", PATH, SOURCE, JSL_Schedule=RARE, **owner)
        self.assertEqual(first["schedule"], RARE)
        self.assertRegex(first["next_run"], r"^\d{4}-02-29T04:30:00.000Z$")
        second = api.expect(201, "PUT", PATH, {"function": "report", "label": "x"}, **owner)
        listed, = api.expect(200, "GET", "/functions", **owner)["functions"]
        for function in second, listed, api.expect(200, "GET", PATH):
            self.assertEqual(schedule_of(function), schedule_of(first))
        for path in PATH, "/functions":
            self.assertNotRegex(str(api.expect(200, "GET", path, **other)), "schedule|next_run")
        api.expect(403, "PUT", PATH, {"schedule": None}, **other)

        api.expect(200, "PUT", "/keys/owner", {"hosting": False})
        self.assertEqual(schedule_of(api.expect(200, "GET", PATH, **owner)), (RARE, None))
        self.assertIn("schedule needs the field hosting of the key owner",
                      api.refusal(403, "PUT", PATH, {"schedule": "@daily"}, **owner))
        ended = api.expect(200, "PUT", PATH, {"schedule": None}, **owner)
        self.assertEqual((ended["version"], *schedule_of(ended)), (2, None, None))

    def test_refusals(self) -> None:
        for schedule, text in [("* 24 * * *", "schedule: the hour must be *, or 0 to 23"),
                               ("0 0 31 2 *", "schedule: it would never run"),
                               ("", "schedule: it needs 5 fields"),
                               ("* * * * *\0", "schedule: it needs 5 fields"),
                               (5, "schedule must be a string")]:
            self.assertIn(text, api.refusal(400, "PUT", PATH, {"schedule": schedule}))
        self.assertIn("JSL-Schedule: '@reboot' is unknown",
                      api.refusal(400, "PUT", PATH, SOURCE, JSL_Schedule="@reboot"))
        self.assertIn("must be given once",
                      api.refusal(400, "PUT", PATH, {"schedule": None}, JSL_Schedule=RARE))
        self.assertIn("schedule is a field of functions",
                      api.refusal(400, "POST", "/jobs", {"source": SOURCE, "schedule": RARE}))
        self.assertIn("schedule: the function has no code",
                      api.refusal(400, "PUT", "/functions/task", {"cases": [{}], "schedule": RARE}))
        api.expect(404, "PUT", "/functions/absent", {"schedule": RARE})


with cluster:
    unittest.main()
