#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""How jsl-client reads a zip of sources, and sources in Windows-1252."""

import unittest
import zipfile
from pathlib import Path
from typing import Any

from commands import CREATED, DIAGNOSTICS, OK, InFolder, end
from scripted import client, problem, stream
from uploads import UPLOAD

NO_ARCHIVES = problem(403, "forbidden", "archive: f is a private task")


def pack(files: dict[str, bytes], method: int = zipfile.ZIP_DEFLATED) -> None:
    with zipfile.ZipFile("hw.zip", "w", method) as archive:
        for name, data in files.items():
            archive.writestr(name, data)


def sent(words: str, *answers: bytes) -> Any:
    return client("submit " + words, *answers, CREATED).requests[-1].json()


class Zips(InFolder):
    def test_only_the_sources_are_sent(self) -> None:
        for folder, other in [("", "notes.pdf"), ("./", ".history/A.java"),
                              ("Übung 1/", "__MACOSX/Übung 1/._Main.java"),
                              ("hw\\src\\", "hw\\bin\\Main.class"),
                              ("src/", "src/test/T.java"),
                              ("hw/src/main/java/", "hw/target/Generated.java")]:
            pack({folder + "A/B.java": b"b", folder + "Main.java": "ü".encode("utf-16"),
                  other: b"Main"})
            self.assertEqual(sent("hw.zip"), {"sources": [
                {"name": "Main.java", "text": "ü"}, {"name": "A/B.java", "text": "b"}]})

    def test_an_archive_that_can_run_stays_an_archive(self) -> None:
        for name, data in [("app/A.class", b"\0\5app/A"), ("lib/a.jar", b""),
                           ("META-INF/MANIFEST.MF", b"Main-Class: A\n")]:
            pack({"A.java": b"a", name: data})
            self.assertEqual(list(sent("hw.zip", *UPLOAD)), ["archive"])
        pack({"B.java": b"b"})
        self.assertEqual(list(sent("hw.zip A.java", *UPLOAD)), ["sources", "jars"])

    def test_a_task_that_refuses_the_classes_gets_the_sources(self) -> None:
        pack({"A.java": b"a", "A.class": b"A"})
        self.assertEqual(sent("--function f hw.zip", *UPLOAD, NO_ARCHIVES),
                         {"function": "f", "sources": [{"name": "A.java", "text": "a"}]})
        for refusal in NO_ARCHIVES, problem(404, "not_found", "f is gone"):
            client("submit --function f hw.zip", *UPLOAD, NO_ARCHIVES, refusal, code=125)
        pack({"A.class": b"A"})
        self.assertIn("hw.zip has 0 .java files",
                      client("submit --function f hw.zip", *UPLOAD, NO_ARCHIVES, code=125).err)

    def test_a_compile_error_names_the_entry(self) -> None:
        pack({"hw/A.java": b"a", "hw/B.java": b"b"})
        failed = end("compile_error", diagnostics=[dict(DIAGNOSTICS[0], file="B.java")])
        self.assertIn("hw.zip/hw/B.java:3:9",
                      client("submit -f hw.zip", CREATED, stream(failed), code=126).err)

    def test_a_damaged_or_oversized_zip_sends_nothing(self) -> None:
        pack({"A.java": b"right"}, zipfile.ZIP_STORED)
        Path("hw.zip").write_bytes(Path("hw.zip").read_bytes().replace(b"right", b"wrong"))
        self.assertIn("hw.zip/A.java is damaged", client("submit hw.zip", code=2).err)
        pack({f"{i}.java": b"" for i in range(65)})
        self.assertIn("has 65 .java files", client("submit hw.zip", code=2).err)
        pack({f"{i}.java": b" " * (5 << 20) for i in range(2)})
        self.assertIn("1.java exceeds the size limit", client("submit hw.zip", code=2).err)


class Windows1252(InFolder):
    def test_the_warning_shows_how_a_literal_was_read(self) -> None:
        text = '// Grün\r\n"a"\r\n\tString s = "5 €";\r\n'
        Path("A.java").write_bytes(text.encode("cp1252"))
        self.assertEqual(sent("A.java")["sources"][0]["text"], text)
        run = client("run A.java", OK)
        self.assertEqual(run.requests[0].body, text.encode())
        self.assertRegex(run.err, 'A.java .* Windows-1252.*: String s = "5 €";\n')

    def test_a_byte_order_mark_rules_it_out(self) -> None:
        Path("A.java").write_bytes(b"\xef\xbb\xbf// \xfc")
        self.assertIn("byte 0xfc is not UTF-8", client("submit A.java", code=2).err)


if __name__ == "__main__":
    unittest.main()
