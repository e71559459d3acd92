#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W27: a restart of the only gateway delays requests, and fails none.

The test takes the part of systemd's descriptor store. tools/packages/restarts.sh uses the real one.
"""

import socket
import unittest
from contextlib import closing

from fixture import CONNECTION_ERRORS, WAIT_S, Cluster, Process, wait_for
from fixture.streams import HANDLER, checksum, pattern

cluster = Cluster()
gateway, peer = cluster.gateway, cluster.peers[0]
manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
stored: list[socket.socket] = []


def spawn(name: str, command: list[str]) -> Process:
    output = cluster.dir / f"{name}.out"
    if name != gateway.name:
        return Process(command, output)
    script = f'NOTIFY_SOCKET={manager.getsockname()} exec "$@"'
    fds = [listener.fileno() for listener in stored]
    if stored:
        stored[0].setblocking(True)  # as systemd does
        script = f"LISTEN_PID=$$ LISTEN_FDS=1 LISTEN_FDNAMES=http {script} 3<&{fds[0]}-"
    process = Process(["bash", "-c", script, name, *command], output, pass_fds=fds)
    message = b""
    while message != b"READY=1":
        message, fds, _, _ = socket.recv_fds(manager, 100, 1)
        if message == b"FDSTOREREMOVE=1\nFDNAME=http" and stored:
            stored.pop().close()
        elif message == b"FDSTORE=1\nFDNAME=http":
            stored.append(socket.socket(fileno=fds[0]))
    return process


def restart_with_drain(ms: int) -> None:
    gateway.stop()
    cluster.settings = f"queue {{ drain-ms = {ms} }}"
    cluster.configure()
    gateway.start()


class Restart(unittest.TestCase):
    def test_requests_wait_for_the_next_gateway_and_its_catalog(self) -> None:
        api = gateway.client
        ann = api.with_new_key("ann")
        gateway.stop()
        calls = [api.connect().begin("POST", "/upload", "a", Host="shop.test"),
                 ann.connect().begin("POST", "/fn/shop/upload", "a")]
        home = api.connect().begin("GET", "/", Host="shop.test")
        jobs = ann.connect().begin("GET", "/jobs")
        gateway.start()
        for call in calls:
            self.assertEqual(call.finish().text, checksum(b"a"))
        self.assertRegex(home.finish().text, "^[0-9a-f]+$")
        self.assertEqual(jobs.finish().status, 200)

    def test_a_gateway_serves_others_while_it_finishes_a_download(self) -> None:
        restart_with_drain(600000)
        api = gateway.client
        size = 32 << 20
        with (api.open("GET", f"/fn/shop/download?bytes={size}&wait&id=d") as download,
              api.open("GET", "/fn/shop/events") as events):
            gateway.process.terminate()
            self.assertRaises(CONNECTION_ERRORS, events.read)
            api.expect(503, "GET", "/readyz?for=functions")
            self.assertEqual(api.ok("POST", "/fn/shop/release?of=d").headers["Connection"], "close")
            self.assertTrue(download.read() == pattern(size))
        gateway.wait_for_exit()
        gateway.start()

    def test_an_endless_download_is_aborted(self) -> None:
        restart_with_drain(300)
        with gateway.client.open("GET", "/fn/shop/download") as download:
            gateway.stop()
            self.assertRaises(CONNECTION_ERRORS, download.read)
        gateway.start()

    def test_the_socket_of_a_former_address_is_dropped(self) -> None:
        former = gateway.client
        with closing(stored[0].dup()):
            gateway.stop()
            gateway.http_port += 1
            cluster.configure()
            gateway.start()
            self.assertRaises(ConnectionRefusedError, former.send, "GET", "/healthz")
        self.assertEqual([listener.getsockname()[1] for listener in stored], [gateway.http_port])
        gateway.client.ok("GET", "/fn/shop/")

    def test_a_call_waits_for_the_only_peer_even_at_a_stopping_gateway(self) -> None:
        restart_with_drain(3000)
        api = gateway.client
        api.ok("GET", "/fn/shop/")
        peer.stop()
        wait_for("the worker to be missed",
                 lambda: api.send("GET", "/readyz?for=functions").status == 503)
        call = api.connect().begin("POST", "/fn/shop/upload", "a")
        api.ok("GET", "/healthz")  # the call has been accepted before
        gateway.process.terminate()
        api.expect(503, "GET", "/jobs")  # when the gateway no longer expects a leader
        peer.start()
        self.assertEqual(call.finish().text, checksum(b"a"))
        gateway.wait_for_exit()
        gateway.start()


with cluster, manager:
    manager.bind(str(cluster.dir / "notify"))
    manager.settimeout(WAIT_S)
    cluster.spawn = spawn
    cluster.start()
    gateway.client.ok("PUT", "/functions/shop",
                      HANDLER | {"access": "public", "stream": True, "domains": ["shop.test"]})
    unittest.main()
