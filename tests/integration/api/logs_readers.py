#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-functions
"""What goes into the log of a function, and what its owner must not read there (W17)."""

import subprocess
import unittest

from fixture import BIN, Cluster, wait_for
from log_client import PRINTER, deploy, folders, output, read, run_job, shipped, wait_for_line

PROGRAM = """public class Main {
    public static void main(String[] args) {
        for (int i = 0; args.length > 0 && i < Integer.parseInt(args[0]); i++)
            System.out.println(i);
        System.out.println("out " + System.getenv("SECRET"));
        System.err.print("err " + System.getenv("SECRET"));
    }
}"""
BROKEN = PRINTER.replace('"SECRET"));', '"SECRET") + " in vain"); throw new Error();')

cluster = Cluster(token="token-of-the-test")
worker = cluster.add_peer("vote = false")
admin = cluster.start().gateway.client
ann, bob = admin.with_new_key("ann", hosting=True), admin.with_new_key("bob")


def texts(name: str) -> list[str]:
    return output(read(admin, name, "limit=1000")["lines"])


class Candidates(unittest.TestCase):
    def test_only_an_adopted_candidate_is_logged(self) -> None:
        ann.expect(422, "PUT", "/functions/never", {"source": BROKEN})
        deploy(ann, "shop")
        wait_for_line(ann, "shop", "starting with null")
        admin.expect(422, "PUT", "/functions/shop", {"source": BROKEN})
        self.assertEqual(texts("shop"), ["starting with null"])
        self.assertEqual([folders(peer, "never") for peer in cluster.peers], [[], []])


class Deletion(unittest.TestCase):
    def test_a_worker_that_was_down_forgets_the_previous_function(self) -> None:
        deploy(admin, "again", min_instances=2)
        wait_for("the worker's files", lambda: shipped(worker, "again"))
        worker.kill()
        admin.ok("DELETE", "/functions/again")
        deploy(admin, "again", source=PROGRAM)
        worker.start()
        wait_for("the deletion of the files", lambda: not folders(worker, "again"))
        self.assertEqual(read(admin, "again")["lines"], [])

    def test_a_new_version_keeps_the_log_and_a_new_owner_does_not(self) -> None:
        deploy(ann, "gift")
        ann.ok("POST", "/fn/gift", "private")
        deploy(ann, "gift", concurrency=2)
        wait_for_line(ann, "gift@1", "private")
        admin.ok("PUT", "/functions/gift", {"owner": "bob"})
        self.assertNotIn("private", output(read(bob, "gift")["lines"]))


class Jobs(unittest.TestCase):
    def test_a_handler_logs_the_jobs_of_others_but_not_their_code(self) -> None:
        deploy(ann, "queue")
        self.assertNotIn("starting with", str(run_job(bob, "queue", stdin="from bob")))
        run_job(admin, "queue", source=PROGRAM)
        self.assertEqual(texts("queue")[-1], "from bob")

    def test_a_program_logs_only_the_jobs_of_its_owner(self) -> None:
        deploy(ann, "tool", source=PROGRAM)
        for api in admin, bob, ann:
            run_job(api, "tool")
        run_job(ann, "tool", cases=[{}])
        self.assertCountEqual(texts("tool"), ["out null", "err null"])
        run_job(ann, "tool", args=["x"])
        self.assertIn("status exception", read(ann, "tool")["lines"][-1]["text"])

    def test_a_program_with_secrets_logs_no_stdout(self) -> None:
        deploy(ann, "vault", source=PROGRAM, env={"SECRET": "hunter22"})
        run_job(ann, "vault")
        self.assertEqual(texts("vault"), ["err ********"])

    def test_the_client_pages_through_the_ends_of_long_outputs(self) -> None:
        deploy(ann, "long", source=PROGRAM)
        for _ in range(2):
            run_job(ann, "long", args=["3000"])
        printed = subprocess.check_output(
            [f"{BIN}/jsl-client", "-g", ann.url(), "logs", "long", "--since", "1h",
             "--token-file", str(cluster.write_secret("ann", ann.token))], text=True)
        self.assertEqual((printed.count(" stdout: "), printed.count("only its end")), (2000, 2))


class Schedules(unittest.TestCase):
    def test_a_scheduled_run_is_logged(self) -> None:
        page = wait_for_line(ann, "sweep", "out null")
        self.assertIn("the scheduled job has ended", page["lines"][-1]["text"])


with cluster:
    deploy(ann, "sweep", source=PROGRAM, schedule="* * * * *")  # it runs during the other tests
    unittest.main()
