#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Cached answers of the gateway beside a bare evhttp server that says "hello".

    cached.py [-n ROUNDS] [-i SECONDS] [-k SECONDS]      (5 rounds of 1 s; kill: 8 s)

Run by make bench-http, with wrk -t1 -c32, in a network namespace of its own where that
is allowed; needs a JDK, as jsl-gateway --dev does. A request is a POST of a source of
600 bytes, the same each time and answered once before, so that the cache answers it.

    hello GET, POST   bench/hello, which looks at nothing; POST with the same source
    gateway           jsl-gateway --dev; they take turns, a figure is the median of the
                      rounds; the ratio is that to the figure of hello GET, the most
                      that evhttp does
    leader killed     the gateway of a cluster of three peers, -k seconds long; the
                      leader's process is killed after a quarter of that. With
                      cache { invalidate-on-leader-change } false, and true: then what
                      was cached is run once more

Times in ms, of wrk's own. A failed request is one without a 2xx answer, or without any.
"""

import argparse
import os
import shutil
import sys
import threading

import lab
import wrk
from fixture import BIN, BUILD, Client, wait_for

WAIT_S = 60
HELLO, DEV = 29601, 29602
SOURCE = """public class Cached {
    public static void main(String[] args) {
        System.out.println("cached");
    }
}
"""
SOURCE += "//" + "." * (600 - len(SOURCE) - 3) + "\n"
SCRIPT = f"""wrk.method = "POST"
wrk.headers["Content-Type"] = "text/x-java-source"
wrk.body = [[
{SOURCE}]]
"""


def fill_cache(gateway: Client) -> None:
    wait_for("a cached response", lambda: gateway.try_send(
        "POST", "/compileandrun", SOURCE, Content_Type="text/x-java-source"),
        lambda response: (response.status, response.headers["Cached-Response"]) == (200, "true"))


class Daemons:
    def __init__(self):
        self.lab = lab.Lab(self.on_line)
        self.leader = None
        self.script = os.path.join(self.lab.dir, "post.lua")
        with open(self.script, "w") as f:
            f.write(SCRIPT)

    def on_line(self, key, words, us):
        # "3: switching from ELECTION to LEADING"
        if words[1:3] == ["switching", "from"] and words[5] == "LEADING":
            self.leader = key

    def close(self):
        self.lab.stop()


def load(seconds, url, script=None):
    return wrk.run(seconds, 32, url, *(["-s", script] if script else []))


def show(name, results, base):
    """base: the results of hello in the same rounds"""
    mid = {k: lab.percentile([r[k] for r in results], 50) for k in results[0]}
    mid["ratio"] = mid["rate"] / lab.percentile([b["rate"] for b in base], 50)
    lab.row(name, f"{mid['rate']:.0f}", f"{mid['p99']:.2f}", f"{mid['worst']:.1f}",
            sum(r["failed"] for r in results), f"{mid['ratio']:.2f}")
    return mid


def steady(args):
    daemons = Daemons()
    daemons.lab.start("hello", [BUILD / "bench/hello", str(HELLO)])
    daemons.lab.start("dev", [BIN / "jsl-gateway", "--dev", "--http", f"127.0.0.1:{DEV}"])
    fill_cache(Client(f"127.0.0.1:{DEV}"))
    hello, path = f"http://127.0.0.1:{HELLO}/", f"http://127.0.0.1:{DEV}/compileandrun"
    runs = {"hello GET": (hello, None), "hello POST": (hello, daemons.script),
            "gateway": (path, daemons.script)}
    results = {name: [] for name in runs}
    for _ in range(args.n):
        for name, run in runs.items():
            results[name].append(load(args.i, *run))
    daemons.close()
    return results


def killed(seconds, invalidate):
    """(hello just before, the gateway)"""
    daemons = Daemons()
    daemons.lab.start("hello", [BUILD / "bench/hello", str(HELLO)])
    cluster = daemons.lab.cluster(3, f"cache {{ invalidate-on-leader-change = {invalidate} }}")
    gateway = cluster.start().gateway.client
    peers = {peer.name: peer for peer in cluster.peers}
    fill_cache(gateway)
    hello = load(seconds, f"http://127.0.0.1:{HELLO}/")
    old = daemons.leader
    timer = threading.Timer(seconds / 4, peers[old].kill)
    timer.start()
    result = load(seconds, gateway.url("/compileandrun"), daemons.script)
    timer.join()
    if not daemons.lab.wait(lambda: daemons.leader != old, WAIT_S):
        raise SystemExit("cached.py: no next leader")
    daemons.close()
    return hello, result


def main():
    args = argparse.ArgumentParser(description="see the head of this file")
    args.add_argument("-n", type=int, default=5)
    args.add_argument("-i", type=int, default=1)
    args.add_argument("-k", type=int, default=8)
    args = args.parse_args()
    if min(args.n, args.i, args.k) < 1:
        raise SystemExit("cached.py: no number")
    if not shutil.which("wrk"):
        print("skipped: no wrk")
        return 0
    lab.isolate()
    lab.row("wrk -t1 -c32", "answers/s", "p99 ms", "worst ms", "failed", "ratio")
    results = steady(args)
    for name in results:
        ours = show(name, results[name], results["hello GET"])
    fails = sum(r["failed"] for r in results["gateway"])
    for invalidate in "false", "true":
        hello, result = killed(args.k, invalidate)
        fails += result["failed"]
        show(f"leader killed, invalidate = {invalidate}", [result], [hello])
    for text, met in ((f"gateway >= 0.9 of hello ({ours['ratio']:.2f})",
                       ours["ratio"] >= 0.9),
                      ("gateway, p99 <= 5 ms", ours["p99"] <= 5),
                      ("no request failed", fails == 0)):
        print(f"  {'met' if met else 'NOT MET':<8} {text}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
