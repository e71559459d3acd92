# SPDX-License-Identifier: BSD-2-Clause
"""usage: content_cache.py SECTION              prints a directory for the cache of another tool
       content_cache.py NAME KEY COMMAND...  prints a directory in which the command has run

The cache that all checkouts of a user share. An entry is named after a hash of its inputs, and is
verified before each use. A missing, damaged or unwritable cache therefore costs only time.
"""

import contextlib
import fcntl
import hashlib
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
UNUSED_S = 30 * 86400  # after this time an entry is deleted


def section(name: str) -> Path:
    """A writable directory of the cache, or else of the build tree."""
    home = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    path = Path(os.environ.get("JSL_CACHE") or Path(home, "jsl"), name).absolute()
    with contextlib.suppress(OSError):
        path.mkdir(parents=True, exist_ok=True)
        if os.access(path, os.R_OK | os.W_OK | os.X_OK):
            return path
    path = Path(os.environ.get("JSL_BUILD", SOURCE / "build"), "cache", name).absolute()
    path.mkdir(parents=True, exist_ok=True)
    return path


def digest(inputs: object) -> str:
    return hashlib.sha256(repr(inputs).encode()).hexdigest()[:32]


def file_digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def remove(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def remove_unused(entries: Iterable[Path]) -> None:
    for entry in entries:
        with contextlib.suppress(OSError):  # another process may be doing the same
            if entry.stat().st_mtime < time.time() - UNUSED_S:
                remove(entry)


def describe(directory: Path) -> str:
    """The names, modes and contents of all files."""
    def content(path: Path) -> str:
        if path.is_symlink():
            return os.readlink(path)
        return file_digest(path) if path.is_file() else ""

    return json.dumps({str(path.relative_to(directory)): (path.lstat().st_mode, content(path))
                       for path in sorted(directory.rglob("*"))})


def is_intact(files: Path, manifest: Path) -> bool:
    try:
        return files.is_dir() and manifest.read_bytes() == describe(files).encode()
    except OSError:
        return False


def built(name: str, inputs: object, build: Callable[[Path], object],
          parent: Path | None = None) -> Path:
    """Returns a directory that `build` has filled for these inputs. The caller must not change it.

    The build runs in its final place, because libtool records absolute paths.
    """
    parent = parent or section("builds")
    entry = parent / f"{name}-{digest((inputs, str(parent)))}"
    files, manifest = entry / name, entry / "manifest"
    if entry.is_file():
        remove(entry)
    entry.mkdir(parents=True, exist_ok=True)
    os.utime(entry)
    lock = os.open(entry, os.O_RDONLY)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_intact(files, manifest):
            remove_unused(path.parent for path in parent.glob(f"*-{'[0-9a-f]' * 32}/manifest"))
            remove(manifest)
            remove(files)
            manifest.touch()
            files.mkdir()
            build(files)
            manifest.write_text(describe(files))
    finally:
        os.close(lock)
    return files


def main(name: str, key: str, *command: str) -> None:
    def build(directory: Path) -> None:
        if status := subprocess.call(command, cwd=directory, stdout=sys.stderr):
            sys.exit(status)

    print(built(name, key, build))


if __name__ == "__main__":
    if len(sys.argv) == 2:
        print(section(sys.argv[1]))
    elif len(sys.argv) > 3:
        main(*sys.argv[1:])
    else:
        sys.exit(__doc__)
