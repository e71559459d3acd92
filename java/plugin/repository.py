# SPDX-License-Identifier: BSD-2-Clause
"""Writes the Maven repository that a gateway serves, with the plugin as its only artifact.

Maven never downloads a version twice, so the version ends with a hash of the plugin's contents.
The files depend on nothing else, so all gateways of one build serve the same bytes.
"""

import argparse
import hashlib
import io
import zipfile
from pathlib import Path

ARTIFACT = "jsl-maven-plugin"
MANIFEST = b"Manifest-Version: 1.0\r\nMain-Class: jsl.plugin.Main\r\n\r\n"
TEMPLATES = Path(__file__).parent
HASH_DIGITS = 12


def contents(classes: Path) -> dict[str, bytes]:
    return {
        "META-INF/MANIFEST.MF": MANIFEST,
        "META-INF/maven/plugin.xml": (TEMPLATES / "plugin.xml").read_bytes(),
        "META-INF/plexus/components.xml": (TEMPLATES / "components.xml").read_bytes(),
        **{path.relative_to(classes).as_posix(): path.read_bytes()
           for path in sorted(classes.rglob("*.class"))}}


def pack(entries: dict[str, bytes]) -> bytes:
    """The jar is not compressed, because versions of zlib differ in their output."""
    jar = io.BytesIO()
    with zipfile.ZipFile(jar, "w") as archive:
        for name, data in entries.items():
            archive.writestr(zipfile.ZipInfo(name, (1980, 2, 1, 0, 0, 0)), data)
    return jar.getvalue()


def publish(path: Path, data: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data)
    for algorithm in "sha1", "sha256":
        Path(f"{path}.{algorithm}").write_text(hashlib.new(algorithm, data).hexdigest())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", help="the version of jsl")
    parser.add_argument("classes", type=Path)
    parser.add_argument("repository", type=Path)
    args = parser.parse_args()
    entries = contents(args.classes)
    pom = (TEMPLATES / "pom.xml").read_bytes()
    version = f"{args.release}-{hashlib.sha256(pack(entries) + pom).hexdigest()[:HASH_DIGITS]}"

    def complete(template: bytes) -> bytes:
        return template.replace(b"@VERSION@", version.encode())

    entries["META-INF/maven/plugin.xml"] = complete(entries["META-INF/maven/plugin.xml"])
    folder = args.repository / "jsl" / ARTIFACT
    publish(folder / version / f"{ARTIFACT}-{version}.jar", pack(entries))
    publish(folder / version / f"{ARTIFACT}-{version}.pom", complete(pom))
    publish(folder / "maven-metadata.xml",
            complete((TEMPLATES / "maven-metadata.xml").read_bytes()))


if __name__ == "__main__":
    main()
