# SPDX-License-Identifier: BSD-2-Clause
"""Reads the recipes in doc/operations, and follows them.

A recipe is a section with numbered steps that each begin with their place in bold, such as
"**On each voter**". A test only says which machines a place stands for, and in which order. The
blocks of the step then run on one machine after the other: `sh` has commands, and `conf` has
sections for the configuration. A step that says "follow [RECIPE](…)" runs that recipe first: on the
same machine, or at the places of the test if the step begins with "For".

A command that needs root must begin with sudo. The tests check that, and run it without sudo.
"""

import re
import textwrap
from dataclasses import dataclass

from fixture import SOURCE, expect
from machines import Machine

MANUAL = SOURCE / "doc" / "operations"
PAGES = ("written-list.md", "backups.md", "recovery.md", "upgrading.md",
         "../../tests/integration/recipes/earlier.md")
ROOT_PATH = r"/(etc|var/lib|root)/"
# jsl-client reads the token in /etc/jsl.
NEEDS_ROOT = rf"^(apt|jsl-client|systemctl) |{ROOT_PATH}"


@dataclass
class Step:
    place: str
    recipe: str  # that it follows
    blocks: list[tuple[str, str]]  # the language and the text


def without_sudo(commands: str) -> str:
    """Checks that a user with sudo can run the commands, and returns them without sudo."""
    unquoted = re.sub(r"'[^']*'", "", commands)
    expect(not re.search(rf"[<>] *{ROOT_PATH}", unquoted), f"sudo does not redirect: {commands}")
    for command in re.split(r"[\n|;]|&&|\$\(|\b(?:if|then|while|until|do)\b", unquoted):
        command = command.strip()
        expect(command.startswith("sudo ") or not re.search(NEEDS_ROOT, command),
               f"this command needs sudo: {command}")
    expect("sudo jsl-client" not in commands, f"jsl-client needs sudo -E: {commands}")
    return re.sub(r"\bsudo (-E )?", "", commands)


def parse_step(title: str, text: str) -> Step:
    place = re.match(r"\*\*(.+?)\*\*", text)
    blocks = [(language, textwrap.dedent(without_sudo(block) if language == "sh" else block))
              for language, block in re.findall(r"(?ms)^ +```(\w*)\n(.*?)^ +```$", text)]
    assert place, f"{title}: a step names no place: {text}"
    assert {language for language, _ in blocks} <= {"sh", "conf"}, f"{title}: an unknown block"
    recipe = re.search(r"follow \[(.+?)\]\(", " ".join(text.split()))
    return Step(place[1], recipe[1] if recipe else "", blocks)


def read_recipes() -> dict[str, list[Step]]:
    recipes = {}
    for page in PAGES:
        parts = re.split(r"(?m)^#+ (.*)\n", (MANUAL / page).read_text(encoding="utf-8"))
        for title, text in zip(parts[1::2], parts[2::2]):
            steps = re.findall(r"(?m)^\d+\. (.*\n(?: .*\n|\n)*)", text)
            if any(step.startswith("**") for step in steps):
                recipes[title] = [parse_step(title, step) for step in steps]
    return recipes


def read_functions() -> str:
    """Returns the shell functions that the guide defines outside of its recipes."""
    page = (MANUAL / PAGES[0]).read_text(encoding="utf-8")
    return without_sudo("".join(re.findall(r"(?ms)^```sh\n(.*?)^```$", page)))


def take_step(step: Step, machine: Machine) -> None:
    if step.recipe:
        follow(step.recipe, {inner.place: [machine] for inner in read_recipes()[step.recipe]})
    for language, text in step.blocks:
        if language == "conf":
            machine.configure(text)
        else:
            machine.run(text, read_functions())


def follow(title: str, places: dict[str, list[Machine]]) -> None:
    for number, step in enumerate(read_recipes()[title], 1):
        print(f"-- {title}, step {number}: {step.place}")
        if step.place.startswith("For "):
            follow(step.recipe, places)
            continue
        expect(step.place in places, f"{title}: the test does not know '{step.place}'")
        for machine in places[step.place]:
            take_step(step, machine)
