#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S46: fields that gateways must know, beside a gateway of 0.3. S45: domains in a backup.

JSL_PREVIOUS may name an existing build of 0.3.
"""

import shutil
import subprocess
from pathlib import Path
from typing import Any

from fixture import Cluster, expect, release_programs, same

MIRROR = {"source": Path(__file__).with_name("Mirror.java").read_text(), "handler": "Mirror"}
FIELDS: dict[str, Any] = {"stream": True, "max_body_mb": 20, "domains": ["shop.test"]}

cluster = Cluster(gateways=2)
old_gateway = cluster.gateways[1]
old_gateway.programs = release_programs("0.3.0")
new, old = (gateway.client for gateway in cluster.gateways)


def check_refusals() -> None:
    for name, value in FIELDS.items():
        owner.ok("PUT", f"/functions/{name}", MIRROR)
        same(f"a call of {name}", 200, old.retry("GET", f"/fn/{name}/").status)
        detail = owner.expect(503, "PATCH", f"/functions/{name}", {name: value})["detail"]
        expect(name in detail and f"gateway {old_gateway.id}" in detail, detail)


def check_return() -> None:
    old_gateway.stop()
    for name, value in FIELDS.items():
        response = owner.retry("PATCH", f"/functions/{name}", {name: value})
        expect(response.status in (200, 201), response.text)
    old_gateway.start()
    same("the calls at the old gateway", [404, 404, 200],
         [old.retry("GET", f"/fn/{name}/").status for name in FIELDS])
    # The old gateway must not drop what it does not know.
    old.ok("PUT", "/keys/owner", {"share": 5})
    old.ok("PUT", "/functions/domains", MIRROR | {"concurrency": 2})


def check_backup() -> None:
    backup = cluster.dir / "backup"
    backup.write_bytes(new.ok("GET", "/backup").data)
    cluster.stop()
    shutil.rmtree(cluster.data)
    subprocess.run([*cluster.peers[0].command(), "--restore", str(backup)], check=True)
    cluster.start()
    same("readiness for functions", 200, new.retry("GET", "/readyz?for=functions").status)
    same("the version of the domain", "2",
         new.retry("GET", "/", Host="shop.test").headers["JSL-Version"])
    same("the grants", ["*.test"], new.expect(200, "GET", "/keys/owner")["domains"])


with cluster.start():
    owner = new.with_new_key("owner", hosting=True, domains=["*.test"])
    check_refusals()
    check_return()
    check_backup()
