# SPDX-License-Identifier: BSD-2-Clause
"""Makes and reads tar archives in memory."""

import io
import tarfile
from pathlib import Path
from typing import Literal

Mode = Literal["r:*", "r:", "r:gz"]


def pack(**files: bytes) -> bytes:
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        for name, data in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    return archive.getvalue()


def unpack(archive: bytes, mode: Mode = "r:*") -> dict[str, bytes]:
    with tarfile.open(fileobj=io.BytesIO(archive), mode=mode) as tar:
        return {Path(entry.name).name: file.read() for entry in tar
                if (file := tar.extractfile(entry))}
