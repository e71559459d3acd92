// SPDX-License-Identifier: BSD-2-Clause
// mcp_session.mjs URL: the official TypeScript client uses the server in the folder mcp.
import assert from "node:assert/strict";
import { Client, StreamableHTTPClientTransport } from "@modelcontextprotocol/client";

const ROOT = "file:///project";
const NOTIFY_ATTEMPTS = 1000;
const errors = [];
const progress = [];
let notified = false;

const transport = new StreamableHTTPClientTransport(new URL(process.argv[2]));
const client = new Client({ name: "test", version: "1" }, { capabilities: { roots: {} } });
client.onerror = error => errors.push(error);
client.setRequestHandler("roots/list", () => ({ roots: [{ uri: ROOT }] }));
client.setNotificationHandler("notifications/tools/list_changed", () => {
	notified = true;
});

await client.connect(transport);
assert(transport.sessionId, "the header Mcp-Session-Id is missing");
assert.deepEqual((await client.listTools()).tools.map(tool => tool.name), ["first_root", "notify"]);

const result = await client.callTool({ name: "first_root", arguments: {} },
	{ onprogress: step => progress.push(step.message) });
assert.equal(result.content[0].text, ROOT);
assert.deepEqual(progress, ["asking"]);

// The client opens its stream for notifications in the background.
for (let i = 0; i < NOTIFY_ATTEMPTS && !notified; i++)
	await client.callTool({ name: "notify", arguments: {} });
assert(notified, "no notification has arrived");

assert.deepEqual(errors, []);
await transport.terminateSession();
await client.close();
