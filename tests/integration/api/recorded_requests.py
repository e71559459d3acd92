# SPDX-License-Identifier: BSD-2-Clause
"""The requests of same_answers.py, in groups that can run alone.

The cluster has one slot, and bodies of at most 256 KiB. A run takes a JVM, so most requests are
refused, answered from the cache, or delayed.
"""

import base64
from typing import Any, Union

from recorder import Recorder, Recording

JAVA = "Content-Type: text/x-java-source"
FORM = "Content-Type: multipart/form-data; boundary=b"
JSON = "Content-Type: application/json"
AS_JSON = "Accept: application/json"
AS_EVENTS = "Accept: text/event-stream"
WAIT = "Prefer: wait=180"
CHUNKED = "Transfer-Encoding: chunked"
APP = "Origin: https://app.example.org"
RUN, SUBMIT, EXECUTE = "POST /compileandrun", "POST /jobs", "POST /api/v2/execute"
NO_JOB = "0" * 32
NOTHING = "(?!)"  # for `only`: the body varies as a whole
LIMITS = ["Compile-Wall-Ms", "Wall-Ms", "Cpu-Ms", "Memory-Mb", "Stack-Mb", "Output-Kb", "Processes"]


def program(statements: str) -> str:
    return f"class A {{ public static void main(String[] a) throws Exception {{ {statements} }} }}"


ECHO = program("System.in.transferTo(System.out); for (var s : a) System.out.print(s);")
HELLO = program('System.out.print("h\u00e9llo"); System.err.print("note");')
SLEEP = program("Thread.sleep(600000);")
FLOOD = program('System.out.print("x".repeat(5000));')
EXIT = program('System.out.print("out"); System.err.print("err"); System.exit(3);')
THROW = program('throw new IllegalStateException("no");')
LONG = program("java.util.stream.Stream.of(1).map(x -> x + 1).count();" * 300)
BROKEN = "class A {\n int x = ;\n}"
RETURN = 'public class A { public String run() { System.out.print("aside"); return "value"; } }'
TWO_MAINS = program('System.out.print("first");') + program(
    'System.out.print("second");').replace("class A", "class B")
LATER = {"source": ECHO, "delay_ms": 3600000}


def form(*parts: tuple[str, Union[str, bytes]]) -> bytes:
    """The name of a part may continue its head, as in 'source"; filename="A.java'."""
    return b"".join(f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n'.encode()
                    + (text.encode() if isinstance(text, str) else text) + b"\r\n"
                    for name, text in parts) + b"--b--\r\n"


def piston(source: str, **fields: Any) -> dict[str, Any]:
    return {"language": "java", "version": "*", "files": [{"content": source}], **fields}


BAD_FORMS = [
    b"", b"--b--", form(("arg", "x")), form(("source", ECHO))[:-9],
    form(("source", ECHO), ("other", "x")), form(*[("source", ECHO)] * 65),
    form(("source", ECHO), *[("arg", "x")] * 257), form(("source", ECHO), ("arg", b"\xff")),
    form(("source", ECHO), ("expected", "x")), form(('source"; filename="../A.java', ECHO)),
    form(*[('source"; filename="A.java', ECHO)] * 2),
]


class Clients:
    def __init__(self, recording: Recording, gateway: str, open_gateway: str, peer: str) -> None:
        self.stranger = Recorder(recording, "stranger", gateway)
        self.admin = self.stranger.renamed("admin", "Authorization: Bearer token-of-the-test")
        self.local = Recorder(recording, "local", open_gateway)
        self.peer = Recorder(recording, "peer", peer)

    def key(self, name: str, **fields: Any) -> Recorder:
        secret = self.admin("PUT /keys/" + name, fields)["secret"]
        return self.stranger.renamed("key " + name, "Authorization: Bearer " + secret)


def access(c: Clients) -> None:
    """Every route, for every kind of client, with requests that change nothing."""
    unknown = c.stranger.renamed("unknown key", "Authorization: Bearer jsl_" + "A" * 43)
    clients = c.admin, c.key("access"), c.stranger, unknown, c.local
    for client in clients:
        for line in (RUN, SUBMIT, "GET /jobs", f"GET /jobs/{NO_JOB}", f"DELETE /jobs/{NO_JOB}",
                     f"GET /jobs/{NO_JOB}/request", f"POST /jobs/{NO_JOB}/cancel", "GET /functions",
                     "PUT /functions/none", "POST /functions/none", "GET /functions/none",
                     "DELETE /functions/none", "GET /keys", "PUT /keys/-", "GET /keys/none",
                     "DELETE /keys/none", "GET /about", "GET /cluster-info", "GET /voters",
                     "POST /voters", "GET /healthz", "GET /readyz", EXECUTE,
                     "POST /api/v2/piston/execute", "GET /api/v2/runtimes",
                     "GET /api/v2/piston/runtimes/", "GET /none", "GET /ui/none.js"):
            client(line)
        for path in ("/", "/ui.css", "/ui.js", "/ui/api.js", "/ui/icon.svg", "/openapi.json",
                     "/logs/summary", "/logs/verbose", "/metrics", "/health", "/backup",
                     "/history", "/functions/none/history"):
            client("GET " + path, only=r'^(?:Unauthorized|Forbidden|Not Found|\{"status":4).*')
    for value in "Bearer wrong", "Bearer", "Basic YTpi", "token-of-the-test", "bearer  x y":
        for line in "GET /jobs", "GET /healthz", EXECUTE:
            c.stranger(line, None, "Authorization: " + value)
    for line in "GET /healthz", "HEAD /readyz", "POST /healthz", "GET /jobs", RUN:
        c.peer(line)
    c.peer("GET /metrics", only=NOTHING)


def methods_and_paths(c: Clients) -> None:
    for path in ("/compileandrun", "/jobs", f"/jobs/{NO_JOB}", f"/jobs/{NO_JOB}/request",
                 f"/jobs/{NO_JOB}/cancel", "/functions", "/functions/none", "/keys", "/keys/none",
                 "/about", "/openapi.json", "/cluster-info", "/voters", "/metrics", "/healthz",
                 "/logs/summary", "/api/v2/execute", "/api/v2/runtimes", "/", "/none"):
        c.admin("PATCH " + path, "x")
        c.admin("OPTIONS " + path)
        varies = path in ("/jobs", "/keys", "/about", "/openapi.json", "/metrics", "/logs/summary",
                          "/")
        c.admin("HEAD " + path, only=NOTHING if varies else "")
    for path in ("/compileandrun", "/compileandrun/", "//healthz", "/Healthz", "/healthz?x=1",
                 "/health%7a", "/jobs/", "/jobsx", "/jobs/17", "/jobs//request", "/functions/a/b",
                 "/functions/a%00b", "/functions/a@0", "/functions/a@x", "/keys/" + "k" * 65,
                 "/ui/..%2fui.js", "/ui/../metrics", "/ui/openapi.json", "/api/v2/packages",
                 "http://localhost/healthz", "*"):
        c.admin("GET " + path)
    c.admin("BREW /healthz")
    c.stranger("HEAD /jobs")


def framing(c: Clients) -> None:
    c.local("GET /healthz HTTP/1.0")
    c.local("GET /healthz HTTP/1.0", None, "Connection: keep-alive")
    c.local("GET /healthz", None, "Connection: close")
    c.local("GET /healthz", "a body")
    c.local("GET /healthz", None, "X: " + "x" * 17000)
    for head in (b"GET /healthz HTTP/1.1\r\n", b"GET /healthz HTTP/2.0\r\nHost: localhost\r\n",
                 b"\r\nGET /healthz HTTP/1.1\r\nHost: localhost\r\n", b"nonsense\r\n"):
        c.local.raw(head + b"\r\n")
    for headers in (["No colon"], ["Space : x"], ["X: a", " folded"], ["Content-Length: -1"],
                    ["Content-Length: 1", "Content-Length: 1"], ["Content-Length: 1", CHUNKED],
                    ["Transfer-Encoding: gzip"], ["Host: localhost", "Host: localhost"]):
        c.local(SUBMIT, None, *headers)
    for line in RUN, SUBMIT:
        c.local(line, "x", "Content-Type: image/png", "Expect: 100-continue")
        c.local(line, "x", JAVA, "Expect: a miracle")
    for size in "5", "05;name=value", "+5", "0x5", "z", "fffffff":
        c.local(SUBMIT, size + '\r\n{"x":\r\n2\r\n1}\r\n0\r\n\r\n', CHUNKED)
    for line in RUN, SUBMIT, "PUT /functions/f", "POST /functions/f", "PUT /keys/k", EXECUTE:
        c.admin(line, None, JAVA, "Content-Length: 262145")
        c.admin(line, None, JAVA, "Content-Length: 1000000000", "Expect: 100-continue")
    c.admin(SUBMIT, " " * 262144, JSON)
    c.stranger(SUBMIT, None, "Content-Length: 262145")
    c.stranger("GET /api/v2/runtimes", None, "Content-Length: 1025")


def browsers(c: Clients) -> None:
    for line in "GET /healthz", RUN, f"GET /jobs/{NO_JOB}", EXECUTE, "GET /none":
        for client in c.admin, c.stranger, c.local:
            client(line, None, APP)
        c.admin(line, None, "Origin: https://other.example.org")
        c.admin(line, None, "Origin: null", "Sec-Fetch-Site: same-origin")
        c.local(line, None, "Host: example.org")
        c.local(line, None, "Host: localhost:1", "Origin: http://localhost:1")
        for origin in APP, "Origin: https://other.example.org":
            c.stranger("OPTIONS " + line.split()[1], None, origin,
                       "Access-Control-Request-Method: PUT",
                       "Access-Control-Request-Headers: authorization, prefer")
    c.admin("GET /healthz", None, "Host: app.example.org")
    for tags in "*", '"other"':
        c.stranger("GET /ui/icon.svg", None, "If-None-Match: " + tags)


def cluster(c: Clients) -> None:
    for line in "GET /cluster-info", "GET /voters":
        for accept in "application/json", "text/plain", "*/*", "APPLICATION/JSON; x=1", "image/png":
            c.admin(line, None, "Accept: " + accept)
    c.admin("GET /voters", None, "Accept: text/plain, application/json;q=0")
    for change in ("lead 1", "lead 7", "remove 1", "remove 7", "add 1", "add 0", "add 7 nowhere",
                   "lead", "dance 1", "lead 1\nlead 1"):
        c.admin("POST /voters", change)
    c.local("POST /voters", "lead 1")
    for value in "bytes=0-3", "bytes=-4", "bytes=2-", "bytes=999999999-", "bytes=0-1,3-4", "x=1":
        c.admin("GET /logs/summary", None, "Range: " + value, only=NOTHING)
    c.admin("GET /logs/verbose", None, "Range: bytes=0-3", 'If-Range: "x"', only=NOTHING)
    c.admin("GET /healthz", None, "Range: bytes=0-0")


def run_refusals(c: Clients) -> None:
    for client in c.admin, c.key("refused"):
        for name in LIMITS:
            for value in "0", "-1", "1x", "":
                client(RUN, ECHO, JAVA, f"JSL-{name}: {value}")
        for headers in (["JSL-JDK: 0"], ["JSL-JDK: a/b"], ["JSL-JDK: 0", "JSL-JDK: 0"],
                        ["Idempotency-Key: "], ["Idempotency-Key: " + "k" * 256],
                        ["Idempotency-Key: \u00e9"], ["Idempotency-Key: a", "Idempotency-Key: a"],
                        ["Content-Encoding: gzip"], [FORM], ["JSL-Wall-Ms: 0", AS_JSON],
                        ["JSL-Cpu-Ms: x", "JSL-Wall-Ms: x", "Content-Encoding: br"]):
            client(RUN, ECHO, JAVA, *headers)
        for kind in ("text/plain", "application/json", "application/x-www-form-urlencoded",
                     "multipart/form-data", "text/x-java-source; charset=none"):
            client(RUN, ECHO, "Content-Type: " + kind)
        client(RUN, b"\x1f\x8b\x08\0\0\0\0\0\0\x03", JAVA)
    for body in BAD_FORMS + [form(("source", ECHO), ("stdin", "1"), ("stdin", "2"))]:
        c.admin(RUN, body, FORM)


def run_outcomes(c: Clients) -> None:
    """The second request of each pair shows whether the answer is cached."""
    for source, *headers in (
            [HELLO], [RETURN], [BROKEN], [""], [THROW], [EXIT], ["class A {}"],
            ['public class A { public void run() { System.out.print("x"); } }'],
            [program("System.out.write(255); System.out.flush();")],
            [program("new java.net.DatagramSocket(null);")],
            [FLOOD, "JSL-Output-Kb: 1"], [SLEEP, "JSL-Wall-Ms: 50"],
            [LONG, "JSL-Compile-Wall-Ms: 1"],
            [program("var b = new byte[99 << 20];"), "JSL-Memory-Mb: 1"]):
        c.admin(RUN, source, JAVA, *headers)
        c.admin(RUN, source, JAVA, AS_JSON, *headers)
    for source in (
            program("for (;;) new Thread(java.util.concurrent.locks.LockSupport::park).start();"),
            program('java.nio.file.Files.write(java.nio.file.Path.of("f"), new byte[20 << 20]);')):
        c.admin(RUN, source, JAVA, AS_JSON, only=r'"status":"\w+","message":"[\w :]+')
    c.admin(RUN, b"class A { \xff }", JAVA)


def run_cache(c: Clients) -> None:
    """Requests that mean the same share an answer, and the others do not."""
    source = HELLO + " // cache"
    c.admin(RUN, source, JAVA)
    for name in LIMITS:
        c.admin(RUN, source, JAVA, f"JSL-{name}: 99999999999999999999")
    for header in ("JSL-Wall-Ms: 60000", "JSL-Stack-Mb: 4", "JSL-Label: x", "JSL-Unknown: x", WAIT,
                   "JSL-Priority: x", "JSL-Queue-Wait-Ms: 0", "Content-Encoding: utf-8", AS_EVENTS,
                   "Content-Type: TEXT/X-Java-Source; x=1", APP, "jsl-wall-ms: 59999"):
        c.admin(RUN, source, JAVA, header)
    c.admin(RUN, source, JAVA, "JSL-Wall-Ms: 5", "JSL-Wall-Ms: 59999")
    for encoding in "utf-8-sig", "utf-16", "utf-16-be", "utf-32":
        c.admin(RUN, source.encode(encoding), JAVA)
    for charset in "ISO-8859-1", "US-ASCII":
        c.admin(RUN, source.encode("latin-1"), f"{JAVA}; charset={charset}")
    c.admin(RUN + "?x=1", f"{len(source.encode()):x}\r\n{source}\r\n0\r\n\r\n", JAVA, CHUNKED)
    c.admin(RUN, form(("source", source)), FORM)
    c.admin(RUN, form(('source"; filename="x/A.java', source), ("stdin", "")), FORM)
    c.admin(RUN, form(("source", ECHO), ("arg", "1"), ("stdin", b"\0\xff"), ("arg", "2")), FORM)
    files = form(('source"; filename="A.java', ECHO), ('source"; filename="B.java', "class B {"))
    c.admin(RUN, files, FORM, AS_JSON)
    key = c.key("cache")
    for client in c.local, key, key:
        client(RUN, source, JAVA, AS_JSON)
    c.admin("PUT /keys/cache", {"limits": {"cpu_ms": 50000}})
    key(RUN, source, JAVA)
    c.admin(RUN, TWO_MAINS, JAVA)
    c.admin(RUN, TWO_MAINS, JAVA, "JSL-Main: B")
    c.admin(RUN, TWO_MAINS, JAVA, "JSL-Main: a b")


def idempotency(c: Clients) -> None:
    once = "Idempotency-Key: once"
    for client in c.admin, c.key("repeats"):
        client(RUN, SLEEP, JAVA, once, "JSL-Wall-Ms: 40")
        client(RUN, SLEEP, JAVA, once, "JSL-Wall-Ms: 40", AS_JSON)
        client(RUN, SLEEP, JAVA, once, "JSL-Wall-Ms: 41")
        job = client(SUBMIT, LATER, once)["id"]
        client(SUBMIT, LATER, once)
        client(SUBMIT, {**LATER, "label": "x"}, once)
        client(f"POST /jobs/{job}/cancel")
        client(SUBMIT, LATER, once, WAIT)
        client(f"DELETE /jobs/{job}")
    c.admin("PUT /functions/repeated", ECHO)
    for text in "1", "1", "2":
        c.admin("POST /functions/repeated", text, "Idempotency-Key: call")
        c.admin(EXECUTE, piston(ECHO, stdin=text), "Idempotency-Key: piston")


def job_refusals(c: Clients) -> None:
    changes: list[dict[str, Any]] = [
        {"source": None}, {"source": 1}, {"sources": [{"text": ECHO}]}, {"other": 1},
        {"source": None, "sources": []}, {"source": None, "sources": [{"name": "A.java"}]},
        {"main": "a b"}, {"function": "none"}, {"function": "a@0"}, {"args": [1]},
        {"args": [""] * 257}, {"stdin": "", "stdin_base64": ""}, {"stdin_base64": "!"},
        {"files": [{"name": "../x", "text": ""}]}, {"files": [{"name": "x", "text": ""}] * 2},
        {"cases": []}, {"cases": [{}, {"stdin": 1}]}, {"cases": [{}] * 1001}, {"compare": "x"},
        {"tolerance": -1}, {"stop": 1}, {"limits": 1}, {"limits": {"inodes": 1}},
        {"limits": {"wall_ms": 0}}, {"limits": {"wall_ms": 1.5}}, {"limits": {"cpu_ms": 60001}},
        {"limits": {"queue_wait_ms": 604800001}}, {"jdk": "0"}, {"jdk": "a/b"}, {"label": ""},
        {"label": "x" * 101}, {"priority": 10}, {"delay_ms": -1}, {"keep_ms": 604800001},
    ]
    for line in SUBMIT, "PUT /functions/refused":
        for change in changes:
            c.admin(line, {**change, "source": change.get("source", ECHO)})
        for text in "", "{", "[]", '{"source":"a","source":"b"}', '{"source":"\\ud800"}', "{} x":
            c.admin(line, text, JSON)
        for name in LIMITS + ["Queue-Wait-Ms"]:
            for value in "0", "1x", "4294967295", "99999999999999999999":
                c.admin(line, ECHO, f"JSL-{name}: {value}")
        for header in ("JSL-JDK: 0", "JSL-Main: a b", "JSL-Priority: 10", "JSL-Lable: x",
                       "JSL-Delay-Ms: x", "Content-Type: image/png", "Content-Encoding: gzip",
                       JAVA + "; charset=none", "Idempotency-Key: " + "k" * 256):
            c.admin(line, ECHO, header)
        c.admin(line, LATER, "JSL-Delay-Ms: 1")
        c.admin(line, ECHO, "JSL-Label: a", "JSL-Label: b")
        c.admin(line, b"class A { \xff }", JAVA)
    for body in BAD_FORMS:
        c.admin(SUBMIT, body, FORM, "JSL-Delay-Ms: 3600000")
    for query in ("limit=0", "limit=1001", "limit=x", "status=good", "label=", "function=-", "x=1",
                  "before=-1", "since=1&before=1", "since=9000000000000000000", "limit=1&limit=1"):
        c.admin("GET /jobs?" + query)


def waiting_jobs(c: Clients) -> None:
    owner, other = c.key("owner"), c.key("other")
    full = {"sources": [{"name": "A.java", "text": ECHO}, {"text": "class B {}"}], "main": "A",
            "args": ["\u20ac"], "stdin_base64": "/w==", "files": [{"name": "d/f", "text": "x"}],
            "cases": [{"name": "one", "expected": "1"}, {"stdin": "2"}], "compare": "words",
            "tolerance": 0.5, "stop": True, "limits": {"wall_ms": 9, "queue_wait_ms": 9},
            "label": "full", "priority": 9, "keep_ms": 3600000, "jdk": None}
    requests: list[list[Any]] = [
        [full], [ECHO.encode("utf-16"), JAVA, "JSL-Label: l", "JSL-Main: A", "JSL-Cpu-Ms: 7"],
        [ECHO, "Content-Type: application/x-www-form-urlencoded", "JSL-Priority: 0"],
        [form(("source", ECHO), ("arg", "x"), ("stdin", "1")), FORM],
        [form(("source", ECHO), ('stdin"; filename="1.in', "1"), ("expected", "1")), FORM],
    ]
    for body, *headers in requests:
        path = "/jobs/" + owner(SUBMIT, body, "JSL-Delay-Ms: 3600000", *headers)["id"]
        owner(f"GET {path}/request")
    for client in other, c.local, owner:
        for line in f"GET {path}", f"GET {path}/request", f"DELETE {path}":
            client(line)
    for prefer in "wait=1", "wait=0", "wait=x", "respond-async":
        owner("GET " + path, None, "Prefer: " + prefer)
    other(f"POST {path}/cancel")
    owner(f"POST {path}/cancel")
    owner(f"POST {path}/cancel", None, AS_EVENTS)
    owner("GET " + path, None, "Prefer: wait=601")
    for query in "", "status=waiting", "status=failed", "label=full", "function=none":
        owner("GET /jobs?" + query)
    owner(f"GET /jobs?limit=2&before={owner('GET /jobs?limit=2')['next']}")
    owner(f"GET /jobs?since={owner('GET /jobs?since=0')['next']}", None, "Prefer: wait=1")
    other("GET /jobs")
    owner("GET /about")
    owner("DELETE " + path)
    owner("GET " + path)
    c.admin("DELETE /keys/owner")
    owner("GET /jobs")


def ended_jobs(c: Clients) -> None:
    cases = [{"name": "right", "stdin": "1", "expected": "1"}, {"stdin": "2", "expected": "3"}, {}]
    requests: list[dict[str, Any]] = [
        {"source": BROKEN}, {"source": EXIT}, {"source": RETURN},
        {"source": SLEEP, "limits": {"wall_ms": 50}}, {"source": TWO_MAINS, "main": "B"},
        {"source": ECHO, "cases": cases, "stop": True}, {"source": ECHO, "stdin_base64": "Yf8="},
    ]
    for request in requests:
        path = "/jobs/" + c.admin(SUBMIT, request, WAIT)["id"]
        c.admin("GET " + path, None, AS_EVENTS)
    for line in "GET " + path, f"POST {path}/cancel":
        c.local(line)
    c.admin("HEAD " + path, None, AS_EVENTS, only=NOTHING)
    c.admin("GET " + path + " HTTP/1.0", None, AS_EVENTS, APP)
    for last in "end", "nonsense", "":
        c.admin("GET " + path, None, AS_EVENTS, "Last-Event-ID: " + last)
    c.admin("GET " + path, None, AS_JSON + ", text/event-stream;q=0")
    c.admin(f"GET /jobs/{NO_JOB}", None, AS_EVENTS)
    c.admin(SUBMIT, HELLO, AS_EVENTS, only=r"event: end\n(?:.+\n)+")
    c.admin("GET /jobs?limit=8")


def functions(c: Clients) -> None:
    author, caller = c.key("author"), c.key("caller")
    for source in BROKEN, ECHO, ECHO, EXIT, RETURN:
        author("PUT /functions/f", source)
    author("PUT /functions/f@1", ECHO)
    for version in "", "@2", "%401", "@9":
        caller("POST /functions/f" + version, b"\0\xff", "Content-Type: image/png", AS_JSON)
        author("GET /functions/f" + version)
    for header in "JSL-Wall-Ms: 1", "JSL-Unknown: 1", "Content-Encoding: gzip":
        caller("POST /functions/f", "x", header)
    caller("GET /functions/f")
    caller("PUT /functions/f", ECHO)
    caller("PUT /functions/copy", {"function": "f"})
    caller("DELETE /functions/f")
    author("PUT /functions/task", form(("stdin", "1"), ("expected", "1")), FORM)
    caller("POST /functions/task")
    caller(SUBMIT, {"function": "task", "source": ECHO}, WAIT)
    caller(SUBMIT, {"function": "task", "source": ECHO, "compare": "exact"}, WAIT)
    caller(SUBMIT, {"function": "task", "cases": [{"unknown": 1}]})
    caller("GET /jobs?function=task@1")
    c.admin("GET /functions")
    c.admin("DELETE /functions/f")
    author("POST /functions/f")


def keys(c: Clients) -> None:
    bodies: list[Any] = [
        None, "", {"share": 3}, {"running": 1, "limits": {"wall_ms": 5}}, {"limits": {}}, "x", "[]",
        {"share": 0}, {"share": 1001}, {"waiting": 0}, {"per_minute": 100001}, {"secret": "x"},
        {"limits": {"wall_ms": 60001}}, {"limits": {"wall_ms": 0}}, {"limits": {"stack_mb": 5}},
    ]
    for body in bodies:
        c.admin("PUT /keys/changed", body)
    c.admin("PUT /keys/changed", "{}", "Content-Type: image/png")
    for line in "GET /keys/changed", "DELETE /keys/changed", "GET /keys/changed":
        c.local(line)
    for name, quota in ("hasty", {"per_minute": 1}), ("crowded", {"waiting": 1}):
        key = c.key(name, **quota)
        key(SUBMIT, {**LATER, "cases": [{}] * 30})
        key(SUBMIT, LATER)
        key(RUN, ECHO, JAVA, AS_JSON)
        key(EXECUTE, piston(ECHO))
        key("PUT /functions/over", ECHO)
        c.admin("DELETE /keys/" + name)


def low_limits(c: Clients) -> None:
    """A limit above that of the key is lowered on some routes, and refused on others."""
    key = c.key("low", limits={"wall_ms": 30, "memory_mb": 64, "queue_wait_ms": 500000})
    key("GET /about")
    c.admin("PUT /functions/slow", SLEEP, "JSL-Wall-Ms: 5000")
    for header in "JSL-Cpu-Ms: 60000", "JSL-Wall-Ms: 31", "JSL-Wall-Ms: 20":
        key(RUN, SLEEP, JAVA, header)
        key(SUBMIT, SLEEP, WAIT, header)
    key(SUBMIT, SLEEP, "JSL-Queue-Wait-Ms: 500001")
    key("PUT /functions/low", SLEEP, "JSL-Memory-Mb: 65")
    key("POST /functions/slow")
    key(SUBMIT, {"function": "slow"}, WAIT)
    key(EXECUTE, piston(SLEEP, run_timeout=3000))
    c.admin("PUT /keys/low", {"limits": {"output_kb": 1}})
    key(RUN, FLOOD, JAVA, "JSL-Output-Kb: 99999", "JSL-Stack-Mb: 99", AS_JSON)
    key(EXECUTE, piston(FLOOD))


def no_slot(c: Clients) -> None:
    """One job holds the only slot, so that the others expire."""
    key = c.key("impatient", limits={"queue_wait_ms": 50})
    c.admin("PUT /functions/late", ECHO)
    path = "/jobs/" + c.admin(SUBMIT, SLEEP, "JSL-Delay-Ms: 300")["id"]
    c.admin.await_text("GET " + path, '"status":"running"')
    key(RUN, ECHO, JAVA)
    key(RUN, ECHO, JAVA, AS_JSON)
    key(SUBMIT, ECHO, WAIT)
    key("POST /functions/late")
    key(EXECUTE, piston(ECHO))
    c.admin("GET " + path)
    c.admin(f"POST {path}/cancel", only=r'"status":"\w+"')


def pistons(c: Clients) -> None:
    for source in RETURN, BROKEN, EXIT, THROW:
        c.admin(EXECUTE, piston(source))
    c.admin(EXECUTE, piston(SLEEP, run_timeout=50))
    c.admin(EXECUTE, piston(LONG, compile_timeout=1))
    files = [{"content": ECHO.encode().hex(), "encoding": "hex", "name": "../x"},
             {"content": base64.b64encode(b"class B {}").decode(), "encoding": "base64"}]
    c.stranger("POST /api/v2/piston/execute/",
               piston("", files=files, version="1.2", stdin="\u20ac", args=["a"], x=[{}],
                      run_timeout=1e30, run_cpu_time=0, run_memory_limit=-1),
               "Authorization: token-of-the-test", "Content-Type: image/png", "JSL-Wall-Ms: x")
    changes: list[dict[str, Any]] = [
        {"language": "c"}, {"language": None}, {"files": []}, {"files": [{}]}, {"stdin": 1},
        {"files": [{"content": "abc", "encoding": "hex"}]}, {"files": [{"content": ""}] * 65},
        {"args": [""] * 257}, {"args": [{}]}, {"run_timeout": "1"}, {"x": [{}] * 4096},
    ]
    for change in changes:
        c.admin(EXECUTE, piston(ECHO, **change))
    for text in "[]", '{"x":[1,]}', '{"x":' + "[" * 17:
        c.admin(EXECUTE, text)
    c.admin(EXECUTE, piston(ECHO), "Content-Encoding: gzip")


GROUPS = [access, methods_and_paths, framing, browsers, cluster, run_refusals, run_outcomes,
          run_cache, idempotency, job_refusals, waiting_jobs, ended_jobs, functions, keys,
          low_limits, no_slot, pistons]
