# SPDX-License-Identifier: BSD-2-Clause
"""usage: floods.py GATEWAY GATEWAY TOKEN EXAM_KEY PID_OF_SECOND_GATEWAY PID_OF_WRITER...

One key floods each resource of the store until it meets its bound. Meanwhile another key and an
administrator are served. The store has 64 MiB.
"""

import itertools
import resource
import select
import sys
import time
from collections import Counter
from typing import Any, Iterable

from fixture import Client, Connection, Response, paused, wait_for

GATEWAYS, (ADMIN, EXAM), PIDS = sys.argv[1:3], sys.argv[3:5], [int(pid) for pid in sys.argv[5:]]
SOURCE = "public class A { public static void main(String[] a) throws Exception { %s } }"
HELLO: dict[str, Any] = {"source": SOURCE % 'System.out.print("hello");'}
LATER: dict[str, Any] = {**HELLO, "delay_ms": 86400000}
MB = "x" * 1000000
WAIT_S = 200
numbers = itertools.count()


def begin(secret: str, line: str, body: Any = None, gateway: int = 0, wait: int = 0) -> Connection:
    method, path = line.split()
    return Client(GATEWAYS[gateway], secret).connect().begin(
        method, path, body or None, Content_Type="application/json", Accept="application/json",
        Prefer=f"wait={wait}")


def quota_of(answer: Response) -> str:
    return str(answer.headers.get("RateLimit", '""')).split('"')[1]


def send(secret: str, line: str, body: Any = None, wait: int = 0) -> Response:
    """Repeats a request during an election, which a busy machine may cause."""
    return wait_for("a leader", lambda: begin(secret, line, body, wait=wait).finish(),
                    lambda answer: answer.status != 503 or "leader" not in answer.text,
                    interval_s=0.2)


def ok(secret: str, line: str, body: Any = None, wait: int = 0) -> Any:
    answer = send(secret, line, body, wait)
    assert answer.status < 300, (line, answer)
    return answer.body


def new_key(**fields: Any) -> tuple[str, str]:
    key = ok(ADMIN, f"PUT /keys/k{next(numbers)}", fields)
    return key["name"], key["secret"]


_, NEIGHBOUR = new_key()
RESULT = ok(NEIGHBOUR, "POST /jobs", {**HELLO, "stdin": MB}, wait=WAIT_S)["id"]


def others_are_served(flood: str) -> None:
    began = time.monotonic()
    assert ok(NEIGHBOUR, "GET /jobs/" + RESULT)["stdout"] == "hello"
    new_key()
    for secret in NEIGHBOUR, ADMIN:
        ok(secret, f"PUT /functions/f{next(numbers)}", {"cases": [{"stdin": MB[:10000]}]})
        assert ok(secret, "POST /jobs", HELLO, wait=WAIT_S)["stdout"] == "hello"
    assert ok(NEIGHBOUR, "POST /compileandrun", {**HELLO, "stdin": flood})["stdout"] == "hello"
    print(f"{flood}; the others were served in {time.monotonic() - began:.1f} s", flush=True)


def fill(secret: str, quota: str, requests: Iterable[tuple[str, Any]]) -> int:
    """Returns the number of requests before the refusal."""
    for count, (line, body) in enumerate(itertools.islice(requests, 5000)):
        answer = send(secret, line, body)
        if answer.status >= 300:
            assert (answer.status, quota_of(answer)) == (429, quota), answer
            return count
    raise AssertionError(f"{quota} has no bound")


def await_refusal(quota: str, connections: list[Connection]) -> None:
    waiting = {c.sock.fileno(): c for c in connections}
    poll = select.poll()
    for fd in waiting:
        poll.register(fd, select.POLLIN)
    answers: list[Response] = []
    while len(answers) < len(waiting) and (events := poll.poll(WAIT_S * 1000)):
        poll.unregister(events[0][0])
        answers.append(waiting[events[0][0]].finish())
        if quota_of(answers[-1]) == quota:
            return
    raise AssertionError(f"no request has met the bound {quota}: {str(answers)[:2000]}")


def functions(secret: str) -> str:
    counts = [fill(secret, "functions_mb", ((f"PUT /functions/f{n}", {"cases": [{"stdin": text}]})
                                            for n in numbers)) for text in (MB[:200000], "")]
    return f"429 functions_mb after {counts[0]} large and {counts[1]} small functions"


def waiting_jobs(secret: str) -> str:
    count = fill(secret, "jobs_mb", itertools.repeat(("POST /jobs", {**LATER, "stdin": MB})))
    return f"429 jobs_mb after {count} jobs of 1 MB"


def results(secret: str) -> str:
    ids = []
    for _ in range(40):
        ids.append(ok(secret, "POST /jobs", {**LATER, "stdin": 3 * MB})["id"])
        ok(secret, f"POST /jobs/{ids[-1]}/cancel")
    kept = [send(secret, "GET /jobs/" + job).status == 200 for job in ids]
    assert kept == sorted(kept) and kept[-1] and not kept[0], kept
    return f"the key has lost its oldest {kept.count(False)} of 40 results of 3 MB"


open_requests: list[Connection] = []


def calls(secret: str) -> str:
    sleeper = SOURCE % "Thread.sleep(50000);"
    open_requests.extend(begin(secret, "POST /compileandrun",
                               {"source": sleeper, "stdin": f"{i}{3 * MB}"}) for i in range(13))
    await_refusal("calls", open_requests)
    return "429 calls among 13 calls of 3 MB"


def readers(secret: str) -> str:
    line = "GET /jobs/" + ok(secret, "POST /jobs", LATER)["id"]
    open_requests.extend(begin(secret, line, gateway=i % 2, wait=600) for i in range(1101))
    await_refusal("open", open_requests)
    return "429 open among 1101 waits at two gateways"


def large_replies(secret: str) -> str:
    job = ok(secret, "POST /jobs", {**LATER, "stdin": 3 * MB})["id"]
    open_requests.extend(begin(secret, f"GET /jobs/{job}/request") for _ in range(300))
    return "300 replies of 3 MB are on their way"


def backlog(secret: str) -> str:
    with paused(*PIDS[1:]):
        open_requests.extend(begin(secret, "POST /jobs", {**LATER, "stdin": 3 * MB})
                             for _ in range(8))
        await_refusal("backlog", open_requests)
        neighbour = begin(NEIGHBOUR, "POST /jobs", LATER)
    assert neighbour.finish().status == 202
    return "429 backlog among 8 jobs of 3 MB, while the disks stall"


def exam() -> None:
    job = {**HELLO, "cases": [{"stdin": str(i), "expected": "hello"} for i in range(20)]}
    for (name, secret), admitted in (new_key(), 30), (("exam", EXAM), 300):
        statuses = Counter(send(secret, "POST /jobs", job).status for _ in range(300))
        print(f"the key {name} admits {statuses[202]} of 300 jobs with 20 cases")
        assert statuses[202] == admitted, statuses
        ok(secret, "POST /jobs/cancel?key=" + name)


def stalled_gateway() -> None:
    name, _ = new_key()
    connection = begin(ADMIN, "GET /about", gateway=1)
    connection.getresponse().read()
    with paused(PIDS[0]):
        secret = ok(ADMIN, f"POST /keys/{name}/secret")["secret"]
        connection.request("GET", "/about", None, {"Authorization": "Bearer " + secret})
    status = connection.finish().status
    print(f"a stalled gateway answers a new secret with {status}")
    assert status in (200, 503)


def main() -> None:
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    exam()
    for flood in functions, waiting_jobs, results, calls, readers, large_replies, backlog:
        name, secret = new_key(running=1, jobs_mb=30 if flood is backlog else 0)
        others_are_served(flood(secret))
        while open_requests:
            open_requests.pop().close()
        ok(ADMIN, "DELETE /keys/" + name)
    stalled_gateway()


main()
