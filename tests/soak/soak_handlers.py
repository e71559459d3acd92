# SPDX-License-Identifier: BSD-2-Clause
"""Warm handlers in the soak. The function "echo" lives for the whole run, and gets new versions.

* Each call gets its own answer, from a version that was not yet replaced when it began.
* A call is lost only during a fault, and a POST runs once.
* An idle handler loses its instances, and answers again.

soak_calls.py has stricter rules for one fault at a time.
"""
import collections
import threading
from random import Random

from fixture import WAIT_S, same
from soak_cluster import GATEWAYS, Node, wait_for
from soak_files import files, jar
from soak_functions import Caller
from soak_http import Answer, ask, delete
from soak_kind import Uses
from soak_uses import function_names, word

KEPT_VERSIONS = 10
CALLS = 20  # of one use
# A POST outlasts several reads of the log, so a run shows even if its worker is killed.
POST_MS = 300


def echo(mark: object) -> str:
    """A handler that answers with this mark and the query. It logs each POST."""
    return '''import com.sun.net.httpserver.*;

public class Echo implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        String word = x.getRequestURI().getQuery();
        boolean isPost = x.getRequestMethod().equals("POST");
        if (isPost)
            System.out.println("run " + word);
        try { Thread.sleep(isPost ? %d : 2); } catch (InterruptedException e) { return; }
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { out.write(("%s " + word).getBytes()); }
    }
}
''' % (POST_MS, mark)


class Target:
    """A name for calls, with the versions that it has meant. Those from `oldest` on may answer."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.versions: list[int] = []
        self.oldest = 0


class Handlers(Caller):
    """The ledger has the mark of each version of "echo", and the history of its two names."""

    def __init__(self) -> None:
        super().__init__('calls', 'cold starts', 'deploys', 'alias moves', 'scaled to zero')
        self.marks: dict[int, str] = {}
        self.newest, self.alias = Target('echo'), Target('echo@prod')
        self.developer = threading.Lock()

    def uses(self) -> Uses:
        return {self.warm_calls: 20, self.release: 1, self.scale_to_zero: 1}

    def prepare(self, rng: Random) -> None:
        """With all its versions, the function has the same size at each census."""
        for _ in range(KEPT_VERSIONS - 1):
            self.deploy(rng)
        self.release(rng)

    def verify(self) -> None:
        for target in (self.newest, self.alias):
            self.spread(target)

    def call_echo(self, method: str, target: Target, text: str,
                  gateway: Node | None = None) -> Answer | None:
        oldest = target.oldest
        answer = self.call(f'{method} /fn/{target.name}/?{text}', gateway)
        if answer is not None:
            version, allowed = int(answer.headers['JSL-Version']), target.versions[oldest:]
            same(f'version {version} of {target.name} is among {allowed}', True, version in allowed)
            same(f'answer of {target.name}', f'{self.marks[version]} {text}', answer.body)
        return answer

    def warm_calls(self, rng: Random) -> None:
        """Some GETs and a POST. The test itself repeats a POST after a 503 or a dead gateway."""
        target, text = rng.choice([self.newest, self.alias]), word(rng)
        for _ in range(CALLS - 1):
            self.call_echo('GET', target, word(rng))
        answer = self.call_echo('POST', target, text)
        if answer is not None and not answer.repeated:
            lines = ask('GET /functions/echo/logs?limit=100')['lines']
            runs = collections.Counter(line['text'] for line in lines)[f'run {text}']
            same(f'{runs} runs of the POST {text} are at most one', True, runs <= 1)
            self.counts['POSTs seen in the log'] += runs

    def spread(self, target: Target) -> None:
        """Wait until each gateway calls the last version. From then on, no other may answer."""
        def is_current(gateway: Node) -> bool:
            answer = self.call_echo('GET', target, 'current', gateway)
            return answer is not None and int(answer.headers['JSL-Version']) == target.versions[-1]

        for gateway in GATEWAYS:
            wait_for(f'{target.name} to be current at {gateway.name}', lambda: is_current(gateway))
        target.oldest = len(target.versions) - 1

    def deploy(self, rng: Random) -> int:
        version = len(self.marks) + 1
        self.marks[version] = word(rng)
        self.newest.versions.append(version)
        same('the new version of echo', version, ask('PUT /functions/echo', {
            'source': echo(self.marks[version]), 'concurrency': 16, 'max_instances': 2,
            'idle_ms': 10_000, 'limits': {'memory_mb': 32}})['version'])
        self.counts['deploys'] += 1
        return version

    def release(self, rng: Random) -> None:
        """A new version comes. The alias moves to it, or to one of the two before it."""
        with self.developer:
            version = self.deploy(rng) - rng.randrange(3)
            self.spread(self.newest)
            self.alias.versions.append(version)
            ask('PUT /functions/echo/aliases/prod', {'version': version})
            self.spread(self.alias)
            self.counts['alias moves'] += 1

    def scale_to_zero(self, rng: Random) -> None:
        """A handler from a jar answers, loses its instance, and starts again."""
        name, text = function_names.get(timeout=WAIT_S), word(rng)
        stored = files.send(f'PUT /functions/{name}', jar(rng, text), lambda sha256: {
            'archive': sha256, 'handler': 'Packed', 'idle_ms': 500})

        def call() -> Answer | None:
            answer = self.call(f'GET /fn/{name}@{stored["version"]}/')
            if answer is not None:
                same(f'answer of {name}', text, answer.body)
            return answer

        def starts_anew() -> bool:
            """The count lacks the instances of workers that are cut off."""
            if ask(f'GET /functions/{name}')['counts']['instances']:
                return False
            return (answer := call()) is not None and answer.headers['JSL-Cold'] == 'true'

        wait_for(f'an answer of {name}', call)
        wait_for(f'{name} to scale to zero', starts_anew)
        self.counts['scaled to zero'] += 1
        delete(f'/functions/{name}')
        function_names.put(name)
