#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""W10, W35: `extract` and `class_archive` while a cluster of 0.5 is upgraded."""

from archived_function import Archived
from fixture import BIN, Cluster, expect, release_programs, same

FIELDS = {"extract": True, "class_archive": False}

cluster = Cluster(gateways=2, programs=release_programs("0.5.0"))
cluster.gateway.programs = BIN
new, old = (gateway.client for gateway in cluster.gateways)


def fields_of(name: str) -> dict[str, object]:
    shown = new.retry("GET", f"/functions/{name}").json["request"]
    return {field: shown.get(field) for field in FIELDS}


with cluster.start():
    shop = Archived(cluster, new, "shop", volume=False)
    for field, value in FIELDS.items():
        old.expect(400, "PATCH", "/functions/shop", {field: value})
        refusal = new.expect(503, "PATCH", "/functions/shop", {field: value})
        expect(refusal["code"] == "upgrading" and field in refusal["detail"], str(refusal))
    same("an archive on 0.5", False, bool(shop.instances()[0].get("class_archive")))

    cluster.peers[0].stop()
    cluster.peers[0].programs = BIN
    cluster.peers[0].start()
    shop.rows()
    shop.obtain_archive()
    new.retry("PATCH", "/functions/shop", FIELDS)
    # A gateway that does not know the fields does not drop them.
    old.ok("PATCH", "/functions/shop", {"idle_ms": 50000})
    new.ok("POST", "/functions/shop/clone", {"name": "copy"})
    same("the fields", [FIELDS] * 2, [fields_of("shop"), fields_of("copy")])
    same("an archive", False, shop.restart())
