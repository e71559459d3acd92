#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: caddy iproute2 pebble
"""Three entries behind one name obtain and renew their certificates from Pebble.

Each entry is a network namespace with a gateway, and a Caddy with the sites that jsl-setup drafts.
The test's own namespace joins them, and has Pebble, a DNS server, the peer and a gateway of 0.5.
JSL_CADDY may name another program "caddy" than Debian's.
"""

import http.client
import itertools
import json
import os
import socket
import ssl
import struct
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from fixture import (CONNECTION_ERRORS, SOURCE, WAIT_S, Client, Cluster, Node, Process,
                     enter_network_namespace, paused, release_programs, skip, wait_for)
from fixture.proxies import find_program

CADDY = Path(os.environ.get("JSL_CADDY") or find_program("caddy"))
PEBBLE, IP = find_program("pebble"), find_program("ip")
OLD_PROGRAMS = release_programs("0.5.0")
HUB, ADDRESSES = "10.0.0.1", ["10.0.0.11", "10.0.0.12", "10.0.0.13"]
GATEWAY, OWN, PLAIN = "jsl.example.org", "own.example.org", "plain.example.org"
CHALLENGE = "/.well-known/acme-challenge/" + "a" * 43
LIFETIME_S = 45
MIRROR = {"source": (SOURCE / "tests/integration/api/Mirror.java").read_text(), "server": True,
          "access": "public", "force": True}
IMPORT = "import {etc}/jsl/*.caddy"
OWN_SITES = [
    f"{OWN} {{\nrespond own\n}}\nhttp://{PLAIN} {{\nrespond plain\n}}",
    "",
    f"{IMPORT}\n:80 {{\nimport jsl_challenges\nhandle {{\nrespond welcome\n}}\n}}"]
DRAFT = """complain() { echo "$*" >&2; exit 1; }
fail() { complain "$@"; }
. "$helpers/setup/caddy.sh"
draft_sites
draft_caddyfile
check_caddyfile"""


def ip(words: str, prefix: list[str] = []) -> None:
    subprocess.run([*prefix, IP, *words.split()], check=True)


def serve_dns(server: socket.socket) -> None:
    """Each response begins with the next entry. Pebble validates three times, at the first one."""
    turns: dict[bytes, itertools.count[int]] = {}
    while True:
        query, client = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        first = next(turns.setdefault(question, itertools.count())) % len(ADDRESSES)
        addresses = ADDRESSES[:1] if b"\3own\7" in question else (
            ADDRESSES[first:] + ADDRESSES[:first])
        records = [struct.pack(">HHHIH", 0xc00c, 1, 1, 0, 4) + socket.inet_aton(address)
                   for address in addresses if question.endswith(b"\0\1\0\1")]
        head = query[:2] + struct.pack(">5H", 0x8580, 1, len(records), 0, 0)
        server.sendto(head + question + b"".join(records), client)


def start_pebble() -> tuple[Process, ssl.SSLContext]:
    """Also returns a context that trusts only the certificates that Pebble issues."""
    dns = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    dns.bind((HUB, 53))
    threading.Thread(target=serve_dns, args=[dns], daemon=True).start()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-nodes", "-subj", "/CN=pebble",
                    "-pkeyopt", "ec_paramgen_curve:P-256", "-addext", f"subjectAltName=IP:{HUB}",
                    "-keyout", "pebble.key", "-out", "pebble.crt"],
                   cwd=cluster.dir, check=True, capture_output=True)
    (cluster.dir / "pebble.json").write_text(json.dumps({"pebble": {
        "listenAddress": f"{HUB}:4000", "managementListenAddress": f"{HUB}:5000",
        "certificate": "pebble.crt", "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443,
        "certificateValidityPeriod": LIFETIME_S}}))
    process = Process(
        [PEBBLE, "-config", "pebble.json", "-dnsserver", f"{HUB}:53"], cluster.dir / "pebble.out",
        cwd=cluster.dir,
        env={"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"})
    root = wait_for("Pebble", lambda: subprocess.run(
        ["curl", "-sf", "--cacert", cluster.dir / "pebble.crt", f"https://{HUB}:5000/roots/0"],
        capture_output=True, text=True).stdout)
    return process, ssl.create_default_context(cadata=root)


class Entry:
    caddy: Process

    def __init__(self, number: int) -> None:
        self.address, self.own_sites = ADDRESSES[number], OWN_SITES[number]
        self.dir = cluster.dir / f"entry-{number}"
        (self.dir / "jsl").mkdir(parents=True)
        holder = Process(["unshare", "--net", "sleep", "infinity"], self.dir / "holder")
        namespace = f"/proc/{holder.pid}/ns/net"
        wait_for("a namespace", lambda: os.readlink(namespace) != os.readlink("/proc/self/ns/net"))
        self.inside = ["nsenter", f"--net={namespace}"]
        ip(f"link add entry{number} up master hub type veth peer name eth0 netns {holder.pid}")
        ip(f"address add {self.address}/24 dev eth0", self.inside)
        for link in "eth0", "lo":
            ip(f"link set {link} up", self.inside)
        self.gateway = Node(cluster, "gateway", 101 + number, f"""trusted-proxies = {{"127.0.0.1"}}
            origins = {{"https://{GATEWAY}"}} functions-domain = "fn.example.org" """)
        self.gateway.host, self.gateway.http_host = self.address, "127.0.0.1"
        self.gateway.prefix, self.gateway.token = self.inside, cluster.gateway.token

    def get_from_gateway(self, path: str) -> str:
        return subprocess.run(
            [*self.inside, "curl", "-sf", "-H", f"Authorization: Bearer {self.gateway.token}",
             self.gateway.client.url(path)], capture_output=True, text=True).stdout

    def start_caddy(self) -> None:
        (self.dir / "own").write_text(
            f"{{\nacme_ca https://{HUB}:4000/dir\nacme_ca_root {cluster.dir}/pebble.crt\n"
            "renew_interval 1s\n}\n" + self.own_sites.replace("{etc}", str(self.dir)) + "\n")
        environment = {"HOME": str(self.dir), "PATH": f"{CADDY.parent}:{os.environ['PATH']}"}
        subprocess.run(["sh", "-euc", DRAFT], check=True, env=environment | {
            "helpers": f"{SOURCE}/deploy", "etc": str(self.dir), "drafts": f"{self.dir}/jsl",
            "caddyfile": f"{self.dir}/own", "admin_socket": f"{self.dir}/admin",
            "http": self.gateway.http, "domain": GATEWAY, "internal_ca": "", "functions_cert": ""})
        self.caddy = Process([*self.inside, CADDY, "run", "--config", self.dir / "jsl/Caddyfile"],
                             self.dir.with_suffix(".out"), env=environment)
        wait_for("Caddy", lambda: self.plain(GATEWAY).try_send("GET", "/").status)

    def plain(self, host: str) -> Client:
        return Client(f"{self.address}:80", Host=host)

    def connect(self, host: str) -> ssl.SSLSocket:
        with socket.create_connection((self.address, 443), WAIT_S) as plain:
            return trust.wrap_socket(plain, server_hostname=host)

    def serial(self, host: str) -> object:
        """Identifies its valid certificate for the host, or is None."""
        try:
            with self.connect(host) as connection:
                return (connection.getpeercert() or {})["serialNumber"]
        except CONNECTION_ERRORS:
            return None

    def get(self, host: str, path: str, **headers: str) -> tuple[int, str | None]:
        """Returns the status, and the target that the function has seen."""
        with closing(http.client.HTTPConnection(host)) as connection:
            connection.sock = self.connect(host)
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
            return response.status, response.headers["X-Target"]


def add_domain(host: str) -> None:
    domains.append(host)
    cluster.gateway.client.ok("PUT", "/functions/shop", MIRROR | {"domains": domains})
    for entry in entries:
        wait_for("the domain", lambda: entry.get_from_gateway(f"/known-host?domain={host}"))


class Certificates(unittest.TestCase):
    def test_each_entry_obtains_and_renews_its_own(self) -> None:
        add_domain("new.example.com")
        with ThreadPoolExecutor() as pool:
            serials = pool.map(Entry.serial, entries, ["new.example.com"] * len(entries))
        first = {(entry, "new.example.com"): serial for entry, serial in zip(entries, serials)}
        self.assertNotIn(None, first.values(), "the first handshake must succeed")
        for entry, host in (entries[0], OWN), *((entry, GATEWAY) for entry in entries):
            first[entry, host] = wait_for(f"a certificate for {host}", lambda: entry.serial(host))
        self.assertEqual(len(set(first.values())), len(first))
        wait_for("all renewals", lambda: [host for (entry, host), serial in first.items()
                                          if entry.serial(host) in (serial, None)],
                 lambda pending: not pending, timeout_s=LIFETIME_S + WAIT_S, interval_s=1)

    def test_entries_may_take_turns(self) -> None:
        add_domain("turns.example.com")
        for entry, host in itertools.product(entries, ["turns.example.com", "shop.fn.example.org"]):
            self.assertTrue(entry.serial(host), (entry.address, host))

    def test_other_requests_to_port_80_are_redirected(self) -> None:
        paths = "/a?b=c", f"{CHALLENGE}?a=b", CHALLENGE[:-40], f"/fn/shop/../..{CHALLENGE}"
        for entry, host, method, path in itertools.product(
                entries[:2], [GATEWAY, OWN, "shop.example.com"], ["GET", "POST"], paths):
            response = entry.plain(host).send(method, path)
            self.assertEqual((response.status, response.headers["Location"]),
                             (308, f"https://{host}{path}"), (entry.address, method, response))

    def test_the_operators_sites_keep_their_requests(self) -> None:
        self.assertEqual(entries[0].plain(PLAIN).ok("GET", CHALLENGE).text, "plain")
        self.assertEqual(entries[2].plain("any.example.org").ok("GET", "/").text, "welcome")

    def test_https_reaches_the_function_and_not_the_route(self) -> None:
        add_domain("shop.example.com")
        self.assertEqual(entries[1].get("shop.example.com", CHALLENGE), (200, CHALLENGE))
        wait_for("a certificate", lambda: entries[1].serial(GATEWAY))
        self.assertEqual(entries[1].get(GATEWAY, "/acme-challenge/" + "a" * 43,
                                        **{"JSL-Domain": GATEWAY, "X-Forwarded-For": ""})[0], 403)


try:
    enter_network_namespace(as_root=True)
    ip("link add hub up type bridge")
except (OSError, subprocess.CalledProcessError) as error:
    skip(f"network namespaces with a bridge are not available here: {error}")
ip(f"address add {HUB}/24 dev hub")
cluster = Cluster(secret=True, token="token-of-the-test", host=HUB)
cluster.peers[0].token = cluster.gateway.token
cluster.gateway.programs = OLD_PROGRAMS
cluster.gateway.settings = 'trusted-proxies = {"127.0.0.1"}'
domains: list[str] = []
with cluster:
    entries = [Entry(number) for number in range(len(ADDRESSES))]
    cluster.configure()
    cluster.launch()
    for each in entries:
        wait_for("all members", lambda: each.get_from_gateway("/readyz") and each.get_from_gateway(
            "/cluster-info").count("Server ") == len(cluster.nodes))
    wait_for("the old gateway",
             lambda: cluster.gateway.client.try_send("GET", "/readyz").status == 200)
    pebble, trust = start_pebble()
    with paused(pebble.pid):  # or a challenge would reach a Caddy that has not started
        for each in entries:
            each.start_caddy()
    print(subprocess.check_output([CADDY, "version"], text=True), end="", flush=True)
    unittest.main()
