# SPDX-License-Identifier: BSD-2-Clause
"""The soak's private copy of the JDK, and its upgrades."""
import contextlib
import os
import re
import shutil
import sys
import time
from pathlib import Path

from soak_cluster import DIR, JDK

ARCHIVES = DIR / 'data' / 'archive'
upgrades = [0.0]  # the times of day at which they were complete


def install() -> None:
    """Copy the JDK in PATH. The copy has no links, so an upgrade cannot reach the original."""
    home = Path(shutil.which('java') or sys.exit('FAILED: no java in PATH')).resolve().parents[1]
    for part in ('bin', 'conf', 'lib'):
        shutil.copytree(home / part, JDK / part, ignore=lambda folder, names: [
            name for name in names if not os.access(Path(folder, name), os.R_OK)])
    shutil.copy(home / 'release', JDK)


def upgrade() -> str:
    """Rename new files over the main ones, as dpkg does. Return the new version."""
    # Unused archives are kept for a week. That week passes here.
    for path in ARCHIVES.glob('*'):
        with contextlib.suppress(FileNotFoundError):
            os.utime(path, (time.time() - 8 * 24 * 3600,) * 2)
    fresh = JDK / 'fresh'
    for path in (JDK / 'bin/java', JDK / 'lib/modules', *JDK.glob('lib/*/libjvm.so')):
        shutil.copy(path, fresh)
        fresh.replace(path)
    major, patch = re.findall(r'JAVA_VERSION="(\d+)(?:\.\d+\.(\d+))?',
                              (JDK / 'release').read_text())[0]
    version = f'{major}.0.{int(patch or 0) + 1}'
    fresh.write_text(f'JAVA_VERSION="{version}"\n')
    fresh.chmod(0o644)
    fresh.replace(JDK / 'release')
    upgrades.append(time.time())
    return version
