# SPDX-License-Identifier: BSD-2-Clause
"""A function that counts its calls in memory, so that a test notices a new instance."""

from typing import Any

from fixture import Client, Cluster, Node, Response, expect, same, wait_for
from fixture.sleep import instances

COUNTER: dict[str, Any] = {
    "source": "public class Counter { int calls; public int handle() { return ++calls; } }",
    "handler": "Counter::handle", "hibernate": True, "idle_ms": 1000, "max_instances": 1}


class Counter:
    def __init__(self, cluster: Cluster, name: str, **fields: object) -> None:
        self.cluster, self.name, self.calls = cluster, name, 0
        response = cluster.gateway.client.retry("PUT", f"/functions/{name}", COUNTER | fields)
        expect(response.status in (200, 201), f"the deployment of {name}: {response.text}")

    def check(self, response: Response) -> Response:
        """Fails unless the response comes from the instance that has had all earlier calls."""
        self.calls += 1
        same(f"the count of {self.name}", (200, str(self.calls)), (response.status, response.text))
        return response

    def call(self, client: Client) -> Response:
        return self.check(client.retry("GET", f"/fn/{self.name}/"))

    def wait_for_sleep(self) -> dict[str, Any]:
        """Returns the only instance. Routing is the same on a machine that can only freeze it."""
        return wait_for(f"{self.name} to sleep", lambda: instances(self.cluster, self.name),
                        lambda found: [i["state"] for i in found] in (["sleeping"], ["frozen"]))[0]

    def wake(self, client: Client) -> Response:
        self.wait_for_sleep()
        response = self.call(client)
        same("JSL-Woken and JSL-Cold", ("true", "false"),
             (response.headers["JSL-Woken"], response.headers["JSL-Cold"]))
        return response


def join(worker: Node) -> None:
    """Starts the worker, and waits until all gateways know it."""
    worker.start()
    wait_for(worker.name, lambda: worker.client.try_send("GET", "/readyz").status == 200)
    for gateway in worker.cluster.gateways:
        wait_for(f"{gateway.name} to know {worker.name}",
                 lambda: gateway.client.try_send("GET", "/cluster-info").text,
                 lambda text: f"Server {worker.id} - OBSERVING" in text)


def count_starts(worker: Node) -> float:
    return worker.client.metrics()["jsl_instance_starts_total"]
