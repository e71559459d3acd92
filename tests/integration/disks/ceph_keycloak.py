#!/usr/bin/python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-disks alone
# test-needs: ceph ext4 iproute2 maven
"""Keycloak on its own database keeps its users through a handover and a takeover on a real Ceph.

It is deployed as in doc/guides/products.md. Keycloak never syncs its H2 file, so a user survives a
death only after the owner's next sync. A handover keeps unsynced writes too.
"""

import os
import secrets
import shutil
import subprocess
import time
from pathlib import Path

from cluster_lab import Disk, Lab, Server
from fixture import BIN, WAIT_S, Client, same, wait_for
from namespace_hosts import restart_in_namespaces
from rows_function import maven_build

PASSWORD = secrets.token_hex(8)
SYNC_S = 6  # five checks, and their duration
USERS = "/admin/realms/master/users"
COMMANDS = """
keycloak/bin/kc.sh build --db=dev-file --health-enabled=true
jsl-client deploy login keycloak --main-jar lib/quarkus-run.jar --server --volume data \
    --volume-disk safe --access public \
    --health-port 9000 --health-path /health/ready --start-ms 180000 --memory-mb 512 \
    --env KC_BOOTSTRAP_ADMIN_USERNAME --env KC_BOOTSTRAP_ADMIN_PASSWORD \
    --env 'KC_DB_URL_PROPERTIES=;WRITE_DELAY=0' --jvm-option=-Dkc.home.dir=/var/task \
    -- start --optimized --cache=local --http-enabled=true --hostname-strict=false
"""


def deploy(lab: Lab, distribution: Path) -> None:
    shutil.copytree(distribution, lab.cluster.dir / "keycloak")
    subprocess.check_call(["sh", "-ec", COMMANDS], cwd=lab.cluster.dir, env=os.environ | {
        "PATH": f"{BIN}:{os.environ['PATH']}", "JSL_GATEWAY": lab.servers[0].api.url(),
        "JSL_TOKEN": lab.token, "KC_BOOTSTRAP_ADMIN_USERNAME": "admin",
        "KC_BOOTSTRAP_ADMIN_PASSWORD": PASSWORD})


def log_in(via: Server, user: str = "admin") -> Client:
    site = via.site("login")
    form = f"grant_type=password&client_id=admin-cli&username={user}&password={PASSWORD}"
    response = wait_for(f"a login of {user}", lambda: site.try_send(
        "POST", "/realms/master/protocol/openid-connect/token", form,
        Content_Type="application/x-www-form-urlencoded"),
        lambda response: response.status not in (0, 502, 503, 504), timeout_s=3 * WAIT_S)
    same(f"the status of the login of {user} ({response.text:.300})", 200, response.status)
    return site.with_token(response.json["access_token"])


def add_user(via: Server, name: str) -> None:
    log_in(via).ok("POST", USERS, {
        "username": name, "enabled": True,
        "credentials": [{"type": "password", "value": PASSWORD}]}, Content_Type="application/json")


def list_users(via: Server) -> set[str]:
    return {user["username"] for user in log_in(via).ok("GET", USERS).json}


def main() -> None:
    distribution = next(maven_build("tests/apps/keycloak").glob("keycloak-*"))
    restart_in_namespaces()
    with Lab("snapshots = no").running() as lab:
        disk = Disk(lab, "safe", size_gb=4)
        deploy(lab, distribution)
        witness = disk.owner(lab.servers[0])
        owner = lab.others(witness)[0]
        add_user(witness, "ann")
        disk.move(owner)
        same("the users after the handover", {"admin", "ann"}, list_users(witness))

        add_user(witness, "bob")
        time.sleep(2 * SYNC_S)
        add_user(witness, "unsynced")
        owner.kill()
        began, users = time.monotonic(), list_users(witness)
        print(f"{time.monotonic() - began:.0f} s after the death, Keycloak has {sorted(users)}")
        same("the users after the takeover", {"admin", "ann", "bob"}, users - {"unsynced"})
        log_in(witness, "bob")
        add_user(witness, "eve")


if __name__ == "__main__":
    main()
