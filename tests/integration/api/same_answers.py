#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci plain
# test-needs: git
"""usage: same_answers.py [GROUP...]

Sends the requests of recorded_requests.py to the nodes of the previous version and to those of this
version, and compares the answers. JSL_PREVIOUS may name an existing build of the previous version.
After a failure, the directory of each cluster has its recording in answers.txt.
"""

import difflib
import re
import sys
import traceback
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from fixture import BIN, Cluster, release_programs, wait_for
from recorded_requests import GROUPS, Clients
from recorder import Recording


class Intended(NamedTuple):
    reason: str
    requests: str  # matches the titles of the requests
    part: str  # matches the part of their answers that may differ
    now: str = ""  # matches each new answer that differs there


INTENDED = [
    Intended("the version", r"GET /about", r'(?<=\n\{"version":)"[\d.]+"'),
    Intended("the disks of a key", r"/keys|GET /about", r'"disks":\[\],'),
    Intended("disks in the list of a key's fields", r"PUT /keys", r"(?<= domains) disks(?= )"),
    Intended("volume_disk in the list of fields", r"PUT /functions", r" volume_disk\b"),
    Intended("schedules in the list of fields", r"PUT /functions", r" schedules\b"),
    Intended("extract and class_archive in the list of fields", r"PUT /functions",
             r" extract class_archive\b"),
    Intended("the addresses in the list of functions", r"GET /functions$",
             r',"path":"/fn/\w+/","host":null'),
    Intended("further causes of an invalid path", r"POST /jobs|PUT /functions",
             r", backslashes or control characters"),
]


def start(programs: Path) -> Cluster:
    """The long lease prevents elections, which would empty the cache."""
    cluster = Cluster(gateways=2, programs=programs, settings="""
        runner { slots = 1 stack-mb = 4 } gateway-limits { body-kb = 256 }
        election { lease-ms = 10000 }""")
    cluster.gateways[0].token = "token-of-the-test"
    cluster.gateways[0].settings = 'origins = {"https://app.example.org"} change-voters = true'
    cluster.gateways[1].settings = "page = no"
    cluster.configure()
    cluster.launch()
    return cluster


def record(cluster: Cluster, groups: list[str]) -> Recording:
    for gateway in cluster.gateways:
        wait_for(f"{gateway.name} to know all nodes and their roles",
                 lambda: gateway.client.try_send("GET", "/about").text,
                 re.compile(r'"jdks":\[{.*"slots":1}.*"nodes":(?!.*LOOKING)\[{.*},{.*},{').search)
    addresses = [node.http for node in cluster.gateways + cluster.peers]
    recording = Recording()
    clients = Clients(recording, *addresses)
    for group in GROUPS:
        if not groups or group.__name__ in groups:
            try:
                group(clients)
            except (LookupError, TypeError):  # an answer lacks what the next request needs
                traceback.print_exc()
                recording.answers.append((f"the rest of {group.__name__}", addresses[0]))
                break
    (cluster.dir / "answers.txt").write_text("".join(
        f"==== {i} {title}\n{answer}" for i, (title, answer) in enumerate(recording.answers)))
    return recording


def lines_of(answer: str) -> list[str]:
    return re.split(r'\n|(?<=,)(?=")', answer)


def difference(title: str, old: str, new: str, seen: Counter[str]) -> list[str]:
    """The lines of a diff, without the intended differences. Those are counted in `seen`."""
    whole = new
    for row in INTENDED:
        if (re.search(row.requests, title) and re.search(row.now, whole)
                and re.findall(row.part, old) != re.findall(row.part, new)):
            old, new = re.sub(row.part, "", old), re.sub(row.part, "", new)
            seen[row.reason] += 1
    return list(difflib.unified_diff(lines_of(old), lines_of(new), lineterm="", n=1))[2:]


def compare(old: Recording, new: Recording, groups: list[str]) -> int:
    seen: Counter[str] = Counter()
    failures = 0
    for i, ((title, before), (_, after)) in enumerate(zip(old.answers, new.answers)):
        if lines := difference(title, before, after, seen):
            print(f"==== {i} {title}", *(line[:300] for line in lines[:40]), sep="\n")
            failures += 1
    for row in INTENDED:
        print(f"{seen[row.reason]:4} intended: {row.reason}")
    print(f"{len(new.answers)} requests, {failures} answers differ otherwise")
    unseen = [row.reason for row in INTENDED if not groups and not seen[row.reason]]
    for reason in unseen:
        print(f"no answer shows this intended difference: {reason}")
    return 1 if failures or unseen else 0


def main(groups: list[str]) -> None:
    if not set(groups) <= {group.__name__ for group in GROUPS}:
        sys.exit("the groups are: " + " ".join(group.__name__ for group in GROUPS))
    with start(release_programs()) as previous, start(BIN) as current, ThreadPoolExecutor() as pool:
        old, new = pool.map(record, (previous, current), (groups, groups))
        sys.exit(compare(old, new, groups))


main(sys.argv[1:])
