# SPDX-License-Identifier: BSD-2-Clause
"""python3 -m jsl_rbd CONFIG: serves the connection on its standard input and output.

The request and the reply are each one line of JSON. The permissions of the socket decide who may
send a request.
"""

import json
import os
import sys
from pathlib import Path

from .request import parse, read_config
from .system import Refusal
from .verbs import carry_out

REQUEST_MAX_BYTES = 16384


def serve(config: Path) -> dict[str, str]:
    line = sys.stdin.buffer.readline(REQUEST_MAX_BYTES)
    try:
        return {"output": carry_out(parse(read_config(config), line))}
    except (OSError, Refusal) as error:
        return {"error": str(error)}


os.umask(0o022)
print(json.dumps(serve(Path(sys.argv[1]))))
