#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""A worker's low limit of open files moves WebSockets to further instances, and pages load."""

import resource
from contextlib import ExitStack

from fixture import Cluster, same
from fixture.streams import SERVER, WebSocket
from streaming_function import Function

OPEN_FILES = 800
CAPACITY = OPEN_FILES // 8  # a quarter of the files, and two for each stream

with Cluster().start() as cluster, ExitStack() as sockets:
    api, worker = cluster.gateway.client, cluster.peers[0].process
    resource.prlimit(worker.pid, resource.RLIMIT_NOFILE, (OPEN_FILES, OPEN_FILES))
    chat = Function(api, "chat", SERVER, max_instances=2)
    for _ in range(2 * CAPACITY):
        same("the echo", b"hello", sockets.enter_context(chat.websocket()).ask(b"hello"))
    with WebSocket(api, chat.path + "/ws") as refused:
        same("a further handshake", (503, "full"), refused.response.verdict)
    api.ok("GET", chat.path + "/")
