# SPDX-License-Identifier: BSD-2-Clause
"""Five peers and two gateways serve clients that use all features, while faults come at random.
No job may be lost and no answer wrong. Handlers, rollouts, streams, hibernation, files, schedules
and private tasks have rules of their own. A voter that mostly leads, a worker and a gateway are
never restarted. In the end they must have no more memory, descriptors, processes and files than
after the warm-up. Last, all nodes restart, and the first jobs, files and rows of the run must
still be there.

The same seed gives the same faults and requests, at other times.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import os
import sys
import threading
import time
import traceback
from random import Random
from signal import SIGKILL, SIGTERM
from typing import Callable, Iterator

import soak_census
import soak_jdk
import soak_uses
from fixture import same
from soak_census import Census
from soak_cluster import (DIR, GATEWAYS, NODES, VOTER, configure, note, now, outages, start, stop,
                          wait_for)
from soak_faults import Faults, is_whole, lead
from soak_files import files
from soak_handlers import Handlers
from soak_http import ask, counts, metrics
from soak_ledger import ledger
from soak_rollouts import Rollouts
from soak_sleep import Sleeper
from soak_streams import Streams
from soak_tasks import Tasks
from soak_ticks import Schedules

CLIENTS = 12
PROGRESS_S = 600
# Files come last, because the others release theirs when they settle.
KINDS = {'schedules': Schedules(), 'handlers': Handlers(), 'tasks': Tasks(), 'streams': Streams(),
         'sleeping handler': Sleeper('sleeping-handler', {'handler': 'Witness'}),
         'sleeping server': Sleeper('sleeping-server', {'server': True}),
         'rollouts': Rollouts(), 'files': files}
USES = soak_uses.USES | {use: n for kind in KINDS.values() for use, n in kind.uses().items()}


@contextlib.contextmanager
def failure_ends_all() -> Iterator[None]:
    """End the soak at the first failure in any thread, so that the logs still show its cause."""
    try:
        yield
    except (Exception, SystemExit):
        print(f'{traceback.format_exc()}FAILED at {now()}: see the history and logs in {DIR}',
              file=sys.stderr)
        os._exit(1)


def listing(counter: collections.Counter[str]) -> str:
    """A text like "3 lost disk, 4 pause"."""
    return ', '.join(f'{n} {name.replace("_", " ")}' for name, n in sorted(counter.items()))


class Soak:
    """One run."""

    def __init__(self, seconds: int, seed: int, load: int) -> None:
        self.seconds, self.load, self.rng = seconds, load, Random(seed)
        self.calm_s = min(20, seconds / 100)
        self.faults = Faults(self.new_rng(), min(45, 3 + seconds / 40))
        self.used: collections.Counter[str] = collections.Counter()
        self.suffered: collections.Counter[str] = collections.Counter()
        self.began = time.monotonic()

    def new_rng(self) -> Random:
        return Random(self.rng.getrandbits(64))

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    @failure_ends_all()
    def watch(self) -> None:
        """Notice a crash at once, and show that the soak goes on."""
        while True:
            for _ in range(PROGRESS_S):
                time.sleep(1)
                for node in NODES:
                    node.check_alive()
            print(f'{self.elapsed():.0f} s: {counts["requests"]} requests, '
                  f'{self.suffered.total()} faults')

    @failure_ends_all()
    def use(self, feature: Callable[[Random], object], rng: Random) -> None:
        feature(rng)
        self.used[feature.__name__] += 1

    def client(self, rng: Random, done: threading.Event) -> None:
        while not done.wait(rng.expovariate(self.load / CLIENTS)):
            self.use(rng.choices(list(USES), list(USES.values()))[0], rng)

    def use_all(self, pool: concurrent.futures.Executor) -> None:
        for feature in USES:
            pool.submit(self.use, feature, self.new_rng())

    def suffer(self, fault: Callable[[], None]) -> None:
        """One fault, the recovery, and a calm time in which the lasting voter leads."""
        note(fault.__name__)
        with outages.during():
            fault()
            note('  over')
            wait_for(f'a whole cluster after {fault.__name__}', is_whole)
            lead(VOTER)
            wait_for('a whole cluster', is_whole)
            for gateway in GATEWAYS:  # an answer of the leader shows that its link is alive
                ask('GET /keys', None, gateway)
        note('  whole')
        self.suffered[fault.__name__] += 1
        soak_census.reap_orphans()
        time.sleep(self.faults.rng.uniform(0, self.calm_s))

    def storm(self, until_s: int) -> None:
        """Each feature and each fault once, and more of them until this time of the run."""
        done = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(CLIENTS + 1) as pool, failure_ends_all():
            for _ in range(CLIENTS):
                pool.submit(self.client, self.new_rng(), done)
            self.use_all(pool)
            deck = self.faults.deck()
            while deck:
                self.suffer(deck.pop())
            while self.elapsed() < until_s:
                deck = deck or self.faults.deck()
                self.suffer(deck.pop())
            done.set()

    def warm_up(self) -> None:
        """Start the cluster and use each feature. A long run also has each fault once."""
        soak_census.adopt_orphans()
        soak_jdk.install()
        os.environ['SOAK_HOUR_S'] = str(min(180, 30 + self.seconds // 24))
        configure()
        start(NODES)
        threading.Thread(target=self.watch, daemon=True).start()
        wait_for('a whole cluster', is_whole)
        soak_uses.prepare()
        for kind in KINDS.values():
            kind.prepare(self.new_rng())
            kind.begin()
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            self.use_all(pool)
        ledger.keep_all()
        if self.seconds >= 1200:
            self.storm(0)

    def census(self, first: Census | None = None) -> Census:
        """Balance all ledgers, and count the resources."""
        note('balance')
        ledger.balance()
        for kind in KINDS.values():
            kind.settle()
        return soak_census.take(self.new_rng(), first)

    def report(self, first: Census, last: Census) -> None:
        view = metrics(VOTER)
        print(f'uses: {listing(self.used)}\nfaults: {listing(self.suffered)}')
        print(f'{counts["requests"]} requests, {counts["repeated"]} repeated; '
              f'{counts["jobs"]} stored jobs verified, {counts["ran again"]} ran again')
        print(f'{VOTER.name} saw {view["elections_total"]} elections, and accepted '
              f'{view["store_accepted_total"]} jobs as leader')
        for name, kind in KINDS.items():
            print(f'{name}, after the warm-up: {listing(kind.counts)}')
        print('after the warm-up -> at the end')
        for owner in dict.fromkeys(owner for owner, _ in first):
            print(f'  {owner}:', ', '.join(f'{key[1]} {n} -> {last[key]}'
                                           for key, n in first.items() if key[0] == owner))

    @failure_ends_all()
    def run(self) -> None:
        self.warm_up()
        first = self.census()
        print(f'{self.elapsed():.0f} s: end of the warm-up')
        for kind in KINDS.values():
            kind.counts.clear()
            kind.begin()
        self.storm(self.seconds)
        last = self.census(first)
        self.report(first, last)
        for name, kind in KINDS.items():
            same(f'what never happened to {name}', [], kind.missing())
        same('resources that have grown', [], soak_census.excess(first, last))
        shut_down()
        print(f'ok: nothing lost, wrong or leaked in {self.elapsed():.0f} s, '
              f'with {sum(os.times()[:4]) / self.elapsed():.2f} cores')


def shut_down() -> None:
    """The store survives a restart of all nodes, and no process survives their end."""
    stop(NODES, SIGTERM)
    start(NODES)
    wait_for('a whole cluster', is_whole)
    ledger.balance()
    for kind in KINDS.values():
        kind.verify()
    stop(NODES, SIGKILL)
    wait_for('the end of all processes', lambda: soak_census.reap_orphans() == 0)
    same('errors in the logs', [], [line for node in NODES for line in node.logged('Z ERROR', '')])


def main() -> None:
    parser = argparse.ArgumentParser('weeks.sh', description=__doc__)
    parser.add_argument('--seconds', type=int, default=0,
                        help='length of the run, under a week (default: each fault once)')
    parser.add_argument('--seed', type=int, default=Random().randrange(100_000))
    parser.add_argument('--load', type=int, default=3,
                        help='uses of a feature per second, at most (default: 3)')
    args = parser.parse_args()
    if not 0 <= args.seconds <= 600_000 or args.load < 1:
        parser.error('--seconds must be 0 to 600000, and --load at least 1')
    print(f'weeks.sh --seconds {args.seconds} --seed {args.seed} --load {args.load}')
    Soak(args.seconds, args.seed, args.load).run()


if __name__ == '__main__':
    main()
