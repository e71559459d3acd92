# SPDX-License-Identifier: BSD-2-Clause
"""A function runs each minute. The leader is killed within a moment of each tick, and again within
each minute. Once the whole cluster is down for two ticks. soak_ticks.py has the rules.
"""
import argparse
import collections
import time
from random import Random
from signal import SIGKILL

import soak_census
from soak import failure_ends_all
from soak_cluster import LASTING, NODES, PEERS, configure, outages, start, stop, wait_for
from soak_faults import is_whole
from soak_http import metrics
from soak_ticks import Schedules, seconds

STOP_TICKS = 2


def sleep_until(moment: float) -> None:
    time.sleep(max(0.0, moment - time.time()))


class Run:
    """One run. A tick is its time in seconds."""

    def __init__(self, seed: int) -> None:
        self.rng = Random(seed)
        self.faults: dict[int, list[str]] = collections.defaultdict(list)
        self.schedule = Schedules()
        self.killed = 0

    def kill_leader(self, tick: int, after_s: float) -> None:
        sleep_until(tick + after_s - 1)
        leaders = [node for node in PEERS if metrics(node)['leading']]
        sleep_until(tick + after_s)
        since = time.time()
        with outages.during():
            stop(leaders, SIGKILL)
            time.sleep(self.rng.uniform(0, 3))
            start(leaders)
            wait_for('a whole cluster', is_whole)
        self.killed += len(leaders)
        self.faults[tick] += [f'{node.name} killed at {since - tick:+.3f} s' for node in leaders]

    def stop_all(self, ticks: range) -> None:
        sleep_until(ticks[0] - 5)
        with outages.during():
            stop(NODES, SIGKILL)
            sleep_until(ticks[-1] + 5)
            start(NODES)
            wait_for('a whole cluster', is_whole)
        for tick in ticks:
            self.faults[tick].append('all nodes are down')

    @failure_ends_all()
    def run(self, minutes: int) -> None:
        LASTING.clear()  # any node may be killed
        soak_census.adopt_orphans()
        configure()
        start(NODES)
        wait_for('a whole cluster', is_whole)
        self.schedule.prepare(self.rng)
        self.schedule.begin()
        first = self.schedule.first_tick
        ticks = range(first, first + 60 * minutes, 60)
        stopped = ticks[(minutes - STOP_TICKS) // 2:][:STOP_TICKS]
        for tick in ticks:
            if tick == stopped[0]:
                self.stop_all(stopped)
            elif tick not in stopped:
                # Most kills come while the job is on its way into the journal.
                self.kill_leader(tick, self.rng.uniform(-0.01, self.rng.choice([0.02, 0.02, 1])))
                self.kill_leader(tick, self.rng.uniform(15, 35))
        self.schedule.settle()
        stop(NODES, SIGKILL)
        wait_for('the end of all processes', lambda: soak_census.reap_orphans() == 0)
        self.report(ticks)

    def report(self, ticks: range) -> None:
        jobs = self.schedule.jobs
        for tick in ticks:
            own = [f"{job['id'][:8]} {job['status']} at {seconds(job['created']) - tick:+.3f} s"
                   for job in jobs if seconds(job['scheduled']) == tick]
            print(f"{time.strftime('%H:%M', time.gmtime(tick))}  "
                  f"{', '.join(own) or 'no job':26}  {', '.join(self.faults[tick])}")
        print(f'ok: {len(ticks)} ticks, {len(jobs)} jobs, {self.killed} killed leaders, '
              'one stop of all nodes')


def main() -> None:
    parser = argparse.ArgumentParser('schedule.sh', description=__doc__)
    parser.add_argument('minutes', type=int, nargs='?', default=4, metavar='MINUTES',
                        help='the number of ticks')
    parser.add_argument('--seed', type=int, default=Random().randrange(100_000))
    args = parser.parse_args()
    if not 4 <= args.minutes < 1000:
        parser.error('MINUTES must be 4 to 999')
    print(f'schedule.sh {args.minutes} --seed {args.seed}')
    Run(args.seed).run(args.minutes)


if __name__ == '__main__':
    main()
