#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-volumes
# test-needs: ext4 maven restic xfs
"""usage: snapshot_consistency.py [--snapshots N] [PRODUCT...]

Each product gets 50 snapshots while a client writes without a pause, half of them on ext4 and half
on XFS, which has reflinks (V3, V6). Plain restic restores each one, and the product's own library
checks it. It must have all writes that were acknowledged before it, and none that began after it.
"""

import argparse
import contextlib
import os
import shutil
import sqlite3
import struct
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from fixture import BIN, SOURCE, Client, Cluster, enter_network_namespace, expect, same
from loop_disk import LoopDisk, restart_in_mount_namespace
from repositories import Repository

HERE, APPS = Path(__file__).parent, SOURCE / "tests/apps"


def built(project: str) -> Path:
    output = subprocess.check_output([sys.executable, APPS / "maven.py", APPS / project], text=True)
    return Path(output.strip()) / "target"


def count_in_java(program: str, jar: Path, directories: list[Path]) -> list[int]:
    command: list[str | Path] = ["java", "-cp", jar, HERE / program, *directories]
    return list(map(int, subprocess.check_output(command, text=True).split()))


class Product:
    """Each write adds one item."""

    arguments: list[str | Path]  # of jsl-client deploy

    def write(self, api: Client, number: int) -> None:
        raise NotImplementedError

    def count(self, directories: list[Path]) -> list[int]:
        """Fails if the data in one of them is inconsistent."""
        raise NotImplementedError


class Sqlite(Product):
    def __init__(self) -> None:
        self.arguments = [
            HERE / "SqlServer.java", "--jar", next(built("libraries").glob("lib/sqlite-jdbc*.jar")),
            *"--server --native --volume /data --health-path /health --env DAMAGE=none".split(),
            *"--env SYNCHRONOUS=normal --env RELEASE=1".split()]

    def write(self, api: Client, number: int) -> None:
        api.ok("POST", "/fn/app/sql",
               f"insert into entries values (random(), randomblob({number % 900}))")

    def count(self, directories: list[Path]) -> list[int]:
        def rows(directory: Path) -> int:
            with contextlib.closing(sqlite3.connect(directory / "ledger.db")) as database:
                same("the check", [("ok",)], database.execute("pragma integrity_check").fetchall())
                return int(database.execute("select count(*) from entries").fetchone()[0])

        return list(map(rows, directories))


class Fuseki(Product):
    def __init__(self) -> None:
        self.jar = built("products") / "jena-fuseki-server.jar"
        self.arguments = [self.jar, *"--server --port 3030 --volume data --".split(),
                          *"--tdb2 --loc=data --update /ds".split()]

    def write(self, api: Client, number: int) -> None:
        api.ok("POST", "/fn/app/ds/update",
               f"INSERT DATA {{ <a:{number}> <a:first> {number} ; <a:then> <a:last> }}",
               Content_Type="application/sparql-update")

    @staticmethod
    def repair(journal: Path) -> None:
        """TDB2 writes the header and the data of an entry separately, and cannot open a journal
        that ends between them. This is the remedy of products.md, for exactly that case.
        """
        rest, header_bytes = journal.read_bytes(), 16
        while len(rest) > header_bytes:
            rest = rest[header_bytes + max(0, int.from_bytes(rest[:4], "big", signed=True)):]
        if len(rest) == header_bytes and int.from_bytes(rest[:4], "big", signed=True) > 0:
            print(f"{journal} ends within an entry")
            journal.write_bytes(b"")

    def count(self, directories: list[Path]) -> list[int]:
        for directory in directories:
            self.repair(directory / "Data-0001/journal.jrnl")
        return count_in_java("CountTriples.java", self.jar, directories)


class Lucene(Product):
    def __init__(self) -> None:
        self.jar = built("products") / "lucene-core.jar"
        self.arguments = [APPS / "products/Search.java", "--jar", self.jar,
                          *"--server --volume index".split()]

    def write(self, api: Client, number: int) -> None:
        api.ok("POST", "/fn/app/", f"The text with the number {number}.")

    def count(self, directories: list[Path]) -> list[int]:
        return count_in_java("CountTexts.java", self.jar, directories)


class Mapped(Product):
    arguments = [HERE / "Mapped.java", "--volume", "data"]

    def write(self, api: Client, number: int) -> None:
        api.ok("POST", "/fn/app/", str(number))

    def count(self, directories: list[Path]) -> list[int]:
        def number(directory: Path) -> int:
            data = (directory / "counters").read_bytes()
            first, last = struct.unpack(">qq", data[:8] + data[-8:])
            expect(first - last in (0, 1), f"the counters are {first} and {last}")
            return int(last)

        return list(map(number, directories))


def take_snapshots(api: Client, product: Product, count: int) -> dict[str, range]:
    """Returns the possible numbers of items in each one. The last one follows a single write."""
    has_ended, taken, written = threading.Event(), dict[str, range](), 1

    def write() -> None:
        nonlocal written
        while not has_ended.is_set():
            product.write(api, written + 1)
            written += 1

    def take() -> None:
        least = written
        response = api.expect(201, "POST", "/volumes/app/snapshots", {"if_changed": True})
        taken[response["snapshot"]["id"]] = range(least, written + 2)

    product.write(api, written)
    with ThreadPoolExecutor() as threads:
        writer = threads.submit(write)
        try:
            for _ in range(count - 1):
                take()
        finally:
            has_ended.set()
            writer.result()
    written += 1
    product.write(api, written)
    take()
    return taken


def check(cluster: Cluster, repository: Repository, product: Product, count: int) -> int:
    """Returns the number of items in the last snapshot."""
    api, restored = cluster.gateway.client, cluster.dir / "restored"
    subprocess.check_call([BIN / "jsl-client", "-g", api.url(), "deploy", "app", "--volume-mb",
                           "2048", *product.arguments])
    with repository.spoiled("forget", "exit 0"):  # only the last one of each hour would stay
        taken, volume = take_snapshots(api, product, count), api.expect(200, "GET", "/volumes/app")
        api.ok("DELETE", "/functions/app")
        api.ok("DELETE", "/volumes/app")
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        list(threads.map(lambda id: repository.restic(volume["id"], "restore", id, "--target",
                                                      restored / id), taken))
    counts = product.count([restored / id for id in taken])
    for (id, possible), found in zip(taken.items(), counts, strict=True):
        expect(found in possible, f"the snapshot {id} has {found} items, but needs {possible}")
    shutil.rmtree(restored)
    return counts[-1]


def main() -> None:
    kinds = {kind.__name__.lower(): kind for kind in Product.__subclasses__()}
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--snapshots", type=int, default=50)
    parser.add_argument("products", nargs="*", default=list(kinds))
    args = parser.parse_args()
    restart_in_mount_namespace()
    products = {name: kinds[name]() for name in args.products}
    enter_network_namespace()
    for file_system in "ext4", "xfs":
        with Cluster() as cluster:
            disk = LoopDisk(cluster.dir / "disk", "16G", file_system)
            repository = Repository(cluster)
            disk.mount()
            cluster.settings = (repository.settings(f'dir = "{disk.directory}/volumes"')
                                + " functions { allow-native = yes }")
            cluster.start()
            for name, product in products.items():
                began, count = time.monotonic(), args.snapshots // 2
                items = check(cluster, repository, product, count)
                print(f"{name} on {file_system}: {count} consistent snapshots of up to {items} "
                      f"items in {time.monotonic() - began:.0f} s")
            cluster.stop()
            disk.unmount()


main()
