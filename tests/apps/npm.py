# SPDX-License-Identifier: BSD-2-Clause
"""Node.js scripts with packages from npm, which are cached like the builds of Maven."""

import shutil
import subprocess
from pathlib import Path

import maven
from fixture import expect, skip


def run_npm(directory: Path) -> None:
    if not shutil.which("npm"):
        skip("npm is not installed")
    npm = subprocess.run(["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"],
                         cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    expect(npm.returncode == 0, f"npm cannot install in {directory}:\n{npm.stderr}")


def install(project: Path) -> Path:
    """Returns the node_modules for the project's package-lock.json."""
    return maven.package(project, run_npm) / "node_modules"


def command(script: Path, project: Path, directory: Path) -> list[str]:
    """Copies the script into the directory, where it finds the packages of the project."""
    link = directory / "node_modules"
    if not link.exists():
        link.symlink_to(install(project))
    node = shutil.which("node") or skip("nodejs is not installed")
    return [node, str(shutil.copyfile(script, directory / script.name))]
