# SPDX-License-Identifier: BSD-2-Clause
"""The client and the switch of power_cuts.sh.

    power_load.py run HOST:PORT FILE SEED   stores and deletes jobs until it is killed
    power_load.py verify HOST:PORT FILE     compares the store with FILE
    power_load.py cut DIRECTORY             shuts that file system down without a flush

FILE has a line for each step: "stored ID CHECKSUM", "deleting ID", "deleted ID", and "verified".
"""
import fcntl
import os
import pathlib
import random
import struct
import sys
import threading
import zlib
from typing import Any

from fixture import Client, wait_for

CLIENTS = 4
FS_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587d, 2


def ask(gateway: str, method: str, path: str, body: Any = None) -> tuple[int, Any]:
    """The status and the JSON of the first answer other than 503."""
    def attempt() -> tuple[int, Any]:
        try:
            answer = Client(gateway).send(method, path, body)
        except ConnectionError as error:
            return 503, error
        return answer.status, answer.body

    return wait_for(f'{method} {path}', attempt, lambda result: result[0] != 503)


def store_jobs(gateway: str, log: int, dice: random.Random) -> None:
    """Small jobs stay. Large ones are deleted again; they bring new files and snapshots."""
    while True:
        large = dice.random() < 0.3
        stdin = dice.randbytes(dice.randrange(400000 if large else 500)).hex()
        status, job = ask(gateway, 'POST', '/jobs',
                          {'source': 'class A { }', 'stdin': stdin, 'delay_ms': 86400000})
        assert status == 202, job
        os.write(log, f'stored {job["id"]} {zlib.crc32(stdin.encode())}\n'.encode())
        if large:
            os.write(log, f'deleting {job["id"]}\n'.encode())
            delete(gateway, job['id'])
            os.write(log, f'deleted {job["id"]}\n'.encode())


def delete(gateway: str, job_id: str) -> None:
    """Cancel and delete a job. An earlier attempt may have done that."""
    for method, path in ('POST', f'/jobs/{job_id}/cancel'), ('DELETE', f'/jobs/{job_id}'):
        status, answer = ask(gateway, method, path)
        assert status in (200, 204, 404), answer


def run(gateway: str, name: str, seed: str) -> None:
    """Several clients side by side. The failure of one ends all."""
    def give_up(failure: Any) -> None:
        print('FAILED:', repr(failure.exc_value))
        os._exit(1)

    threading.excepthook = give_up
    log = os.open(name, os.O_WRONLY | os.O_APPEND)
    for client in range(CLIENTS):
        dice = random.Random(f'{seed} {client}')
        threading.Thread(target=store_jobs, args=(gateway, log, dice)).start()


def listed(gateway: str) -> set[str]:
    """The ids of all stored jobs."""
    ids: set[str] = set()
    query = ''
    while True:
        _, page = ask(gateway, 'GET', f'/jobs?limit=1000{query}')
        ids |= {job['id'] for job in page['jobs']}
        if page['next'] is None:
            return ids
        query = f'&before={page["next"]}'


def verify(gateway: str, name: str) -> None:
    """All jobs must be listed. The input of those since the last time is compared, too."""
    steps: dict[str, dict[str, list[str]]] = {'stored': {}, 'deleting': {}, 'deleted': {}}
    recent: set[str] = set()
    for step, *words in map(str.split, pathlib.Path(name).read_text().splitlines()):
        if step == 'verified':
            recent.clear()
        else:
            steps[step][words[0]] = words[1:]
            recent.add(words[0])
    kept, there = steps['stored'].keys() - steps['deleting'].keys(), listed(gateway)
    if kept - there or there & steps['deleted'].keys():
        sys.exit(f'FAILED: {len(kept - there)} accepted jobs are lost, and '
                 f'{len(there & steps["deleted"].keys())} deleted ones are back')
    for job_id in recent & kept:
        stdin = ask(gateway, 'GET', f'/jobs/{job_id}/request')[1].get('stdin') or ''
        if [str(zlib.crc32(stdin.encode()))] != steps['stored'][job_id]:
            sys.exit(f'FAILED: job {job_id} has another input')
    for job_id in there & steps['deleting'].keys():
        delete(gateway, job_id)
    with open(name, 'a', encoding='ascii') as log:
        log.write('verified\n')


def cut(directory: str) -> None:
    """All that was not synced is lost, and each later write fails."""
    fcntl.ioctl(os.open(directory, os.O_RDONLY), FS_IOC_SHUTDOWN, struct.pack('I', NO_LOG_FLUSH))


COMMANDS: dict[str, Any] = {'run': run, 'verify': verify, 'cut': cut}
if __name__ == '__main__':
    COMMANDS[sys.argv[1]](*sys.argv[2:])
