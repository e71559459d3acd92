// SPDX-License-Identifier: BSD-2-Clause
// Inspects the instances of functions.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { OPEN_URL, api, audit, browser, open, press, sees, test } from "./driver.mjs";
import { accept, control } from "./function_page.mjs";
import { handler } from "./function_sources.mjs";

await test("the instances are listed, each with a thread dump", async () => {
	await api("PUT", "functions/stuck", { source: handler("one"), concurrency: 2, max_instances: 1 });
	const page = await open(`${OPEN_URL}/#functions/stuck/instances`, { width: 390 });
	const waiting = fetch(`${OPEN_URL}/fn/stuck/wait`);
	await sees(page, "#fn-instances", /busy.*\d+ MB/);
	await page.getByRole("button", { name: "Threads of instance" }).click();
	await sees(page, "#fn-dump-text", "RUNNABLE");
	await audit(page);
	const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "Download")]);
	assert.equal(readFileSync(await saved.path(), "utf8"), await page.textContent("#fn-dump-text"));
	await Promise.all([waiting, fetch(`${OPEN_URL}/fn/stuck/`)]);
	await sees(page, "#fn-instances", "idle");
	await page.route("**/instances", route => route.fulfill({ json: { instances: [], unreachable: 2 } }));
	await sees(page, "#fn-tab-instances", /No response from 2 workers.*No instance is running/s);
});

await test("hibernation is switched on, and shows the sleep and the wake", async () => {
	await api("PUT", "functions/drowsy", { source: handler("one"), idle_ms: 200 });
	const page = await open(`${OPEN_URL}/#functions/drowsy/settings`, { width: 390 });
	const visit = tab => page.goto(`${OPEN_URL}/#functions/drowsy/${tab}`);
	await press(page, "Change the resources…");
	await control(page, "Hibernate when idle").selectOption("true");
	await accept(page);
	await visit("metrics");
	await sees(page, "#fn-counts", "and 1 sleeping");
	await visit("call");
	await press(page, "Send");
	await sees(page, "#fn-verdict", "woken · version 2");
	await visit("instances");
	await sees(page, "#fn-instances", /(sleeping.*MB on disk|frozen.*) · 1 wake · last wake took \d/s);
	await audit(page);
});

await browser.close();
