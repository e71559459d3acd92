#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""usage: schedule.py [TEST...]

Sets, reads and ends schedules at a real gateway. schedule_ticks.sh checks their jobs.
"""

import shutil
import unittest
from typing import Any

from api_client import Client
from fixture import DevCluster

cluster = DevCluster()
tzdata = cluster.dir / "tzdata"
cluster.gateway.prefix.append(f"TZDIR={tzdata}")
cluster.start()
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


class TimeZones(unittest.TestCase):
    PATH = "/functions/zoned"
    IN_NEPAL = "Asia/Kathmandu", "02-28T22:45"

    def setUp(self) -> None:
        (tzdata / "Asia").mkdir(parents=True, exist_ok=True)
        for name in "UTC", "Asia/Kathmandu", "Asia/Tokyo":
            shutil.copy(f"/usr/share/zoneinfo/{name}", tzdata / name)
        api.expect(201, "PUT", self.PATH, SOURCE, JSL_Schedule=RARE, JSL_Time_Zone="Asia/Kathmandu")
        self.addCleanup(api.expect, 204, "DELETE", self.PATH)

    def after(self, method: str, body: Any = None, status: int = 200) -> tuple[Any, str]:
        function = api.expect(status, method, self.PATH, body)
        return function.get("time_zone"), function["next_run"][5:16]

    def refusal(self, name: str) -> str:
        return api.refusal(400, "PUT", self.PATH, {"time_zone": name})

    def test_a_zone_stays_until_it_is_changed(self) -> None:
        self.assertEqual(self.after("PUT", SOURCE + "\n", 201), self.IN_NEPAL)
        api.expect(200, "PUT", self.PATH, {"schedule": None})
        self.assertEqual(self.after("PUT", {"schedule": RARE}), self.IN_NEPAL)
        self.assertNotIn("time_zone", api.expect(200, "GET", self.PATH, **api.new_key("stranger")))
        for method in "PUT", "PATCH":
            self.assertEqual(self.after(method, {"time_zone": "Asia/Tokyo"}),
                             ("Asia/Tokyo", "02-28T19:30"))
            self.assertEqual(self.after(method, {"time_zone": None}), (None, "02-29T04:30"))

    def test_unknown_names(self) -> None:
        shutil.copy(tzdata / "UTC", tzdata / "localtime")
        for name in ("Asia/Atlantis", "Asia/tokyo", "Asia", "UTC/x", "", "+01:00", "localtime",
                     "Asia/../UTC", "Asia//Tokyo", str(tzdata / "UTC"), "UTC\0", "Z" + "ü" * 500):
            self.assertRegex(self.refusal(name), "time_zone: '.*' is not a known time zone")
        self.assertIn("the package tzdata-legacy", self.refusal("Asia/Calcutta"))
        self.assertEqual(self.after("GET"), self.IN_NEPAL)

    def test_only_setting_a_zone_reads_tzdata(self) -> None:
        shutil.copy(tzdata / "Asia/Tokyo", tzdata / "Asia/Kathmandu")
        self.assertEqual(self.after("GET"), self.IN_NEPAL)
        updated = "Asia/Kathmandu", "02-28T19:30"
        self.assertEqual(self.after("PUT", {"time_zone": "Asia/Kathmandu"}), updated)
        (tzdata / "Asia/Tokyo").write_text("TZif")
        self.assertIn("its file is damaged", self.refusal("Asia/Tokyo"))
        shutil.rmtree(tzdata)
        self.assertIn("install the package tzdata", self.refusal("Asia/Tokyo"))
        self.assertEqual(self.after("GET"), updated)


with cluster:
    unittest.main()
