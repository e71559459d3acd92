# SPDX-License-Identifier: BSD-2-Clause
"""Class archives that the peers of CI's cluster tests share, so that their JVMs start sooner.

The fixtures find them in JSL_TEST_ARCHIVES. That directory also has a copy of the agent, because
Java uses an archive only if the user of the jobs can reach that jar.
"""

import contextlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from .catalog import Test

BUILDER, RUNNER = Path("tests/integration/class_archives"), Path("lib/runner")
BUILD_LIMIT_S = 120


def shares_archives(test: Test) -> bool:
    return "ci" in test.tags and test.name.startswith("tests/integration/")


def build(directory: Path) -> bool:
    directory.chmod(0o755)
    agent = shutil.copy2(RUNNER / "jsl-agent.jar", directory)
    command = [BUILDER, agent, (RUNNER / "jsl-box").absolute(), directory / "archive"]
    try:
        return subprocess.call(command, timeout=BUILD_LIMIT_S) == 0
    except subprocess.TimeoutExpired:
        return False


@contextlib.contextmanager
def shared_archives(tests: list[Test]) -> Iterator[dict[str, str]]:
    """Yields the variable for the tests that share them. These also pass without archives."""
    with tempfile.TemporaryDirectory(prefix="jsl-archives.") as directory:
        exist = any(map(shares_archives, tests)) and BUILDER.exists() and build(Path(directory))
        yield {"JSL_TEST_ARCHIVES": directory} if exist else {}
