// SPDX-License-Identifier: BSD-2-Clause
// Prints the time from the navigation until the Run view is usable, for this version and for 0.2.
// The versions take turns, so that other load on the machine affects both.
import assert from "node:assert/strict";
import { OPEN_URL, browser } from "./driver.mjs";

const [oldUrl, rounds = "9"] = process.argv.slice(2);
const SCENARIOS = {
	"first visit, loopback": { latency: 0, isCached: false },
	"first visit, 50 ms round trip": { latency: 50, isCached: false },
	"next visit, 50 ms round trip": { latency: 50, isCached: true },
};

/** Runs in the page. */
async function costUntilUsable() {
	const marks = await new Promise(resolve =>
		new PerformanceObserver(resolve).observe({ type: "mark", buffered: true }));
	const ms = marks.getEntriesByName("usable")[0].startTime;
	const files = performance.getEntries()
		.filter(entry => entry.transferSize && entry.startTime < ms && entry.initiatorType !== "fetch");
	return { ms, requests: files.length, KB: files.reduce((sum, file) => sum + file.transferSize, 0) / 1024 };
}

async function load(page, url) {
	await page.goto(url, { waitUntil: "commit" });
	const cost = await page.evaluate(costUntilUsable);
	assert(await page.isEnabled("#go"), `the console at ${url} is not usable`);
	return cost;
}

/** Opens the console in a new profile. */
async function measure(url, { latency, isCached }) {
	const page = await browser.newPage();
	if (isCached) {
		await load(page, url);
		await page.goto("about:blank");
	}
	const session = await page.context().newCDPSession(page);
	await session.send("Network.emulateNetworkConditions",
		{ offline: false, latency, downloadThroughput: -1, uploadThroughput: -1 });
	const cost = await load(page, url);
	await page.close();
	return cost;
}

const median = (costs, name) => costs.map(cost => cost[name]).sort((a, b) => a - b)[costs.length >> 1];
const summary = costs => Object.keys(costs[0]).map(name => `${Math.round(median(costs, name))} ${name}`).join(", ");

assert(rounds >= 1, `the number of rounds must be at least 1, not ${rounds}`);
console.log(`Medians of ${rounds} rounds in Chromium ${browser.version()}:`);
for (const [name, scenario] of Object.entries(SCENARIOS)) {
	const [current, old] = [[], []];
	for (let i = 0; i < rounds; i++) {
		current.push(await measure(OPEN_URL, scenario));
		old.push(await measure(oldUrl, scenario));
	}
	const ratio = (median(current, "ms") / median(old, "ms")).toFixed(2);
	console.log(`${name}: ${summary(current)}; version 0.2: ${summary(old)}; ${ratio} times as long`);
}
await browser.close();
