// SPDX-License-Identifier: BSD-2-Clause
// Tests what all views share: the key, accessibility, and the defence against other sites.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import {
	LOCKED_URL, OPEN_URL, TOKEN, VIEWS, WIDTHS, addTests, api, audit, browser, enterKey, newestJob, open, press, program, run, sees, test, visit,
} from "./driver.mjs";

for (const width of WIDTHS) {
	await test(`tests run, and every view is accessible (${width})`, async () => {
		await api("PUT", "functions/task", { private: true, cases: [{ stdin: "1" }] });
		await api("PUT", "functions/program", { source: program("") });
		await api("PUT", "keys/reader", {});
		const page = await open(OPEN_URL, { width });
		await addTests(page, [["7", "Sum: 7"], ["-5", "Sum: 5"]]);
		await run(page, "1 of 2 cases are ok");
		await sees(page, "#case-results", /^okTest 1.*wrong answerTest 2[^]*Sum: -5/);
		for (const view of VIEWS) {
			await visit(page, view);
			await audit(page);
		}
		const tops = await page.locator("nav a").evaluateAll(links => links.map(link => link.offsetTop));
		assert.equal(new Set(tops).size, 1, "the links wrap");
	});
}

await test("a view preloads all of its scripts, and no other view", async () => {
	for (const view of ["run", "functions"]) {
		const page = await open(`${OPEN_URL}/#${view}`);
		await page.waitForFunction(() => performance.getEntriesByName("usable").length);
		const files = await page.evaluate(() => performance.getEntriesByType("resource").map(file => file.name));
		const links = await page.locator("link[rel=modulepreload]").evaluateAll(all => all.map(link => link.href));
		assert.deepEqual(files.filter(url => url.endsWith(".js") && !links.includes(url)), [`${OPEN_URL}/ui.js`]);
		assert.deepEqual(files.filter(url => url.endsWith("/view.js")), [`${OPEN_URL}/ui/${view}/view.js`]);
	}
});

await test("a run goes on when a revoked key is replaced", async () => {
	const page = await open(LOCKED_URL, { expected: /status of 40[13]/ });
	await sees(page, "#ask");
	await audit(page);
	await enterKey(page, "needs an API key", (await api("PUT", "keys/pupil", {})).secret);
	await page.reload();
	await sees(page, "#state", "slots free");
	assert.equal(await page.getByRole("link", { name: "Log" }).count(), 0);
	await page.goto(`${LOCKED_URL}/#log`);
	await sees(page, "#tail", "Only administrators");
	await visit(page, "run");
	await api("DELETE", "keys/pupil");
	await sees(page, "#ask", "revoked");
	await page.keyboard.press("Escape");
	await run(page, "revoked");
	await press(page, "API key");
	await enterKey(page, "another API key", TOKEN);
	await sees(page, "#out", "Sum: 69");
});

await test("another site cannot forge a request or frame the page", async () => {
	const site = createServer((_, answer) => answer.setHeader("Content-Type", "text/html").end("<p>"));
	await once(site.listen(0, new URL(OPEN_URL).hostname).unref(), "listening");
	const { id } = await api("POST", "jobs", { source: program(""), delay_ms: 3_600_000 });
	const page = await open(`http://${site.address().address}:${site.address().port}`);
	for (const event of ["console", "request"]) page.removeAllListeners(event);
	await page.evaluate(([url, source]) => Promise.allSettled([
		fetch(url, { method: "POST", mode: "no-cors", body: new Blob([source]) }),
		fetch(url, { method: "POST", headers: { "Content-Type": "text/x-java-source" }, body: source }),
	]), [`${OPEN_URL}/jobs`, program("")]);
	await page.setContent(`<iframe src="${OPEN_URL}"></iframe><meta name="referrer" content="no-referrer">
		<form method="post" action="${OPEN_URL}/jobs/${id}/cancel"><button>Send</button></form>`);
	assert.equal(await page.frames()[1].locator("#view-run").count(), 0);
	const [answer] = await Promise.all([page.waitForResponse(/cancel$/), press(page, "Send")]);
	assert.equal(answer.status(), 403);
	assert.equal(await newestJob(), id);
	assert.equal((await api("GET", `jobs/${id}`)).status, "waiting");
});

await browser.close();
