# SPDX-License-Identifier: BSD-2-Clause
"""A server whose startup the test controls, and whose living JVMs it can count.

Each JVM connects to the gate, sends its label, waits for permission to listen, and keeps the
connection until it exits. It responds with its label and the number of its start.
"""

import socketserver
import threading
from contextlib import suppress
from typing import Any

from fixture import Client, wait_for

SOURCE = """import com.sun.net.httpserver.*;
import java.net.*;

public class Gated {
    static Socket gate;

    public static void main(String[] args) throws Exception {
        String label = args[0] + System.getenv().getOrDefault("SUFFIX", "");
        System.out.println("starting " + label);
        if (label.contains("bad"))
            throw new IllegalStateException("cannot start " + label);
        gate = new Socket("localhost", %d);
        gate.getOutputStream().write((label + "\\n").getBytes());
        byte[] body = (label + " " + gate.getInputStream().read()).getBytes();
        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", x -> {
            x.sendResponseHeaders(200, body.length);
            try (var out = x.getResponseBody()) { out.write(body); }
        });
        server.start();
        System.out.println("listening");
    }
}"""


class Gate(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.destination = f"localhost:{self.server_address[1]}"
        self.settings = f'functions {{ network = {{"{self.destination}"}} }}'
        self.held: set[str] = set()  # the labels that may not start
        self.started: list[str] = []
        self.alive: list[str] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def function(self, label: str, **fields: object) -> dict[str, object]:
        return {"source": SOURCE % self.server_address[1], "server": True, "args": [label],
                "network": [self.destination], "max_instances": 1} | fields

    def finish_request(self, request: Any, _address: object) -> None:
        label = request.makefile().readline().strip()
        self.started.append(label)
        self.alive.append(label)
        permission = bytes([self.started.count(label)])
        request.settimeout(0.05)
        with suppress(ConnectionError):
            while True:
                if permission and label not in self.held:
                    request.sendall(permission)
                    permission = b""
                with suppress(TimeoutError):
                    request.recv(1)
                    break
        self.alive.remove(label)


def wait_for_rollout(api: Client, name: str, field: str, text: str) -> Any:
    """Waits until this field of the pending rollout contains the text."""
    def read() -> Any:
        return api.retry("GET", f"/functions/{name}/rollout").json["rollout"]

    return wait_for(f"'{text}' in the {field} of a rollout", read,
                    lambda rollout: bool(rollout and text in rollout[field]))
