# SPDX-License-Identifier: BSD-2-Clause
"""A machine with freshly installed packages, on which the real jsl-setup runs.

Its paths are below one directory, and scripts stand in for systemd and Caddy. The services run as
the user jsl. The test enters namespaces for that user and for the default ports, so it needs root.
"""

import ctypes
import os
import re
import shutil
import subprocess
from pathlib import Path

from fixture import BUILD, SOURCE, Client, enter_network_namespace, skip
from fixture.cluster import PROGRAM_PARTS

CLONE_NEWNS = 0x20000
JSL_UID = 64123
ADDRESS = "10.97.0.1"
SYSTEM_PATHS = r"(?<![\w@}])(/var/lib/(jsl|caddy)|/etc/(caddy|systemd)|/run/(systemd|jsl-setup))"
# A command whose line matches $KILL_AT kills jsl-setup before it runs.
KILLER = """#!/bin/sh
if [ -n "$KILL_AT" ] && echo "${0##*/} $*" | grep -Eq "$KILL_AT"; then kill -KILL 0; fi
"""
SYSTEMCTL = """
as_jsl="setpriv --reuid=jsl --regid=jsl --clear-groups env -C / -u KILL_AT"
runs() { grep -qs '^State:.[^Z]' "/proc/$(cat "$ROOT/run/$1" 2>/dev/null || echo 0)/status"; }
stop() { ! runs "$1" || kill "$(cat "$ROOT/run/$1")"; while runs "$1"; do sleep 0.05; done; }
start() {
    id=$(sed -n 's/^JSL.*--id \\([0-9]*\\).*/\\1/p' "$ROOT/etc/default/$1")
    setsid $as_jsl "$1" --config "$ROOT/etc/jsl/jsl.conf" --id "$id" \\
        --data-dir "$ROOT/var/lib/jsl" --log-dir "$ROOT/var/lib/jsl/log" \\
        </dev/null >>"$ROOT/$1.out" 2>&1 9>&- &
    echo $! >"$ROOT/run/$1"
    [ "$1" = jsl-peer ] || curl -so /dev/null --retry 20 --retry-delay 1 --retry-connrefused \\
        http://127.0.0.1:8888/
}
[ "$1" != -q ] || shift
verb=$1
shift
echo "$verb $*" >>"$ROOT/systemctl.log"
for unit; do
    case $verb:$unit in
    is-active:*) runs "$unit" || exit 3 ;;
    stop:*) stop "$unit" ;;
    restart:jsl-*) stop "$unit" && start "$unit" ;;
    show:jsl-*) date -u -r "$ROOT/run/$unit" '+%F %T.%6N UTC' ;;
    start:jsl-remote-backup) $as_jsl "$ROOT/setup/remote_backup.sh" "$ROOT/etc" || exit ;;
    esac
done
"""
STAND_INS = {
    "systemctl": SYSTEMCTL, "journalctl": "", "caddy": "", "hostname": f"echo {ADDRESS}",
    "curl": 'case "$*" in *--cacert*) ;; *--resolve*) echo 401 ;; *) /usr/bin/curl "$@" ;; esac',
    **{name: f'exec {shutil.which(name)} "$@"' for name in ("mv", "install", "rm")},
    **{name: f'LD_LIBRARY_PATH=$ROOT/lib exec "$ROOT/lib/{name}" "$@"'
       for name in ("jsl-peer", "jsl-gateway", "jsl-client")}}


def enter_namespaces(directory: Path) -> None:
    if os.getuid() != 0 or ctypes.CDLL(None).unshare(CLONE_NEWNS) != 0:
        skip("this test needs root")
    enter_network_namespace()
    subprocess.check_call(["ip", "address", "add", ADDRESS, "dev", "lo"])
    subprocess.check_call(["mount", "--make-rprivate", "/"])
    for name, entry in (("passwd", f"jsl:x:{JSL_UID}:{JSL_UID}::/:/bin/false\n"),
                        ("group", f"jsl:x:{JSL_UID}:\n")):
        (directory / name).write_text(entry + Path("/etc", name).read_text())
        subprocess.check_call(["mount", "--bind", directory / name, f"/etc/{name}"])


class NewMachine:
    def __init__(self, root: Path) -> None:
        self.root, self.etc, self.data = root, root / "etc/jsl", root / "var/lib/jsl"
        for name in ("bin lib setup tmp etc/jsl etc/default etc/caddy run/systemd/system "
                     "var/lib/jsl/log var/lib/jsl/remote-backup").split():
            (root / name).mkdir(parents=True)
        subprocess.check_call(["chown", "-R", "jsl:", self.data])
        (root / "tmp").chmod(0o1777)
        (root / "etc/caddy/Caddyfile").touch()
        shutil.copy(SOURCE / "systemd/jsl.conf", self.etc)
        for kind in "peer", "gateway":
            shutil.copy(SOURCE / f"debian/jsl-{kind}.default", root / f"etc/default/jsl-{kind}")
        self.install_programs()
        self.environment = os.environ | {"ROOT": str(root), "KILL_AT": "", "TMPDIR": f"{root}/tmp",
                                         "PATH": f"{root}/bin:{os.environ['PATH']}"}
        self.systemctl("restart", "jsl-peer", "jsl-gateway")

    def install_programs(self) -> None:
        for file in *(BUILD / part for part in PROGRAM_PARTS), *BUILD.glob("bin/.libs/jsl-*"):
            shutil.copy(file, self.root / "lib")
        for name, text in STAND_INS.items():
            (self.root / "bin" / name).write_text(KILLER + text)
            (self.root / "bin" / name).chmod(0o755)
        for file in SOURCE / "deploy/Caddyfile", *SOURCE.glob("deploy/setup/*"):
            text = re.sub(SYSTEM_PATHS, rf"{self.root}\1", file.read_text())
            text = text.replace("@setupdir@", f"{self.root}/setup")
            (self.root / "setup" / file.name).write_text(
                text.replace("@sysconfdir@", f"{self.root}/etc"))
            (self.root / "setup" / file.name).chmod(0o755)

    def systemctl(self, *arguments: str) -> None:
        subprocess.check_call([self.root / "bin/systemctl", *arguments], env=self.environment)

    def setup(self, *arguments: str | Path, status: int = 0, kill_at: str = "") -> str:
        done = subprocess.run([self.root / "setup/jsl-setup.sh", *arguments], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env=self.environment | {"KILL_AT": kill_at}, start_new_session=True)
        print(f"-- jsl-setup {arguments[0]} {kill_at}\n{done.stdout}", flush=True)
        assert done.returncode == (-9 if kill_at else status), done.returncode
        return done.stdout

    def settings(self) -> dict[Path, bytes]:
        return {file: file.read_bytes() for file in self.root.glob("etc/**/*") if file.is_file()}

    @property
    def api(self) -> Client:
        token = self.etc / "token"
        return Client("127.0.0.1:8888", token.read_text().strip() if token.exists() else "")

    def stop(self) -> None:
        self.systemctl("stop", "jsl-gateway", "jsl-peer")
