# SPDX-License-Identifier: BSD-2-Clause
"""usage: quiet.py HOST:PORT MINUTES

The traffic of quiet.sh. A user logs in once and then writes notes, and a client calls a Lambda
handler. No request is retried. Both applications count in memory, so a second instance, a restart
and a lost or repeated request each give a wrong response.
"""

import html
import itertools
import json
import os
import re
import sys
import time
import urllib.parse

from fixture import Client, same

# Seconds between rounds. Instances are frozen in each pause, and the longest pause outlasts the
# keep-alive timeout of Tomcat's connections.
PAUSES_S = [2] * 20 + [10] + [2] * 100 + [75]


class Site:
    """A client for one host name of the gateway. It keeps cookies, as a browser does."""

    def __init__(self, address: str, function: str | None = None) -> None:
        self.client = Client(address)
        self.host = f"{function}.fn.localhost:{address.split(':')[1]}" if function else address
        self.cookies: dict[str, str] = {}
        self.seconds: list[float] = []

    def request(self, path: str, status: int = 200, body: str | None = None,
                content_type: str = "text/plain") -> str:
        """Returns the target of a redirect, or else the body of the response."""
        headers = {"Host": self.host, "Accept": "text/html,*/*;q=0.8"}
        if self.cookies:
            headers["Cookie"] = "; ".join("=".join(pair) for pair in self.cookies.items())
        if body is not None:
            headers |= {"Content-Type": content_type, "Origin": f"http://{self.host}"}
        began = time.monotonic()
        response = self.client.send("GET" if body is None else "POST", path, body, **headers)
        text = response.text
        self.seconds.append(time.monotonic() - began)
        same(f"the status of {self.host}{path} ({text[:300]!r})", status, response.status)
        for line in response.headers.get_all("Set-Cookie", []):
            name, _, value = line.split(";")[0].partition("=")
            self.cookies[name] = value
        return response.headers.get("Location", text).removeprefix(f"http://{self.host}")

    def submit(self, page: str, action: str, **fields: str) -> str:
        """Submits a form of the page with its CSRF token. Returns the target of the redirect."""
        token = find(r'name="_csrf"[^>]* value="([^"]+)"', self.request(page))
        return self.request(action, 302, urllib.parse.urlencode(fields | {"_csrf": token}),
                            "application/x-www-form-urlencoded")

    def summary(self) -> str:
        first, *others = self.seconds
        return (f"{len(self.seconds)} requests; the first took {first:.1f} s, "
                f"the slowest other {max(others):.2f} s")


class Instances:
    """Follows the log of a function, which must show one start and no end or failure."""

    def __init__(self, api: Site, function: str) -> None:
        self.api = api
        self.path = f"/functions/{function}"
        self.cursor = ""
        self.events: list[str] = []

    def check(self) -> None:
        log = json.loads(self.api.request(f"{self.path}/logs?limit=1000&since={self.cursor}"))
        same(f"lost log lines of {self.path}", False, log["missed"])
        self.cursor = log["next"]
        self.events += [line["kind"] for line in log["lines"]
                        if line["kind"] not in ("stdout", "stderr")]
        same(f"the events of {self.path}", ["start"], self.events)
        counts = json.loads(self.api.request(self.path))["counts"]
        same(f"the instances of {self.path}", 1, counts["instances"])


def find(pattern: str, page: str) -> str:
    match = re.search(pattern, page)
    if match is None:
        sys.exit(f"FAILED: the page lacks {pattern}: {page}")
    return html.unescape(match[1])


def log_in(notes: Site, right_password: str) -> None:
    def attempt(password: str) -> str:
        return notes.submit("/login", "/login", username="user", password=password)

    same("the redirect before the login", "/login", notes.request("/", 302).split(";")[0])
    same("a wrong password", "/login?error", attempt("wrong"))
    same("the login", "/?continue", attempt(right_password))


def write_note(notes: Site, number: int) -> None:
    text = f"<b>Grüße</b> & note {number}"
    same("the redirect after a note", "/", notes.submit("/", "/notes", text=text))
    page = notes.request("/")
    same("the heading", f"Notes of user ({number})", find("<h1>([^<]*)</h1>", page))
    same("the newest note", text, find("<li>([^<]*)</li>", page))
    same("Actuator's health", "UP", json.loads(notes.request("/actuator/health"))["status"])


def main(address: str, minutes: int) -> None:
    api, notes, counter = Site(address), Site(address, "notes"), Site(address, "counter")
    functions = [Instances(api, "notes"), Instances(api, "counter")]
    log_in(notes, os.environ["SPRING_SECURITY_USER_PASSWORD"])
    session = notes.cookies["JSESSIONID"]
    began = time.monotonic()
    for number, pause_s in enumerate(itertools.cycle(PAUSES_S), start=1):
        elapsed_s = time.monotonic() - began
        print(f"round {number} after {elapsed_s:.0f} s")
        write_note(notes, number)
        same("the session", session, notes.cookies["JSESSIONID"])
        same("the Lambda handler", f"call {number}", counter.request("/", body="call"))
        for function in functions:
            function.check()
        if elapsed_s >= 60 * minutes:
            break
        time.sleep(pause_s)
    same("the logout", "/login?logout", notes.submit("/", "/logout"))
    print(f"Spring Boot: {notes.summary()}\nLambda: {counter.summary()}")
    print(f"ok: {elapsed_s:.0f} s with one instance each, one session and no failed request")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
