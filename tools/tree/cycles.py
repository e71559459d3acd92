# SPDX-License-Identifier: BSD-2-Clause
"""Finds the C files of lib/ that call each other in a cycle.

A shared header hides such a cycle from a check of includes, so this program reads the symbols of
the object files. It prints each cycle that has too many files or spans several folders.
"""

import argparse
import subprocess
import sys
from pathlib import Path

FILES_MAX = 4
# In each of these folders, the files are parts of one object. Their cycles must not grow.
LARGER_MODULES = {"lib/cluster": 13, "lib/node": 6}
# The files below this folder have no cycle at all.
ACYCLIC = Path("lib/app/functions/pool")

# For each source file: the files that it refers to, and the symbols that it uses there.
Graph = dict[Path, dict[Path, set[str]]]


def find_objects(source: Path, build: Path) -> dict[str, Path]:
    """Maps each object file to its source. Automake puts a target's name before some names."""
    objects = {}
    for handle in (build / "lib").rglob("*.lo"):
        origin = handle.parent.relative_to(build) / (handle.stem.rpartition("-")[2] + ".c")
        static = handle.with_suffix(".o")
        shared = handle.parent / ".libs" / static.name
        if (source / origin).exists():
            objects[str(shared if shared.exists() else static)] = origin
    return objects


def read_graph(objects: dict[str, Path]) -> Graph:
    listing = subprocess.run(["nm", "-A", "-P", "-g", *objects], check=True, text=True,
                             stdout=subprocess.PIPE).stdout
    definitions = {}
    uses = []
    for line in listing.splitlines():
        name, _, entry = line.rpartition(": ")
        symbol, kind = entry.split()[:2]
        if kind == "U":
            uses.append((objects[name], symbol))
        else:
            definitions[symbol] = objects[name]
    graph: Graph = {file: {} for file in objects.values()}
    for file, symbol in uses:
        if symbol in definitions:
            graph[file].setdefault(definitions[symbol], set()).add(symbol)
    return graph


def reachable(graph: Graph, start: Path) -> set[Path]:
    seen = {start}
    pending = [start]
    while pending:
        new = graph[pending.pop()].keys() - seen
        seen |= new
        pending += new
    return seen


def find_cycles(graph: Graph) -> list[list[Path]]:
    """Returns the strongly connected components with several files, the largest first."""
    reach = {file: reachable(graph, file) for file in graph}
    groups = {frozenset(other for other in reach[file] if file in reach[other]) for file in graph}
    cycles = [sorted(group) for group in groups if len(group) > 1]
    return sorted(cycles, key=lambda cycle: (-len(cycle), cycle))


def report(graph: Graph, cycle: list[Path]) -> None:
    print(f"{len(cycle)} files call each other: {' '.join(map(str, cycle))}")
    for caller in cycle:
        for callee in cycle:
            if callee in graph[caller]:
                print(f"  {caller} -> {callee}: {' '.join(sorted(graph[caller][callee]))}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=Path)
    parser.add_argument("build", type=Path)
    args = parser.parse_args()
    objects = find_objects(args.source, args.build)
    if not objects:
        sys.exit(f"no object files under {args.build}/lib")
    graph = read_graph(objects)
    for cycle in find_cycles(graph):
        limit = LARGER_MODULES.get(str(cycle[0].parent), FILES_MAX)
        if ACYCLIC in cycle[0].parents:
            limit = 1
        if len(cycle) > limit or len({file.parent for file in cycle}) > 1:
            report(graph, cycle)


if __name__ == "__main__":
    main()
