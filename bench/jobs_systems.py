# SPDX-License-Identifier: BSD-2-Clause
"""The clusters of jobs.py: a gateway with three peers, and three nodes of RabbitMQ."""

import contextlib
import http.client
import json
import os
import secrets
import subprocess
from typing import Any

import cached
import java
import served

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.abspath(os.environ.get("JSL_BUILD", "."))
VOTERS = 1, 2, 3


class Jsl(served.Served):
    """@conf: more lines for jsl.conf. @fields: those of the submitter's jobs, as JSON."""

    name = "jsl"

    def __init__(self, conf: str = "", fields: str = "", top: str = TOP, port: int = 27100) -> None:
        self.conf, self.fields, self.top, self.port = conf, fields, top, port
        self.leaders = self.refused = 0
        super().__init__()
        cached.wait("two workers", lambda: any(
            "\njsl_queue_workers 2\n" in self.metrics(i) for i in VOTERS))
        cached.wait("gateway", lambda: cached.ask(port, "GET", "/readyz")[0] == 200)

    def servers(self) -> list[list[str]]:
        conf = os.path.join(self.lab.dir, "jsl.conf")
        with open(conf, "w") as f:
            f.write('cluster { name = "bench" }\n' + "".join(
                f'peer {i} {{ address = "127.0.0.1:{self.port + 10 * i}" }}\n' for i in VOTERS) +
                f'gateway 100 {{ address = "127.0.0.1:{self.port + 1}" '
                f'http = "127.0.0.1:{self.port}" }}\n{self.conf}\n')
        return [[f"{self.top}/bin/jsl-{'peer' if i in VOTERS else 'gateway'}", "--config", conf,
                 "--id", str(i), "--data-dir", self.lab.dir, "--log-dir", f"{self.lab.dir}/log"]
                for i in (*VOTERS, 100)]

    def submitter(self) -> list[str]:
        return [f"{TOP}/bench/jobs_jsl", str(self.port), self.fields]

    def on_line(self, key: str, words: list[str], us: int) -> None:
        self.leaders += words[1:2] == ["switching"] and words[5:6] == ["LEADING"]
        self.refused += words == ["refused"]
        super().on_line(key, words, us)

    def request(self, method: str, path: str, body: str | None, headers: dict[str, str],
                port: int = 0) -> tuple[int, str]:
        link = http.client.HTTPConnection("127.0.0.1", port or self.port, timeout=600)
        with contextlib.closing(link):
            link.request(method, path, body, headers)
            answer = link.getresponse()
            return answer.status, answer.read().decode()

    def metrics(self, peer: int) -> str:
        try:
            return self.request("GET", "/metrics", None, {}, self.port + 10 * peer + 3)[1]
        except OSError:
            return ""

    def ask(self, method: str, path: str, body: object = None, **headers: str) -> Any:
        """The JSON answer of a request that must succeed."""
        status, text = self.request(method, path, json.dumps(body) if body else None, headers)
        if status >= 300:
            raise SystemExit(f"{method} {path}: {status} {text}")
        return json.loads(text)

    def run_job(self, request: object, **headers: str) -> Any:
        """A stored job that must end as ok."""
        job = self.ask("POST", "/jobs", request, Prefer="wait=600", **headers)
        if job["status"] != "ok":
            raise SystemExit(f"a job is {job['status']}: {job['message']}")
        return job

    def compile_and_run(self, program: tuple[str, str], stdin: str = "") -> None:
        """Run one of java.Programs."""
        got = self.request("POST", "/compileandrun", java.FORM % (program[0], stdin),
                           {"Content-Type": "multipart/form-data; boundary=b"})
        if got != (200, f"{program[1]}{stdin}\n"):
            raise SystemExit(f"wrong answer: {got}")

    def disk_kb(self, peer: int) -> int:
        du = subprocess.run(["du", "-sk", f"{self.lab.dir}/peer-{peer}"], capture_output=True,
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
                               f"{TOP}/bench/jobs_rabbitmq", f"{HERE}/jobs_rabbitmq.c",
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
        return [f"{TOP}/bench/jobs_rabbitmq", str(self.port + 1)]
