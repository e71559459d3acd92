# SPDX-License-Identifier: BSD-2-Clause
"""recipes.py [--list] PATTERN...: runs the scenarios whose names match, side by side.

Each scenario has a process, a directory and a network of its own. The directory of a scenario that
fails is kept; it has the commands in `steps`, and the logs of each machine.
"""

import fnmatch
import importlib
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

import handbook
from fixture import Failure
from machines import enter_network
from scenario import RECIPES_TESTED, SCENARIOS, Scenario

MODULES = "backups", "changes", "histories", "recovery", "upgrades"
# Scenarios wait for most of their time.
AT_ONCE = int(os.environ.get("TEST_JOBS", min(6 * (os.cpu_count() or 1), 24)))
ROOM_BYTES = 512 << 20  # for each of them, with a margin for other tests
SKIPPED = 77


def play(name: str, top: Path) -> int:
    """Runs a scenario in this process, and returns its exit status."""
    sys.stdout = sys.stderr = open(top / "steps", "w", buffering=1, encoding="utf-8")
    try:
        enter_network()
    except OSError as error:
        print(f"network namespaces may not be made here: {error}")
        return SKIPPED
    scenario = Scenario(top)
    try:
        SCENARIOS[name](scenario)
        scenario.shut_down()
        return 0
    except Failure as failure:
        print(" ".join(str(failure).split()))
    except Exception:
        traceback.print_exc()
    finally:
        scenario.end()
    return 1


def place() -> str | None:
    """Each start of a voter writes 16 MiB, and no scenario drops writes. So memory will do."""
    if "TMPDIR" in os.environ or not os.access("/dev/shm", os.W_OK):
        return None
    room = os.statvfs("/dev/shm")
    fits = room.f_bavail * room.f_frsize > AT_ONCE * ROOM_BYTES
    return "/dev/shm" if fits and not room.f_flag & os.ST_NOEXEC else None


def begin(name: str) -> tuple[int, Path]:
    top = Path(tempfile.mkdtemp(prefix="jsl-recipe.", dir=place()))
    top.chmod(0o755)  # for the user that runs the programs
    pid = os.fork()
    if pid == 0:
        status = 1
        try:
            status = play(name, top)
        finally:
            os._exit(status)
    return pid, top


def report(name: str, top: Path, status: int, seconds: float) -> None:
    steps = (top / "steps").read_text(encoding="utf-8").splitlines() or [""]
    if status == 0:
        said = "".join(f"; {line[6:]}" for line in steps if line.startswith("note: "))
        print(f"ok: {name} ({seconds:.0f} s){said}", flush=True)
    elif status == SKIPPED:
        print(f"SKIPPED: {steps[-1]}", flush=True)
    else:
        print(f"FAILED: {name}: {steps[-1]}", *steps[-16:-1], f"see {top}", sep="\n    ",
              flush=True)
        return
    shutil.rmtree(top)


def run_all(names: list[str]) -> set[int]:
    running: dict[int, tuple[str, Path, float]] = {}
    statuses = set()
    try:
        while names or running:
            if names and len(running) < AT_ONCE:
                pid, top = begin(names[0])
                running[pid] = names.pop(0), top, time.monotonic()
                continue
            pid, raw = os.wait()
            name, top, began = running.pop(pid)
            status = os.waitstatus_to_exitcode(raw)
            report(name, top, status, time.monotonic() - began)
            statuses.add(status)
    finally:
        for pid in running:
            os.kill(pid, signal.SIGTERM)
    return statuses


def main() -> int:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    for module in MODULES:
        importlib.import_module(module)
    untested = set(handbook.read_recipes()) - RECIPES_TESTED
    if untested:
        sys.exit(f"FAILED: these recipes have no scenario: {', '.join(untested)}")
    names = []
    for pattern in sys.argv[1:]:
        if pattern != "--list":
            names += fnmatch.filter(SCENARIOS, pattern) or sys.exit(f"no scenario is {pattern}")
    if "--list" in sys.argv:
        print(*names or SCENARIOS, sep="\n")
        return 0
    statuses = run_all(names)
    if statuses == {SKIPPED} and not os.environ.get("CI"):
        return SKIPPED
    return 0 if statuses == {0} else 1


if __name__ == "__main__":
    sys.exit(main())
