# SPDX-License-Identifier: BSD-2-Clause
"""guide.py PAGE: runs the console blocks of a page in one shell, and compares their output.

Each Java block becomes a file with the name of its public class. In an expected output, an ellipsis
matches any part of a line, or any lines if it stands alone. The width of columns does not count.
$JSL_GATEWAY replaces the address of jsl-gateway --dev.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

LIMIT_S = 900
DEV_URL = "http://127.0.0.1:8888"


def blocks(page: str, language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", page, re.M | re.S)


def matches(expected: str, got: str) -> bool:
    expected, got = (re.sub(" +", " ", text.rstrip("\n")) + "\n" for text in (expected, got))
    pattern = "".join("(?:.*\n)*" if line == "…\n" else re.escape(line).replace("…", ".*")
                      for line in expected.splitlines(keepends=True))
    return re.fullmatch(pattern, got) is not None


def main() -> int:
    page = Path(sys.argv[1]).read_text(encoding="utf-8")
    for source in blocks(page, "java"):
        name = re.findall(r"public class (\w+)", source)[0]
        Path(f"{name}.java").write_text(source, encoding="utf-8")
    console = "".join(blocks(page, "console")).replace(DEV_URL, os.environ["JSL_GATEWAY"])
    port = os.environ["JSL_GATEWAY"].rpartition(":")[2]
    console = console.replace(".localhost:8888", f".localhost:{port}")
    steps = re.findall(r"^\$ ((?:.*\\\n)*.*\n)((?:(?!\$ ).*\n)*)", console, re.M)
    assert len(steps) == page.count("\n$ ") > 0, "a command stands outside of a console block"
    script = "".join(f"{command}printf '\\0%d\\0' $?\n" for command, _ in steps)
    parts = subprocess.check_output(
        ["bash", "-o", "pipefail", "-c", script], stdin=subprocess.DEVNULL,
        stderr=subprocess.STDOUT, encoding="utf-8", timeout=LIMIT_S).split("\0")
    failed = 0
    for (command, expected), got, code in zip(steps, parts[:-1:2], parts[1::2], strict=True):
        print(f"$ {command}{got}", end="")
        if code != "0" or not matches(expected, got):
            print(f"FAILED: {command}exit code {code}; the page expects:\n{expected}")
            failed = 1
    return failed


if __name__ == "__main__":
    sys.exit(main())
