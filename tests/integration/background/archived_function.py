# SPDX-License-Identifier: BSD-2-Clause
"""Script.java as a jar with a library, which gets a class archive."""

import functools
import re
import subprocess
from pathlib import Path
from zipfile import ZipFile, ZipInfo

from fixture import Client, Cluster, wait_for
from script_function import SOURCE, Script

LIBRARY = """public class Library {
    static final long BEGAN = System.nanoTime();
    static Runnable unused() { return () -> { }; } }"""
LAUNCHER = """public class Launcher {
    public static void premain(String arguments) { }
    public static void main(String[] args) throws Exception {
        if (System.getenv("PICKY") != null && java.nio.file.Files.readString(
                java.nio.file.Path.of("/proc/self/cmdline")).contains("-Xshare:on"))
            System.exit(3);
        System.out.println(Library.BEGAN);
        System.out.println("modified " + Library.class.getResource("Library.class")
            .openConnection().getLastModified());
        Script.main(args);
    } }"""


@functools.cache
def build(directory: Path) -> Path:
    """Returns a directory with all.jar, agent.jar, and app.jar, which needs library.jar."""
    (classes := directory / "classes").mkdir()
    (app := directory / "app").mkdir()
    for name, source in ("Library", LIBRARY), ("Launcher", LAUNCHER):
        (classes / f"{name}.java").write_text(source)
    subprocess.run(["javac", "-d", classes, SOURCE, *classes.glob("*.java")], check=True)
    for jar, pattern, more in (("library.jar", "Library.class", ""), ("all.jar", "*.class", ""),
                               ("agent.jar", "Launcher.class", "Premain-Class: Launcher\n"),
                               ("app.jar", "[LS][ac]*.class", "Class-Path: library.jar\n")):
        with ZipFile(app / jar, "w") as out:
            out.writestr(ZipInfo("META-INF/MANIFEST.MF"), f"Main-Class: Launcher\n{more}")
            for file in classes.glob(pattern):
                out.writestr(ZipInfo(file.name), file.read_bytes())  # undated, as if reproducible
    return app


class Archived(Script):
    """A server that appends a row to its volume in each start, as a migration would."""

    def __init__(self, cluster: Cluster, api: Client, name: str, options: str = "",
                 artifact: str = "all.jar", volume: bool = True) -> None:
        super().__init__(api, name)
        self.cluster = cluster
        self.client("deploy", f"{build(cluster.dir) / artifact} --server --health-path / "
                    f"{options} " + ("--volume data -- add=start serve" if volume else "-- serve"))

    def has_archive(self) -> bool:
        self.rows()
        return bool(self.await_states("idle")[0]["class_archive"])

    def restart(self) -> bool:
        """Returns whether the new instance has the archive. The old one completes its list."""
        self.client("restart")
        return self.has_archive()

    def modified_s(self) -> set[int]:
        """What its instances would send as Last-Modified for a resource in a jar."""
        return {int(ms) // 1000 for ms in re.findall(r"modified (-?\d+)", self.client("logs"))}

    def builds(self) -> int:
        return len(self._lines(f"class archive of {self.name}: built"))

    def failures(self) -> list[str]:
        return self._lines(f"no class archive of {self.name}:")

    def _lines(self, text: str) -> list[str]:
        """A node has each line in two files."""
        return sorted({line for line in self.cluster.logs().splitlines() if text in line})

    def await_builds(self, count: int) -> None:
        wait_for(f"{count} builds", lambda: (self.builds(), self.failures()),
                 lambda found: found[0] == count)

    def obtain_archive(self) -> None:
        builds = self.builds()
        assert not self.restart()
        self.await_builds(builds + 1)
        assert self.restart(), self.failures()
