# SPDX-License-Identifier: BSD-2-Clause
"""Two passes over the rows: the first leaves class archives, with which the second starts."""

import os
import shutil

from fixture import Cluster, expect, wait_for
from harness import COMMAND_TIMEOUT_S, Run

ARCHIVES = "archive/applications"


def await_archives(cluster: Cluster) -> None:
    """A list without an archive is waiting for its build, because a failed build removes it."""
    def count(suffix: str) -> int:
        return len(list(cluster.data.glob(f"{ARCHIVES}/*.{suffix}")))

    wait_for("the archives", lambda: count("jsa") >= count("classes"),
             timeout_s=COMMAND_TIMEOUT_S, interval_s=0.5)


def pass_on(first: Cluster, second: Cluster) -> None:
    shutil.copytree(first.data / ARCHIVES, second.data / ARCHIVES, copy_function=os.link)


def compare(first: Run, second: Run) -> None:
    for name in first.starts.keys() & second.starts.keys():
        before_ms, start = first.starts[name].ms, second.starts[name]
        print(f"  {name}: started in {before_ms} ms, now in {start.ms} ms "
              f"({start.ms / max(before_ms, 1):.2f}), archive: {start.has_archive}")


def expect_no_failure(cluster: Cluster) -> None:
    failures = {line for line in cluster.logs().splitlines() if "no class archive" in line}
    expect(not failures, "\n".join(sorted(failures)))
