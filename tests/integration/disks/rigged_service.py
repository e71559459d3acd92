# SPDX-License-Identifier: BSD-2-Clause
"""rigged_service.py CONFIG: the root service of the RBD driver, with faults that a test can order.

The orders are files in the directory $ORDERS:

    hold-STEP   the first service to reach this step renames the file to held-$MACHINE, and waits
                until the test has deleted that
    no-fence    no service fences a client
"""

import os
import runpy
import time
from pathlib import Path
from typing import Any

from jsl_rbd.image import Image
from jsl_rbd.verbs import Disk

ORDERS = Path(os.environ["ORDERS"])
POLL_S = 0.05


def hold_before(owner: type, step: str) -> None:
    def take_step(*arguments: Any, **options: Any) -> Any:
        held = ORDERS / f"held-{os.environ['MACHINE']}"
        try:
            (ORDERS / f"hold-{step}").rename(held)
        except FileNotFoundError:
            return original(*arguments, **options)
        while held.exists():
            time.sleep(POLL_S)
        return original(*arguments, **options)

    original = getattr(owner, step)
    setattr(owner, step, take_step)


def fence_unless_forbidden(image: Image, clients: list[str], fence: Any = Image.fence) -> None:
    fence(image, [] if (ORDERS / "no-fence").exists() else clients)


setattr(Image, "fence", fence_unless_forbidden)
for name in "raise_epoch", "fence", "confirm":
    hold_before(Image, name)
for name in "mount", "give_to_user":
    hold_before(Disk, name)
runpy.run_module("jsl_rbd", run_name="__main__")
