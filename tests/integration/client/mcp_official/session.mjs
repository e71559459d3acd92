// SPDX-License-Identifier: BSD-2-Clause
// session.mjs CLIENT URL: one session in each version of the protocol. The library checks each
// message, and each result against the tool's output schema.

import assert from "node:assert/strict";
import process from "node:process";
import { Client } from "@modelcontextprotocol/client";
import { StdioClientTransport } from "@modelcontextprotocol/client/stdio";

const [command, url] = process.argv.slice(2);
const WAIT_MS = 300000;
const program = (body) =>
	`class A { public static void main(String[] a) throws Exception { ${body} } }`;
const ECHO = program("System.out.print(a[0]); System.in.transferTo(System.out);");

async function connect(options) {
	const client = new Client({ name: "test", version: "1" }, options);
	const args = ["mcp", "-g", url, "--queue-wait-ms", `${WAIT_MS}`];
	await client.connect(new StdioClientTransport({ command, args, env: { no_proxy: "*" } }));
	return client;
}

function call(client, args, signal) {
	return client.callTool({ name: "run_java", arguments: args }, { timeout: WAIT_MS, signal });
}

async function run(client, args, status) {
	const result = await call(client, args);
	assert.equal(result.structuredContent?.status, status, result.content[0].text);
	assert.equal(result.isError, status !== "ok");
	console.log(`  ${result.content[0].text.slice(0, 400)}`);
	return result.structuredContent;
}

async function basics(client, version) {
	assert.equal(client.getNegotiatedProtocolVersion(), version);
	const names = (await client.listTools()).tools.map((tool) => tool.name);
	assert.deepEqual(names, ["run_java"]);
	console.log(`${version}: ${names}`);
	const good = await run(client, { source: ECHO, args: ["grüß "], stdin: "dich" }, "ok");
	assert.equal(good.stdout, "grüß dich");
	const broken = await run(client, { source: program('int n = "";') }, "compile_error");
	assert.match(broken.message, /incompatible types/);
}

async function failures(client) {
	const cases = [{ stdin: "1", expected: "x1" }, { name: "two", stdin: "2", expected: "x3" }];
	const judged = await run(client, { source: ECHO, args: ["x"], cases }, "wrong_answer");
	assert.deepEqual(judged.cases.map((c) => c.stdout), ["x2", "x1"]);
	await run(client, { source: program("?"), cases }, "compile_error");
	const source = program('System.out.print("x".repeat(20000)); System.exit(3);');
	assert.match((await run(client, { source }, "nonzero_exit")).notes[0], /shortened/);
	const refused = await call(client, { source, args: [1] });
	assert.match(refused.content[0].text, /args\[0\]/);
}

async function cancellation(client) {
	const get = async (path) =>
		(await fetch(url + path, { headers: { Prefer: "wait=200" } })).json();
	const { next } = await get("/jobs?since=0");
	const stop = new AbortController();
	const ended = call(client, { source: program("Thread.sleep(999999);") }, stop.signal);
	const deadline = Date.now() + WAIT_MS;
	while ((await get("/about")).queue.running === 0)
		assert.ok(Date.now() < deadline, "the job does not start");
	stop.abort();
	await assert.rejects(ended);
	assert.equal((await get(`/jobs?since=${next}`)).jobs[0].status, "cancelled");
}

const current = await connect({ versionNegotiation: { mode: "auto" } });
await basics(current, "2026-07-28");
await failures(current);
await cancellation(current);
await current.close();

for (const version of ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"]) {
	const client = await connect({ supportedProtocolVersions: [version] });
	await basics(client, version);
	await client.ping();
	await client.close();
}
