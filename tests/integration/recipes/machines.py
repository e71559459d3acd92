# SPDX-License-Identifier: BSD-2-Clause
"""Machines with jsl's packages, on which the commands of the documents can run.

A machine is a directory with etc/jsl, etc/default, var/lib/jsl and var/log/jsl. Its commands run in
that directory, with these paths made relative. This module plays systemd and apt. All machines of a
process share a network namespace that has the addresses 10.0.0.0/24 and no way out.
"""

import fcntl
import re
import shlex
import shutil
import signal
import socket
import struct
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from fixture import BIN, SOURCE, WAIT_S, Process, enter_network_namespace, expect, wait_for

PEER, GATEWAY = "jsl-peer", "jsl-gateway"

# All files belong to the user of the test, and the other machines are directories beside this one.
STAND_INS = """
scp() { cp "$@"; }
chown() { test "$1" = -R && shift; ls -d "${@:2}" >/dev/null; }
install() { test "$1 $2" = "-o jsl" && shift 2; command install "$@"; }
"""


def enter_network() -> None:
    """Moves this process into a new network namespace. Raises OSError if that is not allowed."""
    set_address, set_mask = 0x8916, 0x891C
    enter_network_namespace()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
        for request, value in (set_address, "10.0.0.1"), (set_mask, "255.255.255.0"):
            fcntl.ioctl(s, request, struct.pack("16sH2x4s16x", b"lo:1", socket.AF_INET,
                                                socket.inet_aton(value)))


def localise(text: str) -> str:
    """Makes the paths in commands or in a configuration relative to a machine's directory."""
    text = re.sub(r"\b(10\.0\.0\.\d+):/", r"../\1/", text)
    text = re.sub(r"(?<![\w./])/(?=(etc/jsl|etc/default|var/lib/jsl|var/log/jsl|root)\b)", "", text)
    outside = re.search(r"""(^|[\s"=<>])(/(?!dev/(null|stdin))\w|~)\S*""", text)
    expect(not outside, f"a path leads out of the machine: {outside and outside[0]}")
    return text


class Machine:
    def __init__(self, top: Path, host: int, env: dict[str, str], programs: Path) -> None:
        self.address = f"10.0.0.{host}"
        self.id = host - 10  # of its peer, by the custom of the documents
        self.root = top / self.address
        self.env = env
        self.programs = programs
        self.processes: dict[str, Process] = {}
        self.after_start: Callable[[], object] = lambda: None
        for path in "etc/jsl", "etc/default", "var/lib/jsl", "var/log/jsl", "root":
            (self.root / path).mkdir(parents=True, exist_ok=True)
        self.config = self.root / "etc/jsl/jsl.conf"
        packaged = (SOURCE / "systemd/jsl.conf").read_text()
        self.config.write_text(re.sub(r"(?m)^\s*#.*\n", "", packaged))
        self.set_arguments(PEER, "--id 1")
        self.set_arguments(GATEWAY, "--id 100")

    @property
    def data(self) -> Path:
        return self.root / f"var/lib/jsl/peer-{self.id}"

    def set_arguments(self, service: str, arguments: str) -> None:
        name = service.upper().replace("-", "_")
        (self.root / "etc/default" / service).write_text(f'{name}_ARGS="{arguments}"\n')

    def configure(self, sections: str) -> None:
        """Each of the sections replaces the one of the same name, or is added."""
        text = self.config.read_text()
        for section in re.finditer(r"(?m)^(\w[\w -]*?) *\{[^}]*\}", localise(sections)):
            text = re.sub(rf"(?m)^{section[1]} *\{{[^}}]*\}}\n?", "", text) + section[0] + "\n"
        self.config.write_text(text)

    def output(self, service: str = PEER) -> str:
        """Returns all that the service has printed since its last start."""
        return (self.root / f"{service}.out").read_text(errors="replace")

    def log(self, service: str = PEER) -> str:
        logs = self.root.glob(f"var/log/jsl/{service.removeprefix('jsl-')}-*.summary.log")
        return "".join(log.read_text(errors="replace") for log in logs)

    def runs(self, service: str = PEER) -> bool:
        return service in self.processes and self.processes[service].poll() is None

    def install_box(self) -> Path:
        """Copies jsl-box out of the build tree, which the user of the jobs may not reach."""
        build = self.programs.parent
        helpers = self.root / f"helpers-of-{build.name}"
        if not helpers.exists():
            helpers.mkdir()
            helpers.chmod(0o755)
            for helper in build.glob("lib/runner/jsl-*"):  # the runner looks beside jsl-box
                shutil.copy(helper, helpers)
        return helpers / "jsl-box"

    def launch(self, service: str = PEER, options: str = "") -> bool:
        """Starts the service as its unit does. Returns False if it ends before it is ready."""
        expect(service not in self.processes, f"{service} at {self.address} has exited unnoticed")
        setting = (self.root / "etc/default" / service).read_text().strip().split("=", 1)[1]
        command = [str(self.programs / service), "--config", "etc/jsl/jsl.conf",
                   "--data-dir", str(self.root / "var/lib/jsl"), "--log-dir", "var/log/jsl",
                   *shlex.split(setting.strip('"')), *options.split()]
        output = self.root / f"{service}.out"
        output.write_text("")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notices:
            notices.bind("")
            notices.settimeout(0.1)
            env = self.env | {"NOTIFY_SOCKET": "@" + notices.getsockname()[1:].decode(),
                              "JSL_BOX": str(self.install_box())}
            self.processes[service] = Process(command, output, cwd=self.root, env=env)
            end = time.monotonic() + WAIT_S
            while self.runs(service):
                try:
                    if b"READY=1" in notices.recv(256):
                        return True
                except TimeoutError:
                    expect(time.monotonic() < end, f"{service} at {self.address} is not ready")
        return False

    def start(self, service: str = PEER, options: str = "") -> None:
        if self.runs(service):
            return
        print(f"{self.address}: {service} starts {options}")
        started = self.launch(service, options)
        expect(started, f"{service} at {self.address} does not start: {self.output(service)}")
        if service == PEER:
            self.after_start()

    def stop(self, service: str = PEER) -> None:
        if service in self.processes:
            self.processes.pop(service).stop(f"{service} at {self.address}", signal.SIGTERM)

    def kill(self, service: str = PEER) -> None:
        if service in self.processes:
            self.processes.pop(service).stop(f"{service} at {self.address}", signal.SIGKILL)

    def wait_for_refusal(self) -> str:
        """Waits until the peer stops by itself, and returns its last line."""
        wait_for(f"peer {self.id} to stop", lambda: not self.runs())
        last = self.output().splitlines()[-1]
        expect(self.processes.pop(PEER).returncode == 1, f"peer {self.id} ends with: {last}")
        print(f"note: {last.replace(str(self.root), '')}")
        return last

    def lose_disk(self) -> None:
        self.kill()
        shutil.rmtree(self.data)

    def reload(self, service: str) -> None:
        """Sends SIGHUP, and waits until the node has read its files."""
        before = self.log(service).count("read anew")
        self.processes[service].send_signal(signal.SIGHUP)
        wait_for("a reload", lambda: self.log(service).count("read anew") > before)

    def systemctl(self, words: list[str]) -> None:
        services = [word for word in words if word in (PEER, GATEWAY)]
        verb = " ".join(word for word in words if word not in services)
        actions: dict[str, list[Callable[[str], None]]] = {
            "start": [self.start], "enable --now": [self.start],
            "stop": [self.stop], "disable --now": [self.stop],
            "restart": [self.stop, self.start], "try-restart": [self.stop, self.start],
            "try-reload-or-restart": [self.reload]}
        for service in services:
            if self.runs(service) or not verb.startswith("try-"):
                for action in actions[verb]:
                    action(service)

    def install(self) -> None:
        """Installs the programs of this build. The packages restart the services that run."""
        self.programs = BIN
        self.systemctl(["try-restart", PEER, GATEWAY])

    def shell(self, script: str) -> subprocess.CompletedProcess[str]:
        env = self.env | {"ID": str(self.id), "PATH": f"{self.programs}:{self.env['PATH']}"}
        return subprocess.run(
            ["timeout", str(WAIT_S), "bash", "-eu", "-c", STAND_INS + localise(script)],
            cwd=self.root, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, check=False)

    def run(self, commands: str, functions: str = "") -> str:
        """Runs commands, which must succeed and may call the functions. Returns their output."""
        output = ""
        for part in re.split(r"(?m)^((?:systemctl|apt install) .*)$", commands):
            if not part.strip():
                continue
            print(f"{self.address}# {part.strip()}")
            if part.startswith("systemctl "):
                self.systemctl(part.split()[1:])
            elif part.startswith("apt install "):
                self.install()
            else:
                done = self.shell(functions + part)
                output += done.stdout
                print("".join(done.stdout.splitlines(keepends=True)[-10:]), end="")
                expect(done.returncode == 0,
                       f"exit status {done.returncode} at {self.address}: {part.strip()}")
        return output
