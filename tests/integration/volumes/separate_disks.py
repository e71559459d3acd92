# SPDX-License-Identifier: BSD-2-Clause
"""A cluster in which each node has its own data directory, so that each peer takes volumes.

A node reads NAME.conf instead of the cluster's configuration if a test has written that file.
"""

from pathlib import Path

from fixture import Cluster, Node


class SeparateDisks(Cluster):
    def arguments(self, node: Node) -> list[str]:
        arguments = super().arguments(node)
        arguments[arguments.index("--data-dir") + 1] = str(self.dir / node.name)
        if (own := self.dir / f"{node.name}.conf").exists():
            arguments[arguments.index("--config") + 1] = str(own)
        return arguments


def volumes_of(peer: Node) -> Path:
    return peer.cluster.dir / peer.name / "volumes"
