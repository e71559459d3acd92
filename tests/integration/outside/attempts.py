# SPDX-License-Identifier: BSD-2-Clause
"""A key that tries to get at what is not its own. All such things have the word MARK."""

import base64
import collections
import itertools
from typing import Any, Callable

from fixture import Client

# These say when a job runs, or are its input.
INPUT_FIELDS: dict[str, Any] = {
    "stdin": "fail", "stdin_base64": "AA==", "label": "x", "priority": 1, "delay_ms": 1,
    "keep_ms": 60000, "retries": 0}


def code_fields(thief: str, own_file: str, destination: str) -> dict[str, Any]:
    """A value for each field that says what runs, or how."""
    return {
        "source": thief, "sources": [{"text": thief}], "archive": own_file, "jars": [own_file],
        "main": "Thief", "assertions": True, "args": ["steal"],
        "files": [{"name": "f", "text": ""}], "cases": [{"args": ["steal"]}], "compare": "exact",
        "tolerance": 1, "ignore_case": True, "checker": [{"text": thief}], "stop": True,
        "support": [{"text": thief}], "junit": True, "collect": ["f"], "limits": {"memory_mb": 16},
        "jdk": "other", "loopback": True, "handler": "Thief", "network": [destination],
        "env": {"SECRET": None}, "server": True, "private": False, "access": "public",
        "schedule": "@daily", "event": "json", "repeat": True, "concurrency": 2, "min_instances": 1,
        "max_instances": 1, "start_ms": 1, "idle_ms": 1, "owner": "@admin", "native": True,
        "services": ["thief"], "try": True, "time_zone": "Asia/Tokyo",
        "statement": "Steal", "starter": [{"name": "Thief.java", "text": thief}],
        "deadline": "2099-01-01T00:00:00Z",
        "schedules": [{"times": "@daily", "exec": ["steal"]}],
        "jvm_options": ["-javaagent:f"], "port": 9000, "main_jar": "f", "class_path": ["."],
        "domains": ["thief.example.org"], "access_log": True,
        "stream": True, "max_body_mb": 10, "stream_idle_ms": 1, "max_streams": 1,
        "loopback_clients": True, "health_port": 9000, "plain_env": ["SECRET"],
        "volume": "/data", "volume_mb": 1, "volume_disk": "safe", "background": True,
        "extract": True, "class_archive": False,
        "health_path": "/", "shutdown_ms": 1, "force": True, "hibernate": True}


class Key(Client):
    def __init__(self, address: str, token: str) -> None:
        super().__init__(address, token, Prefer="wait=120")

    def get(self, method: str, path: str, body: Any = None) -> Any:
        return self.ok(method, path, body).json

    def make_key(self, name: str) -> "Key":
        return self.with_new_key(name, hosting=True, per_minute=100000)


class Attempts:
    """No answer to @key may have the word MARK, and @has_leaked must stay false."""

    def __init__(self, key: Key, has_leaked: Callable[[], bool] = lambda: False) -> None:
        self.key, self.has_leaked = key, has_leaked
        self.document = key.get("GET", "/openapi.json")
        self.outcomes: dict[str, collections.Counter[int]] = {}
        self.text = b""  # of the last answer

    def send(self, what: str, method: str, path: str, body: Any = None, **headers: str) -> int:
        answer = self.key.send(method, path, body, **headers)
        log = base64.b64decode(answer.headers.get("X-Amz-Log-Result", ""))
        status, self.text = answer.status, answer.headers.as_bytes() + answer.data + log
        assert b"MARK" not in self.text and not self.has_leaked(), (what, path, body, self.text)
        assert status != 500, (what, path, body, self.text)
        self.outcomes.setdefault(what, collections.Counter())[status] += 1
        return status

    def try_routes(self, functions: list[str], parameters: dict[str, str],
                   bodies: dict[str, list[Any]]) -> None:
        """Each route with each of the functions, and with each body for its method."""
        for pattern, item in self.document["paths"].items():
            paths = {pattern.format_map(collections.defaultdict(str, parameters, name=function))
                     for function in functions}
            if pattern.startswith("/2015-"):  # Lambda's way to name a version
                paths = {path.replace("@", ":") for path in paths}
            methods = [m.upper() for m in item
                       if m in ("get", "head", "put", "patch", "post", "delete")]
            for method, path in itertools.product(methods, sorted(paths)):
                for body in bodies.get("PUT" if method == "PATCH" else method, [None]):
                    self.send(f"{method} {pattern}", method, path, body, X_Amz_Log_Type="Tail")

    def job_fields(self) -> set[str]:
        """The fields that the gateway takes in POST /jobs."""
        content = self.document["paths"]["/jobs"]["post"]["requestBody"]["content"]
        return self.properties(content["application/json"]["schema"])

    def properties(self, schema: Any) -> set[str]:
        if "$ref" in schema:
            name = schema["$ref"].split("/")[-1]
            return self.properties(self.document["components"]["schemas"][name])
        parts = map(self.properties, schema.get("allOf", ()))
        return set(schema.get("properties", ())).union(*parts)

    def report(self) -> None:
        for what, statuses in self.outcomes.items():
            counts = ", ".join(f"{n} x {status}" for status, n in sorted(statuses.items()))
            print(f"{what}: {counts}")
        print(f"{sum(sum(statuses.values()) for statuses in self.outcomes.values())} attempts")
