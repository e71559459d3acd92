# SPDX-License-Identifier: BSD-2-Clause
"""The Debian systems of the guests: their disk images, and jsl's packages for them.

Both are cached. Building them needs root and a Debian mirror (MIRROR).
"""

import os
import platform
import re
import shutil
import subprocess
import tempfile
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from content_cache import built, file_digest, section
from fixture import SOURCE

HERE = Path(__file__).resolve().parent
MIRROR = os.environ.get("MIRROR", "http://deb.debian.org/debian")
BASE_PACKAGES = ("apparmor", "ca-certificates", "caddy", "dbus", "e2fsprogs", "initramfs-tools",
                 "iproute2", "openssh-server", "procps", "restic", "sudo", "systemd-sysv", "udev")
TEST_LIBRARIES = ("libsubunit0",)
# The C tests whose subject depends most on the kernel.
KERNEL_TESTS = tuple(f"tests/io/test_runner_{name}"
                     for name in ("calls", "cgroup", "image", "instance_idle"))
# A change of these files does not change any program, so it causes no new build.
NOT_COMPILED = re.compile(r"(doc|man)/.*|NEWS|README.*|tests/.*\.(py|sh|mjs)")


def output_of(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, stdin=subprocess.DEVNULL)


def source_files() -> list[str]:
    listed = output_of("git", "-C", SOURCE, "ls-files", "-z", "-co", "--exclude-standard")
    return sorted(name for name in listed.split("\0") if (SOURCE / name).is_file())


def dependencies(packages: Path) -> set[str]:
    """The names of the other packages that the packages in this directory depend on."""
    fields = ",".join(output_of("dpkg-deb", "-f", deb, "Depends") for deb in packages.glob("*.deb"))
    return {name for name in re.findall(r"(?:^|,) ?([a-z0-9.+-]+)", fields) if "jsl" not in name}


def register_emulator(name: str) -> None:
    """Systemd does this at boot, but the host may be a container without it."""
    formats = Path("/proc/sys/fs/binfmt_misc")
    if not (formats / "register").exists():
        output_of("mount", "-t", "binfmt_misc", "binfmt_misc", formats)
    if not (formats / name).exists():
        (formats / "register").write_text(Path(f"/usr/lib/binfmt.d/{name}.conf").read_text())


def bootstrap(suite: str, target: Path, *options: str) -> None:
    # The new system checks the dates of the mirror as this machine does.
    dates = output_of("apt-config", "dump", "Acquire::Check-Date", "Acquire::Check-Valid-Until")
    subprocess.check_call(["mmdebstrap", "--variant=apt", "--dpkgopt=force-unsafe-io",
                           *(f"--aptopt={line}" for line in dates.splitlines()), *options,
                           suite, target, MIRROR], stdin=subprocess.DEVNULL)


@dataclass(frozen=True)
class System:
    suite: str
    architecture: str  # Debian's name
    kernels: tuple[str, ...]  # Debian's flavours; the first is the default
    extras: tuple[str, ...] = ()  # packages
    tests: tuple[str, ...] = KERNEL_TESTS  # patterns of the C tests that are built

    def __str__(self) -> str:
        return f"{self.suite}-{self.architecture}"

    def builder(self) -> Path:
        """An archive of an amd64 system with the build dependencies for this architecture."""
        def build(directory: Path) -> None:
            bootstrap(self.suite, directory / "tree.tar", *options,
                      f"--setup-hook=copy-in {SOURCE}/debian /")

        options = [f"--architectures={','.join(sorted({'amd64', self.architecture}))}",
                   f"--include=ccache,check:{self.architecture}",
                   '--customize-hook=chroot "$1" apt-get -qq build-dep --no-install-recommends '
                   f"-a {self.architecture} -P nocheck /."]
        if self.architecture != "amd64":
            options.append(f"--include=crossbuild-essential-{self.architecture}")
        inputs = options, (SOURCE / "debian/control").read_text().split("\n\n")[0]
        return built(f"builder-{self}", inputs, build) / "tree.tar"

    @cached_property
    def packages(self) -> Path:
        """A directory with the packages, jsl-disk-rbd in optional/, and C tests in tests.tar."""
        def build(directory: Path) -> None:
            with tempfile.TemporaryDirectory(dir="/var/tmp") as tree:
                output_of("tar", "-xf", self.builder(), "-C", tree)
                for name in files:
                    copy = Path(tree, "build/jsl", name)
                    copy.parent.mkdir(parents=True, exist_ok=True)
                    shutil.copy2(SOURCE / name, copy)
                subprocess.check_call([
                    "bwrap", "--unshare-net", "--unshare-pid", "--die-with-parent", "--clearenv",
                    "--bind", tree, "/", "--proc", "/proc", "--dev", "/dev",
                    "--bind", section("ccache"), "/ccache", "--bind", directory, "/out",
                    "--chdir", "/build/jsl", script.relative_to(SOURCE), self.architecture,
                    *self.tests])

        files, script = source_files(), HERE / "build_packages.sh"
        digests = [(name, file_digest(SOURCE / name)) for name in files
                   if not NOT_COMPILED.fullmatch(name)]
        return built(f"packages-{self}", (digests, file_digest(script), self.tests), build)

    @cached_property
    def image(self) -> Path:
        """A directory with the kernels, an SSH key, and a disk that has jsl's dependencies."""
        def build(directory: Path) -> None:
            if self.architecture == "arm64":  # for the installation scripts of the packages
                register_emulator("qemu-aarch64")
            tree, raw = directory / "tree", directory / "disk.raw"
            output_of("ssh-keygen", "-t", "ed25519", "-N", "", "-f", directory / "key")
            bootstrap(self.suite, tree, f"--architectures={self.architecture}",
                      f"--include={','.join(names)}", f'--essential-hook={script} before "$1"',
                      f'--customize-hook={script} after "$1"')
            output_of("mkfs.ext4", "-q", "-d", tree, raw, "20G")
            output_of("qemu-img", "convert", "-O", "qcow2", raw, directory / "disk.qcow2")
            output_of("rm", "-r", "--one-file-system", tree, raw)

        script = HERE / "prepare_image.sh"
        names = sorted({*BASE_PACKAGES, *TEST_LIBRARIES, *self.extras, *dependencies(self.packages),
                        *(f"linux-image-{kernel}" for kernel in self.kernels)})
        return built(f"image-{self}", (names, file_digest(script)), build)


DEBIAN_12 = System("bookworm", "amd64", ("amd64",))
DEBIAN_13 = System("trixie", "amd64", ("amd64",))
# Ceph's servers run on the host, so this guest has the host's release.
WITH_RBD = System(platform.freedesktop_os_release()["VERSION_CODENAME"], "amd64", ("amd64",),
                  ("ceph-common",))
ARM64 = System("trixie", "arm64", ("arm64", "arm64-16k"), ("openjdk-25-jdk-headless",),
               (*KERNEL_TESTS, "tests/unit/test_"))
