# SPDX-License-Identifier: BSD-2-Clause
"""A client that notes all that a cluster has accepted, and later checks that it is still there.

Its jobs are delayed or cancelled, and its functions have only cases, so it needs no JVM. The
exceptions say so.
"""

import hashlib
import secrets
from dataclasses import dataclass, field
from typing import Any

from fixture import Client, expect, wait_for

WEEK_MS = 7 * 86400 * 1000
JOB_FIELDS = "id", "label", "status", "created", "ended", "key", "stdout"
SOURCE_CODE = 'class A { public static void main(String[] a) { System.out.print("runs"); } }'
HANDLER_CODE = """public class H implements com.sun.net.httpserver.HttpHandler {
    public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
        System.out.println("a line of the log");
        x.sendResponseHeaders(204, -1);
    }
}"""
HANDLER_SETTINGS: dict[str, object] = {
    "access": "owner", "concurrency": 3, "schedule": "0 0 29 2 *"}
APPLICATION_SETTINGS: dict[str, object] = {
    "domains": ["shop.test"], "hibernate": True, "jvm_options": ["-Dstage=kept"],
    "limits": {"disk_mb": 64}, "max_body_mb": 10, "services": ["shop"], "stream": True}
PROTECTED_SETTINGS: dict[str, object] = {
    "access": "public", "access_log": True, "schedule": "0 0 29 2 *", "time_zone": "Europe/Berlin"}
SCHEDULED_SETTINGS: dict[str, object] = {
    "class_archive": False, "schedules": [{"times": "0 0 29 2 *", "path": "/leap"},
                                          {"times": "0 1 29 2 *", "exec": ["clean"], "main": "H"}]}
SERVICE_CODE = """public class S {
    public static void main(String[] args) throws Exception {
        for (int port : new int[] {8080, 9000}) {
            var server = com.sun.net.httpserver.HttpServer.create(
                new java.net.InetSocketAddress(port), 0);
            server.createContext("/", x -> x.sendResponseHeaders(204, -1));
            server.start();
        }
    }
}"""
SERVICE_SETTINGS: dict[str, object] = {
    "background": True, "server": True, "port": 8080, "health_path": "/", "health_port": 9000,
    "loopback_clients": True}


class Gateway(Client):
    def get(self, path: str, **headers: str) -> Any:
        answer = self.retry("GET", path, **headers)
        expect(answer.status == 200, f"GET {path}: {answer}")
        return answer.body

    def store(self, method: str, path: str, body: object) -> Any:
        answer = self.retry(method, path, body)
        expect(answer.status in (200, 201), f"{method} {path}: {answer}")
        return answer.body


def job_request(label: str, padding: int = 0) -> dict[str, object]:
    return {"source": SOURCE_CODE, "label": label, "stdin": "x" * padding, "delay_ms": WEEK_MS,
            "keep_ms": WEEK_MS}


@dataclass
class Ledger:
    jobs: dict[str, dict[str, Any]] = field(default_factory=dict)  # by id
    functions: dict[str, str] = field(default_factory=dict)  # their inputs, by NAME@VERSION
    keys: dict[str, str] = field(default_factory=dict)  # their secrets, by name
    revoked: list[str] = field(default_factory=list)  # secrets
    deleted: list[str] = field(default_factory=list)  # ids of jobs
    files: dict[str, str] = field(default_factory=dict)  # their texts, by SHA-256
    answers: dict[str, dict[str, Any]] = field(default_factory=dict)  # lasting fields, by path
    passwords: dict[str, str] = field(default_factory=dict)  # by the name of a function

    def note(self, job: dict[str, Any]) -> str:
        self.jobs[job["id"]] = {name: job[name] for name in JOB_FIELDS}
        return str(job["id"])

    def offer_job(self, gateway: Gateway, label: str) -> bool:
        """Submits a job once. Returns True if the cluster accepts it."""
        answer = gateway.try_send("POST", "/jobs", job_request(label))
        print(f"the job '{label}' gets {answer.status}")
        if answer.status == 202:
            self.note(answer.json)
        return answer.status == 202

    def add_job(self, gateway: Gateway, request: dict[str, object]) -> str:
        answer = gateway.retry("POST", "/jobs", request, Idempotency_Key=secrets.token_hex(8))
        expect(answer.status in (200, 202), f"a job gets {answer}")
        return self.note(answer.json)

    def run_job(self, gateway: Gateway) -> None:
        """Adds a job that runs, and waits for its result. This needs a real JDK."""
        path = "/jobs/" + self.add_job(gateway, job_request("runs") | {"delay_ms": 0})
        wait_for("the end of a job", lambda: bool(gateway.get(path, Prefer="wait=10")["ended"]))
        job = gateway.get(path)
        expect((job["status"], job["stdout"]) == ("ok", "runs"), f"a job ends as {job}")
        self.note(job)

    def add_function(self, gateway: Gateway) -> None:
        name, text = f"task-{len(self.functions) // 3}", secrets.token_hex(8)  # three versions each
        made = gateway.store("PUT", f"/functions/{name}", {"cases": [{"stdin": text}]})
        self.functions[f"{name}@{made['version']}"] = text

    def add_file(self, gateway: Gateway) -> None:
        """Stores a file, and a function that names it and so keeps it."""
        text = secrets.token_hex(64)
        name = hashlib.sha256(text.encode()).hexdigest()
        gateway.store("POST", "/files", text)
        gateway.store("PUT", f"/functions/file-{name[:8]}", {"cases": [{"stdin_file": name}]})
        self.files[name] = text

    def add_handler(self, gateway: Gateway) -> None:
        """Stores a handler with settings, a variable and an alias. This needs a real JDK."""
        path = "/functions/handler"
        gateway.store("PUT", path, {"source": HANDLER_CODE, "env": {"A": "b"}} | HANDLER_SETTINGS)
        gateway.store("PUT", path + "/aliases/prod", {"version": 1})
        stored = gateway.get(path)
        self.answers[path + "@prod"] = {
            name: stored[name] for name in ("kind", "created", "request", *HANDLER_SETTINGS)}

    def add_application(self, gateway: Gateway) -> None:
        """Stores fields of store formats 3 and 4, and lets a function print. It needs a JDK."""
        objects: dict[str, dict[str, object]] = {
            "/keys/host": {"hosting": True, "domains": ["*.test"], "sleeping": 5, "streams": 6,
                           "volumes_mb": 700},
            "/keys/student": {"submit_only": True},
            "/functions/shop": {"source": HANDLER_CODE, "owner": "host"} | APPLICATION_SETTINGS,
            "/functions/exam": {"cases": [{"expected": "runs"}], "statement": "Print a word.",
                                "private": True, "deadline": "2099-01-01T00:00:00Z"}}
        for path, fields in objects.items():
            gateway.store("PUT", path, fields)
            stored = gateway.get(path)
            self.answers[path] = {
                name: stored[name] for name in ("key", "request", *fields) if name in stored}
        gateway.ok("GET", "/fn/shop/")

    def add_protected(self, gateway: Gateway) -> None:
        """Stores a password and other fields of store format 4. This needs a real JDK."""
        path = "/functions/club"
        gateway.store("PUT", path, {"source": HANDLER_CODE, "env": {"A": "b"}, "plain_env": ["A"]}
                      | PROTECTED_SETTINGS)
        self.passwords["club"] = secrets.token_hex(8) + "cafe\u0301"  # not in Unicode's NFC
        gateway.store("PUT", path + "/password", {"password": self.passwords["club"]})
        stored = gateway.get(path)
        self.answers[path] = {
            name: stored[name] for name in ("has_password", "request", *PROTECTED_SETTINGS)}
        gateway.with_password(self.passwords["club"]).retry("GET", "/fn/club/first-visit")

    def add_service(self, gateway: Gateway) -> None:
        """Stores a background service that is a server too. This needs a real JDK."""
        path = "/functions/service"
        gateway.store("PUT", path, {"source": SERVICE_CODE} | SERVICE_SETTINGS)
        stored = gateway.get(path)
        self.answers[path] = {
            name: stored[name] for name in ("request", *SERVICE_SETTINGS) if name in stored}

    def add_scheduled(self, gateway: Gateway) -> None:
        """Stores fields of store format 5. This needs a real JDK."""
        path = "/functions/clock"
        gateway.store("PUT", path, {"source": HANDLER_CODE} | SCHEDULED_SETTINGS)
        stored = gateway.get(path)
        self.answers[path] = {name: stored[name] for name in ("request", "schedules")}

    def add_key(self, gateway: Gateway) -> str:
        def made() -> bool:  # A repeated request finds the key, and gets no secret.
            names.append("key-" + secrets.token_hex(4))
            answer = gateway.retry("PUT", f"/keys/{names[-1]}", {"share": 7})
            expect(answer.status in (200, 201), f"a key gets {answer}")
            if answer.status == 201:
                self.keys[names[-1]] = answer.json["secret"]
            return answer.status == 201

        names: list[str] = []
        wait_for("a new key", made)
        return names[-1]

    def add_some(self, gateway: Gateway) -> None:
        """Stores one thing of each kind, and deletes a job and a key."""
        owner = gateway.with_token(self.keys[self.add_key(gateway)])
        self.add_job(owner, job_request("of a key"))
        self.add_function(gateway)
        for _ in range(2):
            job = self.add_job(gateway, job_request("cancelled"))
            self.note(gateway.retry("POST", f"/jobs/{job}/cancel").json)
        expect(gateway.retry("DELETE", f"/jobs/{job}").status in (204, 404), "a job is not deleted")
        self.deleted.append(self.jobs.pop(job)["id"])
        key = self.add_key(gateway)
        expect(gateway.retry("DELETE", f"/keys/{key}").status in (204, 404), "a key is not deleted")
        self.revoked.append(self.keys.pop(key))

    def check(self, gateway: Gateway) -> None:
        found = {job: gateway.retry("GET", f"/jobs/{job}") for job in self.jobs}
        there = sum(answer.status == 200 for answer in found.values())
        expect(there == len(found), f"{there} of {len(found)} accepted jobs are left")
        for job, answer in found.items():
            now = answer.json
            expect(self.jobs[job].items() <= now.items(), f"{self.jobs[job]} has become {now}")
        for job in self.deleted:
            expect(gateway.retry("GET", f"/jobs/{job}").status == 404, "a deleted job is back")
        for name, text in self.functions.items():
            cases = gateway.get(f"/functions/{name}")["request"]["cases"]
            expect(cases[0]["stdin"] == text, f"the function {name} has become {cases}")
        for name, text in self.files.items():
            expect(gateway.get(f"/files/{name}") == text.encode(), f"the file {name} has changed")
        for path, fields in self.answers.items():
            now = gateway.get(path)
            expect(fields.items() <= now.items(), f"{fields} has become {now}")
        for name, password in self.passwords.items():
            answer = gateway.with_password(password).retry("GET", f"/fn/{name}/")
            expect(answer.status == 204, f"the password of {name} gets {answer}")
        for name, secret in self.keys.items():
            key = gateway.with_token(secret).get("/about")["key"]
            expect((key["name"], key["share"]) == (name, 7), f"the key {name} has become {key}")
        for secret in self.revoked:
            status = gateway.with_token(secret).retry("GET", "/jobs").status
            expect(status == 401, f"a deleted key gets {status}")
