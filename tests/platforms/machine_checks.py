# SPDX-License-Identifier: BSD-2-Clause
"""What must work on each supported machine, after an installation by production.md."""

import re
from typing import Any

from fixture import Client, expect, same
from guest import Guest, eventually, say
from installation import DOMAIN
from workloads import Ledger, repeating


def require_line(pattern: str, text: str) -> None:
    expect(re.search(pattern, text, re.MULTILINE), f"no line matches {pattern} in:\n{text}")


def service_check(guest: Guest) -> str:
    return guest.run("""
        journalctl -q -n 1 --cursor-file /run/cursor >/dev/null
        systemctl start jsl-peer-check
        journalctl --sync
        journalctl -u jsl-peer-check -o cat --cursor-file /run/cursor""")


def has_usual_settings(guest: Guest) -> None:
    same("the control groups", "cgroup2fs", guest.run("stat -fc %T /sys/fs/cgroup"))
    same("the swap", "/dev/vdb", guest.run("swapon --show=NAME --noheadings"))
    same("Yama's scope", "1", guest.run("sysctl -n kernel.yama.ptrace_scope"))
    same("AppArmor", "Yes", guest.run("aa-enabled"))
    label = guest.run("cat /proc/$(systemctl show -P MainPID jsl-peer)/attr/current")
    same("the peer has jsl's profile", guest.system.suite != "bookworm", label.startswith("jsl"))
    findings = guest.run("journalctl -u jsl-peer-check -o cat")  # from jsl-setup
    say(findings)
    for name in "control groups +version 2", "hibernation", "volumes", "snapshots":
        require_line(f"^ok +{name}", findings)


def check_explains_obstacles(guest: Guest) -> None:
    guest.run("""
        sysctl kernel.yama.ptrace_scope=2
        install -d -o jsl /srv/volumes
        echo 'volumes { dir = "/srv/volumes" }' >>/etc/jsl/jsl.conf""")
    findings = service_check(guest)
    guest.run("sysctl kernel.yama.ptrace_scope=1; sed -i '$d' /etc/jsl/jsl.conf")
    require_line("^absent +hibernation .* kernel.yama.ptrace_scope must be", findings)
    require_line("^absent +volumes +/srv/volumes .* ReadWritePaths", findings)

    check = "jsl-peer --check --data-dir /var/tmp"
    require_line("is not delegated: other processes are in it",
                 guest.run(f"systemd-run -qP -p Delegate=yes sh -c '{check}; true'"))
    require_line("is not delegated: its systemd unit lacks Delegate=yes",
                 guest.run(f"systemd-run -qP {check}"))
    say("the check explains each obstacle")


def contains_hostile_programs(guest: Guest) -> None:
    guest.show("jsl-client --token-file /etc/jsl/token attack")
    same("the restarts of the services", ["0", "0"],
         guest.run("systemctl show -P NRestarts jsl-peer jsl-gateway").split())


def await_image(server: Ledger) -> Any:
    """Returns the server's instance when it sleeps."""
    def resting() -> list[Any]:
        found = server.api.ok("GET", f"/functions/{server.name}/instances").json["instances"]
        return [instance for instance in found if instance["state"] in ("sleeping", "frozen")]

    (instance,) = eventually(f"{server.name} to sleep", resting)
    same(f"the state of {instance}", "sleeping", instance["state"])
    return instance


def swap_out(guest: Guest) -> None:
    """Lets the sandboxes swap, as they can without control groups, and reclaims their memory."""
    swapped = guest.run("""
        cd /sys/fs/cgroup/system.slice/jsl-peer.service
        for limit in $(find . -name memory.swap.max); do echo max >$limit || true; done
        echo 4G >memory.reclaim || true
        grep -h VmSwap /proc/$(pgrep -nf 'jsl-twi[n]')/status""")
    expect(int(swapped.split()[1]) > 0, "nothing of the JVM is in swap")


def server_sleeps_and_wakes(guest: Guest, api: Client, name: str, cycles: int,
                            **fields: object) -> None:
    """A release keeps the volume, and then the same JVM adds a row after each sleep."""
    server = Ledger(api, name, access="public", **fields).release("first").add("0")
    server.release("second", hibernate=True, idle_ms=2000)
    same("the response through Caddy", "second",
         guest.run(f"curl -fsS https://{name}.fn.{DOMAIN}/"))
    with repeating(server.call):  # so that it stays awake
        swap_out(guest)
    first = await_image(server)
    for cycle in range(1, cycles + 1):
        response = server.call(f"add?{cycle}")
        same(f"wake {cycle}", (200, "true"), (response.status, response.headers["JSL-Woken"]))
        same("the sleeping instance", first["id"], await_image(server)["id"])
    same("the rows", [str(row) for row in range(cycles + 1)], server.lines())
    same("the shutdown hooks", ["first"], server.lines("hooks"))
    api.ok("DELETE", f"/functions/{name}")
    say(f"{name} has woken {cycles} times")


def install_c_tests(guest: Guest) -> None:
    """/opt/tests looks like a build tree, with the helpers of the installed packages."""
    guest.run("""
        mkdir -p /opt/tests/lib/runner
        cd /opt/tests
        tar -xm
        cp /usr/libexec/jsl/* /usr/share/jsl/jsl-agent.jar lib/runner""",
              (guest.system.packages / "tests.tar").read_bytes())


def passes_c_tests(guest: Guest, pattern: str, case: str = "") -> None:
    """A skipped case is a failure. The tests run in the root control group, to make their own."""
    guest.show(f"""
        echo $$ >/sys/fs/cgroup/cgroup.procs
        export JSL_BUILD=/opt/tests {case and f"CK_RUN_CASE={case}"}
        cd /opt/tests
        failed=
        for test in {pattern}; do
            $test 2>&1 | tee output && grep -q 'Checks: [1-9]' output &&
                ! grep -q SKIPPED output || failed+=" $test"
        done
        [ -z "$failed" ] || ! echo "FAILED:$failed" """)


def passes_kernel_tests(guest: Guest) -> None:
    guest.run("systemctl stop jsl-gateway jsl-peer")
    passes_c_tests(guest, "tests/io/test_runner_{calls,cgroup,image}")
    passes_c_tests(guest, "tests/io/test_runner_instance_idle",
                   "w8_owners_share_the_cpu_by_their_shares")
    same("the remaining control groups", "", guest.run("find /sys/fs/cgroup -name 'jsl-box-*'"))
    guest.run("systemctl start jsl-peer jsl-gateway")
    say("the tests of the kernel's interfaces pass")


def check_machine(guest: Guest, api: Client) -> None:
    has_usual_settings(guest)
    server_sleeps_and_wakes(guest, api, "ledger", 3)
    check_explains_obstacles(guest)
    contains_hostile_programs(guest)
    install_c_tests(guest)
    passes_kernel_tests(guest)
