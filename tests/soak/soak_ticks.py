# SPDX-License-Identifier: BSD-2-Clause
"""A function that runs each minute. The rule S30 must hold:

* No tick has two jobs, each job is ok, and no two jobs overlap.
* After an outage, one job stands for the missed ticks.
* Another tick lacks its job only if the last job had not ended.
"""
import datetime
import threading
import time
from random import Random
from typing import Any

from fixture import same
from soak_cluster import outages, wait_for
from soak_http import ask, delete
from soak_kind import Kind, Uses
from soak_uses import program


def seconds(text: str) -> float:
    """A time of an answer."""
    return datetime.datetime.fromisoformat(text.replace('Z', '+00:00')).timestamp()


class Schedules(Kind):
    """The ledger has the ended jobs since begin(). A tick is its time in seconds."""

    def __init__(self) -> None:
        super().__init__('ticks', 'jobs')
        self.first_tick = 0
        self.jobs: list[Any] = []
        self.lock = threading.Lock()

    def uses(self) -> Uses:
        return {self.scheduled_jobs: 1}

    def prepare(self, rng: Random) -> None:
        ask('PUT /functions/tick', {'source': program('System.out.print("tick");')})

    def begin(self) -> None:
        self.jobs = []
        function = ask('PUT /functions/tick', {'schedule': '* * * * *'})
        self.first_tick = round(seconds(function['next_run']))

    def settle(self) -> None:
        wait_for('a scheduled job', lambda: self.collect() and self.jobs)
        until = time.time()
        ask('PUT /functions/tick', {'schedule': None})
        wait_for('the end of all scheduled jobs', self.collect)
        self.check_jobs()
        self.check_ticks(until)

    def scheduled_jobs(self, _: Random) -> None:
        self.collect()

    def collect(self) -> bool:
        """Move the ended jobs from the store into the ledger. True if no other one is left."""
        with self.lock:
            jobs = ask('GET /jobs?function=tick&limit=1000')['jobs'][::-1]
            for job in jobs:
                if job['ended']:
                    self.jobs.append(ask(f'GET /jobs/{job["id"]}'))
                    delete(f'/jobs/{job["id"]}')
            return all(job['ended'] for job in jobs)

    def check_jobs(self) -> None:
        served = [job['scheduled'] for job in self.jobs]
        same('the ticks of the jobs', sorted(set(served)), served)
        for job in self.jobs:
            same(f'the result of {job}', ('ok', 'tick'), (job['status'], job['stdout']))
            same(f'{job["id"]} has the last tick', seconds(job['created']) // 60 * 60,
                 seconds(job['scheduled']))
        for job, later in zip(self.jobs, self.jobs[1:]):
            same(f'the end of {job["id"]} before the next', True, job['ended'] <= later['created'])
        self.counts['jobs'] += len(self.jobs)

    def check_ticks(self, until: float) -> None:
        """The tick of the last minute may still have been on its way."""
        served = {round(seconds(job['scheduled'])) for job in self.jobs}
        ticks = served.union(range(self.first_tick, int(until) - 60, 60))
        for tick in ticks - served:
            skipped = any(seconds(job['created']) < tick <= seconds(job['ended'])
                          for job in self.jobs)
            same(f'a reason why the tick {tick} has no job', True,
                 skipped or outages.any_at(tick + 60))
        self.counts['ticks'] += len(ticks)
