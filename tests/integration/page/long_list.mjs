// SPDX-License-Identifier: BSD-2-Clause
// Prints the time until the list has every application with its state and volume. Ten of them run.
import { OPEN_URL, api, browser } from "./driver.mjs";
import { SERVER } from "./function_sources.mjs";

const [rounds = "9"] = process.argv.slice(2);
const RUNNING = 10;

/** Runs in the page. Without an address to open, the time counts from the navigation. */
async function timeUntilListed([count, hash]) {
	const start = hash ? performance.now() : 0;
	if (hash) {
		document.getElementById("application-rows").replaceChildren();
		location.hash = hash;
	}
	const isListed = () => [...document.querySelectorAll("#application-rows tr")]
		.filter(row => /(Running|Scaled to zero).* 8 MB/.test(row.textContent)).length === count;
	do await new Promise(requestAnimationFrame); while (!isListed());
	await new Promise(requestAnimationFrame);
	return performance.now() - start;
}

async function measure(count) {
	const page = await browser.newPage();
	await page.goto(`${OPEN_URL}/#functions`, { waitUntil: "commit" });
	const first = await page.evaluate(timeUntilListed, [count]);
	await page.click("#application-rows a");
	await page.waitForSelector("#fn-tabs a");
	const again = await page.evaluate(timeUntilListed, [count, "#functions"]);
	await page.close();
	return { first, again };
}

const median = (times, name) => Math.round(times.map(time => time[name]).sort((a, b) => a - b)[times.length >> 1]);

console.log(`Medians of ${rounds} rounds in Chromium ${browser.version()}:`);
let stored = 0;
for (const count of [10, 100]) {
	for (; stored < count; stored++) {
		const force = stored >= RUNNING;
		await api("PUT", `functions/app-${stored}`, { source: SERVER, server: true, volume: "/data", volume_mb: 8, force });
	}
	const times = [];
	for (let i = 0; i < rounds; i++) times.push(await measure(count));
	console.log(`${count} applications: ${median(times, "first")} ms at the first visit, ${median(times, "again")} ms from another view`);
}
await browser.close();
