// SPDX-License-Identifier: BSD-2-Clause
// Crosses the timeouts of the web console by advancing the browser's clock.
import assert from "node:assert/strict";
import { OPEN_URL, api, browser, open, press, program, sees, test } from "./driver.mjs";

/** Playwright's clock controls setTimeout(), but not AbortSignal.timeout(). */
async function installClock(context) {
	await context.clock.install();
	await context.addInitScript(() => {
		AbortSignal.timeout = ms => {
			const control = new AbortController();
			setTimeout(() => control.abort(), ms);
			return control.signal;
		};
	});
}

await test("a request with a body may take two minutes", async () => {
	for (const [name, seconds] of [["slow", 60], ["lost", 121]]) {
		const page = await open(`${OPEN_URL}/#keys`, { prepare: installClock });
		let hold;
		const held = new Promise(resolve => (hold = resolve));
		await page.route(`**/keys/${name}`, route =>
			route.request().method() === "PUT" ? hold(route) : route.continue());
		await press(page, "New API key…");
		await page.getByRole("dialog").getByLabel("Name").fill(name);
		await press(page, "Create");
		const route = await held;
		await page.clock.fastForward(1000 * seconds);
		if (name === "lost") {
			await sees(page, "dialog[open]", "does not respond");
		} else {
			await route.continue();
			await sees(page, "#keys-secret-rows code");
		}
	}
});

await test("a scheduled run is late after two minutes", async () => {
	await api("PUT", "functions/yearly", { source: program(""), schedule: "@yearly" });
	const due = Date.parse((await api("GET", "functions/yearly")).next_run);
	for (const seconds of [119, 121]) {
		const prepare = context => context.clock.setFixedTime(due + 1000 * seconds);
		const page = await open(`${OPEN_URL}/#functions/yearly/settings`, { prepare });
		await sees(page, "#fn-schedule", "Next run");
		assert.equal((await page.innerText("#fn-schedule")).includes("It is late"), seconds > 120);
	}
});

await browser.close();
