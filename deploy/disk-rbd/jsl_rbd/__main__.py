# SPDX-License-Identifier: BSD-2-Clause
"""python3 -m jsl_rbd CONFIG: serves the socket from systemd, or else its standard input and output.

The request and the reply are each one line of JSON. The permissions of the socket decide who may
send a request. Each connection gets a fork of this process, because a new Python would need longer
to load its modules than most verbs take.
"""

import json
import os
import signal
import socket
import sys
from pathlib import Path

from .request import parse, read_config
from .system import Refusal
from .verbs import carry_out

REQUEST_MAX_BYTES = 16384
LISTENER_FD = 3  # see sd_listen_fds(3)


def serve(config: Path) -> dict[str, str]:
    line = sys.stdin.buffer.readline(REQUEST_MAX_BYTES)
    try:
        return {"output": carry_out(parse(read_config(config), line))}
    except (OSError, Refusal) as error:
        return {"error": str(error)}


def fork_for_each_connection() -> None:
    """Returns only in a child, whose standard input and output are the connection."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    with socket.socket(fileno=LISTENER_FD) as listener:
        listener.setblocking(True)
        while True:
            with listener.accept()[0] as connection:
                if os.fork() == 0:
                    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                    for stream in sys.stdin, sys.stdout:
                        os.dup2(connection.fileno(), stream.fileno())
                    return


os.umask(0o022)
if os.environ.pop("LISTEN_FDS", None):
    fork_for_each_connection()
print(json.dumps(serve(Path(sys.argv[1]))), flush=True)
