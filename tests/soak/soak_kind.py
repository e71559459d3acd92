# SPDX-License-Identifier: BSD-2-Clause
"""The form in which features such as handlers, streams and files take part in the soak."""
import collections
from random import Random
from typing import Callable

Uses = dict[Callable[[Random], object], int]  # with their weights


class Kind:
    """A feature with its uses, and with a ledger of what the cluster has promised."""

    def __init__(self, *events: str) -> None:
        """Each of these events must happen after the warm-up."""
        self.events = events
        self.counts: collections.Counter[str] = collections.Counter()

    def uses(self) -> Uses:
        raise NotImplementedError

    def prepare(self, rng: Random) -> None:
        """Store what stays for the whole soak."""

    def begin(self) -> None:
        """Clients are about to start, for the first time or after a census."""

    def settle(self) -> None:
        """The clients have ended. Balance the ledger, and leave only what stays."""

    def verify(self) -> None:
        """What stays is still right."""

    def missing(self) -> list[str]:
        """The events that have not happened."""
        return [event for event in self.events if not self.counts[event]]
