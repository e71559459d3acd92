# SPDX-License-Identifier: BSD-2-Clause
"""Deploys and uses Caller.java."""

from pathlib import Path
from typing import Any

from fixture import Client

CALLER: dict[str, Any] = {
    "source": Path(__file__).with_name("Caller.java").read_text(), "handler": "Caller",
    "concurrency": 16, "max_instances": 1}


def deploy(api: Client, name: str, *services: str, **fields: object) -> None:
    listed = {"services": services} if services else {}
    api.ok("PUT", f"/functions/{name}", {**CALLER, **listed, **fields})


def call(api: Client, caller: str, target: str, path: str = "/", body: str | None = None,
         via: str = "url") -> str:
    """Returns the status and the body that the caller has received from the target."""
    return api.ok("POST" if body else "GET",
                  f"/fn/{caller}/{via}?http://{target}.jsl.internal{path}", body).text
