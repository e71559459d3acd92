#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""usage: sleep_cycles.py [CYCLES]

An instance keeps its heap, its direct buffers and its native memory through many sleeps (W23).
A cycle is a wake from a complete image. Further calls arrive at random moments of a hibernation.
The test runs on the default and the newest JDK, each with Serial and G1. One of these two is a
handler, and the other is a server.
"""

import random
import sys
import time
import zlib
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from fixture import Client, Cluster, expect, same
from fixture.jdks import choose_jdks, java_version, prefix_for
from fixture.sleep import wait_for_state

CYCLES = int(sys.argv[1]) if len(sys.argv) > 1 else 50
BLOCK_BYTES, BLOCKS = 16384, 128  # as in Hoarder.java
CALLERS, IDLE_MS = 3, 100


class Caller:
    """Sends blocks, and computes the checksums that the function must return."""

    def __init__(self, api: Client, number: int) -> None:
        self.api, self.number, self.count = api, number, 0
        self.random = random.Random(number)
        self.deflater = zlib.compressobj()
        self.block = self.random.randbytes(BLOCK_BYTES)
        self.heap: deque[bytes] = deque(maxlen=BLOCKS)
        self.direct = [bytes(BLOCK_BYTES)] * BLOCKS

    def call(self) -> bool:
        """Returns whether the call has waited for a wake."""
        fresh = self.random.randrange(1, BLOCK_BYTES // 2)
        self.block = self.block[fresh:] + self.random.randbytes(fresh)
        self.heap.append(self.block)
        self.direct[self.count % BLOCKS] = self.block
        self.count += 1
        body = self.deflater.compress(self.block) + self.deflater.flush(zlib.Z_SYNC_FLUSH)
        response = self.api.ok("POST", f"/fn/hoarder/?{self.number}", body)
        heap, direct = zlib.crc32(b"".join(self.heap)), zlib.crc32(b"".join(self.direct))
        same("the checksums", f"{self.count} {heap} {direct}", response.text)
        return "JSL-Woken" in response.headers


def run(cluster: Cluster, jdk: Path, collector: str, server: bool) -> None:
    title = f"JDK {java_version(jdk)}, {collector}, {'server' if server else 'handler'}"
    api, dice = cluster.gateway.client, random.Random(title)
    kind: dict[str, object] = {"server": True} if server else {"handler": "Hoarder"}
    api.ok("PUT", "/functions/hoarder", {
        "source": Path(__file__).with_name("Hoarder.java").read_text(),
        "jvm_options": [f"-XX:+Use{collector}GC"], "hibernate": True, "idle_ms": IDLE_MS,
        "max_instances": 1, "concurrency": CALLERS} | kind)
    callers = [Caller(api, number) for number in range(CALLERS)]
    random_wakes = 0
    with ThreadPoolExecutor(CALLERS) as threads:
        def call_at_once() -> bool:
            chosen = dice.sample(callers, dice.randint(1, CALLERS))
            return any(list(threads.map(Caller.call, chosen)))

        for _ in range(CYCLES):
            began = time.monotonic()
            wait_for_state(cluster, "hoarder", "sleeping")
            until_asleep_s = time.monotonic() - began
            expect(call_at_once(), f"{title}: no call has woken the instance")
            if dice.random() < 0.5:
                time.sleep(dice.uniform(IDLE_MS / 1000, until_asleep_s))
                random_wakes += call_at_once()
    print(f"{title}: {CYCLES} cycles, {random_wakes} wakes at random moments, "
          f"{sum(caller.count for caller in callers)} correct responses", flush=True)


def main() -> None:
    with ExitStack() as clusters, ThreadPoolExecutor(4) as threads:
        runs = []
        for i, jdk in enumerate(choose_jdks(None)):
            for k, collector in enumerate(["Serial", "G1"]):
                cluster = Cluster()
                cluster.peers[0].prefix = prefix_for(jdk)
                clusters.enter_context(cluster.start())
                runs.append(threads.submit(run, cluster, jdk, collector, server=i != k))
        for future in runs:
            future.result()


main()
