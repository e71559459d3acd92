// SPDX-License-Identifier: BSD-2-Clause
// Uses the gateway through the generated types, without casts. So the compiler checks that each
// answer has one type, and the run checks that the gateway sends that type.
import assert from "node:assert/strict";
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

type Job = components["schemas"]["Job"];

const client = createClient<paths>({ baseUrl: process.env.GATEWAY_URL });
const source = "class A { public static void main(String[] a) { System.out.print(a[0]); } }";
const asJson = { header: { Accept: "application/json" } } as const;

const submitted = await client.POST("/jobs", {
	body: { source, args: ["hello"], limits: { wall_ms: 60000 } },
});
assert(submitted.data, submitted.error?.detail);
const path = { id: submitted.data.id };

const read = await client.GET("/jobs/{id}", { params: { path, header: { Prefer: "wait=120" } } });
assert(read.data, read.error?.detail);
const job: Job = read.data;
assert.deepEqual([job.status, job.stdout], ["ok", "hello"]);

const cancelled = await client.POST("/jobs/{id}/cancel", { params: { path } });
assert.equal(cancelled.data?.status, "ok");

const list = await client.GET("/jobs", { params: { query: { since: 0 } } });
assert.equal(list.data?.jobs[0].id, job.id);

const refused = await client.POST("/jobs", { body: { source, priority: 10 } });
assert.equal(refused.error?.code, "bad_request");

const info = await client.GET("/cluster-info", { params: asJson });
const leader = info.data?.nodes.find(node => node.role === "LEADING");
assert(leader);
assert.equal(info.data?.leader, leader.id);

const voters = await client.GET("/voters", { params: asJson });
assert.deepEqual(voters.data?.voters, [leader.id]);

const run = await client.POST("/compileandrun", {
	params: asJson,
	headers: { "Content-Type": "text/x-java-source" },
	body: "class A {",
	bodySerializer: text => text,
});
assert(typeof run.error === "object");
assert.equal(run.error.diagnostics[0].line, 1);

// @ts-expect-error: without Accept the answer would be text, so the compiler demands it.
void (() => client.GET("/cluster-info"));
