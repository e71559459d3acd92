#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: zones.py [YEAR...]

Compares the ticks of schedules in all installed time zones with Python's zoneinfo (S51), around
each change of the offset in these years. PYTHONTZPATH selects another copy of tzdata.
"""

import subprocess
import sys
from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from itertools import count, product
from zoneinfo import TZPATH, ZoneInfo, available_timezones

from fixture import BUILD, expect, same

# Samoa skipped a day in 2011. After 2037, most zones have only the rule in their file's footer.
YEARS = [int(year) for year in sys.argv[1:]] or [2011, 2027, 2040]
DAY = 24 * 60
WEEK = 7 * DAY
# The minutes, hours and ISO weekdays of each schedule.
SCHEDULES = {
    "30 2 * * *": ([30], [2], range(1, 8)),
    "0,50 0-3,23 * * fri,sun": ([0, 50], [0, 1, 2, 3, 23], [5, 7]),
    "15 * * * sun": ([15], range(24), [7]),
}


def local(minute: int, zone: ZoneInfo) -> datetime:
    return datetime.fromtimestamp(minute * 60, zone).replace(tzinfo=None)


def minute_of(time: datetime) -> int:
    return int(time.timestamp()) // 60


def weeks_to_check(zone: ZoneInfo, year: int) -> Iterator[int]:
    first = minute_of(datetime(year, 1, 1, tzinfo=timezone.utc))
    for week in range(first, first + 53 * WEEK, WEEK):
        if week == first or local(week + WEEK, zone) - local(week, zone) != timedelta(weeks=1):
            yield week


def runs_of(time: datetime, zone: ZoneInfo, is_hourly: bool) -> list[int]:
    """Unlike jsl, this converts from local time to UTC."""
    first, second = (minute_of(time.replace(tzinfo=zone, fold=fold)) for fold in (0, 1))
    if first <= second:
        return [first, second] if is_hourly else [first]
    # The time does not exist.
    return [] if is_hourly else [next(m for m in count(second) if local(m, zone) > time)]


def expected_ticks(zone: ZoneInfo, after: int, schedule: str) -> list[int]:
    minutes, hours, weekdays = SCHEDULES[schedule]
    days = [local(after, zone) + timedelta(days=n) for n in range(-1, 10)]
    times = [day.replace(hour=hour, minute=minute) for day in days if day.isoweekday() in weekdays
             for hour, minute in product(hours, minutes)]
    return sorted({tick for time in times for tick in runs_of(time, zone, len(hours) == 24)
                   if after < tick <= after + WEEK + DAY})


def main() -> None:
    zones = [ZoneInfo(name) for name in sorted(available_timezones() - {"localtime"})]
    expect(len(zones) > 300, "tzdata is missing")
    cases = [(zone, week, schedule) for zone, year in product(zones, YEARS)
             for week in weeks_to_check(zone, year) for schedule in SCHEDULES]
    lines = [f"{zone} {week} {week + WEEK + DAY} {schedule}" for zone, week, schedule in cases]
    output = subprocess.check_output([BUILD / "tests/unit/zone_ticks"], input="\n".join(lines),
                                     cwd=TZPATH[0], text=True)
    for case, line, got in zip(cases, lines, output.splitlines(), strict=True):
        ticks = expected_ticks(*case)
        same(line, ticks + ticks[::-1], [int(tick) for tick in got.split()])
    print(f"{len(cases)} cases in {len(zones)} zones agree")


if __name__ == "__main__":
    main()
