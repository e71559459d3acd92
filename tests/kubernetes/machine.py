# SPDX-License-Identifier: BSD-2-Clause
"""A Kubernetes cluster whose only node is a virtual machine (User-mode Linux).

The kubelet and containerd run in the machine (init.sh). The control plane and CoreDNS are ordinary
processes, because the machine has only one processor. They share a network namespace with this
program and with the machine's network card, and no route leads out of it.
"""

import base64
import json
import os
import random
import shutil
import subprocess
from pathlib import Path

from fixture import Client, Connection, Failure, Process, enter_network_namespace, expect, wait_for

HERE = Path(__file__).resolve().parent
HOST, NODE, SERVICES = "10.200.0.1", "10.200.0.2", "10.200.2.0/24"
TIMEOUT_S = 1200
KUBECONFIG = "--kubeconfig=kubeconfig"
CONTROL_PLANE: dict[str, list[str]] = {
    "etcd": ["--data-dir=etcd"],
    "kube-apiserver": [
        "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={HOST}",
        f"--service-cluster-ip-range={SERVICES}", "--allow-privileged",
        "--client-ca-file=cert.pem", "--tls-cert-file=cert.pem", "--tls-private-key-file=key.pem",
        "--kubelet-client-certificate=cert.pem", "--kubelet-client-key=key.pem",
        "--kubelet-preferred-address-types=InternalIP", "--service-account-issuer=test",
        "--service-account-key-file=key.pem", "--service-account-signing-key-file=key.pem"],
    "kube-controller-manager": [
        KUBECONFIG, "--leader-elect=false", "--secure-port=0", "--node-monitor-grace-period=1h"],
    "kube-scheduler": [KUBECONFIG, "--leader-elect=false", "--secure-port=0"],
    "kubectl": [KUBECONFIG, "proxy", "--port=8001"],
    "coredns": []}
PROGRAMS = [*CONTROL_PLANE, "kubelet"]
# The cache times are the defaults of kubeadm.
COREFILE = """. {
    kubernetes cluster.local {
        kubeconfig kubeconfig test
        ttl 30
    }
    cache 30
}
"""


class Service(Client):
    """Sends each request to a ready endpoint of the Service that its address names.

    It takes the place of kube-proxy, because Debian builds User-mode Linux without NAT tables.
    """

    def connect(self) -> Connection:
        slices = Client("127.0.0.1:8001").ok(
            "GET", "/apis/discovery.k8s.io/v1/namespaces/jsl/endpointslices"
            f"?labelSelector=kubernetes.io/service-name={self.address}").json["items"]
        ready = [f"{endpoint['addresses'][0]}:{item['ports'][0]['port']}" for item in slices
                 for endpoint in item["endpoints"] or [] if endpoint["conditions"]["ready"]]
        if not ready:
            raise ConnectionRefusedError(f"the Service {self.address} has no ready endpoint")
        return Client(random.choice(ready), self.token).connect()


def run(*command: str | Path) -> str:
    result = subprocess.run(command, text=True, capture_output=True, stdin=subprocess.DEVNULL)
    expect(result.returncode == 0, f"{command} failed: {result.stdout}{result.stderr}")
    return result.stdout


def kubectl(*arguments: str) -> str:
    return run("kubectl", KUBECONFIG, "--cache-dir=cache", "--namespace=jsl", *arguments)


def try_kubectl(*arguments: str) -> str:
    """Returns the error message if kubectl fails."""
    try:
        return kubectl(*arguments)
    except Failure as failure:
        return str(failure)


def follow_logs() -> Process:
    """Copies the logs of the current pods, which the kubelet deletes together with a pod."""
    return Process(["kubectl", KUBECONFIG, "--cache-dir=cache", "--namespace=jsl", "logs",
                    "--follow", "--selector=app", "--prefix", "--tail=-1", "--ignore-errors",
                    "--max-log-requests=20"], Path("disruptions.log"))


def make_network() -> None:
    enter_network_namespace()
    os.environ["no_proxy"] = os.environ["NO_PROXY"] = "*"
    run("ip", "tuntap", "add", "node", "mode", "tap")
    run("ip", "address", "add", f"{HOST}/24", "dev", "node")
    run("ip", "link", "set", "node", "up")
    run("ip", "route", "add", "10.200.1.0/24", "via", NODE)


def make_credentials() -> None:
    """One self-signed certificate identifies the API server and all its clients."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "key.pem",
        "-out", "cert.pem", "-subj", "/O=system:masters/CN=test",
        "-addext", f"subjectAltName=IP:{HOST}")
    cert, key = (base64.b64encode(Path(f).read_bytes()).decode() for f in ("cert.pem", "key.pem"))
    cluster = {"server": f"https://{HOST}:6443", "certificate-authority-data": cert}
    user = {"client-certificate-data": cert, "client-key-data": key}
    Path("kubeconfig").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "clusters": [{"name": "test", "cluster": cluster}],
        "users": [{"name": "test", "user": user}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))


def start_control_plane() -> None:
    Path("Corefile").write_text(COREFILE)
    for program, options in CONTROL_PLANE.items():
        Process([program, *options], Path(f"{program}.log"))
        if program == "kube-apiserver":
            wait_for("the API server", lambda: try_kubectl("get", "--raw=/readyz"),
                     lambda text: text == "ok", timeout_s=TIMEOUT_S, interval_s=3)


def boot(tree: Path) -> Process:
    shutil.copy(shutil.which("kubelet") or "kubelet", tree / "usr/local/bin")
    for file in HERE / "init.sh", Path("kubeconfig"), Path("cert.pem"):
        shutil.copy(file, tree / "srv")
    run("mkfs.ext4", "-q", "-d", tree, "disk", "40G")
    # The kernel is a program that needs the C library of its own system.
    return Process([
        "bwrap", "--unshare-pid", "--die-with-parent", "--ro-bind", tree, "/", "--proc", "/proc",
        "--dev", "/dev", "--dev-bind", "/dev/net/tun", "/dev/net/tun", "--bind", ".", "/mnt",
        "--clearenv", "/usr/bin/linux.uml", "mem=6G", "seccomp=auto", "uml_dir=/mnt",
        "ubd0=/mnt/disk", "root=/dev/ubda", "rootflags=noinit_itable,nobarrier", "rw",
        "vec0:transport=tap,ifname=node", "con=null", "con0=null,fd:1", "quiet",
        "jsl-test-node=1", "init=/srv/init.sh"], Path("console.log"))


def start(tree: Path) -> None:
    """Runs the cluster until this program exits. Its files and logs are in the current directory.

    `tree` is the file system that images.sh has built.
    """
    def node_status() -> str:
        expect(machine.poll() is None, f"the machine has stopped:\n{machine.last_lines()}")
        return try_kubectl("get", "nodes", "--output=wide")

    make_network()
    make_credentials()
    machine = boot(tree)
    start_control_plane()
    print(wait_for("the node", node_status, lambda text: " Ready " in text,
                   timeout_s=TIMEOUT_S, interval_s=5), flush=True)
