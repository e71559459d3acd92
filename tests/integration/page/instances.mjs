// SPDX-License-Identifier: BSD-2-Clause
// Inspects the instances of functions.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { OPEN_URL, api, audit, browser, open, press, sees, tabTo, test } from "./driver.mjs";
import { accept, auditWidths, control, shownNames, use } from "./function_page.mjs";
import { MILL, handler } from "./function_sources.mjs";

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
	await press(page, "Restart…");
	await accept(page);
	await sees(page, "body", "Restarted stuck.");
	const archived = { id: "1-1", worker: 1, version: 1, state: "idle", age_ms: 1, memory_mb: 1, running: 0,
		streams: 0, calls: 0, class_archive: true };
	await page.route("**/instances", route => route.fulfill({ json: { instances: [archived], unreachable: 0 } }));
	await sees(page, "#fn-instances", "with class archive");
	await page.route("**/instances", route => route.fulfill({ json: { instances: [], unreachable: 2 } }));
	await sees(page, "#fn-tab-instances", /No response from 2 workers.*No instance is running/s);
});

await test("the class archive of an application is on until it is turned off", async () => {
	await api("PUT", "functions/archived", { source: handler("one"), jvm_options: ["-Da=b"] });
	const page = await open(`${OPEN_URL}/#functions/archived/settings`);
	await press(page, "Change the resources…");
	assert.equal(await control(page, "Class archive").inputValue(), "true");
	await control(page, "Class archive").selectOption("false");
	await accept(page);
	assert.equal((await api("GET", "functions/archived")).request.class_archive, false);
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

// ---- Profiles ----

const HOSTILE = "app.<img src=x onerror=alert(1)>.a b 7\u202e";
const STACKS = `java.lang.Thread.run;app.Shop.handle;app.Shop.price 5000
java.lang.Thread.run;app.Shop.handle;app.Cart.sum;app.Shop.price 1000
java.lang.Thread.run;app.Shop.handle;app.Cart.sum 1490
java.lang.Thread.run;app.Shop.handle;app.Cart.sum;app.Cart.rare 10
__proto__;${HOSTILE} 2500
`;

const frame = (page, name) => page.getByRole("treeitem", { name }).first();
const profile = page => use(page, page.getByRole("button", { name: "Profile of instance" }));
const focused = (page, start) => page.locator(`[role=treeitem][aria-label^="${start}"]:focus`).waitFor();
const respond = (page, response) => page.route("**/profile?*", route => route.fulfill(response));

/** The left edge and the width of a frame, in percent of the graph. */
async function placeOf(page, name) {
	const [box, all] = [await frame(page, name).boundingBox(), await frame(page, "All threads").boundingBox()];
	return [box.x - all.x, box.width].map(px => Math.round(100 * px / all.width));
}

await api("PUT", "functions/mill", { source: MILL, min_instances: 1, max_instances: 1 });
const openMill = options => open(`${OPEN_URL}/#functions/mill/instances`, options);

await test("an instance shows its heap use, and its flame graph shows a planted hot method", async () => {
	const page = await openMill();
	await sees(page, "#fn-instances td.wide", /^\d+ MB of \d+ MB$/);
	const [used, max] = await page.getByRole("meter", { name: "Heap use" }).evaluate(bar => [bar.value, bar.max]);
	assert(used >= 32 * 2 ** 20 && used < max, `${used} of ${max}`);
	await page.getByLabel("Profile duration").selectOption("3");
	await profile(page);
	while (await page.getByText("Recording for 3 seconds").isVisible())
		assert.match(await (await fetch(`${OPEN_URL}/fn/mill/`)).text(), /^-?\d+$/);
	assert.equal((await shownNames(page, ".fn-hot button"))[0], "Mill.grind");
	assert((await placeOf(page, "Mill.grind"))[1] > 50);
	await press(page, "Mill.grind");
	await page.keyboard.press("ArrowUp");
	await focused(page, "Mill.handle");
	await audit(page);
});

await test("a flame graph is to scale, zooms by pointer and keyboard, and shows names as text", async () => {
	const page = await openMill();
	await respond(page, { body: STACKS });
	await profile(page);
	assert.deepEqual(await placeOf(page, "app.Cart.sum"), [50, 25]);
	assert.deepEqual(await placeOf(page, "<img"), [75, 25]);
	assert.deepEqual((await shownNames(page, ".fn-hot td")).slice(0, 4),
		["60%", "app.Shop.price", "25%", HOSTILE.replace("\u202e", "\ufffd")]);
	await frame(page, "<img").hover();
	await sees(page, ".flame .detail", /<img src=x.*2500 samples/);
	assert.equal(await page.locator("#fn-profile img").count(), 0);
	assert.equal(await frame(page, "app.Cart.rare").count(), 0);
	await tabTo(page, frame(page, "All threads"));
	for (const key of ["ArrowDown", "ArrowDown", "ArrowDown", "ArrowRight", "Enter"]) await page.keyboard.press(key);
	await focused(page, "app.Cart.sum: 2500 samples, 25% total, 14.9% self");
	assert.deepEqual(await placeOf(page, "app.Shop.price"), [0, 40]);
	assert.deepEqual(await placeOf(page, "app.Cart.rare"), [40, 0]);
	await auditWidths(page);
	await page.keyboard.press("Escape");
	await frame(page, "__proto__").click();
	assert.deepEqual(await placeOf(page, "<img"), [0, 100]);
	await press(page, "app.Cart.rare");
	await focused(page, "app.Cart.rare");
	await press(page, "Reset zoom");
	assert.deepEqual(await placeOf(page, "app.Cart.sum"), [50, 25]);
	const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "Download the stacks")]);
	assert.equal(readFileSync(await saved.path(), "utf8"), STACKS);
});

await test("a profile may be empty, damaged, refused, very deep or cancelled", async () => {
	const page = await openMill({ expected: /status of 409/ });
	for (const [response, expected] of [
		[{ body: "" }, "No samples"],
		[{ body: "a;b 1\na;c" }, "damaged"],
		[{ status: 409, json: { detail: "<b>busy</b>" } }, "<b>busy</b>"],
		[{ body: `${"a;".repeat(50_000)}b 1\n` }, "1 sample"],
	]) {
		await respond(page, response);
		await profile(page);
		await sees(page, "#fn-profile-state", expected);
	}
	assert.equal(await page.locator("[role=treeitem]").count(), 3000);
	await page.route("**/profile?*", () => {});
	await Promise.all([page.waitForRequest("**/profile?*"), page.locator("#fn-instances button").last().click()]);
	await Promise.all([page.waitForEvent("requestfailed"), press(page, "Close the profile")]);
	assert(await page.locator("#fn-profile").isHidden());
});

await browser.close();
