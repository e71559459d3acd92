# SPDX-License-Identifier: BSD-2-Clause
"""Installs jsl's packages in guests: on one machine by production.md, or as a cluster."""

import secrets
from concurrent.futures import ThreadPoolExecutor

from fixture import SOURCE, Client
from guest import TIMEOUT_S, Guest, eventually, say

DOMAIN = "jsl.localhost"
# Emulated in real time, a JVM starts dozens of times more slowly than usual.
SLOW_SETTINGS = """
election { heartbeat-ms = 1000  lease-ms = 8000  finalize-ms = 500  prepare-ms = 2000 }
gossip { probe-interval-ms = 4000  probe-timeout-ms = 2000 }
runner { compile-wall-ms = 600000  wall-ms = 600000  cpu-ms = 600000  archive = no }
gateway-limits { queue-wait-ms = 600000 }
"""


class SlowClient(Client):
    timeout_s = TIMEOUT_S

    def await_health(self) -> None:
        eventually("a healthy cluster", lambda: self.try_send("GET", "/health"),
                   lambda response: response.status == 200 and response.json["status"] == "ok")


def upload_packages(guest: Guest) -> None:
    guest.upload("/srv/debs", *guest.system.packages.glob("*.deb"))


def install_for_production(guest: Guest) -> SlowClient:
    """The user ada runs the commands of the page. Returns a client with the admin token."""
    upload_packages(guest)
    guest.upload("/root/jsl", SOURCE / "tools/packages/page.sh",
                 SOURCE / "doc/operations/production.md")
    guest.run(f"here=/root/jsl domain={DOMAIN}; . $here/page.sh; add_user; install_and_log_in")
    say("installed by production.md")
    return SlowClient(guest.loopback_gateway, guest.run("cat /etc/jsl/token"))


def install_cluster(guests: list[Guest], voters: int) -> list[SlowClient]:
    """Each guest gets a worker and a gateway, and the first ones vote. Returns their clients."""
    def install(guest: Guest) -> SlowClient:
        upload_packages(guest)
        guest.run(f"""
            systemctl disable --now caddy
            systemctl mask --runtime jsl-peer jsl-gateway
            dpkg -i /srv/debs/*.deb </dev/null
            cat >/etc/jsl/jsl.conf
            install -o jsl -m 600 <(echo {secret}) /etc/jsl/secret
            install -o jsl -m 600 <(echo {token}) /etc/jsl/token
            echo 'JSL_PEER_ARGS="--id {guest.number}"' >/etc/default/jsl-peer
            echo 'JSL_GATEWAY_ARGS="--id 10{guest.number}"' >/etc/default/jsl-gateway
            systemctl unmask --runtime jsl-peer jsl-gateway
            systemctl start jsl-peer jsl-gateway""", configuration.encode())
        return SlowClient(f"{guest.address}:8888", token)

    secret, token = secrets.token_hex(), secrets.token_hex()
    configuration = 'cluster { secret-file = "/etc/jsl/secret" }' + SLOW_SETTINGS
    for guest in guests:
        configuration += f"""
            peer {guest.number} {{
                address = "{guest.address}:8010"  token-file = "/etc/jsl/token"
                vote = {"yes" if guest.number <= voters else "no"}
            }}
            gateway 10{guest.number} {{
                address = "{guest.address}:8100"  token-file = "/etc/jsl/token"
                http = "{guest.address}:8888"
            }}"""
    with ThreadPoolExecutor() as pool:
        clients = list(pool.map(install, guests))
    for client in clients:
        client.await_health()
    say("the cluster is healthy")
    return clients
