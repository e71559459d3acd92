# SPDX-License-Identifier: BSD-2-Clause
"""usage: maven.py PROJECT

Builds a copy of a Maven project outside the source tree, and prints the directory of that copy.
Builds are cached by the content of the project, in $JSL_APPS_CACHE or else in the user's cache.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Callable

import content_cache
from fixture import expect, skip

CACHE = Path(own).absolute() if (own := os.environ.get("JSL_APPS_CACHE")) else None
COMMAND = ["mvn", "--batch-mode", "--quiet", "-Dquarkus.analytics.disabled=true", "package"]
# A build is too short to profit from the optimizing compiler or from a parallel collector.
JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"


def read_sources(project: Path) -> dict[Path, bytes]:
    return {path.relative_to(project): path.read_bytes() for path in sorted(project.rglob("*"))
            if path.is_file() and not path.is_relative_to(project / "target")}


def write_sources(sources: dict[Path, bytes], directory: Path) -> None:
    shutil.rmtree(directory, ignore_errors=True)
    for name, content in sources.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_bytes(content)


def run_maven(directory: Path) -> None:
    if not shutil.which("mvn"):
        skip("maven is not installed")
    options = f"{JVM_OPTIONS} {os.environ.get('MAVEN_OPTS', '')}"
    maven = subprocess.run(COMMAND, cwd=directory, env=dict(os.environ, MAVEN_OPTS=options),
                           stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                           stderr=subprocess.STDOUT, text=True)
    expect(maven.returncode == 0, f"Maven cannot build {directory}:\n{maven.stdout}")


def package(project: Path, build: Callable[[Path], None] = run_maven) -> Path:
    """Returns a built copy of the project, which the caller must not change."""
    def fill(directory: Path) -> None:
        write_sources(sources, directory)
        build(directory)

    sources = read_sources(project)
    jdk = os.environ.get("JAVA_HOME") or os.path.realpath(shutil.which("javac") or "/")
    return content_cache.built(project.name, (COMMAND, jdk, sources), fill, CACHE)


if __name__ == "__main__":
    print(package(Path(sys.argv[1]).resolve()))
