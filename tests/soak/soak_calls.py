# SPDX-License-Identifier: BSD-2-Clause
"""Clients call two handlers through two gateways, while new versions come. One node at a time is
killed, stopped, paused or cut off. The rules W1, W5 and W9 must hold:

* Each call gets one answer, its own, from a version that was not yet replaced when it began.
* A GET fails only at a gateway that suffers the fault itself.
* A POST fails only as "lost", and never while nodes merely stop or versions change.
* A POST runs once. The handler logs each run, and the test follows the logs. The second handler
  has "repeat", so its second runs prove that the test can see them.
"""
import argparse
import collections
import contextlib
import http.client
import itertools
import math
import threading
import time
from dataclasses import dataclass
from random import Random
from signal import SIGCONT, SIGKILL, SIGSTOP, SIGTERM
from typing import Callable, Iterator

import soak_census
from fixture import same
from soak import failure_ends_all, listing
from soak_cluster import (GATEWAYS, LASTING, NODES, PEERS, SPACE, Node, configure, in_use, note,
                          start, stop, wait_for)
from soak_faults import Faults, is_whole
from soak_handlers import echo
from soak_http import ask, metrics

CLIENTS = 8
FUNCTIONS = {'once': False, 'again': True}  # with their field "repeat"
LOG_S = 0.05


@dataclass
class Episode:
    """The time of a fault, until the cluster is whole again."""
    victim: Node
    is_clean: bool
    began: float
    ended: float = math.inf


class Calls:
    """One run."""

    def __init__(self, seed: int) -> None:
        self.rng = Random(seed)
        self.faults = Faults(Random(self.rng.getrandbits(64)), 15)
        self.done = threading.Event()
        self.episodes: list[Episode] = []
        self.versions = dict.fromkeys(FUNCTIONS, 0)  # the newest that a PUT has confirmed
        self.counts: collections.Counter[str] = collections.Counter()
        self.suffered: collections.Counter[str] = collections.Counter()
        self.runs = {name: collections.Counter[str]() for name in FUNCTIONS}
        self.cursors = dict.fromkeys(FUNCTIONS, '')
        self.slowest_s = 0.0

    # ---- clients ----

    def deploy(self, name: str) -> None:
        version = self.versions[name] + 1
        stored = ask(f'PUT /functions/{name}', {
            'source': echo(version), 'concurrency': 16, 'max_instances': 3,
            'repeat': FUNCTIONS[name]})
        same(f'version of {name}', version, stored['version'])
        self.versions[name] = version

    def episodes_since(self, began: float) -> list[Episode]:
        return [episode for episode in self.episodes if episode.ended >= began]

    def call(self, link: http.client.HTTPConnection, gateway: Node, rng: Random) -> None:
        name, method = rng.choice(list(FUNCTIONS)), rng.choice(['GET'] * 20 + ['POST'])
        word, oldest, began = rng.randbytes(8).hex(), self.versions[name], time.monotonic()
        try:
            link.request(method, f'/fn/{name}/?{word}', None,
                         {'Authorization': f'Bearer {in_use["token"]}'})
            answer = link.getresponse()
            error, text = answer.headers['JSL-Error'], answer.read().decode()
        except (ConnectionError, http.client.HTTPException) as lost:
            link.close()
            answer, error, text = None, 'no_answer', repr(lost)
        episodes = self.episodes_since(began)
        if any(episode.victim is gateway for episode in episodes):
            oldest = 0  # W1: a gateway that is cut off goes on with its copy
            if answer is None or answer.status != 200:
                self.counts['failed at a faulty gateway'] += 1
                time.sleep(0.05)
                return
        elif error == 'lost' and method == 'POST' and not all(e.is_clean for e in episodes):
            same(f'a lost POST of {name} has no second run', False, FUNCTIONS[name])
            self.counts['lost POST'] += 1
            return
        elif method == 'GET':
            self.slowest_s = max(self.slowest_s, time.monotonic() - began)
        version = answer.headers['JSL-Version'] if answer is not None else None
        same(f'{method} {name} at {gateway.name}', (None, f'{version} {word}'), (error, text))
        same(f'version {version} of {name} is {oldest} or later', True, int(str(version)) >= oldest)
        self.counts[f'answered {method}'] += 1

    @failure_ends_all()
    def client(self, gateway: Node, rng: Random) -> None:
        with contextlib.closing(gateway.client.connect()) as link:
            while not self.done.wait(rng.uniform(0, 0.02)):
                self.call(link, gateway, rng)

    @failure_ends_all()
    def developer(self, rng: Random) -> None:
        while not self.done.wait(rng.uniform(2, 12)):
            self.deploy(rng.choice(list(FUNCTIONS)))

    def read_log(self, name: str) -> None:
        healthy = [gateway for gateway in GATEWAYS if
                   all(e.victim is not gateway for e in self.episodes_since(time.monotonic()))]
        page = ask(f'GET /functions/{name}/logs?limit=1000&since={self.cursors[name]}', None,
                   healthy[0])
        self.cursors[name] = page['next']
        for line in page['lines']:
            if line['kind'] == 'stdout':
                self.runs[name][line['text']] += 1
                same(f'second {line["text"]} of {name}', True,
                     self.runs[name][line['text']] <= 1 + FUNCTIONS[name])

    @failure_ends_all()
    def reader(self, name: str) -> None:
        while not self.done.wait(LOG_S):
            self.read_log(name)

    # ---- faults ----

    def kill(self, node: Node) -> None:
        self.faults.restart([node])

    def clean_stop(self, node: Node) -> None:
        self.faults.restart([node], SIGTERM)

    def pause(self, node: Node) -> None:
        node.send(SIGSTOP)
        self.faults.hold()
        node.send(SIGCONT)

    def isolate(self, node: Node) -> None:
        self.faults.cut((a, b) for a in NODES for b in NODES if (a is node) != (b is node))

    def cut_from_gateways(self, node: Node) -> None:
        """Gossip still finds the node alive."""
        self.faults.cut(way for gateway in GATEWAYS if gateway is not node
                        for way in [(gateway, node), (node, gateway)])

    def victim(self, role: str) -> Node:
        if role == 'gateway':
            return self.rng.choice(GATEWAYS)
        views = {peer: metrics(peer) for peer in PEERS}
        if role == 'leader':
            return max(PEERS, key=lambda peer: views[peer]['leading'])
        return self.rng.choice([peer for peer in PEERS if views[peer]['instance_memory_bytes']]
                               or PEERS)

    def suffer(self, fault: Callable[[Node], None], role: str) -> None:
        episode = Episode(self.victim(role), fault == self.clean_stop, time.monotonic())
        note(f'{fault.__name__} {episode.victim.name}, a {role}')
        self.episodes.append(episode)
        fault(episode.victim)
        wait_for(f'a whole cluster after {fault.__name__}', is_whole)
        for gateway in GATEWAYS:
            ask('GET /keys', None, gateway)
        episode.ended = time.monotonic()
        note('  whole')
        self.suffered[f'{fault.__name__} of a {role}'] += 1
        soak_census.reap_orphans()
        time.sleep(self.rng.uniform(0.5, 2))

    def deck(self) -> Iterator[tuple[Callable[[Node], None], str]]:
        faults = [self.kill, self.clean_stop, self.pause]
        faults += [self.isolate, self.cut_from_gateways] if SPACE else []
        cards = list(itertools.product(faults, ['leader', 'worker', 'gateway']))
        while True:
            yield from self.rng.sample(cards, len(cards))

    # ---- the run ----

    def new_rng(self) -> Random:
        return Random(self.rng.getrandbits(64))

    @failure_ends_all()
    def run(self, seconds: int) -> None:
        LASTING.clear()  # any node may be killed
        soak_census.adopt_orphans()
        configure()
        start(NODES)
        wait_for('a whole cluster', is_whole)
        for name in FUNCTIONS:
            self.deploy(name)
        threads = [threading.Thread(target=self.client, args=(GATEWAYS[i % 2], self.new_rng()))
                   for i in range(CLIENTS)]
        threads += [threading.Thread(target=self.reader, args=(name,)) for name in FUNCTIONS]
        threads += [threading.Thread(target=self.developer, args=(self.new_rng(),))]
        for thread in threads:
            thread.start()
        end, deck = time.monotonic() + seconds, self.deck()
        while time.monotonic() < end:
            self.suffer(*next(deck))
        self.done.set()
        for thread in threads:
            thread.join()
        stop(NODES, SIGKILL)
        wait_for('the end of all processes', lambda: soak_census.reap_orphans() == 0)
        self.report()

    def report(self) -> None:
        print(f'faults: {listing(self.suffered)}\ncalls: {listing(self.counts)}')
        for name, runs in self.runs.items():
            same(f'the log of {name} has runs', True, len(runs) > 0)
            print(f'{name}: {self.versions[name]} versions; {len(runs)} POSTs in the log, '
                  f'{sum(n > 1 for n in runs.values())} ran twice')
        print(f'ok: the slowest GET at a healthy gateway took {self.slowest_s:.1f} s')


def main() -> None:
    parser = argparse.ArgumentParser('calls.sh', description=__doc__)
    parser.add_argument('--seconds', type=int, default=45, help='length of the run (default: 45)')
    parser.add_argument('--seed', type=int, default=Random().randrange(100_000))
    args = parser.parse_args()
    print(f'calls.sh --seconds {args.seconds} --seed {args.seed}')
    Calls(args.seed).run(args.seconds)


if __name__ == '__main__':
    main()
