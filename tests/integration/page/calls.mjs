// SPDX-License-Identifier: BSD-2-Clause
// Calls functions, and follows their logs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { OPEN_URL, TOKEN, api, audit, browser, open, press, program, sees, test } from "./driver.mjs";
import { call, openAs, shownNames } from "./function_page.mjs";
import { handler } from "./function_sources.mjs";

// ---- Calls ----

await test("a call is checked, can be stopped, and works as a command", async () => {
	await api("PUT", "functions/calls", { source: handler("one"), concurrency: 2, max_instances: 1 });
	const page = await openAs(TOKEN, "#functions/calls");
	for (const [path, headers, text] of [
		["/%2e%2e/../keys", "", "leaves the function"],
		["/", "nonsense", "as Name: value"],
		["/", "Cookie: a=b", "may not set Cookie"],
	]) {
		await page.fill("#fn-headers", headers);
		await call(page, path, "No response");
		await sees(page, "#fn-answer", text);
	}
	await page.fill("#fn-headers", "X-Mood: it's $HOME");
	await call(page, "/wait", "Calling");
	await press(page, "Stop");
	await sees(page, "#fn-verdict", "Stopped");
	await page.selectOption("#fn-method", "PATCH");
	await page.fill("#fn-body", '@"a"\n`b`');
	await call(page, "/x?a[0]=1&b", "200");
	const env = { PATH: process.env.PATH, KEY: TOKEN };
	const output = execFileSync("sh", ["-c", `${await page.textContent("#fn-curl")} -s`], { env });
	assert.equal(`${output}`, "one PATCH /x?a[0]=1&b @\"a\"\n`b` it's $HOME null");
	assert.equal(await page.textContent("#fn-answer .fn-body"), `${output}`);
});

await test("a stream is shown as it arrives, and never looks complete when it is not", async () => {
	const source = readFileSync(`${process.env.JSL_SRC}/tests/lib/fixture/Streamer.java`, "utf8");
	await api("PUT", "functions/feed", { source, concurrency: 4 });
	const page = await open(`${OPEN_URL}/#functions/feed`, { expected: /net::ERR_/ });
	await call(page, "/events", "streaming");
	await sees(page, "#fn-answer .fn-body", "data: 20");
	await press(page, "Stop");
	await sees(page, "#fn-answer", "You have stopped");
	await sees(page, "#fn-answer .fn-body", "data: 20");
	await call(page, "/download", "200");
	await sees(page, "#fn-answer", "too large for the console");
	await call(page, "/download?bytes=9000000&end=throw", "200");
	await sees(page, "#fn-answer", "cut off");
	await api("DELETE", "functions/feed");
});

await test("a program gets its input, and shows its failure", async () => {
	await api("PUT", "functions/twice", { source: program("System.out.print(2 * new java.util.Scanner(System.in).nextInt());") });
	const page = await open(`${OPEN_URL}/#functions/twice`, { expected: /status of 502/ });
	await page.getByRole("textbox", { name: "Standard input" }).fill("21");
	assert.deepEqual(await shownNames(page, "#fn-tabs a"), ["Call", "Log", "Metrics", "Versions", "Settings"]);
	await press(page, "Send");
	await sees(page, "#fn-answer .fn-body", "42");
	await page.fill("#fn-body", "x");
	await press(page, "Send");
	await sees(page, "#fn-answer", "InputMismatchException");
	await audit(page);
});

await test("the version in a link stays in the function's URL", async () => {
	await api("PUT", "functions/linked", { source: program("") });
	const page = await open(`${OPEN_URL}/#functions/linked/call?version=1/../../jobs`);
	await sees(page, "#fn-version", "missing");
	assert.equal(await page.textContent("#fn-curl"), `curl -X POST ${OPEN_URL}/fn/linked@1%2F..%2F..%2Fjobs/`);
});

// ---- The log ----

await test("the log follows, pauses, filters and stays bounded", async () => {
	await api("PUT", "functions/noisy", { source: handler("one") });
	const noise = body => fetch(`${OPEN_URL}/fn/noisy/noise`, { method: "POST", body });
	const page = await open(`${OPEN_URL}/#functions/noisy/log`);
	await sees(page, "#fn-log", "the instance has started");
	for (const word of ["<i>a", "b", "c"]) {
		await noise(word);
		await sees(page, "#fn-log div", `${word}899`);
	}
	assert.equal(await page.locator("#fn-log div").count(), 2000);
	await press(page, "Pause");
	await noise("d");
	for (let i = 0; i < 3; i++) await page.waitForResponse("**/functions/noisy");
	assert.doesNotMatch(await page.textContent("#fn-log"), /stderr +d0/);
	await press(page, "Resume");
	await sees(page, "#fn-log div", / d899$/);
	await page.fill("#fn-log-filter", "STDERR d0");
	assert.equal((await shownNames(page, "#fn-log div")).length, 1);
	await page.fill("#fn-log-filter", "");
	await press(page, "Pause");
	for (const word of ["e", "f", "g"]) await noise(word);
	await press(page, "Resume");
	await sees(page, "#fn-log", "Lines may be missing");
	await sees(page, "#fn-log div", / g899$/);
	await page.selectOption("#fn-log-tail", "100");
	await Promise.all([page.waitForResponse("**/logs?limit=100&from=1h"), page.selectOption("#fn-log-from", "1h")]);
	await sees(page, "#fn-log div", / g899$/);
	assert.equal(await page.locator("#fn-log div").count(), 100);
	await page.route("**/logs?*", route => route.fulfill({ json: { lines: [], next: "", missed: false, unreachable: 2 } }));
	await sees(page, "#fn-log-problem", "2 workers do not respond");
	assert(await page.locator("#fn-log").evaluate(box => box.scrollHeight - box.scrollTop < box.clientHeight + 2));
	await press(page, "Clear");
	await sees(page, "#fn-log-empty", "No lines");
	await audit(page);
});

await browser.close();
