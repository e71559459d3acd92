# SPDX-License-Identifier: BSD-2-Clause
"""Three machines, each with a Ceph monitor, an OSD, the RBD service, a peer and a gateway.

As in production, Ceph authenticates its clients and keeps three copies, and the nodes of jsl have
no privileges. The caller must have called restart_in_namespaces().
"""

import contextlib
import json
import secrets
import shutil
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator

import rados  # type: ignore

from ceph_lab import DRIVER, Ceph
from fixture import BUILD, WAIT_S, Client, Cluster, Failure, Node, Process, expect, wait_for
from namespace_hosts import NETWORKS, Host

SOCKET, MOUNTS = "/run/jsl-disk-rbd.socket", "/run/jsl-disk-rbd"
DOMAIN = "fn.localhost"
POOL, POOL_ID, PLACEMENT_GROUPS = "jsl", 1, 8
SHORT_TIMERS = dict(
    osd_heartbeat_grace=5, osd_heartbeat_interval=1, osd_mon_report_interval=1,
    mon_osd_adjust_heartbeat_grace="false", mon_lease=2, mon_election_timeout=2,
    mon_tick_interval=1, paxos_propose_interval=0.2, mon_client_ping_interval=1,
    mon_client_ping_timeout=3, mon_client_hunt_interval=1,
    objecter_timeout=0.5, objecter_tick_interval=0.5)  # as the driver sets them for its clients
OSD_MEMORY_MB = 896  # the least that Ceph accepts
ADMIN_TIMEOUT_S = "10"


class Damage(Failure):
    """Data is lost, corrupt or stale, as opposed to unavailable."""


class ReplicatedCeph(Ceph):
    def __init__(self, directory: Path, hosts: list[Host]) -> None:
        directory.mkdir()
        super().__init__(directory)
        self.hosts, self.fsid = hosts, str(uuid.uuid4())
        settings = SHORT_TIMERS | dict(
            fsid=self.fsid, mon_host=",".join(f"v2:{host.address}:3300" for host in hosts),
            public_network=f"{NETWORKS['inner']}.0/24", run_dir=directory, crash_dir=directory,
            keyring=f"{directory}/$name.key", log_file="/dev/null", mon_data_avail_crit=1,
            mon_cluster_log_file="/dev/null", mon_data=f"{directory}/$name",
            osd_data=f"{directory}/$name", bluestore_block_size=4 << 30,
            osd_memory_target=OSD_MEMORY_MB << 20, osd_crush_chooseleaf_type=0,
            osd_pool_default_pg_autoscale_mode="off", mon_osd_reporter_subtree_level="osd",
            osd_max_markdown_count=1000)  # an OSD would give up after five faults in ten minutes
        self.conf.write_text("[global]\n" + "".join(f"{k} = {v}\n" for k, v in settings.items()))

    def spawn(self, host: Host, kind: str) -> Process:
        id = f"m{host.number}" if kind == "mon" else str(host.number)
        return host.spawn(kind, f"ceph-{kind}", "--conf", self.conf, "-i", id, "-d")

    def create_monitors(self) -> None:
        keys, monitors = self.dir / "client.admin.key", self.dir / "monmap"
        members = [word for host in self.hosts
                   for word in ("--addv", f"m{host.number}", f"[v2:{host.address}:3300]")]
        self.run("ceph-authtool", "-C", keys, "-g", "-n", "mon.")
        self.run("ceph-authtool", keys, "-g", "-n", "client.admin",
                 "--cap", "mon", "allow *", "--cap", "osd", "allow *")
        self.run("monmaptool", "--create", "--fsid", self.fsid, *members, monitors)
        for host in self.hosts:
            self.run("ceph-mon", "-i", f"m{host.number}", "--mkfs", "--monmap", monitors,
                     "--keyring", keys)
            shutil.copy(keys, self.dir / f"mon.m{host.number}.key")

    def create_osd(self, host: Host) -> None:
        id, name = str(uuid.uuid4()), f"osd.{host.number}"
        self.admin(f"osd new {id} {host.number}")
        self.add_user(name, "allow profile osd", "allow *")
        (self.dir / name).mkdir()
        mkfs = host.spawn("osd", "ceph-osd", "--conf", self.conf, "-i", str(host.number),
                          "--mkfs", "--osd-uuid", id)
        expect(mkfs.wait(WAIT_S) == 0, mkfs.last_lines())

    def create_pool(self) -> None:
        self.admin(f"osd pool create {POOL} {PLACEMENT_GROUPS}")
        self.add_user("client.jsl", "profile rbd", f"profile rbd pool={POOL}")
        self.await_health()
        self.run("rbd", "pool", "init", POOL)

    def connect(self, timeout_s: str = ADMIN_TIMEOUT_S) -> Any:
        """The client is a context manager, which connects as the administrator."""
        timeouts = "client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"
        return rados.Rados(conffile=str(self.conf), conf=dict.fromkeys(timeouts, timeout_s))

    def ailment(self) -> str:
        """`ceph health` would need a manager, so this asks each placement group."""
        with self.connect() as client:
            reply = client.mon_command('{"prefix": "quorum_status"}', b"")[1]
            if len(json.loads(reply or "{}").get("quorum", [])) != len(self.hosts):
                return "a monitor is missing"
            for group in range(PLACEMENT_GROUPS):
                reply = client.pg_command(f"{POOL_ID}.{group:x}", json.dumps(
                    {"prefix": "query", "pgid": f"{POOL_ID}.{group:x}"}), b"")[1]
                state = json.loads(reply or "{}").get("state", "silent")
                if not state.startswith("active+clean"):
                    return f"the placement group {group} is {state}"
        return ""

    def await_health(self) -> None:
        def probe() -> str:
            try:
                return self.ailment()
            except rados.Error as error:
                return str(error)

        wait_for("three copies in Ceph", probe, lambda ailment: not ailment, interval_s=0.5)


class Server(Host):
    """One of the three machines."""

    def __init__(self, lab: "Lab", peer: Node, gateway: Node) -> None:
        super().__init__(peer.id, lab.cluster.dir / f"machine-{peer.id}")
        self.lab, self.peer, self.gateway, self.is_on = lab, peer, gateway, False
        self.daemons: dict[str, Process] = {}
        self.service_conf = self.dir / "disk-rbd.conf"
        for node in peer, gateway:
            node.host, node.http_host = self.address, self.outer_address
            node.token = lab.token
        gateway.settings = f'functions-domain = "{DOMAIN}"'

    @property
    def api(self) -> Client:
        return self.gateway.client

    def site(self, function: str) -> Client:
        """A visitor of the function's own host name."""
        return Client(self.gateway.http, Host=f"{function}.{DOMAIN}")

    def configure_service(self, **changes: object) -> None:
        """The service reads its configuration for each request."""
        settings = dict(pools=[POOL, "absent"], ceph_conf=str(self.lab.ceph.conf), user="nobody")
        self.service_conf.write_text(
            "".join(f"{k} = {json.dumps(v)}\n" for k, v in (settings | changes).items()))

    def start_ceph(self, kind: str) -> None:
        self.daemons[kind] = self.lab.ceph.spawn(self, kind)

    def start_jsl(self) -> None:
        lab = self.lab
        self.daemons["service"] = self.spawn(
            "service", "systemd-socket-activate", "--listen", SOCKET,
            "env", f"PYTHONPATH={DRIVER}", f"PYTHONPYCACHEPREFIX={lab.cluster.dir}/pycache",
            f"ORDERS={lab.orders}", f"MACHINE={self.number}", "PATH=/usr/sbin:/usr/bin",
            f"LD_PRELOAD={lab.ceph.preload}", "/usr/bin/python3", *lab.service, self.service_conf)
        wait_for("the service", self.path(SOCKET).exists)
        shutil.chown(self.path(SOCKET), "nobody")
        for node in self.peer, self.gateway:
            node.prefix = [*self.prefix, *lab.as_nobody]
            node.start()

    def power_on(self) -> None:
        super().power_on()
        self.is_on = True

    def boot(self) -> None:
        self.power_on()
        self.start_ceph("mon")
        self.start_ceph("osd")
        self.start_jsl()

    def check_alive(self) -> None:
        for node in self.peer, self.gateway:
            node.check_alive()
        for name, daemon in self.daemons.items():
            expect(daemon.poll() is None, f"the {name} of {self} has exited with the status "
                                          f"{daemon.returncode}:\n{daemon.last_lines()}")

    def kill(self) -> None:
        self.check_alive()
        self.power_off()

    def power_off(self) -> None:
        self.peer.should_run = self.gateway.should_run = self.is_on = False
        super().power_off()
        self.daemons = {}

    def mount_point(self, disk_id: str) -> str:
        return f"{MOUNTS}/{disk_id}/mount"


class SeparateCluster(Cluster):
    """The nodes of each machine have their own data directory."""

    def arguments(self, node: Node) -> list[str]:
        words = super().arguments(node)
        words[words.index("--data-dir") + 1] += f"/{node.host}"
        return words


class Lab:
    """With `is_rigged`, the services take the orders that rigged_service.py describes."""

    def __init__(self, volumes: str = "", is_rigged: bool = False) -> None:
        self.cluster, self.token = SeparateCluster(3, 3, secret=True), secrets.token_hex(16)
        directory = self.cluster.dir
        self.servers = [Server(self, *nodes)
                        for nodes in zip(self.cluster.peers, self.cluster.gateways)]
        self.ceph = ReplicatedCeph(directory / "ceph", list(self.servers))
        self.orders = directory / "orders"
        self.orders.mkdir()
        rigged = Path(__file__).resolve().with_name("rigged_service.py")
        self.service = [str(rigged)] if is_rigged else ["-m", "jsl_rbd"]
        driver = shutil.copy(DRIVER / "rbd_driver.py", directory)
        # Each peer would build its class archives after a minute, at the expense of the others.
        self.cluster.settings = (
            f'disk-driver rbd {{ program = "{driver}" }} volumes {{ {volumes} }} '
            "functions { allow-native = yes } runner { slots = 1 archive = no }")
        first = self.cluster.nodes[0]
        first.run_as_nobody()
        shutil.copy(BUILD / "bin/.libs/jsl-gateway", first.programs)
        self.as_nobody = first.prefix
        for node in self.cluster.nodes:
            node.programs = first.programs

    def start_ceph(self) -> None:
        self.ceph.create_monitors()
        for server in self.servers:
            server.power_on()
            server.start_ceph("mon")
        with ThreadPoolExecutor() as threads:
            list(threads.map(self.ceph.create_osd, self.servers))
        for server in self.servers:
            server.start_ceph("osd")
        self.ceph.create_pool()

    def start_jsl(self) -> None:
        self.cluster.configure()
        for secret in self.cluster.dir / "secret", *self.cluster.dir.glob("*.token"):
            shutil.chown(secret, "nobody")
        for server in self.servers:
            server.configure_service()
            server.start_jsl()
        self.await_health()

    @contextlib.contextmanager
    def running(self) -> Iterator["Lab"]:
        with self.cluster, contextlib.ExitStack() as stack:
            stack.callback(shutil.rmtree, self.ceph.dir)
            stack.callback(self.power_off)
            self.start_ceph()
            self.start_jsl()
            try:
                yield self
            except SystemExit as exit:  # from unittest
                if exit.code:
                    raise
            self.cluster.stop()

    def power_off(self) -> None:
        for server in self.servers:
            if server.is_on:
                server.power_off()

    def await_health(self) -> None:
        """Waits until the cluster can lose another machine."""
        def are_ready() -> bool:
            for server in self.servers:
                server.check_alive()
            return (all(s.api.try_send("GET", "/readyz").status == 200 for s in self.servers)
                    and len(self.cluster.peers_in_role("LEADING", "FOLLOWING")) == 3)

        self.ceph.await_health()
        wait_for("all peers and gateways", are_ready, interval_s=0.2)

    def others(self, *servers: Server) -> list[Server]:
        return [server for server in self.servers if server not in servers]

    def upload(self, path: Path) -> str:
        return str(self.servers[0].api.ok("POST", "/files", path.read_bytes(),
                                          Content_Type="application/octet-stream").json["sha256"])


class Disk:
    """A disk of the lab. A method's `witness` is the machine whose gateway is asked."""

    def __init__(self, lab: Lab, name: str, size_gb: int = 1) -> None:
        self.lab, self.name, self.path = lab, name, f"/disks/{name}"
        first = lab.servers[0]
        first.api.ok("PUT", self.path,
                     {"driver": "rbd", "size_gb": size_gb, "options": {"pool": POOL}})
        self.owner(first)
        self.id: str = self.status(first)["id"]
        self.image = f"{POOL}/jsl-{self.id}"

    def status(self, witness: Server) -> dict[str, Any]:
        response = witness.api.try_send("GET", self.path)
        if "e2fsck has failed with the exit code 4" in response.text:
            raise Damage(f"the file system is corrupt: {response.text}")
        return dict(response.json) if response.status == 200 else {"problem": response.text}

    def owner(self, witness: Server, *excluded: Server) -> Server:
        """Waits until the disk is served, and by none of the excluded machines."""
        numbers = [server.number for server in self.lab.others(*excluded)]
        status = wait_for(f"one of the workers {numbers} to serve the disk {self.name}",
                          lambda: self.status(witness),
                          lambda s: s.get("state") == "ready" and s["worker"] in numbers,
                          timeout_s=2 * WAIT_S, interval_s=0.2)
        return self.lab.servers[int(status["worker"]) - 1]

    def move(self, target: Server) -> None:
        target.api.ok("POST", f"{self.path}/move", {"worker": target.number})
        self.owner(target, *self.lab.others(target))

    def check_file_system(self) -> None:
        """The peers must have stopped."""
        copy = self.lab.ceph.dir / "copy"
        self.lab.ceph.run("rbd", "export", "--no-progress", self.image, copy)
        check = subprocess.run(["e2fsck", "-fn", copy], text=True, stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT)
        copy.unlink()
        if check.returncode != 0:
            raise Damage(f"e2fsck has found errors:\n{check.stdout[-3000:]}")
