#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""The time from saving a one-file handler to its new response, with deploy --watch on --dev.

    watch.py [-n SAVES] [-i SECONDS]      (30 saves, 2 s apart)

Run by make bench-watch. The handler is called throughout, and no call may fail.
"""

import lab
from fixture import BIN, Cluster, DevCluster, wait_for
from functions import parse_arguments, timed_ms, verdict

HANDLER = """import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { out.write("%d".getBytes()); }
    }
}
"""


def save_and_wait(cluster: Cluster, number: int) -> None:
    (cluster.dir / "Hello.java").write_text(HANDLER % number)
    wait_for("the new response",
             lambda: cluster.gateway.client.ok("GET", "/fn/hello").text == str(number),
             interval_s=0.01)


def main() -> None:
    args = parse_arguments([], n=30)
    with DevCluster().start() as cluster:
        api, source = cluster.gateway.client, cluster.dir / "Hello.java"
        source.write_text(HANDLER % -1)
        client = cluster.spawn("client", [f"{BIN}/jsl-client", "-g", api.url(), "deploy", "--watch",
                                          "hello", str(source)])
        wait_for("the first deployment", lambda: "watching" in client.last_lines())
        times_ms = [timed_ms(lambda: save_and_wait(cluster, n), args.i) for n in range(args.n)]
        client.end()
    lab.row("", "p50", "p90", "max")
    lab.row("save to response, ms", *(round(lab.percentile(times_ms, p)) for p in (50, 90, 100)))
    verdict("slowest save, ms", max(times_ms), 1000, None, most=True)


if __name__ == "__main__":
    main()
