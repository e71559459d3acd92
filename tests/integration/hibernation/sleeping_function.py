# SPDX-License-Identifier: BSD-2-Clause
"""Deploys and uses Dormouse.java, and finds its images."""

import contextlib
from pathlib import Path
from typing import Any

from fixture import Client, Cluster, Node, same, skip, wait_for
from fixture.sleep import HAS_IMAGES, instances, wait_for_state

SOURCE = Path(__file__).with_name("Dormouse.java").read_text()
HANDLER: dict[str, Any] = {"handler": "Dormouse"}
SERVER: dict[str, Any] = {"server": True, "health_path": "/health"}


def require_images() -> None:
    if not HAS_IMAGES:
        skip("instances only freeze on this architecture")


class Function:
    """Has had one call when it is returned. As a context manager it deletes the function."""

    def __init__(self, cluster: Cluster, name: str, kind: dict[str, Any] = HANDLER, *,
                 first: str = "/", owner: Client | None = None, **fields: object) -> None:
        self.cluster, self.name, self.api = cluster, name, owner or cluster.gateway.client
        usual = {"source": SOURCE, "hibernate": True, "idle_ms": 100, "max_instances": 1}
        self.api.ok("PUT", f"/functions/{name}", usual | kind | fields)
        self.expect_new_instance(first)

    def __enter__(self) -> "Function":
        return self

    def __exit__(self, _type: object, _error: object, _traceback: object) -> None:
        self.api.ok("DELETE", f"/functions/{self.name}")

    def expect_new_instance(self, path: str = "/") -> None:
        self.calls = 0
        self.expect_same_instance(path)

    def expect_same_instance(self, path: str = "/") -> None:
        self.response = self.api.ok("GET", f"/fn/{self.name}{path}")
        self.calls += 1
        same(f"the calls of the instance of {self.name}", self.calls, int(self.response.text))

    def expect_wake(self, state: str = "sleeping") -> None:
        """Waits for the state, and wakes the instance with a call."""
        self.await_state(state)
        self.expect_same_instance()
        same("JSL-Woken", "true", self.response.headers["JSL-Woken"])

    def await_state(self, state: str) -> dict[str, Any]:
        try:
            return wait_for_state(self.cluster, self.name, state)
        except AssertionError as failure:
            failure.add_note(self.log())
            raise

    def await_end(self, reason: str) -> None:
        self.await_log(reason)
        wait_for(f"the end of {self.name}", lambda: not instances(self.cluster, self.name))

    def log(self) -> str:
        lines = self.api.ok("GET", f"/functions/{self.name}/logs").json["lines"]
        return "\n".join(f"{line['kind']}: {line['text']}" for line in lines)

    def await_log(self, part: str) -> str:
        return wait_for(f"'{part}' in the log of {self.name}", self.log, lambda log: part in log)


def images(node: Node) -> list[Path]:
    """The node's descriptors of files that have never had a name."""
    found = []
    for descriptor in Path(f"/proc/{node.process.pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if descriptor.readlink().name.startswith("#"):
                found.append(descriptor)
    return found
