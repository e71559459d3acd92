// SPDX-License-Identifier: BSD-2-Clause
// Reads the overviews of applications and background services.
import assert from "node:assert/strict";
import {
	LOCKED_URL, OPEN_URL, TOKEN, api, audit, browser, enterKey, open, press, program, sees, setSource, test,
} from "./driver.mjs";
import { accept, auditWidths, control, link, openAs, shownNames, submit, use } from "./function_page.mjs";
import { SERVER } from "./function_sources.mjs";

const CONSUMER = program('System.out.println("consuming"); Thread.sleep(Long.MAX_VALUE);');

const figure = (page, text) => sees(page, "#fn-figures .card", text);
const opener = page => link(page, "Open the application");

/** Follows the link by keyboard, and returns the URL of the new tab. */
async function openApplication(page) {
	const [tab] = await Promise.all([page.context().waitForEvent("page"), use(page, opener(page))]);
	await sees(tab, "body", "Welcome");
	assert.equal(await tab.evaluate(() => window.opener), null);
	await tab.close();
	return tab.url();
}

await api("PUT", "functions/wiki", { source: SERVER, server: true, access: "public", volume: "/data", volume_mb: 8 });

await test("an application opens on its state, link, traffic, memory, volume and log", async () => {
	const page = await open(`${OPEN_URL}/#functions/wiki`);
	await sees(page, "#fn-summary", /Running\s*1 instance · no problems/);
	await figure(page, /^Calls0/);
	assert.equal(await openApplication(page), `http://wiki.fn.localhost:${new URL(OPEN_URL).port}/`);
	await figure(page, /^Calls[1-9]/);
	await figure(page, /^Volume\d.*of 8 MB · ready/);
	await sees(page, "#fn-traffic [aria-description*='Median from']");
	for (let i = 1; i <= 12; i++) await (await fetch(`${OPEN_URL}/fn/wiki/%3Cb%3E${i}`)).text();
	await sees(page, "#fn-tail div", /GET \/<b>12$/);
	assert.equal(await page.locator("#fn-tail div").count(), 10);
	await figure(page, /^Memory[1-9]\d* MBheap: \d+ MB of [1-9]\d* MB/);
	await auditWidths(page);
	await use(page, link(page, "Show the log"));
	await sees(page, "#fn-log div", /<b>1$/);
});

await test("the link is offered only where a browser can follow it", async () => {
	await api("PATCH", "functions/wiki", { domains: ["wiki.example.org"] });
	const locked = await openAs(TOKEN, "#functions/wiki");
	assert.equal(await opener(locked).getAttribute("href"), `http://wiki.example.org:${new URL(LOCKED_URL).port}/`);
	await api("PATCH", "functions/wiki", { access: "keys" });
	await sees(locked, "#fn-summary", "A link cannot send your API key");
	assert(await opener(locked).isHidden());
	assert.equal(await openApplication(await open(`${OPEN_URL}/#functions/wiki`)), `${OPEN_URL}/fn/wiki/`);

	// Each part of the overview is due for a refresh before the console knows the new user.
	await locked.route("**/about", route => setTimeout(() => route.continue().catch(() => {}), 3500));
	await press(locked, "API key");
	await enterKey(locked, "another API key", (await api("PUT", "keys/reader", {})).secret);
	await sees(locked, "#fn-request");
	assert(await locked.locator("#fn-tab-overview").isHidden());
});

await test("the state sums up the instances, and admits when it is unknown", async () => {
	const page = await open(`${OPEN_URL}/#functions/wiki`);
	for (const [states, unreachable, expected] of [
		[["starting", "command"], 0, /Running a command\s*2 instances/],
		[["sleeping"], 0, "Hibernating"],
		[["unhealthy", "starting"], 0, "Unhealthy"],
		[[], 1, /Unknown.*no response from 1 worker/s],
		[[], 0, "Scaled to zero"],
	]) {
		const instances = states.map(state => ({ state, memory_mb: 1 }));
		await page.route("**/instances", route => route.fulfill({ json: { instances, unreachable } }));
		await sees(page, "#fn-summary", expected);
	}
	await page.route("**/{instances,logs*}", route => route.fulfill({ status: 503, json: { detail: "no leader" } }));
	await sees(page, "#fn-summary", /Unknown\s*no leader/);
	await sees(page, "#fn-tail", "no leader");
});

await test("an application that cannot start shows its problem and the cause", async () => {
	const source = program('throw new Error("no database");');
	await api("PUT", "functions/broken", { source, server: true, min_instances: 1, force: true });
	const page = await open(`${OPEN_URL}/#functions/broken`);
	await sees(page, "#fn-problems", "start");
	await sees(page, "#fn-summary", /Not running\s*0 instances · \d problem/);
	await sees(page, "#fn-tail", "no database");
	await audit(page);
	await api("DELETE", "functions/broken");
});

await test("a background service offers no calls, and stays one through changes", async () => {
	const page = await open(`${OPEN_URL}/#run`);
	await setSource(page, CONSUMER);
	await page.click("#deploy");
	await control(page, "Name").fill("consumer");
	await control(page, "Kind").selectOption("background");
	await submit(page);
	await sees(page, "#fn-state", "Running");
	await sees(page, "#fn-tail", "consuming");
	assert.deepEqual(await shownNames(page, "#fn-tabs a"), ["Overview", "Log", "Instances", "Volume", "Command", "Versions", "Settings"]);
	assert.deepEqual(await shownNames(page, "#fn-page :is(dt, #fn-open, .chart)"), ["Memory"]);
	await audit(page);
	await link(page, "Settings").click();
	await press(page, "Change the resources…");
	assert.equal(await control(page, "(Call timeout|Concurrency|Hibernate)").count(), 0);
	await control(page, "Shutdown timeout").fill("3");
	await accept(page);
	await link(page, "Open in the editor").click();
	await sees(page, "#verdict", "version 2");
	await setSource(page, CONSUMER.replace("consuming", "again"));
	await page.click("#deploy");
	await submit(page);
	await press(page, "Deploy version 3");
	await sees(page, "#fn-marks", "background serviceversion 3");
	assert.equal((await api("GET", "functions/consumer")).request.shutdown_ms, 3000);
});

await browser.close();
