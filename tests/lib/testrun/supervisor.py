# SPDX-License-Identifier: BSD-2-Clause
"""Runs one test, and ends it with the checks that hold for all tests.

The supervisor is a process of its own, and adopts the orphans of its test. It therefore finds each
process that the test leaves behind, also one in another session.
"""

import contextlib
import ctypes
import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from fixture.process import SANITIZER_REPORT, read_proc, with_descendants

# The sandboxes of a killed node, and a test that got SIGTERM, have this time to exit.
GRACE_S = float(os.environ.get("TEST_GRACE_S", 20))
SKIP_STATUS = 77
PR_SET_PDEATHSIG, PR_SET_CHILD_SUBREAPER = 1, 36
STOP_SIGNALS = {signal.SIGHUP, signal.SIGINT, signal.SIGTERM}


@dataclass(frozen=True)
class Outcome:
    verdict: str  # PASS, FAIL or SKIP
    reason: str = ""
    seconds: float = 0
    cpu_seconds: float = 0


class Processes:
    """A running test with all its descendants."""

    def __init__(self, program: Path, log: Path, environment: dict[str, str]) -> None:
        libc = ctypes.CDLL(None)
        libc.prctl(PR_SET_CHILD_SUBREAPER, 1)
        libc.prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
        signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGCHLD, *STOP_SIGNALS})
        with log.open("wb") as output:
            self.test = subprocess.Popen(
                [program], env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                process_group=0, preexec_fn=lambda: signal.pthread_sigmask(signal.SIG_SETMASK, []))

    def all_have_exited(self) -> bool:
        try:
            while (child := os.waitpid(-1, os.WNOHANG))[0]:
                if child[0] == self.test.pid and self.test.returncode is None:
                    self.test.returncode = os.waitstatus_to_exitcode(child[1])
        except ChildProcessError:
            return True
        return False

    def test_has_exited(self) -> bool:
        return self.all_have_exited() or self.test.returncode is not None

    def wait(self, condition: Callable[[], bool], seconds: float, *stop_signals: int) -> bool:
        deadline = time.monotonic() + seconds
        while not condition():
            left_s = max(0, deadline - time.monotonic())
            event = signal.sigtimedwait({signal.SIGCHLD, *stop_signals}, left_s)
            if event is None or event.si_signo != signal.SIGCHLD:
                return False
        return True

    def wait_for_test(self, limit_s: float) -> int | None:
        """Returns its exit status, or None if it had to be stopped."""
        if self.wait(self.test_has_exited, limit_s, *STOP_SIGNALS):
            return self.test.returncode
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.test.pid, signal.SIGTERM)
        return None

    def kill_leftovers(self) -> list[str]:
        """Returns the command lines of the processes that do not exit by themselves."""
        commands: dict[int, str] = {}
        for wait_s in GRACE_S, 1, 1, 1:  # a process may fork before the signal arrives
            if self.wait(self.all_have_exited, wait_s):
                break
            for pid in with_descendants([os.getpid()])[1:]:
                commands.setdefault(pid, read_proc(f"/proc/{pid}/cmdline").replace("\0", " "))
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        return [f"{pid} {command:.200}" for pid, command in commands.items()]


def reporting_to(directory: Path) -> dict[str, str]:
    """An environment in which sanitizers write files, because a test may discard any output."""
    directory.chmod(0o1777)  # some nodes run as another user
    environment = dict(os.environ)
    for name, options in ("ASAN", ""), ("TSAN", ""), ("UBSAN", "print_stacktrace=1"):
        own = environment.get(f"{name}_OPTIONS", "")
        environment[f"{name}_OPTIONS"] = f'{options}:{own}:log_path="{directory}/report"'
    return environment


def judge(status: int | None, output: str, leftovers: list[str], limit_s: float) -> tuple[str, str]:
    if status is None:
        return "FAIL", f"it was stopped; the time limit is {limit_s:.0f} s"
    if SANITIZER_REPORT.search(output):
        return "FAIL", "a sanitizer report"
    if status not in (0, SKIP_STATUS):
        return "FAIL", f"exit status {status}" if status > 0 else f"signal {-status}"
    if leftovers:
        return "FAIL", "it left processes behind"
    if status == SKIP_STATUS:
        reason = re.search(r"^SKIPPED: .*", output, re.MULTILINE | re.IGNORECASE)
        return "SKIP", reason[0] if reason else "without a reason"
    return "PASS", ""


def supervise(program: Path, log: Path, limit_s: float, variables: dict[str, str]) -> Outcome:
    """Call this in a new process. The log gets the output of the test, and then all findings."""
    began = time.monotonic()
    with tempfile.TemporaryDirectory(prefix="jsl-reports.") as reports:
        processes = Processes(program, log, reporting_to(Path(reports)) | variables)
        status = processes.wait_for_test(limit_s)
        leftovers = processes.kill_leftovers()
        with log.open("ab") as output:
            output.writelines(b"\n" + report.read_bytes() for report in Path(reports).iterdir())
            output.writelines(f"\nFAILED: left behind: {line}\n".encode() for line in leftovers)
    times = os.times()
    return Outcome(*judge(status, log.read_text(errors="replace"), leftovers, limit_s),
                   time.monotonic() - began, times.children_user + times.children_system)
