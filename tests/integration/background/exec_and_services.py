#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
"""W29, W30: commands, background services and restarts on a healthy cluster."""

import json
import os
import random
import signal
import subprocess
import unittest
from subprocess import PIPE
from zipfile import ZipFile

from fixture import WAIT_S, Cluster, wait_for
from fixture.client import read_events
from script_function import FOREVER, SOURCE, Script, finish

SECRET = "correct-horse-battery"
HANDLER = """public class Both implements com.sun.net.httpserver.HttpHandler {
    public void handle(com.sun.net.httpserver.HttpExchange exchange) { }
    static class Tool { public static void main(String[] args) { System.out.print("tool"); } } }"""

cluster = Cluster(settings="volumes { snapshots = no }", token="t" * 32).start()
admin = cluster.gateway.client
owner = admin.with_new_key("ann", hosting=True)
shop = Script(owner, "shop")


class Commands(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        shop.deploy(f"--server --health-path / --cpu-ms 1000 --env TOKEN={SECRET} "
                    "--env REGION=far-north --plain-env REGION --jvm-option=-Da=1 -- serve")

    def test_it_has_the_variables_and_gives_its_exit_code(self) -> None:
        output = shop.client("exec", "-- env=TOKEN input secret=TOKEN spin=1300 exit=7", 7)
        self.assertEqual(output, f"{SECRET}\n-1\n{'*' * len(SECRET)}\n")
        self.assertNotIn(SECRET, shop.await_log("the command has ended: Exited with code 7"))

    def test_it_has_its_own_variables_and_options(self) -> None:
        options = "--env TOKEN=another-secret --jvm-option=-Db=2"
        output = shop.client("exec", f"{options} -- env=TOKEN property=a property=b secret=TOKEN "
                             "secret=REGION")
        self.assertEqual(output.split(), ["another-secret", "1", "2", "*" * 14, "far-north"])
        self.assertIn("--memory-mb", shop.client("exec", "--jvm-option=-Xmx1g", 125))
        self.assertIn("env.PORT cannot be set", shop.client("exec", "--env PORT=1", 125))
        for body in {"env": {f"V{n}": "" for n in range(63)}}, {"jvm_options": ["-ea"] * 64}:
            refusal = owner.expect(400, "POST", "/functions/shop/exec", body)
            self.assertIn("together", refusal["detail"])

    def test_input_and_output_flow_at_once(self) -> None:
        data = random.randbytes(20 << 20)
        process = shop.spawn("exec", "--stdin -- copy", PIPE)
        assert process.stdin and process.stdout
        process.stdin.write(b"first\n")
        process.stdin.flush()
        self.assertEqual(process.stdout.readline(), b"first\n")
        output, errors = process.communicate(data, WAIT_S)
        self.assertEqual((output == data, errors), (True, b"the input has ended\n"))

    def test_it_need_not_read_its_input(self) -> None:
        with open("/dev/zero", "rb") as endless:
            process = shop.spawn("exec", "--stdin -- input exit=4", endless.fileno())
        self.assertEqual(finish(process, 4), "0\n")
        process = shop.spawn("exec", "-- input", PIPE)
        output, errors = process.communicate(b"ignored", WAIT_S)
        self.assertEqual((output, errors.count(b"add --stdin")), (b"-1\n", 1))

    def test_a_cut_input_never_looks_complete(self) -> None:
        body = {"open_stdin": True, "args": ["copy"]}
        with owner.open("POST", "/functions/shop/exec", body) as response:
            events = read_events(response)
            path = "/functions/shop/stdin/" + json.loads(next(events)["data"])["id"]
            self.assertIn("ended", owner.expect(404, "POST", path[:-16] + "0" * 16, "x")["detail"])
            Script(admin, "foreign").deploy("")
            admin.expect(404, "POST", path.replace("shop", "foreign"), "x")
            upload = owner.connect().begin("POST", path, b"half\n", Content_Length="100")
            self.assertEqual(next(events)["event"], "stdout")
            owner.expect(409, "POST", path, "meanwhile")
            upload.close()
            end, = events
        self.assertIn("input was cut off", end["data"])

    def test_it_runs_another_class(self) -> None:
        self.assertEqual(shop.client("exec", "--main 'Script$Other' -- 'a b' '' ü"), "other a b||ü")
        self.assertIn("Main class not found: Nope", shop.client("exec", "--main Nope", 1))
        with owner.open("POST", "/functions/shop/exec", {"main": "Nope"}) as response:
            *_, end = read_events(response)
        self.assertEqual(json.loads(end["data"])["exit_code"], 1)
        owner.ok("PUT", "/functions/both", {"source": HANDLER})
        self.assertEqual(Script(owner, "both").client("exec", "--main 'Both$Tool'"), "tool")

    def test_it_finds_the_classes_inside_a_spring_boot_jar(self) -> None:
        subprocess.run(["javac", "-d", cluster.dir, SOURCE], check=True)
        library, jar = cluster.dir / "library.jar", cluster.dir / "boot.jar"
        with ZipFile(library, "w") as out:
            out.write(cluster.dir / "Script$Other.class", "Script$Other.class")
        with ZipFile(jar, "w") as out:
            out.writestr("META-INF/MANIFEST.MF", "Main-Class: Script\n")
            out.write(cluster.dir / "Script.class", "Script.class")
            out.write(cluster.dir / "Script$Nested.class", "BOOT-INF/classes/Script$Nested.class")
            out.write(library, "BOOT-INF/lib/library.jar")
        boot = Script(owner, "boot")
        boot.client("deploy", f"{jar} --server --force -- serve")
        self.assertEqual(boot.client("exec", "--main 'Script$Nested'"), "other nested")

    def test_its_class_may_come_from_the_volume(self) -> None:
        subprocess.run(["javac", "-d", cluster.dir, SOURCE], check=True)
        jar = cluster.dir / "host.jar"
        with ZipFile(jar, "w") as out:
            out.writestr("META-INF/MANIFEST.MF", "Main-Class: Script\nClass-Path: /data/\n")
            out.write(cluster.dir / "Script.class", "Script.class")
        host = Script(owner, "host")
        host.client("deploy", f"{jar} --server --force --volume /data -- serve")
        host.client("volume", f"put '{cluster.dir}/Script$Other.class' 'Script$Other.class'")
        self.assertIn("other a", host.client("exec", "--main 'Script$Other' -- a"))

    def test_an_exception_is_printed_once(self) -> None:
        self.assertEqual(shop.client("exec", "-- oops", 1).count("Exception: oops"), 1)

    def test_a_slow_reader_gets_every_byte(self) -> None:
        process = shop.spawn("exec", "-- flood=80000")
        shop.await_states("command", "idle")
        self.assertTrue(process.communicate(timeout=WAIT_S)[0] == bytes(range(256)) * 80000)

    def test_it_has_a_deadline(self) -> None:
        self.assertIn("--timeout", shop.client("exec", f"--timeout 1s -- {FOREVER}", 124))
        shop.await_states("idle")

    def test_refusals(self) -> None:
        bob = admin.with_new_key("bob")
        self.assertIn("only the owner", Script(bob, "shop").client("exec", status=125))
        self.assertIn("no such function", Script(owner, "none").client("exec", status=125))
        self.assertIn("behind --", shop.client("exec", "migrate", 2))
        for api, name, remedy in (bob, "plain", "hosting"), (owner, "program", "as a job"):
            Script(api, name).deploy("")
            self.assertIn(remedy, Script(api, name).client("exec", status=125))
        for body in {"args": "x"}, {"timeout_ms": 0}, {"owner": 0}:
            owner.expect(400, "POST", "/functions/shop/exec", body)

    def test_it_has_the_volume_alone_and_an_interruption_is_undone(self) -> None:
        wiki = Script(owner, "wiki")
        wiki.deploy("--server --health-path / --volume data --queue-wait-ms 1000 -- serve")
        wiki.client("exec", "-- add=first")
        wiki.client("exec", "-- add=second exit=3", 3)
        self.assertEqual(wiki.rows(), ["first", "second"])
        copy = owner.ok("GET", "/volumes/wiki/export?data=replaced").data
        self.assertTrue(b"first" in copy and b"second" not in copy)

        output = wiki.client("exec", "-- add=half hoard", 1)
        self.assertTrue("Memory limit exceeded" in output and "undone" in output, output)
        self.assertIn("stopping the running instance", output)

        server, = wiki.await_states("idle")
        for mistake, status in ("--main Nope", 1), ("--jvm-option=--add-modules=nope", 126):
            self.assertIn("was not stopped", wiki.client("exec", mistake, status))
        self.assertEqual([instance["id"] for instance in wiki.instances()], [server["id"]])
        self.assertIn("other a", wiki.client("exec", "--main 'Script$Other' -- a"))

        process = wiki.spawn("exec", f"-- add=half flood=80000 {FOREVER}")
        assert process.stdout and process.stdout.read(1)
        process.stdout.close()
        self.assertIn(b"are undone", process.communicate(timeout=WAIT_S)[1])
        self.assertEqual(process.returncode, -signal.SIGPIPE)
        wiki.await_states("idle")

        process = wiki.begin_command("add=half on_stop=halt serve")
        wiki.await_states("command")
        assert process.stderr and any(b"on the server's port" in line for line in process.stderr)
        wait_for("the state", lambda: wiki.client("volume"), lambda text: " command\n" in text)
        self.assertEqual(owner.ok("GET", "/volumes/wiki").json["state"], "releasing")
        refusal = owner.expect(503, "GET", "/fn/wiki/")
        self.assertEqual(refusal["code"], "volume_unavailable")
        self.assertIn("a command has", refusal["detail"])
        self.assertIn("cannot be inspected", wiki.client("profile", "-", 125))
        self.assertIn("another command", wiki.client("exec", status=125))
        self.assertIn("a command is using", wiki.client("update", "--idle-ms 99999 --retry 0", 125))
        process.send_signal(signal.SIGTERM)
        finish(process, -signal.SIGTERM)
        wiki.await_states("idle")
        self.assertEqual(wiki.rows(), ["first", "second"])

    def test_it_cleans_up_a_full_volume(self) -> None:
        def await_refusal(text: str) -> None:
            wait_for(text, lambda: owner.ok("GET", "/volumes/pile").text, lambda body: text in body)
            owner.expect(503, "GET", "/fn/pile/")

        pile = Script(owner, "pile")
        pile.deploy("--server --health-path / --volume data --volume-mb 1 -- serve")
        self.assertIn("undone", pile.client("exec", f"-- fill=2 {FOREVER}", 125))
        owner.retry("GET", "/fn/pile/run?add=first")
        owner.send("GET", "/fn/pile/run?stretch=20000")
        await_refusal("holes in 'filler', its files have an apparent size of 20001 MB")
        pile.client("exec", "-- fill=2")
        await_refusal("its size is 1 MB")
        pile.client("exec", "-- fill=0 stretch=10000 add=second")
        self.assertEqual(owner.ok("GET", "/fn/pile/").text, "first second ")

        for rows in cluster.data.glob("volumes/*/*/rows"):
            if rows.read_text() == "first second " and rows.with_name("filler").exists():
                with rows.with_name("filler").open("wb") as filler:
                    os.posix_fallocate(filler.fileno(), 0, 1027 << 20)
        owner.send("GET", "/fn/pile/")
        await_refusal("it has 1028 MB")
        self.assertIn("the volume is full", pile.client("exec", "-- fill=0", 125))


class Restarts(unittest.TestCase):
    def restart(self, function: Script, state: str) -> None:
        old, = function.await_states(state)
        self.assertIn("restarted", function.client("restart"))
        wait_for("another instance", function.instances,
                 lambda found: [(i["id"] != old["id"], i["version"]) for i in found] == [(True, 1)])

    def test_a_sleeping_server_with_a_volume(self) -> None:
        notes = Script(owner, "notes")
        notes.deploy("--server --health-path / --volume data --hibernate --idle-ms 300 "
                     "-- add=start serve")
        wait_for("its sleep", notes.instances, lambda found: "asleep_ms" in found[0])
        self.restart(notes, notes.instances()[0]["state"])
        self.assertEqual(notes.rows(), ["start", "start"])
        notes.client("exec", "-- block")
        self.assertIn("nothing was changed", notes.client("restart", status=1))

    def test_a_background_service(self) -> None:
        worker = Script(owner, "worker")
        worker.deploy(f"--background --force -- hook=goodbye {FOREVER}")
        self.restart(worker, "busy")
        worker.await_log("goodbye")
        worker.client("update", "--min-instances 0")
        self.assertIn("is paused", worker.client("restart", status=125))

    def test_a_handler(self) -> None:
        owner.ok("PUT", "/functions/handler", {"source": HANDLER})
        handler = Script(owner, "handler")
        self.restart(handler, "idle")
        handler.client("restart", "--force")
        handler.await_states()
        self.assertIn("no function", Script(owner, "none").client("restart", status=125))


class Services(unittest.TestCase):
    def test_it_works_beyond_cpu_ms_and_stops_with_its_hooks(self) -> None:
        bot = Script(owner, "bot")
        steps = f"hook=goodbye sleep=4500 spin=1300 out=computed {FOREVER}"
        self.assertNotIn("http", bot.deploy(f"--background --cpu-ms 500 -- {steps}"))
        described = owner.ok("GET", "/functions/bot").json
        self.assertEqual((described["kind"], described["min_instances"]), ("background", 1))
        self.assertIn("takes no calls", owner.expect(400, "GET", "/fn/bot/")["detail"])
        self.assertIn("as a job", owner.expect(400, "POST", "/jobs", {"function": "bot"})["detail"])
        self.assertIn("cannot have a schedule", bot.client("schedule", "'0 3 * * *'", 125))
        self.assertIn("must keep running", bot.client("update", "-- out=done", 1))
        self.assertNotIn("has failed", bot.await_log("computed"))
        self.assertEqual(bot.await_states("busy")[0]["version"], 1)
        self.assertEqual(owner.ok("POST", "/functions/bot/heap-dump").data[:12], b"JAVA PROFILE")
        admin.ok("PUT", "/keys/ann", {"hosting": False})
        bot.await_log("goodbye")
        admin.ok("PUT", "/keys/ann", {"hosting": True})

    def test_a_pause_starts_nothing(self) -> None:
        for name, options in ("broken", ""), ("broken-wiki", "--volume data"):
            broken = Script(owner, name)
            broken.deploy(f"--background --force {options} -- exit=1")
            for _ in range(2):  # a startup check would fail
                broken.client("update", "--min-instances 0")
            broken.await_states()
        self.assertIn("does not start", broken.client("update", "--min-instances 0 -- exit=2", 1))

    def test_refusals(self) -> None:
        for option in "--hibernate", "--handler Script", "--port 80":
            output = Script(owner, "bad").deploy(f"--background {option}", 125)
            self.assertIn(option.split()[0][2:], output)
        student = admin.with_new_key("cy")
        self.assertIn("hosting", Script(student, "bad").deploy("--background", 125))


with cluster:
    unittest.main()
