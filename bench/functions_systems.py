# SPDX-License-Identifier: BSD-2-Clause
"""The servers that functions.py compares. Each one answers "hello, " and the query."""

import glob
from pathlib import Path

import fixture
import hosts
import lab
from fixture import BIN, Client, read_proc, wait_for, with_descendants
from fixture.jdks import prefix_for

HANDLER = """import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        byte[] body = ("hello, " + x.getRequestURI().getQuery() + "\\n").getBytes();
        x.sendResponseHeaders(200, body.length);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}
"""
# Without an executor, the thread that reads the sockets runs the handler: the fastest way.
BARE_MAIN = """class Bare {
    public static void main(String[] args) throws Exception {
        var at = new java.net.InetSocketAddress("127.0.0.1", Integer.parseInt(args[0]));
        var server = HttpServer.create(at, 1024);
        server.createContext("/", new Hello());
        server.start();
    }
}
"""
WORKERD_SCRIPT = """export default {
  fetch(request) { return new Response(`hello, ${new URL(request.url).search.slice(1)}\\n`); }
};
"""
WORKERD_CONFIG = """using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [(name = "hello", worker = (
    modules = [(name = "hello", esModule = embed "hello.js")], compatibilityDate = "2024-01-01"))],
  sockets = [(name = "http", address = "127.0.0.1:%d", http = (), service = "hello")]
);
"""


def memory_mb(pids: list[int], *fields: str) -> float:
    """The sum of these fields of smaps_rollup."""
    lines = [line.split() for pid in pids
             for line in read_proc(f"/proc/{pid}/smaps_rollup").splitlines()]
    return sum(int(line[1]) for line in lines if line[0].rstrip(":") in fields) / 1024


class Server(Client):
    """Processes in a lab of their own, and a client for their port."""

    def __init__(self, port: int, processes: lab.Lab | None = None) -> None:
        super().__init__(f"127.0.0.1:{port}", Content_Type="application/json", Prefer="wait=60")
        self.lab = processes or lab.Lab()
        self.dir = Path(self.lab.dir)
        self.port = port

    def wait_until_up(self) -> None:
        wait_for(self.url(), lambda: self.try_send("GET", "/").status == 200)

    def pids(self) -> list[int]:
        return with_descendants(p.pid for p in self.lab.processes if p.returncode is None)

    def cpu_times(self) -> dict[str, int]:
        """The ns of each thread."""
        return {path: int(read_proc(path).partition(" ")[0] or 0) for pid in self.pids()
                for path in glob.glob(f"/proc/{pid}/task/*/schedstat")}

    def cpu_s_since(self, before: dict[str, int]) -> float:
        """Threads that have ended meanwhile do not count."""
        return sum(max(0, ns - before.get(path, 0)) for path, ns in self.cpu_times().items()) / 1e9

    def jit_cpu_s_since(self, before: dict[str, int]) -> float:
        """Counts only the threads of the JIT compilers."""
        return sum(max(0, ns - before.get(path, 0)) for path, ns in self.cpu_times().items()
                   if "CompilerThre" in read_proc(path.replace("schedstat", "comm"))) / 1e9

    def memory_mb(self, *fields: str) -> float:
        return memory_mb(self.pids(), *fields)

    def close(self) -> None:
        self.lab.stop()


class Bare(Server):
    """The JDK's HttpServer, with the JVM's default options."""

    def __init__(self, port: int, handler: str = HANDLER, jar: str = "") -> None:
        super().__init__(port)
        (self.dir / "Hello.java").write_text(handler + BARE_MAIN)
        if self.lab.start("javac", ["javac", "Hello.java"], self.dir).wait() != 0:
            raise SystemExit("javac fails")
        self.lab.start("java", ["java", "-Dsun.net.httpserver.nodelay=true", "-cp", f".:{jar}",
                                "Bare", str(port)], self.dir)
        self.wait_until_up()


class Workerd(Server):
    def __init__(self, port: int) -> None:
        super().__init__(port)
        (self.dir / "hello.js").write_text(WORKERD_SCRIPT)
        (self.dir / "config.capnp").write_text(WORKERD_CONFIG % port)
        self.lab.start("workerd", ["workerd", "serve", "config.capnp"], self.dir)
        self.wait_until_up()


class Cluster(Server):
    """A running gateway, voters, and workers without a vote.

    The first `unfit` peers find a `java` that fails, so they vote but run nothing.
    """

    def __init__(self, voters: int, settings: str = "", workers: int = 0, secret: bool = False,
                 programs: Path = BIN, unfit: int = 0) -> None:
        processes = lab.Lab()
        cluster = processes.cluster(voters, settings, secret=secret, programs=programs)
        for _ in range(workers):
            cluster.add_peer("vote = no")
        for peer in cluster.peers[:unfit]:
            java = cluster.dir / f"jdk-of-{peer.name}/bin/java"
            java.parent.mkdir(parents=True)
            java.symlink_to("/bin/false")
            peer.prefix = prefix_for(java.parents[1])
        self.fixture = cluster.start()
        super().__init__(cluster.gateway.http_port, processes)
        self.nodes, self.peers = cluster.nodes, cluster.peers

    def largest_sandbox_mb(self) -> float:
        """The resident memory of all processes of that sandbox."""
        daemons = {process.pid for process in self.lab.processes}
        return max(memory_mb(with_descendants([pid]), "Rss")
                   for pid in self.pids() if pid not in daemons)

    def deploy(self, name: str, source: str = HANDLER, **fields: object) -> str:
        """Returns the path of a call."""
        self.ok("PUT", f"/functions/{name}", {"source": source} | fields)
        return f"/fn/{name}/?world"

    def stop_instances(self, name: str) -> None:
        """The next call is a cold start. A deployment would leave its instance running."""
        self.ok("PATCH", f"/functions/{name}", {"force": True})
        wait_for("the instances to stop",
                 lambda: not self.ok("GET", f"/functions/{name}/instances").json["instances"])


class OwnDirectories(fixture.Cluster):
    """Each node has its own data directory, so that each peer takes volumes."""

    def arguments(self, node: fixture.Node) -> list[str]:
        arguments = super().arguments(node)
        arguments[arguments.index("--data-dir") + 1] = str(self.dir / node.name)
        return arguments


class Machines(Cluster):
    """Two hosts with a peer and a gateway each. This is a client of the first gateway."""

    def __init__(self, settings: str) -> None:
        self.hosts, processes, token = hosts.Hosts(2), lab.Lab(), "t" * 32
        cluster = OwnDirectories(1, 2, settings, secret=True, token=token,
                                 directory=Path(processes.dir), spawn=processes.start)
        cluster.add_peer("vote = no")
        for host, nodes in enumerate(zip(cluster.peers, cluster.gateways), 1):
            for node in nodes:
                node.host, node.prefix = self.hosts.address(host), self.hosts.inside(host)
            nodes[1].http_host = nodes[1].host
        self.fixture = cluster.start()
        Server.__init__(self, cluster.gateway.http_port, processes)
        self.address, self.token = cluster.gateway.http, token
        self.nodes, self.peers = cluster.nodes, cluster.peers

    def close(self) -> None:
        super().close()
        self.hosts.close()
