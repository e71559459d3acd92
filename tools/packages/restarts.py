# SPDX-License-Identifier: BSD-2-Clause
"""The part of restarts.sh that runs in the booted tree.

Spring Boot gets steady POSTs and has an open event stream, both through Caddy, while the services
are restarted. No request is repeated, and none may fail. Each step prints its slowest request.
"""

import contextlib
import hashlib
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from http.client import HTTPException, HTTPResponse, HTTPSConnection
from pathlib import Path
from typing import Iterator

DOMAIN = "jsl.localhost"
HOST = f"notes.fn.{DOMAIN}"
GATEWAY_PORT = 8888
TIMEOUT_S = 120
INTERVAL_S = 0.2  # between two POSTs
INSTALL = "apt-get -y --no-install-recommends install"
# A session would not survive the peer's restart, so the application runs without its login.
LOGIN = ",".join(f"org.springframework.boot.security.autoconfigure.{name}SecurityAutoConfiguration"
                 for name in ("web.servlet.ServletWeb", "actuate.web.servlet.ManagementWeb"))


def expect(condition: object, message: str) -> None:
    if not condition:
        subprocess.run("journalctl -n 60 -u caddy -u jsl-peer -u jsl-gateway;"
                       "tail -n 30 /var/log/jsl/*summary*", shell=True)
        sys.exit(f"FAILED: {message}")


def run(script: str) -> str:
    done = subprocess.run(["sh", "-ec", script], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True)
    expect(done.returncode == 0, f"{script}\n{done.stdout}")
    return done.stdout


@contextlib.contextmanager
def request(method: str, path: str, body: bytes | None = None) -> Iterator[HTTPResponse]:
    context = ssl.create_default_context(cafile="/etc/jsl/caddy-root.crt")
    with contextlib.closing(HTTPSConnection(HOST, timeout=TIMEOUT_S, context=context)) as https:
        https.request(method, path, body, {"Content-Type": "application/octet-stream"})
        yield https.getresponse()


class Visitors:
    """Sends each POST on time, even while earlier ones are waiting."""

    def __init__(self) -> None:
        self.posts: list[Future[float]] = []
        self.failures: list[str] = []
        self.got_event, self.done = threading.Event(), threading.Event()

    def post(self, body: bytes) -> float:
        """Returns the duration in seconds."""
        start = time.monotonic()
        try:
            with request("POST", "/checksum", body) as response:
                text = response.read().decode()
            if not text.endswith(hashlib.sha256(body).hexdigest()):
                self.failures.append(f"POST: {response.status} {text:.140}")
        except (OSError, HTTPException) as error:
            self.failures.append(f"POST: {error!r}")
        return time.monotonic() - start

    def keep_posting(self) -> None:
        with ThreadPoolExecutor(int(TIMEOUT_S / INTERVAL_S)) as pool:
            while not self.done.wait(INTERVAL_S):
                self.posts.append(pool.submit(self.post, b"%d" % len(self.posts)))

    def keep_listening(self) -> None:
        """A browser reconnects after a broken stream, but gives up after an error status."""
        while not self.done.wait(INTERVAL_S):
            with contextlib.suppress(OSError, HTTPException), request("GET", "/clock") as stream:
                if stream.status != 200:
                    self.failures.append(f"the event stream: {stream.status}")
                while not self.done.is_set() and (line := stream.readline()):
                    if line.startswith(b"data:"):
                        self.got_event.set()

    def await_events(self) -> None:
        """Waits for two events, because the first one may be from before a restart."""
        for _ in range(2):
            self.got_event.clear()
            expect(self.got_event.wait(TIMEOUT_S), f"no event arrives: {Counter(self.failures)}")


def process_ids(*services: str) -> set[str]:
    return {run(f"systemctl show -P MainPID jsl-{service}") for service in services}


def under_load(name: str, script: str, *restarted: str, times: int = 1) -> None:
    visitors = Visitors()
    with ThreadPoolExecutor() as pool:
        loops = pool.submit(visitors.keep_posting), pool.submit(visitors.keep_listening)
        try:
            visitors.await_events()
            for _ in range(times):
                before = process_ids(*restarted)
                run(script)
                expect(before.isdisjoint(process_ids(*restarted)), f"{name}: no restart")
                visitors.await_events()
        finally:
            visitors.done.set()
    for loop in loops:
        loop.result()
    print(f"{name}: {len(visitors.posts)} POSTs, {len(visitors.failures)} failures, "
          f"the slowest took {max(post.result() for post in visitors.posts):.2f} s")
    expect(not visitors.failures, f"{name}: {Counter(visitors.failures)}")


def install() -> None:
    run(f"""echo 127.0.0.1 {socket.gethostname()} {DOMAIN} {HOST} >>/etc/hosts
            {INSTALL} /srv/debs/*.deb
            jsl-setup {DOMAIN}
            JSL_TOKEN_FILE=/etc/jsl/token jsl-client deploy notes /root/jsl/notes.jar --server \
                --access public --max-instances 1 --env SPRING_PROFILES_ACTIVE=memory \
                --env SPRING_AUTOCONFIGURE_EXCLUDE={LOGIN}""")


def make_newer_packages() -> None:
    """Only a change of the version stops the peer while the packages are unpacked."""
    version = run("dpkg-query -W -f '${Version}' jsl-peer")
    Path("/srv/newer").mkdir()
    for package in Path("/srv/debs").iterdir():
        run(f"""dpkg-deb -R {package} /tmp/{package.stem}
                sed -i 's/{version}/&+1/g' /tmp/{package.stem}/DEBIAN/control
                dpkg-deb -Znone -b /tmp/{package.stem} /srv/newer""")


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def await_refusal(port: int, when: str) -> None:
    """systemd closes the socket in the background."""
    deadline = time.monotonic() + TIMEOUT_S
    while listens(port):
        expect(time.monotonic() < deadline, f"port {port} is still open {when}")
        time.sleep(INTERVAL_S)
    print(f"port {port} refuses connections {when}")


def check_release_of_the_port() -> None:
    run("systemctl stop jsl-gateway")
    await_refusal(GATEWAY_PORT, "after a stop")
    run(f"""systemctl start jsl-gateway
            sed -i s/:{GATEWAY_PORT}/:{GATEWAY_PORT + 1}/ /etc/jsl/jsl.conf
            systemctl restart jsl-gateway""")
    expect(listens(GATEWAY_PORT + 1), "the gateway does not listen on its new port")
    await_refusal(GATEWAY_PORT, "after a change of the address")
    run("echo 'colour = red' >>/etc/jsl/jsl.conf; ! systemctl restart jsl-gateway")
    await_refusal(GATEWAY_PORT + 1, "after a failed restart")


def main() -> None:
    install()
    make_newer_packages()
    under_load("ten restarts of the gateway", "systemctl restart jsl-gateway", "gateway", times=10)
    under_load("a restart of the peer", "systemctl restart jsl-peer", "peer")
    under_load("a restart of both", "systemctl restart jsl-peer jsl-gateway", "peer", "gateway")
    under_load("a reinstallation", f"{INSTALL} --reinstall /srv/debs/*.deb", "peer", "gateway")
    under_load("an upgrade", f"{INSTALL} /srv/newer/*.deb", "peer", "gateway")
    check_release_of_the_port()
    print("restarts: ok")


if __name__ == "__main__":
    main()
