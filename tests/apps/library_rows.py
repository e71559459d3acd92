# SPDX-License-Identifier: BSD-2-Clause
"""The libraries of the compatibility suite: file locks, native code, logging and a Java agent."""

from functools import partial

from comparison import Commands, Side, compared
from fixture import expect, same
from harness import APPS
from mock_server import MockHandler, MockServer

ZSTD_MAGIC = "28b52ffd"
TRACE_ID, PARENT_SPAN_ID = "0123456789abcdef" * 2, "fedcba9876543210"


def database(path: str, files: str, side: Side) -> None:
    side.start()
    side.request(200, "POST", path, "first")
    same("the notes after reopening", f"[first, second] in [{files}]",
         side.request(200, "POST", path, "second").text)


def zstd(side: Side) -> None:
    text = "Compress me. " * 200_000
    side.start()
    frame, _, restored = side.request(200, "POST", "/zstd", text).text.partition(" ")
    expect(frame.startswith(ZSTD_MAGIC), f"{frame:.100} is not a Zstandard frame")
    expect(restored == text, "the decompressed text differs")


def logger(path: str, side: Side) -> None:
    side.start()
    same("the log file", "test INFO Grüße\n", side.request(200, "POST", path, "Grüße").text)
    side.wait_for_log(r"INFO on \S+: Grüße")


def start_collector(side: Side) -> dict[str, bytes]:
    """Starts a mock of an OTLP collector. The result collects the request bodies by path."""
    received: dict[str, bytes] = {}

    class Collector(MockHandler):
        def do_POST(self) -> None:
            received[self.path] = self.read_body() + received.get(self.path, b"")
            self.respond(200)

    MockServer(side, Collector, 4318)
    return received


def opentelemetry(side: Side) -> None:
    received = start_collector(side)
    side.start(**{f"OTEL_RESOURCE_PROVIDERS_{cloud}_ENABLED": "false"
                  for cloud in ("AWS", "AZURE", "GCP")},
               OTEL_EXPORTER_OTLP_ENDPOINT="http://localhost:4318", OTEL_SERVICE_NAME="greeter")
    side.request(200, "GET", "/hello?name=Ann", traceparent=f"00-{TRACE_ID}-{PARENT_SPAN_ID}-01")
    # Protocol buffers contain strings and ids verbatim.
    for part in b"greeter", b"GET /hello", bytes.fromhex(TRACE_ID), bytes.fromhex(PARENT_SPAN_ID):
        side.wait_for(f"a span with {part!r}", lambda: part in received.get("/v1/traces", b""))
    side.wait_for("Spring's log at the collector",
                  lambda: b"Started" in received.get("/v1/logs", b""))


PROJECT = APPS / "libraries"
DEPLOY = "jsl-client deploy app target/app.jar --server"
PURE = Commands(java="java -jar target/app.jar", deploy=DEPLOY)
NATIVE = Commands(java="java -jar target/app.jar", deploy=f"{DEPLOY} --native")
WITH_PROPERTY = Commands(java="java -Dstage=test -jar target/app.jar",
                         deploy=f"{DEPLOY} --jvm-option=-Dstage=test")
WITH_AGENT = Commands(
    java="java -javaagent:opentelemetry-javaagent.jar -jar target/app.jar",
    deploy=f"{DEPLOY} --file opentelemetry-javaagent.jar"
           " --jvm-option=-javaagent:opentelemetry-javaagent.jar"
           " --network localhost:4318 --env-file app.env")

ROWS = [
    compared("sqlite", PROJECT,
             partial(database, "/sqlite", "notes.db, notes.db-shm, notes.db-wal"), NATIVE,
             quick=True),
    compared("h2", PROJECT, partial(database, "/h2", "notes.mv.db"), PURE),
    compared("zstd", PROJECT, zstd, NATIVE),
    compared("log4j", PROJECT, partial(logger, "/log4j"), WITH_PROPERTY, quick=True),
    compared("logback", PROJECT, partial(logger, "/logback"), WITH_PROPERTY),
    compared("opentelemetry", APPS / "webflux", opentelemetry, WITH_AGENT),
]
