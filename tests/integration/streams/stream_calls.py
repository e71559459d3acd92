#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W21: streamed calls and WebSockets on a healthy cluster, also with bad input."""

import socket
import subprocess
import time
import unittest
from contextlib import closing
from typing import Iterator
from urllib.parse import urlencode

from fixture import BIN, WAIT_S, Cluster, read_events, wait_for
from fixture.streams import CLOSE, HANDLER, SERVER, WebSocket, checksum, pattern
from streaming_function import MB, Function, expect_closed, expect_cut

LARGE = pattern(9 * MB)
DOWNLOAD = f"/download?bytes={len(LARGE)}"
TIMEOUT_S = 4  # request-ms, and the short time limits of functions

cluster = Cluster(token="token-of-the-test", settings=f"""
    gateway-limits {{ request-ms = {TIMEOUT_S}000 }} functions {{ stream-drain-ms = 5000 }}""")
cluster.gateway.settings = 'functions-domain = "fn.test"'
api = cluster.start().gateway.client
api.timeout_s = WAIT_S
anonymous = api.with_token("")

handler, server = BY_DEFAULT = Function(api, "handler", HANDLER), Function(api, "server", SERVER)
STREAMING = [Function(api, f"streaming-{name}", code, stream=True, max_body_mb=1024)
             for name, code in (("handler", HANDLER), ("server", SERVER))]


class Defaults(unittest.TestCase):
    def test_a_flushed_response_is_buffered(self) -> None:
        for f in BY_DEFAULT:
            headers = f.post("/echo", "abc").headers
            self.assertEqual((headers["Content-Length"], headers["X-Accel-Buffering"]), ("3", None))
            self.assertEqual(f.get(f"/download?bytes={MB}&end=throw").verdict, (502, "failed"))

    def test_an_open_event_stream_is_streamed(self) -> None:
        for f in BY_DEFAULT:
            with f.events("count=1&wait&id=open") as stream:
                self.assertEqual(stream.headers["X-Accel-Buffering"], "no")
                f.release("open")
                self.assertEqual(stream.read(), b"")

    def test_a_large_response_is_streamed(self) -> None:
        for f in BY_DEFAULT:
            self.assertEqual(checksum(f.get(DOWNLOAD).data), checksum(LARGE))
            response = f.get(f"{DOWNLOAD}&length={len(LARGE)}")
            self.assertEqual(response.headers["Content-Length"], str(len(LARGE)))
            self.assertEqual(checksum(response.data), checksum(LARGE))

    def test_a_large_request_needs_max_body_mb(self) -> None:
        response = handler.begin_upload("/upload", 5 * MB).finish()
        self.assertEqual(response.status, 413)
        self.assertIn("--max-body-mb", response.text)
        f = Function(api, "uploads", HANDLER, max_body_mb=9)
        for body in LARGE, iter([LARGE]):
            self.assertEqual(f.post("/upload", body).text, checksum(LARGE))
        self.assertEqual(f.begin_upload("/upload", len(LARGE) + 1).finish().status, 413)
        self.assertEqual(f.post("/upload?id=flood", iter([LARGE, b"!"])).status, 413)
        f.await_count("flood.failed", 1)


class Streaming(unittest.TestCase):
    def test_both_bodies_pass_piece_by_piece(self) -> None:
        for f in STREAMING:
            with closing(f.begin_upload("/echo", 6)) as connection:
                connection.send(b"one")
                stream = connection.getresponse()
                self.assertEqual(stream.read(3), b"one")
                connection.send(b"two")
                self.assertEqual(stream.read(), b"two")

    def test_a_connection_is_reused_after_chunks(self) -> None:
        with closing(api.connect()) as connection:
            connection.connect()
            first = connection.sock
            for f in STREAMING:
                response = connection.begin("POST", f"{f.path}/upload", iter([LARGE])).receive()
                self.assertEqual(response.text, checksum(LARGE))
                response = connection.begin("GET", f.path + DOWNLOAD).receive()
                self.assertEqual(response.headers["Transfer-Encoding"], "chunked")
                self.assertIs(connection.sock, first)

    def test_a_function_can_refuse_an_upload_without_reading_it(self) -> None:
        for f in STREAMING:
            self.assertEqual(f.begin_upload("/?status=403", 100 * MB).finish().verdict, (403, None))

    def test_counts_and_metrics(self) -> None:
        f = Function(api, "counted", HANDLER)
        names = "calls_total", "streams", "stream_failures_total"
        with f.events():
            self.assertEqual([f.metric(name) for name in names], [1, 1, 0])
        expect_cut(f.open(f"{DOWNLOAD}&end=throw"))
        wait_for("the end of both streams", lambda: f.metric("streams") == 0)
        self.assertEqual([f.metric(name) for name in names], [2, 0, 1])

    def test_a_repeated_idempotency_key_gets_409(self) -> None:
        other = api.with_new_key("other")
        for f, route in (handler, f"{DOWNLOAD}&id=once"), (STREAMING[1], "/upload?id=once"):
            verdicts = [f.post(route, "", Idempotency_Key=key).verdict for key in "aab"]
            self.assertEqual(verdicts, [(200, None), (409, "already_streamed"), (200, None)])
            other.ok("POST", f.path + route, Idempotency_Key="a")
            self.assertEqual(f.count("once.calls"), 3)
        for _ in range(2):
            self.assertEqual(handler.post("/upload", "", Idempotency_Key="a").status, 200)

    def test_a_stream_keeps_the_slot_of_a_handler(self) -> None:
        """The call that finds no slot has not run, so it leaves no marker."""
        f = Function(api, "single", HANDLER, concurrency=1, stream=True,
                     limits={"queue_wait_ms": 1000})
        self.assertEqual(checksum(f.get(DOWNLOAD).data), checksum(LARGE))
        with f.events():
            self.assertEqual(f.get("/", Idempotency_Key="a").verdict, (503, "full"))
        self.assertEqual(api.retry("GET", f.path + "/", Idempotency_Key="a").status, 200)


class OtherCallers(unittest.TestCase):
    """These call only the path /, so the input selects what the handler does after a flush."""

    SOURCE = """import com.sun.net.httpserver.*;
        public class Two implements HttpHandler {
            final java.util.concurrent.Semaphore gate = new java.util.concurrent.Semaphore(0);
            public void handle(HttpExchange x) throws java.io.IOException {
                int input = x.getRequestBody().read();
                x.sendResponseHeaders(201, 0);
                x.getResponseBody().write("1\\n".getBytes());
                x.getResponseBody().flush();
                if (input == '1') { gate.acquireUninterruptibly(); throw new Error(); }
                if (input == '2') gate.release();
                if (input == '3') x.getResponseBody().write(new byte[7 << 20]);
                x.close();
            }
        }"""

    @classmethod
    def setUpClass(cls) -> None:
        Function(api, "two", {"source": cls.SOURCE}, stream=True, concurrency=2, max_instances=1)

    def test_jobs_and_lambdas_invoke_never_stream(self) -> None:
        invoke = "/2015-03-31/functions/two/invocations"
        self.assertEqual(api.ok("POST", invoke, "0").headers["Content-Length"], "2")
        self.assertIn("X-Amz-Function-Error", api.send("POST", invoke, "3").headers)
        jobs = [api.ok("POST", "/jobs", {"function": "two", "stdin": stdin}, Prefer="wait=100").json
                for stdin in "03"]
        self.assertEqual((jobs[0]["result"], jobs[1]["status"]), ("1\n", "output_limit"))

    def test_jsl_client_prints_at_once_and_fails_on_a_cut_response(self) -> None:
        command = [f"{BIN}/jsl-client", "-g", api.url(), "--token-file",
                   str(cluster.write_secret("token", api.token)), "call", "two"]
        with subprocess.Popen(command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as call:
            assert call.stdin and call.stdout
            call.stdin.write("1")
            call.stdin.close()
            self.assertEqual(call.stdout.readline(), "1\n")
            self.assertEqual(subprocess.check_output(command, input=b"2", timeout=WAIT_S), b"1\n")
            self.assertIn("two: the response is incomplete", call.stdout.read())
        self.assertEqual(call.returncode, 125)


class Limits(unittest.TestCase):
    SHORT = {"wall_ms": TIMEOUT_S * 1000}

    def test_the_idle_timeout_replaces_wall_ms_after_the_head(self) -> None:
        f = Function(api, "timed", SERVER, limits=self.SHORT, stream_idle_ms=TIMEOUT_S * 1000)
        instance = f.instance()
        with f.events(f"ms=100&count={15 * TIMEOUT_S}") as steady:
            silent, websocket = f.events("count=1&wait"), f.websocket()
            self.assertEqual(f.get("/events?hold").verdict, (504, "timeout"))
            self.assertIn(f"data: {15 * TIMEOUT_S - 1}", steady.read().decode())
        expect_cut(silent)
        expect_closed(websocket)
        f.await_log("--stream-idle-ms")
        self.assertEqual(f.instance(), instance)

    def test_a_download_can_pause_until_the_idle_timeout(self) -> None:
        f = Function(api, "paused", SERVER, stream_idle_ms=4 * TIMEOUT_S * 1000)
        size = 64 * MB  # more than the sockets buffer
        with server.open(f"/download?bytes={size}") as resumed:
            abandoned = f.open("/download")
            f.await_log("--stream-idle-ms")
            expect_cut(abandoned)
            self.assertEqual(len(resumed.read()), size)

    def test_a_steady_upload_outlasts_the_timeouts_and_a_stalled_one_gets_408(self) -> None:
        f = Function(api, "patient", HANDLER, limits=self.SHORT, stream=True)
        piece, count = pattern(32 << 10), 15 * TIMEOUT_S
        stalled = [g.begin_upload("/upload?id=stalled", MB) for g in (handler, *STREAMING)]
        steady = [g.begin_upload("/upload", count * len(piece)) for g in (handler, f)]
        for _ in range(count):
            for connection in steady:
                connection.send(piece)
            time.sleep(0.1)  # the pace of a slow client
        self.assertEqual([c.finish().text for c in steady], [checksum(piece * count)] * 2)
        self.assertEqual([c.finish().status for c in stalled], [408] * 3)
        for g in STREAMING:
            g.await_count("stalled.failed", 1)

    def test_without_hosting_time_and_size_limit_the_whole_call(self) -> None:
        guest = api.with_new_key("guest")
        f = Function(guest, "guest", HANDLER, limits=self.SHORT, stream=True)
        expect_cut(f.open(DOWNLOAD))
        expect_cut(f.events())
        for field in "max_body_mb", "stream_idle_ms":
            problem = guest.expect(403, "PATCH", "/functions/guest", {field: 100})
            self.assertIn(f"{field} needs the field hosting", problem["detail"])

    def test_a_server_that_becomes_a_handler_loses_max_streams(self) -> None:
        Function(api, "changed", SERVER, max_streams=5, stream=True)
        api.ok("PATCH", "/functions/changed", {"handler": "Streamer"})
        request = api.ok("GET", "/functions/changed").json["request"]
        self.assertEqual((request["stream"], request.get("max_streams")), (True, None))

    def test_fields_that_cannot_work_are_refused(self) -> None:
        program = {"source": "class A { public static void main(String[] a) {} }", "stream": True}
        for remedy, fields in (("functions.max-body-mb", {**HANDLER, "max_body_mb": 10241}),
                               ("--concurrency", {**HANDLER, "max_streams": 5}),
                               ("stream: only a handler", program)):
            self.assertIn(remedy, api.expect(400, "PUT", "/functions/refused", fields)["detail"])

    def test_streams_of_a_server_have_their_own_limits(self) -> None:
        owner = api.with_new_key("narrow", hosting=True, calls=1, streams=2)
        f = Function(owner, "narrow", SERVER, access="public", concurrency=1, max_streams=3)
        with f.events(), f.websocket():
            for client in owner, anonymous:
                with WebSocket(client, f.path + "/ws") as refused:
                    self.assertEqual(refused.response.verdict, (429, "quota"))
                    self.assertIn('"streams"', refused.response.headers["RateLimit"])
            with f.events("", api), WebSocket(api, f.path + "/ws") as refused:
                self.assertEqual(refused.response.verdict, (503, "full"))
                self.assertIn("max-streams", refused.response.text)
                events = api.send("GET", f.path + "/events")
                self.assertEqual(events.verdict, (503, "full"))
                self.assertIn("max-streams", events.text)
                self.assertEqual(api.send("POST", f.path + "/events").status, 502)
                self.assertEqual(checksum(f.get(DOWNLOAD).data), checksum(LARGE))

    def test_an_event_stream_beyond_the_quota_gets_429(self) -> None:
        caller = api.with_new_key("listener", streams=1)
        with server.events("", caller):
            response = caller.send("GET", server.path + "/events?id=excess&Content-Encoding=gzip")
        self.assertEqual((response.verdict, response.body["code"]), ((429, "quota"), "quota"))
        self.assertNotIn("Content-Encoding", response.headers)
        server.await_count("excess.failed", 1)


class BadInput(unittest.TestCase):
    """Each fault ends only its own stream."""

    def beside_a_healthy_stream(self) -> Iterator[Function]:
        for f in STREAMING:
            with f.events("count=1&wait&id=healthy") as healthy:
                yield f
                f.release("healthy")
                self.assertEqual(healthy.read(), b"")

    def test_a_slow_reader_slows_its_writer_and_its_departure_fails_the_write(self) -> None:
        for f in self.beside_a_healthy_stream():
            with f.open("/download?id=slow"):
                self.assertEqual(len(f.get(f"/download?bytes={100 * MB}").data), 100 * MB)
                self.assertLess(f.count("slow.written"), 32 * MB)
            f.await_count("slow.failed", 1)

    def test_a_function_that_does_not_read_slows_its_client(self) -> None:
        for f in self.beside_a_healthy_stream():
            with closing(f.begin_upload("/upload?hold&id=deaf", 100 * MB)) as connection:
                connection.sock.settimeout(1)
                self.assertRaises(TimeoutError, connection.send, bytes(100 * MB))
            f.release("deaf")
            f.await_count("deaf.failed", 1)

    def test_a_late_failure_or_a_short_body_cuts_the_response(self) -> None:
        for f in self.beside_a_healthy_stream():
            for fault in "end=throw", f"length={len(LARGE) + 1}":
                expect_cut(f.open(f"{DOWNLOAD}&{fault}"))
        STREAMING[0].await_log("a late exception")

    def test_an_exception_in_try_with_resources_cuts_the_response(self) -> None:
        expect_cut(handler.open(f"{DOWNLOAD}&end=unwind"))

    def test_a_handler_may_continue_after_closing_its_response(self) -> None:
        self.assertTrue(handler.get(f"{DOWNLOAD}&end=linger&id=linger").data == LARGE)
        handler.release("linger")

    def test_no_byte_beyond_the_announced_length_reaches_the_client(self) -> None:
        for f in self.beside_a_healthy_stream():
            with f.open(f"{DOWNLOAD}&length={8 * MB}") as stream:
                try:
                    self.assertLessEqual(len(stream.fp.read()), 8 * MB)
                except ConnectionResetError:
                    pass

    def test_a_cut_or_malformed_upload_never_looks_complete(self) -> None:
        for f in self.beside_a_healthy_stream():
            with closing(f.begin_upload("/upload?id=cut", 10)) as connection:
                connection.send(b"abc")
                f.await_count("cut.read", 3)
            f.await_count("cut.failed", 1)
            connection = api.connect().begin("POST", f"{f.path}/upload?id=bad", b"3\r\nabc\r\n",
                                             Transfer_Encoding="chunked")
            f.await_count("bad.read", 3)
            connection.send(b"nonsense\r\n")
            self.assertEqual(connection.finish().status, 400)
            f.await_count("bad.failed", 1)

    def test_an_invalid_head_gets_502(self) -> None:
        for f in self.beside_a_healthy_stream():
            self.assertEqual(f.get("/events?X-Bad=a%01b&id=head").verdict, (502, "failed"))
            f.await_count("head.failed", 1)


class WebSockets(unittest.TestCase):
    def test_frames_pass_in_both_directions(self) -> None:
        with server.websocket(Sec_WebSocket_Protocol="chat") as websocket:
            self.assertEqual(websocket.response.headers["Sec-WebSocket-Protocol"], "chat")
            for data in b"", b"hello", LARGE:
                self.assertEqual(checksum(websocket.ask(data)), checksum(data))
            self.assertEqual(websocket.ask(b"\x03\xe8", CLOSE), b"\x03\xe8")
            expect_closed(websocket)

    def test_each_direction_ends_by_itself(self) -> None:
        with server.websocket() as websocket:
            websocket.send(b"last")
            websocket.socket.shutdown(socket.SHUT_WR)
            self.assertEqual((websocket.receive()[1], websocket.receive()[0]), (b"last", CLOSE))

    def test_access_and_origin_rules_apply(self) -> None:
        with WebSocket(anonymous, server.path + "/ws") as websocket:
            self.assertEqual(websocket.response.verdict, (401, "no_key"))
        with server.websocket(Origin="https://other.test") as websocket:
            self.assertEqual(websocket.response.verdict, (403, "forbidden"))

    def test_no_other_upgrade_passes(self) -> None:
        for f, protocol in (server, "h2c"), (handler, "websocket"):
            with f.websocket(Upgrade=protocol) as websocket:
                self.assertEqual(websocket.response.text, f.instance())
            self.assertEqual(f.get("/?status=101&Upgrade=websocket").verdict, (502, "failed"))

    def test_a_refused_upgrade_is_no_tunnel(self) -> None:
        with WebSocket(api, server.path + "/?status=403") as websocket:
            self.assertEqual(websocket.response.verdict, (403, None))
            try:
                websocket.socket.sendall(b"GET /x?id=after HTTP/1.1\r\nHost: localhost\r\n\r\n")
                self.assertNotEqual(websocket.read_response().status, 200)
            except ConnectionError:
                pass
        self.assertEqual(server.count("after.calls"), 0)


class Changes(unittest.TestCase):
    def test_a_rollout_gives_streams_a_deadline(self) -> None:
        f = Function(api, "rolled", SERVER)
        endless, websocket = f.events(), f.websocket()
        with f.events("count=1&wait&id=short") as short:
            api.ok("PATCH", "/functions/rolled", {"args": ["next"]})
            api.ok("GET", "/fn/rolled@1/release?of=short")
            self.assertEqual(short.read(), b"")
        expect_cut(endless)
        expect_closed(websocket)

    def test_deleting_a_function_closes_its_streams(self) -> None:
        f = Function(api, "deleted", SERVER, stream=True)
        stream, websocket, upload = f.events(), f.websocket(), f.begin_upload("/upload?id=up", MB)
        f.await_count("up.calls", 1)
        api.ok("DELETE", "/functions/deleted")
        self.assertEqual(upload.finish().verdict, (403, "forbidden"))
        expect_cut(stream)
        expect_closed(websocket)

    def test_a_client_that_loses_its_access_loses_its_streams(self) -> None:
        f = Function(api.with_new_key("owner", hosting=True), "shared", HANDLER, access="public")
        streams = [f.events("", client) for client in (api.with_new_key("caller"), anonymous, api)]
        for change in (("DELETE", "/keys/caller", None),
                       ("PUT", "/functions/shared", {"access": "keys"}),
                       ("DELETE", "/keys/owner", None)):
            api.ok(*change)
            self.assertEqual(api.metrics()['jsl_function_streams{function="shared"}'],
                             len(streams) - 1)
            expect_cut(streams.pop(0))
            for stream in streams:
                next(read_events(stream))


class Headers(unittest.TestCase):
    def test_the_log_names_each_removed_header_once(self) -> None:
        passing = {"Link": "<?page=2>; rel=next", "WWW-Authenticate": "Bearer", "Ce-Id": "1",
                   "Mcp-Session-Id": "2", "RateLimit-Policy": "3"}
        removed = {"Set-Cookie": "a=b", "Connection": "X-Hop", "X-Hop": "1"}
        for f in BY_DEFAULT:
            for route in "/?", f"{DOWNLOAD}&":
                headers = f.get(route + urlencode(passing | removed)).headers
                self.assertEqual({name: headers[name] for name in passing}, passing)
                self.assertEqual((headers["Set-Cookie"], headers["X-Hop"]), (None, None))
            f.get("/?X-Sendfile=a")
            log = f.await_log("is reserved").lower()
            self.assertRegex(log, f"set-cookie below /fn/.* {f.name}.fn.test")
            self.assertEqual((log.count("set-cookie"), log.count("x-hop")), (1, 0))


with cluster:
    unittest.main()
