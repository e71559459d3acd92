# SPDX-License-Identifier: BSD-2-Clause
"""A handler that prints, and the readers of its log."""

import json
from pathlib import Path
from typing import Any

from fixture import Client, Node, wait_for

PRINTER = """
import com.sun.net.httpserver.*;

public class Printer implements HttpHandler {
    public Printer() {
        System.out.println("starting with " + System.getenv("SECRET"));
    }

    public void handle(HttpExchange x) throws java.io.IOException {
        System.out.println(new String(x.getRequestBody().readAllBytes()));
        x.sendResponseHeaders(200, -1);
    }
}"""


def deploy(api: Client, name: str, **fields: object) -> None:
    api.ok("PUT", f"/functions/{name}", {"source": PRINTER, **fields})


def run_job(api: Client, name: str, **fields: object) -> Any:
    return api.ok("POST", "/jobs", {"function": name, **fields}, Prefer="wait=120").json


def read(api: Client, name: str, query: str = "") -> Any:
    """A page of the log to which all workers have contributed."""
    return wait_for(f"the log of {name}",
                    lambda: api.try_send("GET", f"/functions/{name}/logs?{query}"),
                    lambda r: r.status == 200 and r.json["unreachable"] == 0).json


def output(lines: list[Any]) -> list[str]:
    return [line["text"] for line in lines if line["kind"] in ("stdout", "stderr")]


def wait_for_line(api: Client, name: str, text: str, query: str = "") -> Any:
    def probe() -> Any:
        return read(api, name, query)

    return wait_for(f"{text!r} in the log", probe, lambda page: text in output(page["lines"]))


def directory(peer: Node) -> Path:
    return peer.cluster.data / f"function-logs-{peer.id}"


def folders(peer: Node, name: str) -> list[Path]:
    return list(directory(peer).glob(f"{name}.*"))


def shipped(peer: Node, name: str) -> list[Any]:
    """The whole lines in the files, as a log shipper reads them."""
    return [json.loads(line) for path in sorted(directory(peer).glob(f"{name}.*/*.jsonl"))
            for line in path.read_bytes().split(b"\n")[:-1]]
