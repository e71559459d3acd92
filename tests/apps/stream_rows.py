# SPDX-License-Identifier: BSD-2-Clause
"""The streams of the compatibility suite: events, WebSocket, large bodies and an MCP server."""

import shlex
from dataclasses import replace
from itertools import islice

import npm
from comparison import Commands, Jsl, Side, compared
from fixture import SOURCE, expect, read_events, same
from fixture.streams import TEXT, WebSocket
from harness import APPS

MCP_CLIENT = SOURCE / "tests/integration/client/mcp_official"
MB = 1 << 20
UPLOAD_MB = 9  # above the default limit of jsl, and below that of Quarkus


def default_streams(side: Side) -> None:
    """These need no option. The event stream is endless, so it cannot pass a buffer."""
    with side.client.open("GET", "/events") as stream:
        same("the first events", ["0", "1", "2"],
             [event["data"] for event in islice(read_events(stream), 3)])
    side.wait_for_log("the subscriber has left")
    with WebSocket(side.client, "/echo") as socket:
        for message in "Grüße".encode(), b"x" * 60_000:
            expect(socket.ask(message, TEXT) == message, "a WebSocket message has changed")
    expect(side.request(200, "GET", "/zeros?mb=20").data == bytes(20 * MB),
           "the download has changed")


def all_streams(side: Side) -> None:
    side.start()
    default_streams(side)
    with side.client.open("GET", "/lines") as stream:
        same("the first lines", [b"0\n", b"1\n", b"2\n"], list(islice(stream, 3)))
    for body in bytes(UPLOAD_MB * MB), iter([bytes(MB)] * UPLOAD_MB):
        count = side.request(200, "POST", "/count", body, Content_Type="application/octet-stream")
        same("the size of the upload", str(UPLOAD_MB * MB), count.text)


def mcp(side: Side) -> None:
    """Below /fn/, the session also depends on the allowlist of response headers."""
    side.start()
    url = side.client.url("/fn/tools/mcp" if isinstance(side, Jsl) else "/mcp")
    command = npm.command(APPS / "mcp_session.mjs", MCP_CLIENT, side.run.directory)
    side.run.shell(shlex.join([*command, url]))


ROWS = [
    compared("webflux-streams", APPS / "webflux", all_streams, Commands(
        java="java -jar target/app.jar",
        deploy="jsl-client deploy app target/app.jar --server --native --stream"
               " --max-body-mb 100")),
    compared("quarkus-streams", APPS / "quarkus", all_streams, Commands(
        java="java -jar target/quarkus-app/quarkus-run.jar",
        deploy="jsl-client deploy app target/quarkus-app --main-jar quarkus-run.jar --server"
               " --stream --max-body-mb 100")),
    replace(compared("mcp", APPS / "mcp", mcp, Commands(
        java="java -jar target/app.jar",
        deploy="jsl-client deploy tools target/app.jar --server --port 8080 --max-instances 1")),
        npm=MCP_CLIENT),
]
