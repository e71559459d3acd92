#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S46, W31: a password and an access log beside a gateway of 0.4."""

from pathlib import Path

from fixture import Cluster, expect, release_programs, same

MIRROR = {"source": Path(__file__).with_name("Mirror.java").read_text(), "handler": "Mirror"}
CHANGES: dict[str, dict[str, object]] = {
    "/functions/locked/password": {"password": "password-of-the-test"},
    "/functions/logged": {"access_log": True}}

cluster = Cluster(gateways=2, token="the-admin-token-of-this-test-run")
old_gateway = cluster.gateways[1]
old_gateway.programs = release_programs("0.4.0")
new, old = cluster.gateway.client, old_gateway.client.with_token("")


def statuses(name: str) -> list[int]:
    return [old.retry("POST", path).status for path in (
        f"/fn/{name}/", f"/fn/{name}@1/", f"/functions/{name}",
        f"/2015-03-31/functions/{name}/invocations")]


with cluster.start():
    key = old.with_token(new.with_new_key("other").token)
    for name in "locked", "logged":
        new.ok("PUT", f"/functions/{name}", MIRROR | {"access": "public"})
        same(f"the calls of {name}", [200] * 4, statuses(name))
    for path, body in CHANGES.items():
        detail = new.expect(503, "PUT", path, body)["detail"]
        expect(detail.startswith(tuple(body)) and f"gateway {old_gateway.id}" in detail, detail)

    old_gateway.stop()
    for path, body in CHANGES.items():
        same(path, 200, new.retry("PUT", path, body).status)
    cluster.start()
    old_gateway.client.ok("PUT", "/functions/locked", MIRROR | {"concurrency": 2})
    for name in "locked", "logged":
        same(f"the calls of {name}", [401, 401, 401, 403], statuses(name))
    key.expect(403, "POST", "/functions/locked")

    new.ok("DELETE", "/functions/locked/password")
    same("the calls without a password", [200] * 4, statuses("locked"))
