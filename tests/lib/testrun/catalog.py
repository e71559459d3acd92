# SPDX-License-Identifier: BSD-2-Clause
"""Finds the tests of a source tree, reads their declarations, and selects among them."""

import fnmatch
import os
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from .needs import NEEDS

SHARDS = [f"long-{name}" for name in (
    "apps", "cluster", "console", "disks", "functions", "machine", "models", "quiet", "runner",
    "soak", "upgrades", "volumes")]
TIERS = ["check", "ci", "style", "platforms", *SHARDS]
TAGS = [*TIERS, "alone", "plain", "smoke"]
NO_TEST = "none"

ROOTS = "tools", "tests", "examples"
# In these directories an executable script without tags would be a test that nothing runs.
STRICT_ROOTS = "tools/tree/", "tests/", "examples/"
DECLARATION = re.compile(r"^(?:#|/\*) test-(\w+):(.*?)(?:\*/)?$", re.MULTILINE)


class UsageError(Exception):
    """A wrong declaration or selection."""


@dataclass(frozen=True)
class Test:
    name: str  # the path of a script in the source tree, or of a program in the build tree
    tags: frozenset[str]
    needs: frozenset[str]  # keys of NEEDS
    programs: frozenset[str]  # the C tests that make has to build for it

    @property
    def is_script(self) -> bool:
        return self.name not in self.programs

    @property
    def limit_s(self) -> float:
        return float(os.environ.get("TEST_LIMIT_S", 10800 if "platforms" in self.tags else 1800))


def require_known(place: str, kind: str, words: Iterable[str], known: Iterable[str]) -> None:
    for word in sorted(set(words).difference(known)):
        raise UsageError(f"{place}: unknown {kind} '{word}'; the {kind}s are: {' '.join(known)}")


def read_test(source: Path, file: str) -> Test | None:
    declared: dict[str, set[str]] = {"tags": set(), "needs": set()}
    for key, words in DECLARATION.findall((source / file).read_text(encoding="utf-8")):
        require_known(file, "declaration", [key], declared)
        declared[key].update(words.split())
    name, tags = file.removesuffix(".c"), declared["tags"]
    programs = {need for need in declared["needs"] if (source / f"{need}.c").exists()}
    is_executable = os.access(source / file, os.X_OK)
    if name != file:
        tags = tags or {"check"}
        programs.add(name)
    elif tags == {NO_TEST} or not (tags or (is_executable and file.startswith(STRICT_ROOTS))):
        return None
    elif not is_executable:
        raise UsageError(f"{file}: a test must be executable; run chmod +x")
    require_known(file, "tag", tags, TAGS)
    require_known(file, "need", declared["needs"] - programs, NEEDS)
    if tags.isdisjoint(TIERS):
        raise UsageError(f"{file}: nothing runs this test; it needs a comment 'test-tags:' with "
                         f"one of {' '.join(TIERS)}, or with {NO_TEST} if it is not a test")
    return Test(name, frozenset(tags), frozenset(declared["needs"] - programs), frozenset(programs))


def candidates(source: Path) -> Iterator[str]:
    for root in ROOTS:
        for directory, folders, files in os.walk(source / root):
            folders[:] = sorted(set(folders) - {"corpus", "node_modules", "target"})
            for file in sorted(files):
                if re.fullmatch(r"(test|fuzz)_\w+\.c|\w.*\.(sh|py)", file):
                    yield str(Path(directory, file).relative_to(source))


def discover(source: Path) -> list[Test]:
    return [test for file in candidates(source) if (test := read_test(source, file))]


def matching(tests: list[Test], pattern: str) -> list[Test]:
    if pattern.startswith("tag:"):
        terms = pattern.removeprefix("tag:").split(",")
        wanted = {term for term in terms if not term.startswith("-")}
        unwanted = {term[1:] for term in terms if term.startswith("-")}
        require_known(pattern, "tag", wanted | unwanted, TAGS)
        found = [test for test in tests if wanted <= test.tags and not unwanted & test.tags]
    else:
        name = pattern.removeprefix("./").removesuffix(".c")
        found = ([test for test in tests if test.name == name] or
                 [test for test in tests if name and fnmatch.fnmatchcase(test.name, f"*{name}*")])
    if not found:
        raise UsageError(f"no test matches '{pattern}'; ./check.sh --list shows all tests")
    return found


def select(tests: list[Test], patterns: list[str], exceptions: list[str]) -> list[Test]:
    chosen = {test for pattern in patterns for test in matching(tests, pattern)}
    chosen -= {test for pattern in exceptions for test in matching(tests, pattern)}
    if not chosen:
        raise UsageError("no test is selected")
    return [test for test in tests if test in chosen]
