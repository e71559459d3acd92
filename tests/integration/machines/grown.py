# SPDX-License-Identifier: BSD-2-Clause
"""A cluster that grows by invitations. Each machine has its own configuration and data.

The machines share one loopback address, and differ in their ports.
"""

import re
import secrets
import subprocess
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).parent.parent / "volumes"))

from fixture import BIN, Client, Cluster, Node, wait_for  # noqa: E402

GATEWAY_PORT_OFFSET = 90


def run(command: list[Any], status: int | None, stdin: str = "") -> str:
    """Returns both outputs. A `status` of None accepts any."""
    done = subprocess.run(command, input=stdin, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)
    assert status in (None, done.returncode), (command, done.returncode, done.stdout)
    return done.stdout


class Machine:
    peer: Node
    gateway: Node

    def __init__(self, cluster: "GrownCluster") -> None:
        self.cluster, self.port = cluster, cluster.first_port + 10 * len(cluster.machines)
        self.address, self.http = (f"{cluster.host}:{self.port + n}" for n in (0, 5))
        self.dir = cluster.dir / f"machine-{len(cluster.machines) + 1}"
        self.etc, self.data = self.dir / "etc", self.dir / "data"
        self.conf = self.etc / "jsl.conf"
        self.etc.mkdir(parents=True)
        cluster.machines.append(self)

    @property
    def id(self) -> int:
        return self.peer.id

    @property
    def api(self) -> Client:
        return self.gateway.client

    def enroll_command(self, token: str) -> list[Any]:
        return [BIN / "jsl-peer", "--enroll", token, "--listen", self.address, "--http", self.http,
                "--config", self.conf, "--data-dir", self.data]

    def enroll(self, token: str, status: int | None = 0) -> str:
        return run(self.enroll_command(token), status)

    def pull(self, source: int, status: int = 0) -> str:
        return run([BIN / "jsl-peer", "--pull-settings", str(source), "--config", self.conf,
                    "--id", str(self.id), "--data-dir", self.data], status)

    def write_credentials(self, secret: str) -> None:
        for name, text in ("secret", secret), ("token", self.cluster.token):
            (self.etc / name).touch(0o600)
            (self.etc / name).write_text(f"{text}\n")

    def add_node(self, kind: str, id: int) -> Node:
        node = Node(self.cluster, kind, id)
        node.token, node.http_port = self.cluster.token, self.port + 5
        return node

    def add_nodes(self) -> "Machine":
        """Adds the nodes that its configuration has."""
        self.peer, self.gateway = (
            self.add_node(kind, int(re.findall(rf"{kind} (\d+)", self.conf.read_text())[0]))
            for kind in ("peer", "gateway"))
        return self

    def start(self) -> "Machine":
        self.peer.start()
        self.gateway.start()
        wait_for(f"the gateway of machine {self.id}",
                 lambda: self.api.try_send("GET", "/readyz").status == 200)
        return self

    def stop(self) -> None:
        self.gateway.stop()
        self.peer.stop()

    def kill(self) -> None:
        self.gateway.kill()
        self.peer.kill()

    def client(self, words: str, status: int = 0) -> str:
        return run([BIN / "jsl-client", "-g", self.api.url(), "--token-file", self.etc / "token",
                    *words.split()], status)

    def invite(self) -> str:
        return self.client("invite").strip()

    def machines(self) -> dict[int, Any]:
        return {m["id"]: m for m in self.api.retry("GET", "/machines").json["machines"]}

    def problems(self) -> list[str]:
        return [problem["code"] for problem in self.api.send("GET", "/health").json["problems"]]

    def await_voters(self, *ids: int) -> None:
        def is_working() -> bool:
            own = self.machines().get(self.id, {})
            return (own.get("state") == "active" and {"worker", "gateway"} <= set(own["roles"])
                    and "memory_mb" in own and (self.data / f"peer-{self.id}/members").exists())

        def has_settled() -> bool:
            listed = self.api.retry("GET", "/machines").json
            voters = tuple(m["id"] for m in listed["machines"] if "voter" in m["roles"])
            return voters == ids and not (listed["changes_voters"] or self.problems())

        wait_for(f"machine {self.id} to work", is_working)
        wait_for(f"the voters {ids}, in good health", has_settled)


class GrownCluster(Cluster):
    def __init__(self) -> None:
        super().__init__(peers=0, gateways=0)
        self.machines: list[Machine] = []
        self.token = secrets.token_hex(16)

    def arguments(self, node: Node) -> list[str]:
        machine = next(m for m in self.machines
                       if node in (getattr(m, "peer", None), getattr(m, "gateway", None)))
        return ["--config", str(machine.conf), "--id", str(node.id),
                "--data-dir", str(machine.data), "--log-dir", f"{self.dir}/log"]

    def found(self, settings: str = "") -> Machine:
        """Starts the first machine, as jsl-setup --invite leaves it."""
        first = Machine(self)
        first.write_credentials(secrets.token_hex(32))
        first.conf.write_text(f"""# A comment.
            cluster {{ secret-file = "{first.etc}/secret"  join = "{first.address}" }}
            peer 1 {{ address = "{first.address}"  token-file = "{first.etc}/token" }}
            gateway 100 {{
                address = "{self.host}:{first.port + GATEWAY_PORT_OFFSET}"  http = "{first.http}"
                token-file = "{first.etc}/token"  change-voters = yes
                functions-domain = "fn.example.org"
            }}
            runner {{ slots = 1 }}
            {settings}""")
        first.add_nodes().start().stop()
        first.conf.write_text(first.conf.read_text().replace("  join", "  bootstrap = no  join"))
        return first.start()

    def add_machine(self, local_settings: str = "") -> Machine:
        """Any machine that is running invites it."""
        host = next(m for m in self.machines if hasattr(m, "peer") and m.peer.should_run)
        machine = Machine(self)
        machine.conf.write_text(f"""peer 1 {{ address = "127.0.0.1:8010" }}
            runner {{ slots = 1 }} {local_settings}""")
        machine.enroll(host.invite())
        return machine.add_nodes().start()
