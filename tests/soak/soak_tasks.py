# SPDX-License-Identifier: BSD-2-Clause
"""Private tasks in the soak. Students send right and wrong solutions.

* A student sees the verdict of each case, and nothing else of a hidden one.
* The rows of a task agree with the jobs that its students have seen (S33). They outlast these
  jobs and some faults. The first task stays for the whole run.
"""
import collections
import threading
from random import Random
from typing import Any

from fixture import same
from soak_cluster import wait_for
from soak_http import ask, delete
from soak_kind import Kind, Uses
from soak_uses import new_key, program, reserve_name, word

STUDENTS = ('ada', 'bob')
NAMES = ('task-1', 'task-2', 'task-3')
# By the number of cases that they solve. The sample is short, and the hidden case is long.
SOLUTIONS = [program(f'''byte[] in = System.in.readAllBytes();
    if (in.length < {limit}) System.out.print(new String(in));''') for limit in (0, 30, 99)]
Row = dict[str, Any]


def row_of(student: str, jobs: list[tuple[int, Any]]) -> Row:
    """The row for these jobs, each with its number of right cases. The first of the best wins."""
    ok, best = max(jobs, key=lambda job: job[0])
    return {'key': student, 'attempts': len(jobs), 'job': best['id'], 'status': best['status'],
            'ok': ok, 'cases': 2, 'sources': [{'name': None, 'text': SOLUTIONS[ok]}]}


class Tasks(Kind):
    """The ledger has the rows of each stored task."""

    def __init__(self) -> None:
        super().__init__('tasks', 'solutions', 'rows verified')
        self.students: dict[str, dict[str, str]] = {}
        self.rows: dict[str, list[Row]] = {}
        self.names = collections.deque(NAMES)
        self.teacher = threading.Lock()

    def uses(self) -> Uses:
        return {self.homework: 1}

    def prepare(self, rng: Random) -> None:
        self.students = {name: new_key(name, {}) for name in STUDENTS}
        for name in NAMES:
            reserve_name(name)
        self.teach(rng, 'first-task')

    def settle(self) -> None:
        for name in NAMES:
            self.close(name)
        self.verify()

    def verify(self) -> None:
        for name in self.rows:
            self.verify_rows(name)

    def verify_rows(self, name: str) -> None:
        rows, fields = ask(f'GET /functions/{name}/results')['results'], self.rows[name][0]
        same(f'rows of {name}', self.rows[name], [{f: row[f] for f in fields} for row in rows])
        self.counts['rows verified'] += len(rows)

    def close(self, name: str) -> None:
        """Verify and delete the task of this name, if there is one."""
        if name in self.rows:
            self.verify_rows(name)
            delete(f'/functions/{name}')
            del self.rows[name]

    def solve(self, rng: Random, name: str, student: str, secret: str) -> tuple[int, Any]:
        """A job as its student sees it, after its number of right cases."""
        ok, client = rng.randrange(len(SOLUTIONS)), self.students[student]
        path = '/jobs/' + ask('POST /jobs', {'function': name, 'source': SOLUTIONS[ok]},
                              Idempotency_Key=word(rng), **client)['id']
        wait_for(f'the end of {path}',
                 lambda: ask(f'GET {path}', Prefer='wait=5', **client)['ended'])
        job = ask(f'GET {path}', **client)
        same(f'cases of {job}', ['ok'] * ok + ['wrong_answer'] * (2 - ok),
             [case['status'] for case in job['cases']])
        same(f'{job} shows the hidden case', False, secret in str(job))
        delete(path)
        self.counts['solutions'] += 1
        return ok, job

    def teach(self, rng: Random, name: str) -> None:
        """Store a task. The first student sends two solutions, and the second student one."""
        sample, secret = word(rng), word(rng)
        ask(f'PUT /functions/{name}', {'private': True, 'cases': [
            {'stdin': sample, 'expected': sample, 'sample': True},
            {'stdin': 2 * secret, 'expected': 2 * secret}]})
        self.rows[name] = [row_of(student, [self.solve(rng, name, student, secret)
                                            for _ in range(attempts)])
                           for student, attempts in zip(STUDENTS, (2, 1))]
        self.verify_rows(name)
        self.counts['tasks'] += 1

    def homework(self, rng: Random) -> None:
        """A new task replaces the oldest one."""
        with self.teacher:
            self.names.rotate()
            self.close(self.names[0])
            self.teach(rng, self.names[0])
