#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps alone
# test-needs: maven rabbitmq
"""usage: queue_consumer.py [MINUTES]

A Spring Boot consumer of RabbitMQ processes every message at least once, through a release, a
killed worker, a restart of the cluster, and MINUTES (default 1) in which it uses all processors.
"""

import os
import signal
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Callable

import maven
from fixture import (BIN, Cluster, Process, enter_network_namespace, expect,
                     restart_with_system_python, same, skip, wait_for)
from fixture.sleep import instances

try:
    import pika  # type: ignore
except ImportError:
    restart_with_system_python("python3-pika")

THREADS = len(os.sched_getaffinity(0))
BACKLOG = 30 * THREADS


def start_broker(stack: ExitStack, home: Path) -> Any:
    """Returns a channel. The network namespace has only loopback, so the ports are the usual."""
    def connect() -> Any:
        try:
            return pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", heartbeat=0))
        except pika.exceptions.AMQPError:
            return None

    paths = {f"RABBITMQ_{name}": str(home / name.lower()) for name in (
        "CONFIG_FILE", "CONF_ENV_FILE", "MNESIA_BASE", "LOG_BASE", "ENABLED_PLUGINS_FILE")}
    environment = os.environ | paths | {"HOME": str(home), "RABBITMQ_NODENAME": "test@localhost",
                                        "RUNNING_UNDER_SYSTEMD": "true"}
    for program in "epmd", "/usr/lib/rabbitmq/bin/rabbitmq-server":
        process = Process([program], home / "rabbitmq.out", env=environment)
        stack.callback(process.end, signal.SIGTERM)
    return stack.enter_context(wait_for("RabbitMQ", connect, interval_s=0.5)).channel()


class Orders:
    """Keeps a backlog in the queue, and notes who has processed what."""

    def __init__(self, channel: Any) -> None:
        self.channel, self.sent = channel, 0
        self.done: set[int] = set()
        self.consumers: list[str] = []  # for each report: the version, and the id of the JVM
        for queue in "orders", "done":
            channel.queue_declare(queue, durable=True)

    def collect(self) -> int:
        """Returns the number of orders that are not done."""
        while body := self.channel.basic_get("done", auto_ack=True)[2]:
            order, consumer = body.decode().split(" ", 1)
            self.done.add(int(order))
            self.consumers.append(consumer)
        return self.sent - len(self.done)

    def feed_until(self, what: str, is_done: Callable[[], object], timeout_s: float = 300) -> None:
        def step() -> object:
            for _ in range(BACKLOG - self.collect()):
                self.channel.basic_publish("", "orders", str(self.sent),
                                           pika.BasicProperties(content_type="text/plain"))
                self.sent += 1
            return is_done()

        began = time.monotonic()
        wait_for(what, step, timeout_s=timeout_s, interval_s=0.2)
        print(f"{what}: {time.monotonic() - began:.0f} s, {len(self.done)} orders done")

    def await_new_consumer(self, what: str) -> None:
        known = set(self.consumers)
        self.feed_until(what, lambda: set(self.consumers) - known)


def idle_ticks() -> tuple[int, int]:
    """The idle time of all processors, and their total time."""
    ticks = [int(word) for word in Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3], sum(ticks)


def stay_under_load(cluster: Cluster, orders: Orders, seconds: float) -> None:
    before, first, end = instances(cluster, "orders"), len(orders.consumers), time.time() + seconds
    idle, total = idle_ticks()
    orders.feed_until("the full load", lambda: time.time() > end, seconds + 60)
    idle_after, total_after = idle_ticks()
    print(f"the processors were {1 - (idle_after - idle) / (total_after - total):.0%} busy")
    after = instances(cluster, "orders")
    same("the instances", [i["id"] for i in before], [i["id"] for i in after])
    same("the consumers under load", 1, len(set(orders.consumers[first:])))


def run(cluster: Cluster, orders: Orders, jar: Path, minutes: float) -> None:
    def has_settled() -> bool:
        return [instance["state"] for instance in instances(cluster, "orders")] == ["busy"]

    def client(command: str, *options: str) -> None:
        process = subprocess.Popen([BIN / "jsl-client", "-g", cluster.gateway.client.url(), command,
                                    "orders", jar, *options])
        orders.feed_until(command, lambda: process.poll() is not None)
        same(f"the status of {command}", 0, process.returncode)
        orders.feed_until("a single instance", has_settled)

    client("deploy", "--background", "--network", "localhost:5672", f"--env=THREADS={THREADS}")
    client("update", "--", "--spring.main.banner-mode=off")
    orders.feed_until("the new version", lambda: orders.consumers[-1].startswith("orders-2 "))
    orders.collect()
    stay_under_load(cluster, orders, 60 * minutes)
    worker = cluster.peers[instances(cluster, "orders")[0]["worker"] - 1]
    worker.kill()
    orders.await_new_consumer("another worker")
    worker.start()
    orders.await_new_consumer("the return to the first worker")
    orders.feed_until("a single instance", has_settled)
    cluster.stop()
    cluster.start()
    orders.await_new_consumer("the restart")
    wait_for("the last orders", orders.collect, lambda missing: missing == 0)
    same("the processed orders", set(range(orders.sent)), orders.done)
    expect(orders.sent > 2 * BACKLOG, "hardly any order was sent")
    print(f"{orders.sent} orders, {len(orders.consumers) - orders.sent} repetitions")


def main() -> None:
    jar = maven.package(Path(__file__).resolve().with_name("rabbitmq")) / "target/app.jar"
    try:
        enter_network_namespace()
    except OSError as error:
        skip(f"network namespaces are not available here: {error}")
    cluster = Cluster(peers=3, settings='functions { network = {"localhost:5672"} }')
    with cluster.start(), ExitStack() as stack:
        orders = Orders(start_broker(stack, cluster.dir))
        run(cluster, orders, jar, float(sys.argv[1]) if sys.argv[1:] else 1)


if __name__ == "__main__":
    main()
