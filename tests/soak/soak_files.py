# SPDX-License-Identifier: BSD-2-Clause
"""Stored files in the soak: uploads, jars, large inputs and collected outputs.

* An acknowledged file is readable with its hash for an hour, and while a job names it.
* Afterwards it expires. At a census, each voter has exactly the files of the permanent jobs (U4).

The soak's peers have a shorter hour; see short_hour.c.
"""
import hashlib
import io
import json
import math
import subprocess
import time
import zipfile
from pathlib import Path
from random import Random
from typing import Any, Callable

from fixture import same
from soak_cluster import DIR, GATEWAY, Node, hour_s, in_use, outages, wait_for
from soak_faults import voters
from soak_http import connection, exchange, has_file, transfer
from soak_kind import Kind, Uses
from soak_ledger import ledger
from soak_uses import KEPT, ended, program, word

# Its output is larger than a part of a transfer, too.
COPY = program('''byte[] in = System.in.readAllBytes();
    System.out.printf("%064x", new java.math.BigInteger(1,
        java.security.MessageDigest.getInstance("SHA-256").digest(in)));
    java.nio.file.Files.write(java.nio.file.Path.of("half"),
        java.util.Arrays.copyOf(in, in.length / 2));''')


def hash_of(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def jar(rng: Random, text: str) -> bytes:
    """A jar of Packed.java with this word. A few of them fill a worker's caches."""
    data = io.BytesIO()
    with zipfile.ZipFile(data, 'w') as archive:
        archive.write(DIR / 'Packed.class', 'Packed.class')
        archive.writestr('word', text)
        archive.writestr('padding', rng.randbytes(400_000))
    return data.getvalue()


def on_disk(voter: Node) -> set[str]:
    """The names of a voter's files, with those of unfinished uploads."""
    return {path.name for path in voter.data.glob('files/**/*') if path.is_file()}


class Files(Kind):
    """The ledger has each file that has not expired, with the time before which it may not."""

    def __init__(self) -> None:
        super().__init__('uploads', 'cut uploads', 'downloads', 'jars', 'large inputs',
                         'collected outputs', 'expired')
        self.kept_until: dict[str, float] = {}

    def uses(self) -> Uses:
        return {self.plain_file: 4, self.cut_upload: 1, self.older_file: 6, self.jar_job: 1,
                self.large_input: 1}

    def prepare(self, rng: Random) -> None:
        subprocess.run(['javac', '-J-XX:TieredStopAtLevel=1', '-d', DIR,
                        Path(__file__).with_name('Packed.java')], check=True)

    def settle(self) -> None:
        """The ledger of jobs is balanced, so only its permanent jobs name files."""
        named = ledger.named_files()
        for voter in voters:
            wait_for(f'{voter.name} to have exactly the files {named}',
                     lambda: on_disk(voter) == named)
        for sha256 in self.kept_until.keys() - named:
            same(f'the expired file {sha256} is readable', False, self.is_readable(sha256))

    def is_readable(self, sha256: str) -> bool:
        """False if the file has expired, which it may only after its hour."""
        until = self.kept_until.get(sha256, 0)
        if has_file(sha256):
            self.counts['downloads'] += 1
            return True
        same(f'the hour of the missing file {sha256} is over', True, time.monotonic() > until)
        self.counts['expired'] += self.kept_until.pop(sha256, None) is not None
        return False

    def upload(self, data: bytes) -> str:
        sha256, until = hash_of(data), time.monotonic() + hour_s()
        answer = json.loads(transfer('POST /files', (200, 201), data).body)
        same('the answer to an upload', {'sha256': sha256, 'size': len(data)}, answer)
        self.kept_until[sha256] = until
        self.counts['uploads'] += 1
        return sha256

    def send(self, request: str, data: bytes, body: Callable[[str], Any], **headers: str) -> Any:
        """Upload a file, and send a request that names it. A long fault may outlast its hour."""
        while True:
            until = time.monotonic() + hour_s()
            answer = exchange(request, (200, 201, 202, 404), body(self.upload(data)), **headers)
            if answer.status != 404:
                return answer.body
            same(f'{answer.body} comes after the hour', True, time.monotonic() > until)

    def run(self, rng: Random, data: bytes, request: Callable[[str], dict[str, Any]]) -> Any:
        """The ended job of a request that names a file."""
        job_id = self.send('POST /jobs', data, lambda sha256: KEPT | request(sha256),
                           Idempotency_Key=word(rng))['id']
        ledger.name_file(job_id, hash_of(data))
        return ended(job_id, 'ok')

    def plain_file(self, rng: Random) -> None:
        """A file of up to four parts is read whole, and in a range."""
        data = rng.randbytes(rng.randrange(16, rng.choice([100, 1_000_000])))
        sha256, first = self.upload(data), rng.randrange(len(data))
        answer = transfer(f'GET /files/{sha256}', (206, 404), None, Range=f'bytes={first}-')
        if self.is_readable(sha256):
            same(f'{sha256} from byte {first} on', hash_of(data[first:]), hash_of(answer.body))

    def cut_upload(self, rng: Random) -> None:
        """A client leaves in the middle of an upload. The census shows what that leaves."""
        with connection(GATEWAY) as link:
            link.putrequest('POST', '/files')
            link.putheader('Authorization', f'Bearer {in_use["token"]}')
            link.putheader('Content-Length', '1000000')
            link.endheaders(rng.randbytes(rng.randrange(600_000)))
            time.sleep(rng.random())
        self.counts['cut uploads'] += 1

    def older_file(self, rng: Random) -> None:
        """A file is read after some faults."""
        if known := list(self.kept_until):
            self.is_readable(rng.choice(known))

    def jar_job(self, rng: Random) -> None:
        """A jar is the program of a job, or its library."""
        text, is_library = word(rng), rng.random() < 0.5
        job = self.run(rng, jar(rng, text), lambda sha256: (
            {'source': program('Packed.main(a);'), 'jars': [sha256]} if is_library else
            {'archive': sha256, 'main': 'Packed'}))
        same(f'output of {job["id"]}', text, job['stdout'])
        self.counts['jars'] += 1

    def large_input(self, rng: Random) -> None:
        """A job reads more than a request can hold, and writes a file. A fault may drop that."""
        data, began = rng.randbytes(rng.randrange(4_200_000, 6_000_000)), time.time()
        half = data[:len(data) // 2]
        job = self.run(rng, data, lambda sha256: {
            'source': COPY, 'stdin_file': sha256, 'collect': ['half']})
        same(f'output of {job["id"]}', hash_of(data), job['stdout'])
        self.counts['large inputs'] += 1
        if any('error' in output for output in job['outputs']) and outages.any_since(began):
            self.counts['outputs that a fault dropped'] += 1
            self.large_input(rng)
            return
        same(f'outputs of {job["id"]}',
             [{'name': 'half', 'size': len(half), 'file': hash_of(half)}], job['outputs'])
        ledger.name_file(job['id'], hash_of(half))
        self.kept_until[hash_of(half)] = -math.inf  # only its job keeps it
        self.counts['collected outputs'] += 1


files = Files()
