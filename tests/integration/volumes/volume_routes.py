#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# test-needs: restic
"""usage: volume_routes.py [TEST...]

Uses the routes below /volumes on a real cluster. Each response must fit /openapi.json.
"""

import random
import sys
import unittest
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).parent.parent / "api"))

from api_client import Client  # noqa: E402
from fixture import Cluster, wait_for  # noqa: E402
from tar_bytes import pack, unpack  # noqa: E402

MB = 1 << 20
VOLUME = "/volumes/notes"
SOURCE = """import com.sun.net.httpserver.*; import java.nio.file.*;
public class Notes implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        Path note = Path.of("/data/note");
        if (x.getRequestMethod().equals("POST"))
            Files.write(note, x.getRequestBody().readAllBytes());
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { Files.copy(note, out); }
    }
}"""

# Who may use a route that is not a GET. Each value lists the clients that must be refused.
ANY_KEY = {"anonymous"}  # it runs code, or changes only the client's own jobs and files
DEPLOYERS = ANY_KEY | {"submit-only owner"}
ANY_OWNER = ANY_KEY | {"other key"}  # it only inspects an instance
OWNER = DEPLOYERS | ANY_OWNER
HOSTING = OWNER | {"owner without hosting"}
ADMINS = HOSTING
CALL: set[str] = set()  # the function's access and password decide
DECISIONS: dict[str, tuple[set[str], Any]] = {
    "POST /compileandrun": (ANY_KEY, None),
    "POST /api/v2/execute": (ANY_KEY, None),
    "POST /api/v2/piston/execute": (ANY_KEY, None),
    "POST /jobs": (ANY_KEY, None),
    "POST /jobs/cancel": (ANY_KEY, None),
    "POST /jobs/{id}/cancel": (ANY_KEY, None),
    "DELETE /jobs/{id}": (ANY_KEY, None),
    "POST /files": (ANY_KEY, None),
    "POST /grade-sheet": (DEPLOYERS, {}),
    "POST /project": (DEPLOYERS, {"name": "notes", "artifact": "notes.jar"}),
    "POST /fn/{name}": (CALL, None),
    "POST /functions/{name}": (CALL, None),
    "POST /2015-03-31/functions/{name}/invocations": (CALL, None),
    "PUT /functions/{name}": (HOSTING, {"source": SOURCE}),
    "PATCH /functions/{name}": (HOSTING, {"concurrency": 5}),
    "DELETE /functions/{name}": (OWNER, None),
    "POST /functions/{name}/rollback": (HOSTING, None),
    "POST /functions/{name}/clone": (HOSTING, {"name": "copy"}),
    "POST /functions/{name}/exec": (HOSTING, {"main": "Notes"}),
    "POST /functions/{name}/stdin/{input}": (HOSTING, b"input"),
    "POST /functions/{name}/restart": (HOSTING, None),
    "POST /functions/{name}/regrade": (OWNER, None),
    "POST /functions/{name}/heap-dump": (ANY_OWNER, None),
    "POST /functions/{name}/profile": (ANY_OWNER, None),
    "PUT /functions/{name}/password": (HOSTING, {"password": "a long password"}),
    "DELETE /functions/{name}/password": (OWNER, None),
    "PUT /functions/{name}/aliases/{alias}": (OWNER, {"version": 1}),
    "DELETE /functions/{name}/aliases/{alias}": (OWNER, None),
    "PATCH /volumes/{name}": (OWNER, {"volume_mb": 7}),
    "DELETE /volumes/{name}": (OWNER, None),
    "PUT /volumes/{name}/import": (OWNER, pack(note=b"forbidden")),
    "PUT /volumes/{name}/file": (OWNER, b"forbidden"),
    "DELETE /volumes/{name}/file": (OWNER, None),
    "POST /volumes/{name}/snapshots": (OWNER, None),
    "DELETE /volumes/{name}/snapshots/{snapshot}": (OWNER, None),
    "POST /volumes/{name}/restore": (OWNER, {"snapshot": "0123abcd"}),
    "POST /volumes/{name}/move": (OWNER, {"worker": 2}),
    "POST /volumes/{name}/adopt": (ADMINS, None),
    "PUT /keys/{name}": (ADMINS, None),
    "DELETE /keys/{name}": (ADMINS, None),
    "POST /keys/{name}/secret": (ADMINS, None),
    "POST /voters": (ADMINS, None),
    "POST /invitations": (ADMINS, None),
    "DELETE /invitations/{id}": (ADMINS, None),
    "POST /machines/{id}/drain": (ADMINS, None),
    "POST /machines/{id}/resume": (ADMINS, None),
    "DELETE /machines/{id}": (ADMINS, None),
    "PUT /disks/{name}": (ADMINS, None),
    "PATCH /disks/{name}": (ADMINS, None),
    "DELETE /disks/{name}": (ADMINS, None),
    "POST /disks/{name}/adopt": (ADMINS, None),
    "POST /disks/{name}/move": (ADMINS, None),
}

cluster = Cluster(token="token-of-the-test").start()
admin = Client(cluster.gateway.http).with_token(cluster.gateway.token)
ann, bob = (admin.with_new_key(name, hosting=True) for name in ("ann", "bob"))
caller = cluster.gateway.client


def transfer(status: int, method: str, action: str, body: Any = None) -> Any:
    """The worker may still be cleaning up after the previous transfer."""
    response = wait_for("the volume to be free",
                        lambda: ann.send(method, f"{VOLUME}/{action}", body),
                        lambda response: response.status != 409)
    assert response.status == status, response
    return response


def export(query: str = "") -> dict[str, bytes]:
    return unpack(transfer(200, "GET", "export" + query).data)


def wait_for_state(state: str) -> None:
    wait_for(state, lambda: str(ann.expect(200, "GET", VOLUME)["state"]) == state)


def wait_for_audit(text: str) -> None:
    wait_for(text, lambda: text in admin.ok("GET", "/logs/summary").text)


class Routes(unittest.TestCase):
    """The tests share one function, and run in the order of their names."""

    @classmethod
    def setUpClass(cls) -> None:
        ann.expect(201, "PUT", "/functions/notes",
                   {"source": SOURCE, "volume": "/data", "volume_mb": 4, "access": "public"})
        caller.ok("POST", "/fn/notes/", "first")

    def test_1_the_owner_sees_and_resizes_the_volume(self) -> None:
        volume, = ann.expect(200, "GET", "/volumes")["volumes"]
        self.assertEqual([volume[f] for f in ("name", "owner", "path", "volume_mb", "deployed")],
                         ["notes", "ann", "/data", 4, True])
        self.assertEqual(admin.expect(200, "GET", "/volumes/" + volume["id"])["name"], "notes")
        ann.expect(400, "PATCH", VOLUME, {"volume_mb": 0})
        self.assertEqual(ann.expect(200, "PATCH", VOLUME, {"volume_mb": 8})["volume_mb"], 8)
        wait_for_audit("volume notes resized by the key ann")
        function = ann.expect(200, "GET", "/functions/notes")
        self.assertEqual((function["volume"], function["volume_mb"]), ("/data", 8))
        again = ann.expect(200, "PUT", "/functions/notes", function["request"])
        self.assertEqual((again["volume_status"]["id"], again["volume_mb"]), (volume["id"], 8))

    def test_2_another_key_finds_nothing(self) -> None:
        self.assertEqual(bob.expect(200, "GET", "/volumes"), {"volumes": []})
        self.assertNotIn("volume", bob.ok("GET", "/functions/notes").text)
        for path in VOLUME, "/volumes/" + ann.expect(200, "GET", VOLUME)["id"]:
            bob.expect(404, "GET", path)
            bob.expect(404, "PATCH", path, {"volume_mb": 1})
            bob.expect(404, "DELETE", path)
            bob.expect(404, "GET", path + "/export")
            bob.expect(404, "PUT", path + "/import", pack(note=b"from bob"))
            bob.expect(404, "GET", path + "/files")
            bob.expect(404, "GET", path + "/file?path=note")
            bob.expect(403, "POST", path + "/adopt")

    def test_3_an_export_restores_what_an_import_has_replaced(self) -> None:
        saved = transfer(200, "GET", "export?compression=gzip")
        self.assertEqual(saved.headers["Content-Type"], "application/gzip")
        self.assertIn('filename="notes.tar.gz"', saved.headers["Content-Disposition"])
        transfer(404, "GET", "export?data=replaced")
        transfer(404, "GET", "export?data=previous")
        files = {"note": b"second", "ballast": random.randbytes(5 * MB)}
        self.assertEqual(transfer(200, "PUT", "import", pack(**files)).json["files"], 2)
        self.assertEqual(export(), files)
        self.assertEqual(export("?data=replaced"), {"note": b"first"})
        transfer(200, "PUT", "import", iter([saved.data]))
        self.assertEqual(caller.ok("GET", "/fn/notes/").text, "first")
        for verb in "exported", "imported":
            wait_for_audit(f"volume notes {verb} by the key ann")

    def test_4_a_failed_import_changes_nothing(self) -> None:
        archive = pack(note=b"wrong", ballast=bytes(MB))
        transfer(400, "PUT", "import", archive[:MB // 2])
        transfer(413, "PUT", "import", pack(ballast=b"x" * (32 * MB)))
        # All of the archive arrives, but the request does not end.
        wait_for_state("ready")
        connection = ann.connect().begin("PUT", VOLUME + "/import", archive,
                                         Content_Length=str(len(archive) + 1))
        wait_for_state("importing")
        connection.close()
        self.assertEqual(export(), {"note": b"first"})

    def test_5_only_the_newest_version_runs(self) -> None:
        ann.expect(201, "PATCH", "/functions/notes", {"concurrency": 3})
        stranger = caller.with_token("")
        for path in "/fn/notes@1/", "/functions/notes@1":
            response = stranger.send("POST", path, "old")
            self.assertEqual(response.verdict, (409, "volume_conflict"))
            self.assertIn("rollback", response.json["detail"])
        ann.expect(409, "POST", "/2015-03-31/functions/notes:1/invocations")
        self.assertEqual(caller.ok("GET", "/fn/notes@2/").text, "first")
        warning, = ann.ok("POST", "/functions/notes/rollback").json["warnings"]
        self.assertIn("only the code", warning)

    def expect_refusals(self, who: str, client: Client, *statuses: int) -> None:
        for route, (refused, body) in DECISIONS.items():
            method, path = route.format(name="notes", id="0" * 32, alias="prod", input="0" * 32,
                                        snapshot="0123abcd").split()
            path += "?path=note" if path.endswith("/file") else ""
            if who in refused:
                with self.subTest(who=who, route=route):
                    response = client.send(method, path, body)
                    self.assertIn(response.status, statuses, response.text)

    def test_6_each_route_that_changes_something_checks_its_client(self) -> None:
        self.assertEqual(set(DECISIONS), {
            f"{method.upper()} {path}" for path, item in admin.document["paths"].items()
            for method in item if method not in ("get", "parameters")})
        self.expect_refusals("anonymous", admin.with_token(""), 401)
        self.expect_refusals("other key", bob, 403, 404)
        admin.expect(200, "PUT", "/keys/ann", {"submit_only": True})
        self.expect_refusals("submit-only owner", ann, 403)
        self.assertEqual(ann.ok("GET", VOLUME + "/file?path=note").text, "first")
        self.assertEqual(ann.expect(200, "GET", VOLUME + "/files")["files"][0]["name"], "note")
        for route in "export", "file", "files":
            ann.expect(403, "GET", f"{VOLUME}/{route}?snapshot=0123abcd")
        admin.expect(200, "PUT", "/keys/ann", {"submit_only": False, "hosting": False})
        self.expect_refusals("owner without hosting", ann, 403)
        admin.expect(200, "PUT", "/keys/ann", {"hosting": True})
        self.assertEqual(export(), {"note": b"first"})

    def test_7_mistakes_about_snapshots_are_named(self) -> None:
        self.assertIn("no running worker 7",
                      ann.refusal(404, "GET", VOLUME + "/snapshots?worker=7", None))
        self.assertIn("id of a snapshot",
                      ann.refusal(400, "DELETE", VOLUME + "/snapshots/latest", None))
        empty: dict[str, Any] = {"snapshot": "empty"}
        self.assertIn("accept_loss", ann.refusal(400, "POST", VOLUME + "/restore", empty))
        ann.expect(403, "POST", VOLUME + "/restore", {**empty, "accept_loss": True})

    def test_7_only_an_administrator_forgets_an_automatic_snapshot(self) -> None:
        volume = wait_for("the data from before the import",
                          lambda: dict(ann.expect(200, "GET", VOLUME)),
                          lambda volume: bool(volume["undo"]["snapshot"]))
        self.assertEqual((volume["undo"]["cause"], volume["replaced_by"]), ("import", "import"))
        automatic = volume["undo"]["snapshot"]
        manual = transfer(201, "POST", "snapshots").json["snapshot"]["id"]
        transfer(403, "DELETE", f"snapshots/{automatic}")
        transfer(204, "DELETE", f"snapshots/{manual}")
        transfer(404, "DELETE", f"snapshots/{manual}")
        admin.expect(204, "DELETE", f"{VOLUME}/snapshots/{automatic}")
        wait_for_audit(f"volume notes snapshot {manual} forgotten by the key ann")

    def test_8_the_password_stays_with_the_volume(self) -> None:
        ann.expect(200, "PUT", "/functions/notes/password", {"password": "a long password"})
        ann.expect(204, "DELETE", "/functions/notes")
        self.assertTrue(ann.expect(200, "GET", VOLUME)["has_password"])
        ann.expect(201, "PUT", "/functions/notes", {"source": SOURCE, "access": "public"})
        stranger = caller.with_token("")
        self.assertEqual(stranger.send("GET", "/fn/notes/").status, 401)
        self.assertEqual(stranger.with_password("a long password").ok("GET", "/fn/notes/").text,
                         "first")

    def test_9_the_volume_outlives_its_function(self) -> None:
        self.assertEqual(ann.expect(409, "DELETE", VOLUME)["code"], "volume_conflict")
        ann.expect(204, "DELETE", "/functions/notes")
        self.assertFalse(ann.expect(200, "GET", VOLUME)["deployed"])
        self.assertEqual(export(), {"note": b"first"})
        ann.expect(204, "DELETE", VOLUME)
        wait_for("the volume to be gone", lambda: ann.send("GET", VOLUME).status == 404)
        wait_for_audit("volume notes deleted by the key ann")


with cluster:
    unittest.main()
