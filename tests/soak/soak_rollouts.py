# SPDX-License-Identifier: BSD-2-Clause
"""Rollouts in the soak. The server "shop" is called while it changes (S40, W14).

* An update or a rollback stores exactly one version, and a change of a variable stores none.
* Each response comes from a version and a variable that were not yet replaced.
* A candidate that fails, or whose client leaves, changes nothing, gets no call and is stopped.
* Without a fault, no call is refused or waits for a JVM during a rollout.
"""
import concurrent.futures
import threading
import time
from random import Random
from typing import Any

from fixture import expect, same
from soak_cluster import GATEWAY, GATEWAYS, Node, in_use, outages, wait_for
from soak_functions import WITNESS, Caller, instances, is_calm_since
from soak_http import Answer, ask, connection, delete, exchange, tries
from soak_kind import Uses
from soak_uses import word

PATH = '/functions/shop'


class Rollouts(Caller):
    """The ledger has the argument of each version, and the values of $WORD that may still serve."""

    def __init__(self) -> None:
        super().__init__('updates', 'changed variables', 'rollbacks', 'failed rollouts',
                         'abandoned rollouts', 'rollouts without a fault')
        self.arguments: dict[int, str] = {}
        self.oldest = self.newest = 0  # of the versions that may serve
        self.words: list[str] = []
        self.developer = threading.Lock()

    def uses(self) -> Uses:
        return {self.update_and_rollback: 1, self.new_variable: 1, self.bad_candidates: 1}

    def begin(self) -> None:
        self.oldest = self.newest = ask(f'PUT {PATH}', WITNESS | {
            'server': True, 'min_instances': 1, 'args': ['first'], 'env': {'WORD': 'first'}
        })['version']
        self.arguments, self.words = {self.newest: 'first'}, ['first']

    def settle(self) -> None:
        wait_for('a calm cluster', lambda: is_calm_since(time.time()))
        self.new_version(f'PATCH {PATH}', {'args': ['last']}, 'last')
        wait_for('the end of all other instances of shop', lambda: [(self.newest, 'idle')] == [
            (instance['version'], instance['state']) for instance in instances('shop')])
        delete(PATH)

    def visit(self, gateway: Node | None = None) -> Answer:
        """Call the server until it responds, and check its revision."""
        answer = next(filter(None, (self.call('POST /fn/shop/', gateway)
                                    for _ in tries('a call of shop', gateway))))
        version = int(answer.headers['JSL-Version'])
        expect(self.oldest <= version <= self.newest,
               f'shop@{version} has responded in place of {self.oldest} to {self.newest}')
        same(f'the argument of shop@{version}', self.arguments[version], answer.body['argument'])
        expect(answer.body['word'] in self.words, f'{answer.body} has none of {self.words}')
        return answer

    def spread(self) -> None:
        """Wait until each gateway calls the last revision. From then on, no other may respond."""
        def is_current(answer: Answer) -> bool:
            revision = int(answer.headers['JSL-Version']), answer.body['word']
            return revision == (self.newest, self.words[-1])

        for gateway in GATEWAYS:
            wait_for(f'the new shop at {gateway.name}', lambda: is_current(self.visit(gateway)))
        self.oldest, began = self.newest, time.time()
        # A worker that is cut off, or still starts a successor, has the old variable (W15).
        if not any(i['outdated'] for i in instances('shop')) and not outages.any_since(began):
            del self.words[:-1]

    def roll_out(self, request: str, statuses: tuple[int, ...], body: dict[str, Any]) -> Any:
        """Send a change, and call the server before, during and after it."""
        began, answers = time.time(), []
        self.visit()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            change = pool.submit(exchange, request, statuses, body)
            while concurrent.futures.wait([change], 0.2).not_done:
                answers.append(self.visit())
        result = change.result().body
        answers += map(self.visit, GATEWAYS)
        if is_calm_since(began):
            same(f'calls that were refused or cold during {request} with {body}', [],
                 [a for a in answers if a.repeated or a.headers['JSL-Cold'] == 'true'])
            self.counts['rollouts without a fault'] += 1
        same(f'the version after {request} with {body}', self.newest, ask(f'GET {PATH}')['version'])
        self.spread()
        return result

    def new_version(self, request: str, body: dict[str, Any], argument: str) -> None:
        self.newest += 1
        self.arguments[self.newest] = argument
        same('the new version of shop', self.newest,
             self.roll_out(request, (200, 201), body)['version'])

    def update_and_rollback(self, rng: Random) -> None:
        with self.developer:
            argument = word(rng)
            self.new_version(f'PATCH {PATH}', {'args': [argument]}, argument)
            self.counts['updates'] += 1
            older = rng.choice(list(self.arguments)[-4:-1])
            self.new_version(f'POST {PATH}/rollback', {'version': older}, self.arguments[older])
            self.counts['rollbacks'] += 1

    def new_variable(self, rng: Random) -> None:
        with self.developer:
            self.words.append(word(rng))
            self.roll_out(f'PATCH {PATH}', (200,), {'env': {'WORD': self.words[-1]}})
            self.counts['changed variables'] += 1

    def bad_candidates(self, rng: Random) -> None:
        """A client leaves a rollout that is stuck, which must not block the next, broken one."""
        def change(text: str) -> dict[str, Any]:
            return {'args': [text]} if rng.random() < 0.5 else {'env': {'WORD': text}}

        with self.developer:
            wait_for('a candidate of shop', lambda: self.abandon(change('stuck')))
            self.counts['abandoned rollouts'] += 1
            same('the error of a broken candidate', 'does_not_start',
                 self.roll_out(f'PATCH {PATH}', (422,), change('broken'))['code'])
            self.counts['failed rollouts'] += 1

    def abandon(self, body: dict[str, Any]) -> bool:
        """Send a change, and disconnect. False if no candidate had appeared."""
        with connection(GATEWAY) as link:
            link.begin('PATCH', PATH, body, Authorization=f'Bearer {in_use["token"]}')
            for _ in range(25):
                time.sleep(0.2)
                if any(instance['state'] == 'candidate' for instance in instances('shop')):
                    self.visit()
                    return True
        return False
