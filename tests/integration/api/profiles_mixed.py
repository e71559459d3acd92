#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
"""S17, S39: applications while a cluster of 0.3 is upgraded.

The cluster has two voters, a worker without a vote, and a gateway of each version.
JSL_PREVIOUS may name an existing build of 0.3.
"""

import subprocess
import tempfile
from pathlib import Path
from typing import Any

from fixture import BIN, SOURCE, Cluster, Node, expect, release_programs, same, wait_for

HANDLER = {"source": (SOURCE / "tests/integration/api/Surroundings.java").read_text(),
           "handler": "Surroundings"}
# For each new feature: its fields, a path of the handler, and a part of the response.
FEATURES: dict[str, tuple[dict[str, Any], str, str]] = {
    "jvm_options": ({"jvm_options": ["-Dstage=live"]}, "", "stage=live"),
    "memory_mb": ({"limits": {"memory_mb": 512}}, "", "heap=512"),
    "disk_mb": ({"limits": {"disk_mb": 64}}, "", "disk=64"),
    "shutdown_ms": ({"shutdown_ms": 1000}, "", "heap="),
    "TZ": ({"env": {"TZ": "Asia/Tokyo"}}, "zone", "Asia/Tokyo"),
}
LAYOUT = """public class Layout {
    public String handle() { return Layout.class.getResource("Layout.class").getProtocol(); }
}"""

cluster = Cluster(peers=2, gateways=2, programs=release_programs("0.3.0"),
                  settings='functions { network = {"db.invalid:1"} }')
first, second = cluster.peers
worker = cluster.add_peer("vote = no")
cluster.gateway.programs = BIN
new, old = (gateway.client for gateway in cluster.gateways)


def upgrade(node: Node) -> None:
    node.stop()
    node.programs = BIN
    node.start()


def count_slots() -> int:
    queue = new.retry("GET", "/about").json["queue"]
    return int(queue["slots"]) if queue else 0


def check_old_features(stage: str) -> None:
    """`network` makes the function an application, but the function does not need that."""
    for name, client in (f"{stage}-new", new), (f"{stage}-old", old):
        response = client.retry("PUT", f"/functions/{name}",
                                {**HANDLER, "network": ["db.invalid:1"]})
        expect(response.status in (200, 201), f"the deployment of {name}: {response.text}")
        same(f"a call of {name}", 200, client.retry("GET", f"/fn/{name}/").status)


def deploy_lambda_jar(name: str) -> None:
    """Because of its Main-Class, 0.3 does not unpack this jar."""
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "Layout.java").write_text(LAYOUT)
        subprocess.run(["javac", "Layout.java"], cwd=directory, check=True)
        jar = subprocess.check_output(["jar", "ce", "Layout", "Layout.class"], cwd=directory)
    archive = new.retry("POST", "/files", jar, Content_Type="application/octet-stream").json
    response = new.retry("PUT", f"/functions/{name}",
                         {"archive": archive["sha256"], "handler": "Layout::handle"})
    expect(response.status in (200, 201), f"the deployment of {name}: {response.text}")


def check_layouts() -> None:
    deploy_lambda_jar("newer")
    same("the layouts of a stored version and of a new one", ["jar", "file"],
         [new.retry("GET", f"/fn/{name}/").json for name in ("stored", "newer")])


def check_refusals() -> None:
    for name, (fields, _, _) in FEATURES.items():
        response = wait_for("a leader",
                            lambda: new.send("PUT", f"/functions/{name}", {**HANDLER, **fields}),
                            lambda response: response.json.get("code") != "no_leader")
        same(f"the refusal of {name}", "upgrading", response.json.get("code"))
        expect(name in response.json["detail"], f"{name} is not named: {response.text}")
    for method, path, body in ("PATCH", "", {"idle_ms": 1000}), ("POST", "/rollback", None):
        response = wait_for("a leader", lambda: new.send(method, f"/functions/stored{path}", body),
                            lambda response: response.json.get("code") != "no_leader")
        same(f"the refusal of {method} {path}", "upgrading", response.json.get("code"))


def deploy_features() -> None:
    """A minimum of three would give each peer an instance."""
    for name, (fields, _, _) in FEATURES.items():
        response = new.retry("PUT", f"/functions/{name}", {**HANDLER, **fields, "min_instances": 3})
        expect(response.status in (200, 201), f"the deployment of {name}: {response.text}")


def check_features() -> None:
    for name, (_, path, wanted) in FEATURES.items():
        for client in new, old:
            text = client.retry("GET", f"/fn/{name}/{path}").text
            expect(wanted in text, f"{name} was ignored: {text}")
            job = client.retry("POST", "/jobs", {"function": name}, Prefer="wait=100").json
            same(f"a job of {name}", "ok", job["status"])
            expect(job["worker"] != worker.id, f"the old worker has run a job of {name}")
    same("the instances of the old worker", 0,
         worker.client.metrics()["jsl_instance_starts_total"])


with cluster.start():
    check_old_features("before")
    deploy_lambda_jar("stored")
    check_refusals()
    upgrade(first)
    check_old_features("during")
    check_refusals()
    worker.stop()
    upgrade(second)
    deploy_features()
    check_layouts()

    worker.start()
    wait_for("the slot of the old worker", lambda: count_slots() == 2)
    check_features()
    check_old_features("after")
    for feature in "jvm_options", "memory_mb", "disk_mb":
        old.expect(400, "PUT", "/functions/refused", {**HANDLER, **FEATURES[feature][0]})
        same(f"the gateways that show the request with {feature}", [True, False],
             ["request" in c.retry("GET", f"/functions/{feature}").json for c in (new, old)])
