# SPDX-License-Identifier: BSD-2-Clause
"""The account of stored jobs. Each ended job stays in the store through some faults. Then it must
be unchanged, have its files, and GET /jobs?since= must have listed it once."""
import collections
import threading
from typing import Any

from fixture import same
from soak_http import ask, counts, delete, has_file

LABEL = 'ledger'
KEEP_MS = 7 * 24 * 3600 * 1000


class Ledger:
    """Jobs with LABEL, as their clients first saw them ended."""

    def __init__(self) -> None:
        self.recent: collections.deque[Any] = collections.deque()
        self.permanent: list[Any] = []
        self.listed: collections.Counter[str] = collections.Counter()
        self.files: dict[str, list[str]] = {}
        self.mark = 0
        self.lock = threading.Lock()

    def add(self, job: Any) -> None:
        """Remember an ended job."""
        counts['jobs'] += 1
        counts['ran again'] += (job['attempts'] or 0) > 1
        self.recent.append(job)

    def name_file(self, job_id: str, sha256: str) -> None:
        """Remember a file that this job keeps in the store."""
        self.files.setdefault(job_id, []).append(sha256)

    def named_files(self) -> set[str]:
        return set().union(*self.files.values())

    def follow(self) -> None:
        """Count the jobs that have ended since the last call."""
        while (page := ask(f'GET /jobs?label={LABEL}&since={self.mark}'))['jobs']:
            self.listed.update(job['id'] for job in page['jobs'])
            self.mark = page['next']

    def verify(self, job: Any) -> None:
        """The store has this job unchanged."""
        same('a stored job', job, ask(f'GET /jobs/{job["id"]}'))
        same(f'times that {job["id"]} was listed', 1, self.listed[job['id']])
        for sha256 in self.files.get(job['id'], []):
            same(f'the store has the file {sha256} of {job["id"]}', True, has_file(sha256))

    def audit(self, leave: int) -> None:
        """Verify and delete the oldest jobs."""
        with self.lock:
            due = [self.recent.popleft() for _ in range(len(self.recent) - leave)]
            self.follow()
            for job in due:
                self.verify(job)
                delete(f'/jobs/{job["id"]}')
                del self.listed[job['id']]
                self.files.pop(job['id'], None)

    def keep_all(self) -> None:
        """Keep the jobs so far until the end of the soak."""
        self.permanent += self.recent
        self.recent.clear()

    def balance(self) -> None:
        """Delete the recent jobs. Exactly the permanent ones must be left."""
        self.audit(0)
        for job in self.permanent:
            self.verify(job)
        ids = {job['id'] for job in self.permanent}
        stored = ask(f'GET /jobs?label={LABEL}&limit=1000')['jobs']
        same('jobs that no client knows', [], [job for job in stored if job['id'] not in ids])
        same('the jobs that were listed', ids, set(self.listed))


ledger = Ledger()
