# SPDX-License-Identifier: BSD-2-Clause
"""What the kinds that call handlers and servers have in common."""
import time
from pathlib import Path
from typing import Any

from fixture import same
from soak_cluster import Node, outages
from soak_http import Answer, ask, exchange
from soak_kind import Kind

WITNESS: dict[str, Any] = {'source': Path(__file__).with_name('Witness.java').read_text(),
                           'max_instances': 1, 'limits': {'memory_mb': 32}}
AVOIDED_S = 8  # for how long a gateway may pass over a worker that could not serve (W2)


def instances(name: str) -> list[Any]:
    """The list lacks the instances of workers that are cut off."""
    return list(ask(f'GET /functions/{name}/instances')['instances'])


def is_calm_since(moment: float) -> bool:
    """True if no fault can have affected the routing of calls since this time."""
    return not outages.any_since(moment - AVOIDED_S)


class Caller(Kind):
    """A kind whose calls only a fault may lose."""

    def call(self, request: str, gateway: Node | None = None) -> Answer | None:
        """The response of a function, or None if a fault has lost the call."""
        began = time.time()
        answer = exchange(request, (200, 502), None, gateway)
        if answer.status == 502:
            same(f'{request} with {answer.body}: its error, and a fault as the cause',
                 ('lost', True), (answer.headers['JSL-Error'], outages.any_since(began)))
            self.counts['lost calls'] += 1
            return None
        self.counts['calls'] += 1
        self.counts['cold starts'] += answer.headers['JSL-Cold'] == 'true'
        return answer
