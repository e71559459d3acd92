# SPDX-License-Identifier: BSD-2-Clause
"""A volume with a snapshot among the stored files of a release. This needs a JDK and restic."""

from fixture import same, wait_for
from ledger import Gateway

CODE = """import java.nio.file.*;

public class Diary implements com.sun.net.httpserver.HttpHandler {
    public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
        Path file = Path.of("/data/text");
        if (x.getRequestMethod().equals("PUT"))
            Files.write(file, x.getRequestBody().readAllBytes());
        x.sendResponseHeaders(200, Files.size(file));
        Files.copy(file, x.getResponseBody());
        x.close();
    }
}"""
CALL, FUNCTION, VOLUME = "/fn/diary/", "/functions/diary", "/volumes/diary"
IN_SNAPSHOT, LIVE = "the text in the snapshot", "the text after the snapshot"


def wait_until_ready(gateway: Gateway) -> None:
    wait_for("the volume", lambda: dict(gateway.get(VOLUME)),
             lambda volume: volume["state"] == "ready" and not volume.get("pending_snapshots"))


def fill(gateway: Gateway) -> None:
    gateway.store("PUT", FUNCTION, {"source": CODE, "volume": "/data", "volume_mb": 8})
    gateway.store("PUT", CALL, IN_SNAPSHOT)
    wait_until_ready(gateway)
    gateway.store("POST", f"{VOLUME}/snapshots", {})
    gateway.store("PUT", CALL, LIVE)
    wait_until_ready(gateway)


def check(gateway: Gateway) -> None:
    """The volume has its data, survives a release, and returns to its snapshot."""
    wait_until_ready(gateway)
    same("the volume's text", LIVE, gateway.retry("GET", CALL).text)
    gateway.store("PATCH", FUNCTION, {"concurrency": 2})
    same("the text after a release", LIVE, gateway.retry("GET", CALL).text)
    wait_until_ready(gateway)
    manual, = (snapshot["id"] for snapshot in gateway.get(f"{VOLUME}/snapshots")["snapshots"]
               if snapshot["kind"] == "manual")
    gateway.store("POST", f"{VOLUME}/restore", {"snapshot": manual})
    same("the restored text", IN_SNAPSHOT, gateway.retry("GET", CALL).text)
