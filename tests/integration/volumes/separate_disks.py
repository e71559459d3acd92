# SPDX-License-Identifier: BSD-2-Clause
"""A cluster in which each node has its own data directory, so that each peer takes volumes."""

from pathlib import Path

from fixture import Cluster, Node


class SeparateDisks(Cluster):
    def arguments(self, node: Node) -> list[str]:
        arguments = super().arguments(node)
        arguments[arguments.index("--data-dir") + 1] = str(self.dir / node.name)
        return arguments


def volumes_of(peer: Node) -> Path:
    return peer.cluster.dir / peer.name / "volumes"
