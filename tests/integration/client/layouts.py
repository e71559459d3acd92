#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""Which files of a directory or a thin jar jsl-client uploads."""

import io
import os
import struct
import unittest
import zipfile
from pathlib import Path
from unittest import mock

from commands import OK, InFolder
from scripted import ENV, Run, answer, client, problem
from uploads import DEPLOYED, HAS, UPLOAD, sha256


def write(path: str, text: str = "") -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


def jar(path: str, class_path: str = "", newline: str = "\r\n") -> None:
    line = f"Class-Path: {class_path}"
    folded = (newline + " ").join(line[i:i + 20] for i in range(0, len(line), 20))
    lines = ["Main-Class: App", folded, "", "Name: other", "Class-Path: unused.jar", ""]
    write(path)
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr("META-INF/MANIFEST.MF", newline.join(lines))


def packed(run: Run) -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(run.requests[1].body)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def deploy(words: str) -> Run:
    return client(f"deploy f {words}", *UPLOAD, DEPLOYED)


class SpringBoot(InFolder):
    def test_deploy_suggests_extract_for_an_application_with_instances(self) -> None:
        def advice(words: str, **fields: object) -> str:
            function = {"name": "f", "version": 1, "kind": "server", "application": True}
            return client(f"deploy f {words}", *UPLOAD, answer(function | fields, 201)).err

        jar("plain.jar")
        with zipfile.ZipFile("boot.jar", "w") as archive:
            archive.writestr("META-INF/MANIFEST.MF",
                             "Main-Class: org.springframework.boot.loader.JarLauncher\r\n")
        self.assertIn("add --extract", advice("boot.jar"))
        for text in (advice("boot.jar --extract"), advice("boot.jar --extract=no"),
                     advice("plain.jar"), advice("boot.jar", kind="program"),
                     advice("boot.jar", application=False)):
            self.assertNotIn("extract", text)


class Directories(InFolder):
    def setUp(self) -> None:
        super().setUp()
        jar("app/run.jar")

    def test_a_directory_is_packed_as_it_is(self) -> None:
        write("app/www/.well-known/grüße.txt", "hello")
        write("app/www/Example.java")
        os.mkdir("app/logs")
        os.symlink("run.jar", "app/current.jar")
        run = deploy("app --main-jar ./run.jar")
        code = Path("app/run.jar").read_bytes()
        self.assertEqual(packed(run), {
            "run.jar": code, "current.jar": code, "logs/": b"", "www/": b"",
            "www/Example.java": b"", "www/.well-known/": b"",
            "www/.well-known/grüße.txt": b"hello"})
        self.assertEqual(run.requests[2].json(),
                         {"archive": sha256(run.requests[1].body), "main_jar": "run.jar"})

    @mock.patch.dict(ENV)
    def test_files_keep_their_exact_times(self) -> None:
        ENV.pop("SOURCE_DATE_EPOCH", None)
        os.mkdir("app/logs")
        os.utime("app/run.jar", ns=(0, 1714521601_234000000))
        first = deploy("app --main-jar run.jar").requests[1].body
        with zipfile.ZipFile(io.BytesIO(first)) as archive:
            self.assertEqual(struct.unpack_from("<HHIHHQ", archive.getinfo("run.jar").extra),
                             (10, 32, 0, 1, 24, 13358995201_2340000))
        os.utime("app/logs", (1e9, 1e9))
        ENV["TZ"] = "JST-9"
        self.assertEqual(deploy("app --main-jar run.jar").requests[1].body, first)

    @mock.patch.dict(ENV, SOURCE_DATE_EPOCH="1")
    def test_only_a_change_of_content_changes_a_reproducible_archive(self) -> None:
        write("app/conf/a.txt", "1")
        first = deploy("app --main-jar run.jar").requests[1].body
        for path in ("app/run.jar", "app/conf", "app/conf/a.txt"):
            os.utime(path, (1e9, 1e9))
        os.chmod("app/run.jar", 0o600)
        self.assertEqual(deploy("app/ --main-jar run.jar").requests[1].body, first)
        write("app/conf/a.txt", "2")
        self.assertNotEqual(deploy("app --main-jar run.jar").requests[1].body, first)

    def test_private_and_outside_files_are_left_out(self) -> None:
        for path in ("app/.env", "app/.git/config", "app/._run.jar", "app-other/secret"):
            write(path)
        os.symlink("../app-other/secret", "app/file")
        os.symlink("../app-other", "app/folder")
        os.symlink(".", "app/loop")
        os.mkfifo("app/pipe")
        run = deploy("app --main-jar run.jar")
        self.assertEqual(list(packed(run)), ["run.jar"])
        for name in (".env", "pipe"):
            self.assertIn(f"app/{name} is left out", run.err)
        self.assertRegex(run.err, "2 links, such as app/file, are left out .* cp -rL")
        self.assertEqual(run.err.count("link"), 1)

    def test_a_class_path_is_written_as_for_java(self) -> None:
        run = deploy("app --main App --class-path ./conf/:lib/*:. --class-path run.jar;conf")
        self.assertEqual(run.requests[2].json()["class_path"], ["conf", "lib/*", ".", "run.jar"])

    def test_mistakes_get_a_remedy(self) -> None:
        os.mkdir("empty")
        for words, text in [("app", "add --main-jar run.jar"), ("empty", "--class-path"),
                            ("app --main-jar app/run.jar", "try --main-jar run.jar"),
                            ("app --main-jar ../run.jar", "relative path inside"),
                            ("app --class-path run.jar:/lib", "--class-path /lib: must be"),
                            ("empty --class-path .", "is empty"),
                            ("app/run.jar -Dx=1", "--jvm-option")]:
            self.assertIn(text, client(f"deploy f {words}", code=2).err)


class ThinJars(InFolder):
    def setUp(self) -> None:
        super().setUp()
        jar("app/run.jar", "lib/a.jar lib/missing.jar lib/c%20d+.jar")
        jar("app/lib/a.jar", "b.jar ../run.jar", newline="\n")
        for name in ("lib/b.jar", "lib/c d+.jar", "unused.jar"):
            jar(f"app/{name}")
        self.libraries = ["lib/a.jar", "lib/b.jar", "lib/c d+.jar"]

    def test_the_class_path_is_followed(self) -> None:
        run = deploy("app/run.jar --server")
        self.assertEqual(list(packed(run)), ["run.jar", *self.libraries])
        self.assertEqual(run.requests[2].json()["main_jar"], "run.jar")

    def test_a_launch_script_does_not_hide_the_manifest(self) -> None:
        path = Path("app/run.jar")
        path.write_bytes(b'#!/bin/sh\nexec java -jar "$0"\n' + path.read_bytes())
        self.assertEqual(list(packed(deploy("app/run.jar"))), ["run.jar", *self.libraries])

    def test_the_class_path_cannot_leave_the_directory(self) -> None:
        jar("other/x.jar")
        for path in ("app/conf/a.txt", "app/notes.txt", "app/.ssh/key"):
            write(path)
        os.symlink("../other/x.jar", "app/link.jar")
        os.symlink("../other", "app/link")
        outside = os.path.abspath("other/x.jar")
        jar("app/run.jar", f". ./ conf/ notes.txt .ssh/ ../other/x.jar %2e%2e/other/ {outside} "
                           f"file:{outside} link.jar link/ link/x.jar lib/../../other/x.jar")
        run = deploy("app/run.jar")
        self.assertEqual(list(packed(run)), ["run.jar", "conf/", "conf/a.txt"])
        self.assertIn("../other/x.jar of its Class-Path is left out", run.err)

    def test_a_jar_without_libraries_beside_it_is_sent_unchanged(self) -> None:
        jar("app/run.jar", ". lib/missing.jar")
        self.assertEqual(deploy("app/run.jar").requests[2].json(),
                         {"archive": sha256(Path("app/run.jar").read_bytes())})

    def test_named_libraries_replace_the_class_path(self) -> None:
        run = client("deploy f app/run.jar --jar app/unused.jar", HAS, HAS, DEPLOYED)
        self.assertEqual(set(run.requests[2].json()), {"archive", "jars"})

    def test_without_the_application_profile_the_libraries_are_jars(self) -> None:
        refusal = problem(403, "forbidden", "main_jar needs hosting")
        for run in (client("run app/run.jar", *[HAS] * 4, OK),
                    client("deploy f app/run.jar", HAS, refusal, *[HAS] * 4, DEPLOYED)):
            request = run.requests[-1].json()
            self.assertEqual([item["name"] for item in request.pop("jars")], self.libraries)
            self.assertEqual(request, {"archive": sha256(Path("app/run.jar").read_bytes())})

    def test_a_package_for_lambda_needs_only_the_libraries_that_it_lacks(self) -> None:
        bundled = [f"lib/{n}.jar" for n in range(70)]
        jar("t/function.zip", " ".join([*bundled, "lib/other.jar", "elsewhere.jar"]))
        with zipfile.ZipFile("t/function.zip", "a") as archive:
            for name in *bundled, "elsewhere.jar":
                archive.writestr(name, "")
        for name in *bundled, "lib/other.jar", "elsewhere.jar":
            jar(f"t/{name}", name.replace("/", "-") + ".missing")
        run = client("deploy f t/function.zip --handler A", *[HAS] * 3, DEPLOYED)
        self.assertEqual([item["name"] for item in run.requests[-1].json()["jars"]],
                         ["lib/other.jar", "elsewhere.jar"])

    def test_only_a_missing_file_suggests_the_directory(self) -> None:
        for message, suggests in [("java.nio.file.NoSuchFileException: a.dat", True),
                                  ("java.sql.SQLException: wrong password", False),
                                  ("FileNotFoundException: a.so; use --native", False)]:
            job = {"status": "exception", "message": message}
            run = client("deploy f app/run.jar --server", HAS,
                         problem(422, "does_not_start", "", job=job), code=1)
            self.assertEqual("its directory with --main-jar run.jar" in run.err, suggests, message)


if __name__ == "__main__":
    unittest.main()
