#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""W26: calls find a sleeping instance, whatever their gateway knows.

The functions are deployed on the voter. Then a worker joins that comes first in their order (W2),
so each mistake of a router starts an instance there.
"""

import base64
import re
import time

from fixture import Cluster, expect, same
from sleeping_counter import Counter, count_starts, join

SURPLUS_S = 10  # W9: a worker keeps an instance beyond its part for this time
CALLER = """public class Caller {
    public int handle() throws Exception {
        try (var in = java.net.URI.create("http://%s.jsl.internal/").toURL().openStream()) {
            return Integer.parseInt(new String(in.readAllBytes()));
        }
    }
}"""

cluster = Cluster(gateways=2)
newcomer = cluster.add_peer("vote = no")
first, second = (gateway.client for gateway in cluster.gateways)


def check_reports(f: Counter) -> None:
    timing = f.wake(first).headers["Server-Timing"]
    times = {name: float(ms) for name, ms in re.findall(r"(\w+);dur=([\d.]+)", timing)}
    same("the durations", ["queue", "start", "wake", "run"], list(times))
    expect(times["start"] == 0 < times["wake"], timing)
    same("the wakes", 1, first.metrics()[f'jsl_function_wakes_total{{function="{f.name}"}}'])


def check_gateways(f: Counter) -> None:
    f.wake(first)
    f.wake(second)
    cluster.gateways[1].stop()
    cluster.start()
    f.wake(second)


def check_burst(f: Counter) -> None:
    f.wait_for_sleep()
    calls = [client.connect().begin("POST", f"/fn/{f.name}/") for client in [first, second] * 4]
    responses = [call.finish() for call in calls]
    for response in sorted(responses, key=lambda r: int(r.text)):
        f.check(response)


def check_steady_calls(*functions: Counter) -> None:
    deadline = time.monotonic() + SURPLUS_S + 2
    while time.monotonic() < deadline:
        for f in functions:
            f.call(first)
            f.call(second)
        time.sleep(0.1)


def check_lambda_invocation(f: Counter) -> None:
    f.wait_for_sleep()
    response = f.check(first.send("POST", f"/2015-03-31/functions/{f.name}/invocations",
                                  X_Amz_Log_Type="Tail"))
    tail = base64.b64decode(response.headers["X-Amz-Log-Result"]).decode()
    expect("Restore Duration" in tail and "Init Duration" not in tail, tail)


def check_job(f: Counter) -> None:
    """Scheduled runs and asynchronous calls are such jobs."""
    wakes = f.wait_for_sleep()["wakes"]
    job = first.ok("POST", "/jobs", {"function": f.name}, Prefer="wait=100").json
    same("the status of the job", "ok", job["status"])
    same("the wakes after a job", wakes, f.wait_for_sleep()["wakes"])


def check_service_call(f: Counter) -> None:
    """The caller sleeps too, with its connection to the service."""
    f.wait_for_sleep()
    caller = Counter(cluster, "caller", source=CALLER % f.name, handler="Caller::handle",
                     services=[f.name])
    caller.calls = f.calls
    caller.call(first)
    f.wait_for_sleep()
    caller.wake(first)


def deploy_on_newcomer(name: str) -> Counter:
    """The order depends on the name, so this also checks the premise of the test."""
    first.ok("DELETE", f"/functions/{name}")
    f = Counter(cluster, name)
    f.call(first)
    same(f"the first worker of {name}", newcomer.id, f.wait_for_sleep()["worker"])
    return f


def check_lost_worker(f: Counter) -> None:
    newcomer.kill()
    response = first.ok("POST", f"/fn/{f.name}/")
    same("a call after the loss", ("1", "true", None),
         (response.text, response.headers["JSL-Cold"], response.headers["JSL-Woken"]))


with cluster.start():
    newcomer.stop()
    solo = Counter(cluster, "solo")
    solo.call(first)
    scalable = Counter(cluster, "scalable", max_instances=2)
    scalable.call(first)
    check_reports(solo)

    join(newcomer)
    check_gateways(solo)
    check_gateways(scalable)
    check_burst(solo)
    check_steady_calls(solo, scalable)
    check_lambda_invocation(solo)
    check_job(solo)
    same("the starts of the new worker", 0, count_starts(newcomer))
    check_service_call(solo)

    deploy_on_newcomer(scalable.name)
    check_lost_worker(deploy_on_newcomer(solo.name))
