# SPDX-License-Identifier: BSD-2-Clause
"""Volumes among the stored files of a release. This needs a JDK and restic.

`diary` has a snapshot of each kind that needs no second worker, and the data that an import and a
failed release have set aside. `attic` belongs to an API key, and its function is deleted.
"""

import io
import tarfile
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

from fixture import expect, same, wait_for
from ledger import Gateway

CODE = """import java.nio.file.*;

public class Diary implements com.sun.net.httpserver.HttpHandler {
    static final Path FILE = Path.of("/data/text");

    public Diary() throws java.io.IOException {
        if (System.getenv("DAMAGE") != null) {
            Files.writeString(FILE, System.getenv("DAMAGE"));
            throw new IllegalStateException("the release fails");
        }
    }

    public static void main(String[] args) throws java.io.IOException {
        Files.writeString(FILE, args[0]);
    }

    public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
        if (x.getRequestMethod().equals("PUT"))
            Files.write(FILE, x.getRequestBody().readAllBytes());
        x.sendResponseHeaders(200, Files.size(FILE));
        Files.copy(FILE, x.getResponseBody());
        x.close();
    }
}"""
SETTINGS = {"source": CODE, "handler": "Diary", "volume": "/data", "volume_mb": 8}
CALL, FUNCTION, VOLUME = "/fn/diary/", "/functions/diary", "/volumes/diary"
KINDS = {"release", "manual", "command", "replaced", "periodic"}
UNDO_KEPT = timedelta(days=6)  # a day less than the manual promises


def wait_until_ready(gateway: Gateway, volume: str = VOLUME) -> None:
    wait_for("the volume", lambda: dict(gateway.get(volume)),
             lambda found: found["state"] == "ready" and not found.get("pending_snapshots"))


def write(gateway: Gateway, text: str) -> None:
    wait_until_ready(gateway)
    gateway.store("PUT", CALL, text)


def exported_text(gateway: Gateway, path: str) -> str:
    with tarfile.open(fileobj=io.BytesIO(gateway.get(path))) as archive:
        file, = (archive.extractfile(entry) for entry in archive if entry.isfile())
        assert file
        return file.read().decode()


def snapshots(gateway: Gateway) -> list[dict[str, Any]]:
    return list(gateway.get(f"{VOLUME}/snapshots")["snapshots"])


def fill_attic(gateway: Gateway) -> None:
    gateway.store("PUT", "/functions/attic", SETTINGS | {"owner": "host"})
    gateway.store("PUT", "/fn/attic/", "kept")
    gateway.store("PUT", "/functions/attic/password", {"password": "stays with the volume"})
    wait_until_ready(gateway, "/volumes/attic")
    gateway.ok("DELETE", "/functions/attic")


def fill(gateway: Gateway, export: Path) -> list[dict[str, Any]]:
    """Returns the snapshots. Each text names the place where it is kept."""
    fill_attic(gateway)
    gateway.store("PUT", FUNCTION, SETTINGS)
    write(gateway, "release")
    gateway.store("PATCH", FUNCTION, {"env": {"STAGE": "second"}})
    write(gateway, "manual")
    gateway.store("POST", f"{VOLUME}/snapshots", {})
    write(gateway, "command")
    gateway.store("POST", f"{FUNCTION}/exec", {"main": "Diary", "args": ["export"]})
    wait_until_ready(gateway)
    export.write_bytes(gateway.get(f"{VOLUME}/export?compression=zstd"))
    write(gateway, "replaced")
    gateway.store("PUT", f"{VOLUME}/import", export.read_bytes())
    wait_for("a snapshot of each kind", lambda: {s["kind"] for s in snapshots(gateway)},
             lambda kinds: kinds == KINDS)
    write(gateway, "live")
    gateway.expect(422, "PATCH", FUNCTION, {"env": {"DAMAGE": "discarded"}})
    check_directories(gateway)
    return snapshots(gateway)


def check_directories(gateway: Gateway) -> None:
    for data in "live", "replaced", "discarded":
        wait_until_ready(gateway)
        same(f"the {data} data", data, exported_text(gateway, f"{VOLUME}/export?data={data}"))
    wait_until_ready(gateway, "/volumes/attic")
    attic = gateway.get("/volumes/attic")
    same("the volume without a function", ("host", False), (attic["owner"], attic["deployed"]))
    same("its text", "kept", exported_text(gateway, "/volumes/attic/export"))


def must_remain(snapshot: dict[str, Any]) -> bool:
    age = datetime.now(timezone.utc) - datetime.fromisoformat(snapshot["time"])
    return snapshot["kind"] in ("manual", "release") or (
        snapshot["kind"] != "periodic" and age < UNDO_KEPT)


def check(gateway: Gateway, export: Path, stored: list[dict[str, Any]]) -> None:
    """The volumes have their data. It survives a release, and the snapshots and the export work."""
    check_directories(gateway)
    gateway.store("PATCH", FUNCTION, {"env": {"STAGE": "third"}})
    same("the text after a release", "live", gateway.retry("GET", CALL).text)
    wait_until_ready(gateway)
    manual, = (snapshot["id"] for snapshot in stored if snapshot["kind"] == "manual")
    gateway.store("POST", f"{VOLUME}/restore", {"snapshot": manual})
    same("the restored text", "manual", gateway.retry("GET", CALL).text)
    wait_until_ready(gateway)
    gateway.store("PUT", f"{VOLUME}/import", export.read_bytes())
    same("the imported text", "export", gateway.retry("GET", CALL).text)
    listed = snapshots(gateway)
    for snapshot in filter(must_remain, stored):
        expect(any(snapshot.items() <= now.items() for now in listed),
               f"the snapshot {snapshot} is not among {listed}")
