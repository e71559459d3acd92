# SPDX-License-Identifier: BSD-2-Clause
"""Fills a store, and compares its contents after a restore: contents.py COMMAND ADDRESS FILE...

fill ADDRESS RECORD            stores keys, functions and jobs until the store is full
load ADDRESS RECORD CMD...     stores further jobs while CMD makes a backup
compare ADDRESS RECORD         the store has what RECORD says, as far as the backup must have it
dump ADDRESS                   prints all keys, functions and ended jobs
has ADDRESS DUMP               the store has all that such a dump has; later releases may add fields
"""

import hashlib
import json
import subprocess
import sys
import threading
import time
from typing import Any, Callable

import fixture

WEEK_MS = 7 * 86400000
SOURCE = "public class A { public static void main(String[] a) throws Exception { %s } }"
ECHO = SOURCE % "System.in.transferTo(System.out);"
GETENV = SOURCE % 'System.out.print(System.getenv("A"));'
SLEEP = SOURCE % "Thread.sleep(3000000);"
FILLERS = 200  # in a full store


class Client:
    def __init__(self, address: str, secret: str = "") -> None:
        self.connection = fixture.Client(address, secret).connect()

    def send(self, method: str, path: str, body: Any = None, **headers: str) -> fixture.Response:
        """Repeats a request while there is no leader, or the gateway lacks the keys."""
        return fixture.wait_for(
            path, lambda: self.connection.begin(method, path, body, **headers).receive(),
            lambda answer: answer.status != 503, timeout_s=60)

    def ok(self, method: str, path: str, body: Any = None, **headers: str) -> Any:
        answer = self.send(method, path, body, **headers)
        assert answer.status in (200, 201, 202), (method, path, answer)
        return answer.json

    def submit(self, request: Any, **headers: str) -> Any:
        return self.ok("POST", "/jobs", request, **headers,
                       **{"Idempotency-Key": digest(request)})

    def ended(self) -> list[str]:
        """The ids of all ended jobs, in the order of their ends."""
        ids: list[str] = []
        mark = 0
        while True:
            page = self.ok("GET", f"/jobs?limit=1000&since={mark}")
            if not page["jobs"]:
                return ids
            ids += [job["id"] for job in page["jobs"]]
            mark = page["next"]

    def job(self, job_id: str) -> list[Any]:
        return [self.ok("GET", f"/jobs/{job_id}"), self.ok("GET", f"/jobs/{job_id}/request")]

    def catalog(self) -> dict[str, Any]:
        keys = self.ok("GET", "/keys")["keys"]
        functions = [self.ok("GET", "/functions/" + function["name"])
                     for function in self.ok("GET", "/functions")["functions"]]
        rows = {task["name"]: self.ok("GET", f"/functions/{task['name']}/results")
                for task in functions if task.get("task")}
        return {"keys": [{**key, "usage": None} for key in keys], "functions": functions,
                "rows": rows}


def digest(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def add_filler(client: Client, fillers: list[Any], size: int) -> None:
    """A job that ends without a JVM. Its key has the most bytes, so only its jobs are evicted."""
    request = {"source": ECHO, "stdin": f"{len(fillers):09} " * (size // 10),
               "delay_ms": WEEK_MS}
    job = client.ok("POST", f"/jobs/{client.submit(request)['id']}/cancel")
    fillers.append([job["id"], digest([job, request])])


def await_start(client: Client, job_id: str) -> Any:
    def job() -> Any:
        return client.ok("GET", "/jobs/" + job_id)

    return fixture.wait_for("the job to start", job, lambda got: got["status"] == "running")


def fill(address: str, path: str) -> None:
    admin = Client(address)
    secrets = {name: admin.ok("PUT", "/keys/" + name, {"per_minute": 100000})["secret"]
               for name in ("alice", "bob", "filler")}
    alice, filler = Client(address, secrets["alice"]), Client(address, secrets["filler"])
    for text in ("one", "two"):
        alice.ok("PUT", "/functions/echo", {"source": ECHO, "stdin": text})
    alice.ok("PUT", "/functions/echo/aliases/prod", {"version": 1})
    alice.ok("PUT", "/functions/secret", {"source": GETENV, "env": {"A": "kept"}})
    jobs = [alice.submit(request, Prefer="wait=120")["id"] for request in (
        {"function": "echo@1"},
        {"function": "echo", "cases": [{"expected": "two"}, {"stdin": "x", "expected": "y"}]})]
    record: dict[str, Any] = {
        "secrets": secrets, "catalog": admin.catalog(), "fillers": [],
        "size": admin.ok("GET", "/about")["store"]["max_bytes"] // FILLERS,
        "jobs": {job_id: admin.job(job_id) for job_id in jobs},
        "delayed": alice.submit({"source": ECHO, "delay_ms": WEEK_MS})["id"],
        "running": await_start(alice, alice.submit({"source": SLEEP})["id"])}
    while not admin.ok("GET", "/jobs?since=0&limit=1")["missed"]:
        add_filler(filler, record["fillers"], record["size"])
    print("filled:", admin.ok("GET", "/about")["store"])
    save(path, record)


def load(address: str, path: str, *command: str) -> None:
    record, times, done = read(path), [], threading.Event()
    admin, filler = Client(address), Client(address, record["secrets"]["filler"])
    record["answered"] = len(record["fillers"])

    def back_up() -> None:
        record["status"] = subprocess.call(command)
        done.set()

    began = time.monotonic()
    threading.Thread(target=back_up).start()
    while not done.is_set():
        before = time.monotonic()
        add_filler(filler, record["fillers"], record["size"])
        times.append(time.monotonic() - before)
    assert record["status"] == 0
    print(f"backup in {time.monotonic() - began:.1f} s, beside {len(times)} jobs; "
          f"the slowest took {max(times, default=0):.3f} s")
    record["left"] = admin.ended()
    add_filler(filler, [], 0)  # the backup lacks this one
    record["mark"] = admin.ok("GET", "/jobs?since=0&limit=1&label=none")["next"]
    save(path, record)


def compare_fillers(admin: Client, record: Any) -> int:
    """The backup is one moment: it has a row of fillers, with all that it must have."""
    ids = [job_id for job_id, _ in record["fillers"]]
    got = [job_id for job_id in admin.ended() if job_id not in record["jobs"]]
    first = ids.index(got[0])
    assert got == ids[first:first + len(got)], "the jobs are no row"
    assert set(ids[:record["answered"]]) & set(record["left"]) <= set(got), "a job is missing"
    for job_id, expected in record["fillers"][first:first + len(got)]:
        assert digest(admin.job(job_id)) == expected, admin.job(job_id)[0]
    return len(got)


def compare(address: str, path: str) -> None:
    record, admin = read(path), Client(address)
    alice, bob = (Client(address, record["secrets"][name]) for name in ("alice", "bob"))
    count = compare_fillers(admin, record)
    assert admin.catalog() == record["catalog"]
    for job_id, job in record["jobs"].items():
        assert alice.job(job_id) == job
        assert bob.send("GET", "/jobs/" + job_id).status == 404
    assert bob.send("DELETE", "/functions/echo").status == 403
    assert alice.ok("GET", "/jobs/" + record["delayed"])["status"] == "waiting"
    assert await_start(alice, record["running"]["id"])["started"] > record["running"]["started"]
    alice.ok("POST", f"/jobs/{record['running']['id']}/cancel")
    assert alice.submit({"function": "echo@1"})["id"] in record["jobs"], "its Idempotency-Key"

    new = alice.submit({"function": "echo"}, Prefer="wait=120")
    assert new["stdout"] == "two", new
    page = alice.ok("GET", f"/jobs?since={record['mark']}")
    assert page["missed"] and page["jobs"][-1]["id"] == new["id"], page
    assert record["mark"] < page["next"] < 2 ** 53
    assert not alice.ok("GET", f"/jobs?since={page['next']}")["missed"]
    assert alice.submit({"function": "secret"}, Prefer="wait=120")["stdout"] == "kept"
    print(f"the same {count + len(record['jobs'])} ended jobs, functions and keys")


def contents(address: str) -> dict[str, Any]:
    admin = Client(address)
    return {**admin.catalog(), "jobs": [admin.job(job_id) for job_id in admin.ended()]}


def dump(address: str) -> None:
    print(json.dumps(contents(address), indent=1, sort_keys=True))


def contains(got: Any, expected: Any, place: str) -> None:
    if isinstance(expected, dict):
        for name, value in expected.items():
            contains(got[name], value, f"{place}.{name}")
    elif isinstance(expected, list):
        assert len(got) == len(expected), (place, got)
        for index, value in enumerate(expected):
            contains(got[index], value, f"{place}[{index}]")
    else:
        assert got == expected, (place, got, expected)


def has(address: str, path: str) -> None:
    contains(contents(address), read(path), "")


def read(path: str) -> Any:
    with open(path) as file:
        return json.load(file)


def save(path: str, record: Any) -> None:
    with open(path, "w") as file:
        json.dump(record, file)


if __name__ == "__main__":
    commands: dict[str, Callable[..., None]] = {
        "fill": fill, "load": load, "compare": compare, "dump": dump, "has": has}
    commands[sys.argv[1]](*sys.argv[2:])
