# SPDX-License-Identifier: BSD-2-Clause
"""A function runs each minute. The leader is killed within a moment of each tick, and again within
each minute. Once the whole cluster is down for two ticks. The rule S30 must hold:

* No tick has two jobs, each job is ok, and no two jobs overlap.
* One job stands for the ticks of the stop.
* Another tick lacks its job only if the last job had not ended, or if the cluster was not whole.
"""
import argparse
import collections
import datetime
import time
from random import Random
from signal import SIGKILL
from typing import Any

import soak_census
from jobs_client import same
from soak import failure_ends_all
from soak_cluster import LASTING, NODES, PEERS, configure, start, stop, wait_for
from soak_faults import is_whole
from soak_http import ask, metrics

SOURCE = 'public class Tick { public static void main(String[] args) { System.out.print("x"); } }'
STOP_TICKS = 2


def seconds(text: str) -> float:
    """A time of an answer."""
    return datetime.datetime.fromisoformat(text.replace('Z', '+00:00')).timestamp()


def sleep_until(moment: float) -> None:
    time.sleep(max(0.0, moment - time.time()))


def all_jobs() -> list[dict[str, Any]]:
    """The oldest first."""
    return list(reversed(ask('GET /jobs?function=tick&limit=1000')['jobs']))


class Run:
    """One run. A tick is its time in seconds."""

    def __init__(self, seed: int) -> None:
        self.rng = Random(seed)
        self.faults: dict[int, list[str]] = collections.defaultdict(list)
        self.outages: list[tuple[float, float]] = []  # until the cluster was whole again
        self.killed = 0

    def heal(self, since: float) -> None:
        wait_for('a whole cluster', is_whole)
        self.outages.append((since, time.time()))

    def kill_leader(self, tick: int, after_s: float) -> None:
        sleep_until(tick + after_s - 1)
        leaders = [node for node in PEERS if metrics(node)['leading']]
        sleep_until(tick + after_s)
        since = time.time()
        stop(leaders, SIGKILL)
        self.killed += len(leaders)
        self.faults[tick] += [f'{node.name} killed at {since - tick:+.3f} s' for node in leaders]
        time.sleep(self.rng.uniform(0, 3))
        start(leaders)
        self.heal(since)

    def stop_all(self, ticks: range) -> None:
        sleep_until(ticks[0] - 5)
        since = time.time()
        stop(NODES, SIGKILL)
        for tick in ticks:
            self.faults[tick].append('all nodes are down')
        sleep_until(ticks[-1] + 5)
        start(NODES)
        self.heal(since)

    @failure_ends_all()
    def run(self, minutes: int) -> None:
        LASTING.clear()  # any node may be killed
        soak_census.adopt_orphans()
        configure()
        start(NODES)
        wait_for('a whole cluster', is_whole)
        function = ask('PUT /functions/tick', {'source': SOURCE, 'schedule': '* * * * *'})
        first = round(seconds(function['next_run']))
        ticks = range(first, first + 60 * minutes, 60)
        stopped = ticks[(minutes - STOP_TICKS) // 2:][:STOP_TICKS]
        for tick in ticks:
            if tick == stopped[0]:
                self.stop_all(stopped)
            elif tick not in stopped:
                # Most kills come while the job is on its way into the journal.
                self.kill_leader(tick, self.rng.uniform(-0.01, self.rng.choice([0.02, 0.02, 1])))
                self.kill_leader(tick, self.rng.uniform(15, 35))
        ask('PUT /functions/tick', {'schedule': None})
        wait_for('the end of all jobs', lambda: all(job['ended'] for job in all_jobs()))
        jobs = all_jobs()
        stop(NODES, SIGKILL)
        wait_for('the end of all processes', lambda: soak_census.reap_orphans() == 0)
        self.report(ticks, jobs)
        self.check(ticks, jobs)

    def report(self, ticks: range, jobs: list[dict[str, Any]]) -> None:
        for tick in ticks:
            own = [f"{job['id'][:8]} {job['status']} at {seconds(job['created']) - tick:+.3f} s"
                   for job in jobs if seconds(job['scheduled']) == tick]
            print(f"{time.strftime('%H:%M', time.gmtime(tick))}  "
                  f"{', '.join(own) or 'no job':26}  {', '.join(self.faults[tick])}")

    def check(self, ticks: range, jobs: list[dict[str, Any]]) -> None:
        served = [seconds(job['scheduled']) for job in jobs]
        same('the ticks of the jobs', sorted(set(served)), served)
        same('the statuses', {'ok'}, {job['status'] for job in jobs})
        for job, later in zip(jobs, jobs[1:]):
            same(f"the end of {job['id']} before the next", True, job['ended'] <= later['created'])
        for job in jobs:
            same(f"{job['id']} has the last tick", seconds(job['created']) // 60 * 60,
                 seconds(job['scheduled']))
        for tick in set(ticks).difference(served):
            skipped = any(seconds(job['created']) < tick <= seconds(job['ended']) for job in jobs)
            missed = any(since < tick + 60 < until for since, until in self.outages)
            same(f'a reason why the tick {tick} has no job', True, skipped or missed)
        print(f'ok: {len(ticks)} ticks, {len(jobs)} jobs, {self.killed} killed leaders, '
              'one stop of all nodes')


def main() -> None:
    parser = argparse.ArgumentParser('schedule.sh', description=__doc__)
    parser.add_argument('minutes', type=int, metavar='MINUTES', help='the number of ticks')
    parser.add_argument('--seed', type=int, default=Random().randrange(100_000))
    args = parser.parse_args()
    if not 4 <= args.minutes < 1000:
        parser.error('MINUTES must be 4 to 999')
    print(f'schedule.sh {args.minutes} --seed {args.seed}')
    Run(args.seed).run(args.minutes)


if __name__ == '__main__':
    main()
