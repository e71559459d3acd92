# SPDX-License-Identifier: BSD-2-Clause
"""Real projects work at the printed URL after init and deploy, without an edit or an option."""

import re
from pathlib import Path

from fixture import SOURCE, expect, same
from harness import APPS, DOMAIN, Row, Run

COMMANDS = "jsl-client init\njsl-client deploy"


def row(name: str, project: Path, path: str, guide: str = "frameworks") -> Row:
    def check(run: Run) -> None:
        (run.project / "jsl.json").unlink(missing_ok=True)
        printed = run.shell(f"{COMMANDS} 2>&1")
        expect("not built" not in printed, f"init has missed the artifact:\n{printed}")
        function = re.findall(rf"http://([\w-]+)\.{DOMAIN}", printed)[0]
        same(f"the status of {path}", 200, run.function(function).send("GET", path).status)

    return Row(f"init-{name}", project, check, documented=COMMANDS, guide=f"doc/guides/{guide}.md")


ROWS = [
    row("spring-mvc", SOURCE / "examples/spring-boot", "/login"),
    *(row(name, APPS / name, "/hello?name=Ann") for name in ("webflux", "quarkus", "micronaut")),
    *(row(f"lambda-{name}", APPS / "lambdas" / name, "/items/tea?tag=a", "lambda")
      for name in ("serverless-container", "quarkus", "micronaut")),
]
