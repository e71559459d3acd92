# SPDX-License-Identifier: BSD-2-Clause
"""A cluster whose workers have copying_driver.sh as the driver `test`, and a disk of that cluster.

Importing this module also puts the helpers of ../volumes on the path.
"""

import sys
from pathlib import Path
from typing import Any

from fixture import Node, Response, wait_for

sys.path.append(str(Path(__file__).parents[1] / "volumes"))

from ledger_function import Ledger  # noqa: E402
from separate_disks import SeparateDisks  # noqa: E402

__all__ = ["DRIVER", "Disk", "DiskCluster", "Ledger"]

DRIVER = Path(__file__).resolve().with_name("copying_driver.sh")


class DiskCluster(SeparateDisks):
    """`volumes` are further keys of that section, and `storage` is the driver's directory."""

    def __init__(self, peers: int = 3, volumes: str = "", settings: str = "",
                 **options: Any) -> None:
        super().__init__(peers, settings=f'{settings} volumes {{ {volumes} }} '
                         f'disk-driver test {{ program = "{DRIVER}" }}', **options)
        self.storage = self.dir / "storage"
        self.storage.mkdir()

    def hook(self, name: str, script: str | None) -> None:
        """Runs the script before the verb with this name. None removes it."""
        if script is None:
            (self.storage / name).unlink()
        else:
            (self.storage / "draft").write_text(script + "\n")
            (self.storage / "draft").rename(self.storage / name)

    def calls(self) -> list[str]:
        """The driver's calls so far, as "WORKER VERB"."""
        return (self.storage / "calls").read_text().splitlines()


class Disk:
    def __init__(self, cluster: DiskCluster, name: str = "safe") -> None:
        self.cluster, self.api, self.name = cluster, cluster.gateway.client, name
        self.path = f"/disks/{name}"
        self.definition = {"driver": "test", "size_gb": 1, "options": {"dir": str(cluster.storage)}}

    def try_create(self, **fields: Any) -> Response:
        return self.api.retry("PUT", self.path, self.definition | fields)

    def create(self) -> "Disk":
        """Also waits until another worker stands by, if there is one."""
        response = self.try_create()
        assert response.status == 202, response.text
        wait_for("the new disk", self.view, lambda d: d["state"] == "ready"
                 and (d.get("standby") or len(self.cluster.peers) == 1))
        return self

    def view(self) -> Any:
        return self.api.retry("GET", self.path).json

    def owner(self, other_than: Node | None = None) -> Node:
        """Waits until the disk is ready."""
        view = wait_for("the disk to be ready", self.view, lambda d: d["state"] == "ready"
                        and (other_than is None or d["worker"] != other_than.id))
        return self.cluster.peers[int(view["worker"]) - 1]

    def move(self, to: Node) -> None:
        wait_for(f"{to.name} to accept the disk",
                 lambda: self.api.send("POST", f"{self.path}/move", {"worker": to.id}),
                 lambda response: response.status == 202)
        wait_for(f"the move to {to.name}", self.view,
                 lambda d: (d["state"], d["worker"]) == ("ready", to.id))

    def await_problem(self, text: str) -> None:
        wait_for(f"the problem '{text}'", self.view, lambda d: text in d.get("problem", ""))

    def directory(self) -> Path:
        """Of the latest attachment."""
        device = self.cluster.storage / str(self.view()["id"])
        return device / (device / "label").read_text().split()[0]

    def ledger(self, name: str, **fields: Any) -> Ledger:
        return Ledger(self.api, name, volume_disk=self.name, **fields)
