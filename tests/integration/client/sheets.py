#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""The files that jsl-client exchanges with spreadsheets and CI systems."""

import csv
import io
import json
import os
import signal
import socket
import subprocess
import unicodedata
import unittest
from pathlib import Path
from xml.etree import ElementTree

from commands import CREATED, NO_LEADER, InFolder, end
from scripted import (CLIENT, ENV, LOST, WAIT_S, answer, client, launched, problem, read_request,
                      stream)

NO_KEYS = answer({"keys": []})
PEOPLE = [["Ada Lovelace", "ada-lovelace"], ["Zoë O'Neil", "zoe-oneil"],
          ["Jürgen Groß", "jurgen-gross"]]
NAMES = "Ada Lovelace\nZoë O'Neil\nJürgen Groß\n"
TABLE = ("First name,Last name,Email,ID\nAda,Lovelace,a@example.org,007\n"
         "Zoë,O'Neil,z@example.org,12\nJürgen,Groß,j@example.org,13\n")
UNTITLED = TABLE.partition("\n")[2]
CANVAS = ("Student,ID,SIS User ID,t (12)\n,,,Manual Posting\n    Points Possible,,,5.00\n"
          '"Lovelace, Ada",1,007,1.00\n"Turing, Alan",2,1002,EX\n"Student, Test",3,,\n')


def cells(output: bytes) -> list[list[str]]:
    """The rows below the titles."""
    assert output.startswith(b"\xef\xbb\xbf"), output
    return list(csv.reader(io.StringIO(output.decode("utf-8-sig"))))[1:]


def keys_of(text: str | bytes, options: str = "") -> list[list[str]]:
    data = text.encode() if isinstance(text, str) else text
    run = client(f"key --from - --dry-run {options}".strip(), NO_KEYS, stdin=data)
    return [row[:2] for row in cells(run.out)]


def refusal(text: str | bytes, options: str = "") -> str:
    data = text.encode() if isinstance(text, str) else text
    run = client(f"key --from - {options}".strip(), stdin=data, code=2)
    assert (run.out, run.err.count("\n")) == (b"", 1), run
    return run.err


def created(secret: str) -> bytes:
    return answer({"name": "k", "secret": secret}, 201)


def play(listener: socket.socket, *answers: bytes) -> None:
    for data in answers:
        with listener.accept()[0] as connection:
            read_request(connection)
            connection.sendall(data)


class ClassLists(unittest.TestCase):
    def test_all_forms_give_the_same_keys(self) -> None:
        rows = [line.split(",") for line in TABLE.splitlines()]
        forms: list[str | bytes] = [
            NAMES, "Name\n" + NAMES, "Students\nNAME\n" + NAMES, TABLE, UNTITLED,
            UNTITLED.replace("\n", "\n\n", 1),
            "Name\n" + NAMES.replace("\n", "\n\n Name\n", 1), NAMES.replace(" ", ","),
            NAMES.replace(" ", "\u00a0 ").rstrip(), NAMES.replace("\n", "\r\r\n"),
            UNTITLED.replace(",", " ", 1).replace("Zoë,", "Zoë ").replace("Jürgen,", "Jürgen "),
            TABLE.replace(",", ";").replace("\n", "\r\n").encode("cp1252"),
            TABLE.replace(",", "\t").encode("utf-16"), TABLE.encode("utf-16-be"),
            TABLE.replace("\n", "\r").encode("utf-8-sig"), "sep=|\n" + TABLE.replace(",", "|"),
            "Class 3b,,,\nCourse,Java\n,,,\n" + TABLE + ",,,\n \n", TABLE.replace(",", ", "),
            TABLE.replace("First name,Last name", "Vorname,Name"),
            TABLE.replace("First name,Last name", "Name,Surname"),
            "\n".join(",".join(reversed(row)) for row in rows),
            "\n".join('"' + '","'.join(row) + '","x;\n""y"";"' for row in rows)]
        for form in forms:
            self.assertEqual(keys_of(form), PEOPLE, form)

    def test_a_value_like_a_title_skips_no_row(self) -> None:
        for form in [NAMES.replace("\n", ",Student\n"), UNTITLED.replace(",12", ",Student")]:
            self.assertEqual(len(keys_of(form, "--column 1")), 3, form)

    def test_rows_without_a_person_are_skipped_with_a_note(self) -> None:
        run = client("key --from - --dry-run", NO_KEYS, stdin=CANVAS.encode())
        self.assertEqual([line[1] for line in cells(run.out)], ["lovelace-ada", "turing-alan"])
        self.assertIn("'Manual Posting' in line 2, 'Points Possible' in line 3, 'Student, Test' in",
                      run.err)
        self.assertEqual(len(keys_of(CANVAS, "--column 3")), 2)
        self.assertEqual(len(keys_of("Group," + CANVAS.replace("\n", "\n,"))), 2)
        self.assertEqual(keys_of(TABLE + "Total,,,3\n,,Overall average,2"), PEOPLE)
        self.assertEqual(keys_of("Name\nTest Student"), [["Test Student", "test-student"]])

    def test_a_comma_in_a_name(self) -> None:
        for form in ['Name\n"Lovelace, Ada"', "Name\nLovelace, Ada", "ID;Name\n1;Lovelace, Ada"]:
            self.assertEqual(keys_of(form)[0][1], "lovelace-ada", form)

    def test_the_key_of_a_name_never_changes(self) -> None:
        keys = {"ŁUKASZ  Żółć": "lukasz-zolc", "Nguyễn Đức": "nguyen-duc", "Æsa Þór": "aesa-thor",
                unicodedata.normalize("NFD", "Zoë O’Neil"): "zoe-oneil", "a.b_c": "a.b_c",
                "John F. Kennedy (Jr.)": "john-f-kennedy-jr", "\u200eIşık Ștefan": "isik-stefan",
                "王伟": "x-0c6e5fe8", "王芳": "x-8ac9540b", "Li 伟 Wang": "li-wang-992252fe",
                "a" * 62: "a" * 52 + "-f506898c", "a" * 61: "a" * 61}
        rows = keys_of("Name\n" + "\n".join(keys), "--prefix 3B-")
        self.assertEqual([key for _, key in rows], ["3B-" + key for key in keys.values()])

    def test_chosen_columns_name_the_keys(self) -> None:
        self.assertEqual(keys_of(TABLE, "--column id")[0], ["Ada Lovelace", "007"])
        self.assertEqual(keys_of(UNTITLED, "--column 2 --column 1")[0][1], "lovelace-ada")
        finnish = "Luokka 3b\n" + TABLE.replace(TABLE.split("\n")[0], "Etu,Suku,Posti,Numero")
        self.assertEqual(keys_of(finnish, "--column etu --column Suku"), PEOPLE)

    def test_ids_stay_as_they_are_unless_they_are_formulas(self) -> None:
        ids = ["6001", "007", "1e5", "3-4", "mar1"]
        self.assertEqual(keys_of("\n".join(["ID", *ids, "#8", "=9"]), "--column id"),
                         [*([text, text] for text in ids), ["#8", "8"], ["'=9", "9"]])

    def test_a_doubt_gives_a_message_and_no_request(self) -> None:
        cases: list[tuple[str | bytes, str]] = [
            ("", "has no names"), ("Name\n,\n", "no names below its titles in line 1"),
            ("Grade 3b\n" + NAMES, ":1: 'Grade 3b' may be a title"),
            ("Oppilaat\n" + NAMES, "may be a title"), ("My class\n" + NAMES, "may be a title"),
            ("Java Basics\n\n" + NAMES, "may be a title"),
            ("Etu,Suku,Posti,Numero\n" + UNTITLED, "'Etu' may be a title"),
            ("Java Basics,,,\n" + UNTITLED, "may be a title"),
            (NAMES.replace("\n", ",absent\n"), "or a number; line 1 has 1 'Ada Lovelace', 2"),
            (TABLE.replace("First", "Given other").replace("Last", "Other"), "which columns"),
            (NAMES + "Zoe ONeil", ":4: 'Zoe ONeil' would share the key zoe-oneil with 'Zoë"),
            (TABLE + ",,x@example.org,14", ":5: column 1 is empty"),
            (TABLE + "Martin,King, Jr.,m@example.org,14", ":5: the row has more cells"),
            ('Name\n"Ada\nZoë\n"Bob" Ross\n', ":2: the closing quote"),
            ('Name\nAda\n"Bob', ":3: the closing quote"),
            (NAMES + "?ukasz K", ":4: '?ukasz K' has lost a letter"),
            (NAMES + "Total: 3", "is no name"), ("Name\n---", "is no name"),
            ("Name\nAda\x1b[0m", "^[[0m' has a control character"),
            ("ID\n1.23457E+11", "format its column as text"), ("Name\n" + "a " * 101, "than 200"),
            ("a\n" * 10001, "at most 10000 rows"), ("a," * 1000, "more than 1000 cells"),
            (b"PK\3\4\0", "workbook"), (b"Ada\0\nBob\n", "NUL bytes"),
            ("Иван Петров".encode("cp1251"), "neither UTF-8"),
            (NAMES.encode() + b"Ren\xe9 K", "neither UTF-8")]
        for text, message in cases:
            self.assertIn(message, refusal(text), text)
        self.assertIn("no column 'Tel'; line 1 has 1 'First name'", refusal(TABLE, "--column Tel"))
        self.assertIn("no column '5'", refusal(TABLE, "--column 5"))
        self.assertIn("--prefix '-a'", refusal(TABLE, "--prefix -a"))
        for words in ["key", "key k --from -", "key k --prefix a", "key --from missing"]:
            client(words, code=2)


class ClassKeys(InFolder):
    def setUp(self) -> None:
        super().setUp()
        Path("class.csv").write_bytes(NAMES.encode())

    def test_only_missing_keys_are_created(self) -> None:
        run = client("key --from class.csv --share 5", answer({"keys": [{"name": "zoe-oneil"}]}),
                     created("jsl_a"), created("jsl_j"))
        self.assertEqual([(r.line, r.json()) for r in run.requests[1:]], [
            ("PUT /keys/ada-lovelace", {"share": 5}), ("PUT /keys/jurgen-gross", {"share": 5})])
        self.assertEqual([row[2] for row in cells(run.out)], ["jsl_a", "", "jsl_j"])
        self.assertIn("the key zoe-oneil for Zoë O'Neil exists already", run.err)

    def test_new_secrets_on_request(self) -> None:
        run = client("key --from class.csv --new-secret --json",
                     answer({"keys": [{"name": "ada-lovelace"}]}), *map(created, "azj"))
        self.assertEqual(run.requests[1].line, "POST /keys/ada-lovelace/secret")
        self.assertEqual(json.loads(run.out.splitlines()[0]),
                         {"name": "Ada Lovelace", "key": "ada-lovelace", "secret": "a"})

    def test_a_failure_keeps_the_earlier_secrets(self) -> None:
        run = client("key --from class.csv", NO_KEYS, created("jsl_a"), LOST, code=125)
        self.assertEqual(cells(run.out), [[*PEOPLE[0], "jsl_a"]])
        self.assertIn("key zoe-oneil --new-secret", run.err)

    def test_an_interrupt_keeps_the_earlier_secrets(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener, \
                launched("key --from class.csv", listener) as child:
            play(listener, NO_KEYS, created("jsl_a"))
            with listener.accept()[0]:
                child.send_signal(signal.SIGINT)
                out, err = child.communicate()
        self.assertEqual(cells(out), [[*PEOPLE[0], "jsl_a"]])
        self.assertIn(b"key zoe-oneil --new-secret", err)

    def run_into(self, path: str, *answers: bytes) -> tuple[int, bytes]:
        with socket.create_server(("127.0.0.1", 0)) as listener, open(path, "ab") as file:
            listener.settimeout(WAIT_S)
            url = f"http://127.0.0.1:{listener.getsockname()[1]}"
            with subprocess.Popen([CLIENT, "-g", url, "key", "--from", "class.csv"], env=ENV,
                                  stdout=file, stderr=subprocess.PIPE) as child:
                with listener:  # a further request fails at once
                    play(listener, *answers)
                errors = child.communicate(timeout=WAIT_S)[1]
        return child.returncode, errors

    def test_appending_completes_the_table(self) -> None:
        self.assertEqual(self.run_into("keys", NO_KEYS, created("jsl_a"), NO_LEADER)[0], 125)
        self.assertEqual(self.run_into("keys", answer({"keys": [{"name": "ada-lovelace"}]}),
                                       created("jsl_z"), created("jsl_j"))[0], 0)
        self.assertEqual([row[2] for row in cells(Path("keys").read_bytes())],
                         ["jsl_a", "jsl_z", "jsl_j"])

    def test_no_key_is_created_without_room_for_its_secret(self) -> None:
        code, errors = self.run_into("/dev/full", NO_KEYS)
        self.assertEqual((code, b"stdout: No space" in errors), (125, True), errors)


def row(key: str, **more: object) -> dict[str, object]:
    return {"key": key, "attempts": 3, "status": "wrong_answer", "ok": 3, "cases": 5, "job": "1b",
            "label": None, "version": 2, "submitted": "2026-12-18T02:05:11.120Z", **more}


def results(*rows: object, following: str | None = None) -> bytes:
    return answer({"results": rows, "next": following})


class Results(InFolder):
    def test_all_pages_make_one_table(self) -> None:
        run = client("results t", results(row("a"), following="a.1"), NO_LEADER,
                     results(row("long-name", key_deleted=True)))
        self.assertEqual([r.line for r in run.requests[:2]], [
            "GET /functions/t/results?sources=false",
            "GET /functions/t/results?sources=false&after=a.1"])
        self.assertEqual(run.out.decode().splitlines()[1:], [
            "a          wrong_answer  3   5      3         2026-12-18T02:05:11Z  2        1b   -",
            "long-name  wrong_answer  3   5      3         2026-12-18T02:05:11Z  2        1b   -"
            "      key deleted"])

    def test_a_failure_prints_no_part_of_the_table(self) -> None:
        run = client("results t --csv", results(row("a"), following="a"),
                     problem(404, "not_found", "no such function"), code=125)
        self.assertEqual(run.out, b"")
        old = problem(404, "not_found", "there is no such route")
        self.assertIn("older than 0.3", client("results t", old, code=125).err)
        client("results t --csv --json", code=2)
        client("results t@2", code=2)

    def test_json_has_the_sources(self) -> None:
        whole = row("a", sources=[{"name": "A.java", "text": "x"}])
        run = client("results t --json --key a", results(whole))
        self.assertEqual((run.requests[0].line, json.loads(run.out)),
                         ("GET /functions/t/results?key=a", whole))

    def test_a_spreadsheet_takes_each_cell_as_it_is(self) -> None:
        marked = ["=1+1", "+a", "-a", "@a", " =a", "＝a", "007", "1e5", "3-4", "3/5", "12:30",
                  "5 pm", "mar1", "SEPT-2", "1 März", "3月4日", "50%", "$5", "(5)", "TRUE", "#N/A",
                  "'a", '"a"', "1 MÄRZ", "1 DÉC"]
        plain = ["anna", "3b-anna", "s1001", "maria2", "may", "Zoë", "王伟", 'a,"b";c', "try 2", ""]
        expected = {**{text: "'" + text for text in marked}, **{text: text for text in plain},
                    "a;=1; @b": "a;'=1;' @b", "a\n\t=1": "a^J^I=1"}
        table = cells(client("results t --csv",
                             results(*(row("7", label=text) for text in expected))).out)
        self.assertEqual([line[8] for line in table], list(expected.values()))
        self.assertEqual(table[0][:8], ["7", "wrong_answer", "3", "5", "3",
                                        "2026-12-18T02:05:11.120Z", "2", "1b"])

    def test_sources_stay_in_their_directory(self) -> None:
        unsafe = [None, "../B.java", "/B.java", "a/../../B.java", ".git/config", "pom.xml",
                  "-x.java", "a b.java", "x" * 300 + ".java", "p/Ä.java", "p/Ä.java/B.java",
                  "source@2.java"]
        sources = [{"name": name, "text": str(n)}
                   for n, name in enumerate(["p/Ä.java", *unsafe], 1)]
        old = row("a", key_deleted=True, sources=[{"name": "A.java", "text_base64": "/w=="}])
        client("results t --save t/new", results(old, old, following="a"),
               results(row("a", sources=sources)))
        saved = {os.fsencode(p.relative_to("t/new")).decode(): p.read_bytes()
                 for p in Path("t").rglob("*") if p.is_file()}
        self.assertEqual(saved, {
            "a@deleted/A.java": b"\xff", "a@deleted@2/A.java": b"\xff", "a/p/Ä.java": b"1",
            **{f"a/source@{n}.java": b"%d" % n for n in range(2, len(sources) + 1)}})
        self.assertIn("not empty", client("results t --save t/new", code=2).err)
        client("results t --save other", results(row("..", sources=sources)), code=125)

    def test_outdated_rows_are_marked(self) -> None:
        run = client("results t --csv", results(row("a", outdated=True), row("b"),
                                                row("c", outdated=True, key_deleted=True)))
        self.assertEqual([line[9] for line in cells(run.out)],
                         ["outdated", "", "key deleted, outdated"])

    def test_latest_sources_are_saved_on_request(self) -> None:
        both = results(row("a", sources=[{"name": "A.java", "text": "best"}],
                           latest={"sources": [{"name": "A.java", "text": "latest"}]}))
        client("results t --save out/1", both)
        client("results t u --save out/2 --latest", both, results())
        self.assertEqual({str(p.parent): p.read_text() for p in Path("out").rglob("A.java")},
                         {"out/1/a": "best", "out/2/t/a": "best", "out/2/t/a@latest": "latest"})


def sheet(words: str, text: str, *answers: bytes, encoding: str = "utf-8") -> tuple[str, str]:
    """The output and the notes."""
    run = client(f"results {words} --from -", *answers, stdin=text.encode(encoding))
    return run.out.decode("utf-8-sig"), run.err


class GradeSheets(unittest.TestCase):
    def test_each_person_has_a_row_and_each_task_a_column(self) -> None:
        answers = results(row("007"), row("12", ok=0)), results(row("12", outdated=True))
        expected = ("First name,Last name,Email,ID,t,u\nAda,Lovelace,a@example.org,007,3,\n"
                    "Zoë,O'Neil,z@example.org,12,0,3\nJürgen,Groß,j@example.org,13,,\n")
        for old, new, encoding in [(",", ",", "utf-8"), (";", ";", "cp1252"),
                                   ("\t", ",", "utf-16")]:
            out, notes = sheet("t u --column id --csv", TABLE.replace(",", old), *answers,
                               encoding=encoding)
            self.assertEqual(out, expected.replace(",", new))
            self.assertIn("u: outdated until you regrade the task: 12 (3 ok)", notes)
        self.assertEqual(sheet("t u --column id", TABLE, *answers)[0].splitlines()[:3], [
            "First name  Last name  Email          ID   t  u",
            "Ada         Lovelace   a@example.org  007  3  -",
            "Zoë         O'Neil     z@example.org  12   0  3 (outdated)"])

    def test_json_has_every_cell(self) -> None:
        out, _ = sheet("t u --json", "Name,x,x,\nAda,007,=1,a",
                       results(row("ada", outdated=True)), results())
        self.assertEqual(json.loads(out), {
            "key": "ada", "name": "Ada", "marks": {"t": 3, "u": None}, "outdated": ["t"],
            "list": {"Name": "Ada", "x": "007", "x#3": "=1", "#4": "a"}})

    def test_only_formulas_change(self) -> None:
        same = ["007", "1e5", "#6001", "-", "-1.5", " a  b ", 'a,"b"\nc', "3-4", "'=1"]
        changed = {"=1": "'=1", "+a": "'+a", "-1+1": "'-1+1", "@a": "'@a", "\t=1": "\t'=1",
                   "＝1": "'＝1", 'a;"=1': 'a;"\'=1', "a\n=1": "a\n'=1"}
        text = io.StringIO()
        titles = ["Name", *["=x"] * (len(same) + len(changed))]
        csv.writer(text).writerows([titles, ["Ada", *same, *changed]])
        top, ada = csv.reader(io.StringIO(sheet("t --csv", text.getvalue(), results())[0]))
        self.assertEqual((top[1], ada), ("'=x", ["Ada", *same, *changed.values(), ""]))

    def test_an_export_keeps_its_form(self) -> None:
        out, notes = sheet("t --csv --column 3", CANVAS, results(row("007")))
        self.assertEqual(out, CANVAS.replace("1.00", "3"))
        self.assertIn("existing column 't (12)'", notes)
        ada = results(row("ada"))
        for words, before, after in [
                ("t --column 1", "Username,End-of-Line Indicator\n#ada,#\n",
                 "Username,t Points Grade,End-of-Line Indicator\n#ada,3,#\n"),
                ("id", "Name,ID\nAda,7\n", "Name,ID,id\nAda,7,3\n"),
                ("t", "Name,t2\nAda\n", "Name,t2,t\nAda,,3\n"), ("t", "Ada\n", ",t\nAda,3\n")]:
            self.assertEqual(sheet(words + " --csv", before, ada)[0], after)

    def test_a_list_that_fits_no_result_is_refused(self) -> None:
        for key, hint in [("007", "try --column 4\n"), ("3b-zoe-oneil", "try --prefix 3b-\n"),
                          ("b-007", "try --column 4 and --prefix b-\n"), ("x", "the keys\n")]:
            run = client("results t --from -", results(row(key)), stdin=TABLE.encode(), code=2)
            self.assertEqual((run.out, run.err[-len(hint):]), (b"", hint))
        for words in ["--column 1", "--prefix a", "--latest", "--from - --key a", "u@1"]:
            client(f"results t {words}", code=2)

    def test_no_result_is_lost_silently(self) -> None:
        out, notes = sheet("t --csv", "Name\nAda\nBob", results(
            row("ada", ok=5, key_deleted=True), row("ada"), row("bob", ok=2, key_deleted=True),
            row("bob", ok=1, key_deleted=True), *(row(f"x{n}") for n in range(12))))
        self.assertEqual(out, "Name,t\nAda,3\nBob,2\n")
        for note in ["has the key: x0 (3 ok),", "x9 (3 ok) and 2 more", "deleted: bob (2 ok)",
                     "created again: ada (5 ok), bob (1 ok)"]:
            self.assertIn(note, notes)

    def test_without_a_list_each_key_has_a_row(self) -> None:
        run = client("results t u t --csv", results(row("b")), results(row("007"), row("b", ok=1)))
        self.assertEqual(run.out.decode(), "\ufeffkey,t,u\n007,,3\nb,3,1\n")


def suite() -> ElementTree.Element:
    """The suite of the report, whose totals must fit its tests."""
    found = ElementTree.parse("t/ci/r.xml").getroot()[0]
    for total, path in [("tests", "testcase"), ("failures", "*/failure"), ("errors", "*/error"),
                        ("skipped", "*/skipped")]:
        assert found.get(total) == str(len(found.findall(path))), total
    return found


def report(status: str, code: int, **job: object) -> ElementTree.Element:
    client("show j1 --junit-xml t/ci/r.xml", stream(end(status, "first", **job)), code=code)
    return suite()


def verdicts(found: ElementTree.Element) -> list[tuple[str | None, ...]]:
    return [(test.get("classname"), test.get("name"), *(child.tag for child in test))
            for test in found.iter("testcase")]


class Reports(InFolder):
    def test_each_case_is_a_test(self) -> None:
        found = report("wrong_answer", 1, function="sum@2", stdout="all", cases=[
            {"name": "a", "status": "ok", "timing": {"run_ms": 1500}},
            {"name": "a", "status": "wrong_answer", "message": "one\ntwo", "stdout": "3"},
            {"name": "a (2)", "status": "time_limit"}, {"status": "checker_error", "hidden": True},
            {"name": "T.adds", "class": "p.T", "status": "skipped"}])
        self.assertEqual(verdicts(found), [
            ("sum", "a"), ("sum", "a (2)", "failure", "system-out"), ("sum", "a (2) (2)", "error"),
            ("sum", "#4 (hidden)", "error"), ("p.T", "adds", "skipped")])
        failure = found.findall("*/failure")[0]
        self.assertEqual((failure.attrib, failure.text),
                         ({"message": "one", "type": "wrong_answer"}, "one\ntwo\n"))
        self.assertEqual((found[0].get("time"), found.findtext("system-out")), ("1.500", "all"))

    def test_a_failure_has_its_difference(self) -> None:
        found = report("wrong_answer", 1, cases=[{"status": "wrong_answer", "difference": {
            "line": 2, "column": 1, "expected": "<right>", "actual": "wrong"}}])
        self.assertRegex(found.findtext("*/failure", ""), "(?s)<right>.*wrong")

    def test_names_and_output_stay_text(self) -> None:
        text = "<a b=\"'&amp;\">]]>\t\r\nä😀"
        test = report("ok", 0, cases=[{"name": text + "\x1b\uffff", "status": "ok", "stderr": text,
                                       "stdout_base64": "AP/toIA="}])[0]
        self.assertEqual((test.get("name"), test[0].text, test[1].text),
                         (text + "\\x1b\\uffff", "\\x00\\xff\\xed\\xa0\\x80", text))
        long = report("ok", 0, stdout="a" + "ä" * (1 << 17)).findtext("*/system-out", "")
        self.assertEqual(long[-17:], "ää [2 more bytes]")

    def test_a_failed_job_has_a_failed_test(self) -> None:
        wrong = [{"file": "A.java", "line": 3, "column": 9, "message": "bad"}]
        for cases in [], [{"status": "compile_error"}, {"status": "skipped"}]:
            found = report("compile_error", 126, cases=cases, diagnostics=wrong)
            self.assertIn("A.java:3:9: error: bad", found.findtext("*/error", ""))
        found = report("compile_error", 126, diagnostics=wrong, message="Failed:\nbad")
        self.assertEqual(found.findtext("*/error"), "Failed:\nbad\n")
        found = report("cancelled", 125, cases=[{"status": "ok"}, {"status": "skipped"}])
        self.assertEqual(verdicts(found)[2:], [("jsl", "job", "error")])

    def test_no_earlier_report_survives(self) -> None:
        words = "submit -f A.java --junit-xml t/ci/r.xml"
        client(words + " --json", CREATED, stream(end()))
        self.assertEqual(verdicts(suite()), [("jsl", "job")])
        client(words, problem(429, "quota", "too many"), code=125)
        self.assertIn("too many", suite().findtext("*/error", ""))
        with socket.create_server(("127.0.0.1", 0)) as listener, launched(words, listener), \
                listener.accept()[0]:
            self.assertIn("was stopped", suite().findtext("*/error", ""))

    def test_a_wrong_file_is_refused_before_the_job(self) -> None:
        for words in ["submit A.java --junit-xml r.xml", "submit -f --junit-xml A.java A.java",
                      "submit -f A.java --junit-xml t", "run A.java --junit-xml r.xml"]:
            client(words, code=2)
        self.assertNotIn(b"xml", Path("A.java").read_bytes())
        self.assertIn("No space", client("show j1 --junit-xml /dev/full", stream(end()),
                                         code=125).err)


if __name__ == "__main__":
    unittest.main()
