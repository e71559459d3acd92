# SPDX-License-Identifier: BSD-2-Clause
"""Runs wrk with one thread, and reads its figures."""

import re
import subprocess

UNIT_MS = {"us": 1e-3, "ms": 1, "s": 1e3, "m": 6e4}


def time_ms(before: str, report: str) -> float:
    """The time behind the pattern @before."""
    found = re.search(before + r"\s+([\d.]+)(us|ms|s|m)", report)
    if found is None:
        raise SystemExit(f"wrk printed no {before}:\n{report}")
    return float(found[1]) * UNIT_MS[found[2]]


def run(seconds: int, connections: int, url: str, *options: str) -> dict[str, float]:
    """Answers a second, their times in ms, and the requests without a 2xx answer."""
    report = subprocess.run(["wrk", "-t1", f"-c{connections}", f"-d{seconds}s", "--latency",
                             "--timeout", "10s", *options, url],
                            capture_output=True, text=True, check=True).stdout
    failures = re.findall(r"(?:3xx responses:|connect|read|write|timeout) (\d+)", report)
    return {"rate": float(re.findall(r"Requests/sec:\s+([\d.]+)", report)[0]),
            "p50": time_ms("50%", report),
            "p99": time_ms("99%", report),
            "worst": time_ms(r"Latency\s+\S+\s+\S+", report),
            "failed": sum(int(n) for n in failures)}
