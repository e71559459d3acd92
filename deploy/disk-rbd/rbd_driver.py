#!/usr/bin/python3 -IS
# SPDX-License-Identifier: BSD-2-Clause
"""rbd_driver.py VERB: the disk driver for Ceph RBD (doc/internals/protocols/disks.md).

It has no privileges, and only passes the verb and its variables to the service in jsl_rbd.
"""

import json
import os
import socket
import sys

SOCKET = os.environ.get("JSL_RBD_SOCKET", "/run/jsl-disk-rbd.socket")


def ask(verb: str) -> dict[str, str]:
    variables = {name: text for name, text in os.environ.items() if name.startswith("JSL_DISK_")}
    with socket.socket(socket.AF_UNIX) as service:
        service.connect(SOCKET)
        service.sendall(json.dumps({"verb": verb, **variables}).encode() + b"\n")
        return dict(json.loads(service.makefile().readline()))


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(f"usage: {sys.argv[0]} check|create|attach|detach|resize|delete")
    try:
        reply = ask(sys.argv[1])
    except PermissionError:
        sys.exit(f"cannot reach the service at {SOCKET}, which admits only the group jsl-disks; "
                 "give the peer's unit SupplementaryGroups=jsl-disks")
    except OSError as error:
        sys.exit(f"cannot reach the service at {SOCKET}: {error.strerror}; check that it runs")
    except ValueError:
        sys.exit(f"the service at {SOCKET} has stopped without a reply; see its log")
    if "error" in reply:
        sys.exit(reply["error"])
    if reply["output"]:
        print(reply["output"])


if __name__ == "__main__":
    main()
