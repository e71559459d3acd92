# SPDX-License-Identifier: BSD-2-Clause
"""Virtual machines under QEMU's software emulation, which the test controls over SSH.

The guests and the test share a bridge in a new network namespace, from which no route leads out.

By default, a guest's clock advances by a nanosecond for each instruction, and in real time while
the guest is idle. jsl's default time limits then hold however slow the emulation is. The guests
of a cluster need clocks of the same rate, so they use real time, and longer limits.
"""

import os
import platform
import shlex
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TypeVar

from fixture import Process, enter_network_namespace, exit_on_signals, expect, skip, wait_for
from systems import System, output_of

T = TypeVar("T")
TIMEOUT_S = 1200
# The arm64 processor has SVE and pointer authentication, in the forms that are fastest to emulate.
EMULATORS = {
    "amd64": ["qemu-system-x86_64", "-machine", "q35", "-cpu",
              "qemu64,+ssse3,+sse4.1,+sse4.2,+aes,+pclmulqdq,+popcnt"],
    "arm64": ["qemu-system-aarch64", "-machine", "virt", "-cpu",
              "max,sve128=on,sme=off,pauth-impdef=on"]}
CONSOLES = {"amd64": "ttyS0", "arm64": "ttyAMA0"}


def say(text: str) -> None:
    print(time.strftime("%T"), text, flush=True)


def eventually(what: str, probe: Callable[[], T], accept: Callable[[Any], object] = bool) -> T:
    return wait_for(what, probe, accept, timeout_s=TIMEOUT_S, interval_s=1)


class Guest:
    qemu: Process
    session: Process  # the SSH connection that all commands share

    def __init__(self, system: System, number: int, directory: Path, real_time: bool,
                 processors: int) -> None:
        self.system, self.number, self.dir, self.real_time = system, number, directory, real_time
        self.processors = processors
        self.kernel = system.kernels[0]  # of the next boot
        self.address, self.mac = f"10.0.0.1{number}", f"52:54:00:00:00:0{number}"
        self.loopback_gateway = f"127.0.0.{number}:8888"  # leads to the guest's 127.0.0.1:8888
        self.tap = f"guest{number}"
        directory.mkdir()
        output_of("qemu-img", "create", "-f", "qcow2", "-F", "qcow2",
                  "-b", system.image / "disk.qcow2", directory / "disk")
        (directory / "swap").touch(0o600)
        os.truncate(directory / "swap", 1 << 30)
        output_of("mkswap", "-q", directory / "swap")
        output_of("ip", "tuntap", "add", self.tap, "mode", "tap")
        output_of("ip", "link", "set", self.tap, "master", "switch", "up")
        output_of("ip", "neighbour", "add", self.address, "lladdr", self.mac, "dev", "switch")

    def power_on(self) -> None:
        architecture = self.system.architecture
        (kernel,) = self.system.image.glob(f"vmlinuz-*-{self.kernel}")
        (initrd,) = self.system.image.glob(f"initrd.img-*-{self.kernel}")
        self.qemu = Process([
            *EMULATORS[architecture], "-accel", "tcg", "-m", "4G", "-nodefaults", "-no-reboot",
            "-smp", str(self.processors), *([] if self.real_time else ["-icount", "shift=0"]),
            "-display", "none", "-serial", "stdio", "-monitor", "unix:monitor,server,wait=off",
            "-kernel", kernel, "-initrd", initrd,
            "-append", f"root=/dev/vda ro quiet panic=-1 console={CONSOLES[architecture]}",
            "-drive", "if=virtio,format=qcow2,file=disk",
            "-drive", "if=virtio,format=raw,file=swap",
            "-netdev", f"tap,id=net,ifname={self.tap},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=net,mac={self.mac},romfile=",
            "-device", "virtio-rng-pci"], self.dir / "console", cwd=self.dir)

    def ssh(self, *options: str) -> list[str | Path]:
        return ["ssh", "-F", "none", "-i", self.system.image / "key", "-S", self.dir / "session",
                "-oBatchMode=yes", "-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null",
                "-oLogLevel=error", "-oKexAlgorithms=curve25519-sha256", *options,
                f"root@{self.address}"]

    def await_boot(self) -> None:
        def listens() -> bool:
            expect(self.qemu.poll() is None, f"guest {self.number} has stopped")
            with socket.socket() as probe:
                probe.settimeout(1)
                return probe.connect_ex((self.address, 22)) == 0

        eventually(f"guest {self.number} to boot", listens)
        (self.dir / "session").unlink(missing_ok=True)
        self.session = Process(self.ssh("-MN", f"-L{self.loopback_gateway}:127.0.0.1:8888"),
                               self.dir / "ssh.log")
        eventually("the SSH session", (self.dir / "session").exists)
        self.run("systemctl is-system-running --wait || ! systemctl --failed")
        say(f"guest {self.number} runs {self.run('uname -srm')}")

    def boot(self) -> None:
        self.power_on()
        self.await_boot()

    def kill(self) -> None:
        """Like a power cut, this loses all that the guest has not written to its disk."""
        self.qemu.end()
        self.session.end()

    def reboot(self) -> None:
        self.run("systemd-run -q --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot")
        self.qemu.wait(TIMEOUT_S)
        self.session.end()
        self.boot()

    @contextmanager
    def paused(self) -> Iterator[None]:
        """The guest's clocks stop too, so it cannot tell that time has passed."""
        def command(line: bytes) -> None:
            monitor.sendall(line)
            received = b""
            while not received.endswith(b"(qemu) "):
                received += (more := monitor.recv(4096))
                expect(more, "QEMU has exited")

        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.connect(str(self.dir / "monitor"))
            command(b"")
            command(b"stop\n")
            try:
                yield
            finally:
                command(b"cont\n")

    def shell(self, script: str) -> list[str | Path]:
        return [*self.ssh(), f"bash -eo pipefail -c {shlex.quote(script)}"]

    def run(self, script: str, stdin: bytes = b"") -> str:
        """Runs a Bash script as root, which must succeed, and returns its output."""
        result = subprocess.run(self.shell(script), input=stdin, capture_output=True,
                                timeout=TIMEOUT_S)
        output, errors = (text.decode(errors="replace") for text in (result.stdout, result.stderr))
        expect(result.returncode == 0, f"guest {self.number}: {script} failed:\n{output}{errors}")
        return output.strip()

    def show(self, script: str) -> None:
        """Like run(), for a script that takes long. Its output goes to the log as it comes."""
        status = subprocess.call(self.shell(script), stdin=subprocess.DEVNULL)
        expect(status == 0, f"guest {self.number}: {script} failed")

    def upload(self, directory: str, *files: Path) -> None:
        names = [word for file in files for word in ("-C", str(file.parent), file.name)]
        self.run(f"mkdir -p {directory} && tar -xm -C {directory}",
                 subprocess.check_output(["tar", "-c", *names]))

    def print_logs(self) -> None:
        say(f"the logs of guest {self.number}:\n{self.qemu.last_lines()}")
        script = "journalctl -n 40 --no-pager; tail -n 40 /var/log/jsl/*"
        subprocess.call(["timeout", "60", *self.shell(script)], stdin=subprocess.DEVNULL)


@contextmanager
def booted(*systems: System, real_time: bool = False, processors: int = 1) -> Iterator[list[Guest]]:
    """Boots a guest for each of up to three systems. Several processors need real time."""
    if os.geteuid() != 0 or platform.machine() != "x86_64":
        skip("building the guests needs root on x86-64")
    exit_on_signals()
    for system in systems:  # a build needs the mirror, so it comes first
        say(f"{system}: {system.image}")
    enter_network_namespace()
    output_of("ip", "link", "add", "switch", "up", "type", "bridge")
    output_of("ip", "address", "add", "10.0.0.1/24", "dev", "switch")
    with tempfile.TemporaryDirectory(prefix="jsl-guests.", dir="/var/tmp") as directory:
        guests = [Guest(system, n, Path(directory, str(n)), real_time or len(systems) > 1,
                        processors)
                  for n, system in enumerate(systems, 1)]
        for guest in guests:
            guest.power_on()
        try:
            for guest in guests:
                guest.await_boot()
            yield guests
        except Exception:
            for guest in guests:
                guest.print_logs()
            raise
        for guest in guests:
            guest.kill()
