// SPDX-License-Identifier: BSD-2-Clause
// usage: node piston_clients.mjs URL
// Runs programs with every kind of outcome through two client libraries for Piston.
import assert from "node:assert/strict";
import console from "node:console";
import process from "node:process";
import { NodePistonClient, PistonClient } from "piston-api-client";
import piston from "piston-client";

// Both libraries build every URL from `server`. Without it they would use the public service.
const server = process.argv[2];
assert.match(server, /^http:\/\/127(\.\d+){3}:\d+$/);

const main = (body) =>
  `public class Main { public static void main(String[] a) throws Exception { ${body} } }`;
const ECHO = main("System.in.transferTo(System.out); System.err.print(a[0]);");
const INPUT = { stdin: "Grüße", args: ["one"] };
const ECHOED = { stdout: "Grüße\n", stderr: "one", output: "Grüße\none", code: 0, status: null };
const KILLED = { code: null, signal: "SIGKILL" };
const OUTCOMES = [
  [ECHO, INPUT, ECHOED],
  [main("int x = y;"), {}, { code: 1, status: "RE", stderr: /cannot find symbol/ }],
  ["", {}, { code: 1, stderr: /No class/ }],
  ["class A {}", {}, { code: 1, stderr: /main|run/ }],
  ['public class A { public String run() { return "r"; } }', {}, { code: 0, stdout: "r" }],
  [main('throw new Error("!");'), {}, { code: 1, stderr: /^[^!]*Error: ![^!]*$/ }],
  [main("System.exit(3);"), {}, { code: 3, signal: null, status: "RE", stderr: "" }],
  [main("Thread.sleep(600000);"), { runTimeout: 300 }, { ...KILLED, status: "TO", message: /300/ }],
  [main('for (;;) System.out.print("x".repeat(9999));'), {}, { ...KILLED, status: "OL" }],
  [main("var b = new byte[64 << 20];"), { runMemoryLimit: 32 << 20 }, { ...KILLED, status: "SG" }],
];

function check(answer, expected) {
  assert.ok(answer.run, JSON.stringify(answer));
  for (const [field, value] of Object.entries(expected)) {
    (value instanceof RegExp ? assert.match : assert.equal)(answer.run[field], value);
  }
}

const client = piston({ server });
const [runtime] = await client.runtimes();
for (const [source, options, expected] of OUTCOMES) {
  const answer = await client.execute("java", source, { runTimeout: -1, ...options });
  check(answer, expected);
  assert.equal(answer.version, runtime.version);
}
assert.match((await client.execute("python", "print(1)")).message, /only java/);
console.log(`piston-client: ${OUTCOMES.length} outcomes are right`);

// One class uses fetch(), the other sends its body in chunks.
for (const Client of [PistonClient, NodePistonClient]) {
  const other = new Client({ server, cacheTime: 0 });
  const files = [{ name: "src/program", content: ECHO }];
  assert.deepEqual((await other.runtimes()).data, [runtime]);
  const answer = await other.execute({ language: "java", version: "15.0.2", files, ...INPUT });
  check(answer.data, ECHOED);
  console.log(`piston-api-client: ${Client.name} works`);
}
