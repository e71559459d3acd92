# SPDX-License-Identifier: BSD-2-Clause
"""The clusters of jobs.py: a gateway with three peers, and three nodes of RabbitMQ."""

import os
import secrets
import subprocess
from pathlib import Path
from typing import Any

import java
import served
from fixture import BIN, BUILD, wait_for

HERE = os.path.dirname(os.path.abspath(__file__))
VOTERS = 1, 2, 3


class Jsl(served.Served):
    """@conf: more lines for jsl.conf. @fields: those of the submitter's jobs, as JSON."""

    name = "jsl"

    def __init__(self, conf: str = "", fields: str = "", programs: Path = BIN) -> None:
        self.fields = fields
        self.leaders = self.refused = 0
        super().__init__()
        self.cluster = self.lab.cluster(len(VOTERS), conf, programs=programs).start()
        self.running += [node.process for node in self.cluster.nodes]
        self.api = self.cluster.gateway.client
        self.api.timeout_s = 600
        wait_for("two workers", lambda: any(
            peer.client.metrics().get("jsl_queue_workers") == 2 for peer in self.cluster.peers))

    def servers(self) -> list[list[str]]:
        return []  # the cluster starts its nodes

    def submitter(self) -> list[str]:
        return [f"{BUILD}/bench/jobs_jsl", str(self.cluster.gateway.http_port), self.fields]

    def on_line(self, key: str, words: list[str], us: int) -> None:
        self.leaders += words[1:2] == ["switching"] and words[5:6] == ["LEADING"]
        self.refused += words == ["refused"]
        super().on_line(key, words, us)

    def run_job(self, request: object, **headers: str) -> Any:
        """A stored job that must end as ok."""
        job = self.api.ok("POST", "/jobs", request, Prefer="wait=600", **headers).json
        if job["status"] != "ok":
            raise SystemExit(f"a job is {job['status']}: {job['message']}")
        return job

    def compile_and_run(self, program: tuple[str, str], stdin: str = "") -> None:
        """Run one of java.Programs."""
        got = self.api.send("POST", "/compileandrun", java.FORM % (program[0], stdin),
                            Content_Type="multipart/form-data; boundary=b")
        if (got.status, got.text) != (200, f"{program[1]}{stdin}\n"):
            raise SystemExit(f"wrong answer: {got}")

    def disk_kb(self, peer: int) -> int:
        du = subprocess.run(["du", "-sk", f"{self.cluster.data}/peer-{peer}"], capture_output=True,
                            text=True, check=False)
        return int(du.stdout.split()[0])


class RabbitMq(served.Served):
    """All its files, its port mapper and its ports are its own, and on loopback."""

    name, port, BIN = "rabbitmq", 27300, "/usr/lib/rabbitmq/bin"

    @classmethod
    def missing(cls) -> str | None:
        if not os.path.exists(f"{cls.BIN}/rabbitmq-server"):
            return "Debian: rabbitmq-server"
        made = subprocess.run([*os.environ.get("CC", "cc").split(), "-O2", "-o",
                               f"{BUILD}/bench/jobs_rabbitmq", f"{HERE}/jobs_rabbitmq.c",
                               "-lrabbitmq"], stderr=subprocess.DEVNULL, check=False)
        return None if made.returncode == 0 else "Debian: librabbitmq-dev"

    def __init__(self) -> None:
        super().__init__()
        self.wait_for_port(self.port)
        for i in VOTERS:  # in turn, so that each one joins the first
            self.start(self.node(i))
            self.wait_for_port(self.port + i)
        self.submit(100, 64, 1, 30)  # declares the queue
        status = subprocess.run([*self.env(1), f"{self.BIN}/rabbitmq-queues", "quorum_status",
                                 "jobs"], capture_output=True, text=True, check=True).stdout
        if status.count("follower") != 2:
            raise SystemExit(f"rabbitmq: the queue lacks a member:\n{status}")

    def prepare(self) -> None:
        with open(f"{self.lab.dir}/.erlang.cookie", "w") as f:
            os.fchmod(f.fileno(), 0o400)
            f.write(secrets.token_hex())

    def servers(self) -> list[list[str]]:
        return [["epmd", "-address", "127.0.0.1", "-port", str(self.port)]]

    def env(self, i: int) -> list[str]:
        home = f"{self.lab.dir}/{i}"
        erlang = "-kernel inet_dist_use_interface {127,0,0,1}"
        return ["env", f"HOME={self.lab.dir}", f"ERL_EPMD_PORT={self.port}",
                "ERL_EPMD_ADDRESS=127.0.0.1", f"RABBITMQ_NODENAME=bench{i}@localhost",
                f"RABBITMQ_DIST_PORT={self.port + 10 + i}", f"RABBITMQ_CONFIG_FILE={home}.conf",
                f"RABBITMQ_CONF_ENV_FILE={home}.env", f"RABBITMQ_MNESIA_BASE={home}",
                f"RABBITMQ_LOG_BASE={home}", f"RABBITMQ_ENABLED_PLUGINS_FILE={home}.plugins",
                f"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS={erlang}", f"RABBITMQ_CTL_ERL_ARGS={erlang}",
                "RUNNING_UNDER_SYSTEMD=true"]  # then the script becomes the server

    def node(self, i: int) -> list[str]:
        with open(f"{self.lab.dir}/{i}.conf", "w") as f:
            f.write(f"listeners.tcp.1 = 127.0.0.1:{self.port + i}\n"
                    "cluster_formation.peer_discovery_backend = classic_config\n" + "".join(
                        f"cluster_formation.classic_config.nodes.{n} = bench{n}@localhost\n"
                        for n in VOTERS[:i]))
        return [*self.env(i), f"{self.BIN}/rabbitmq-server"]

    def submitter(self) -> list[str]:
        return [f"{BUILD}/bench/jobs_rabbitmq", str(self.port + 1)]
