// SPDX-License-Identifier: BSD-2-Clause
// Uses the Cluster and Log views, the banner and the graphs as a person does.
import assert from "node:assert/strict";
import { text as readAll } from "node:stream/consumers";
import {
	LOCKED_URL, OPEN_URL, TOKEN, WIDTHS, api, audit, browser, enterKey, open, order, sees, tabTo, test,
} from "./driver.mjs";

const HOSTILE = "<img src=x onerror=alert(1)>";
const link = (page, name) => page.getByRole("link", { name, exact: true });
const chart = (page, name) => page.getByRole("slider", { name });
const serverRow = (page, id) => page.locator("#cluster-nodes tr", { has: page.locator(`b:text-is("${id}")`) });
const hasState = (page, id, state) => serverRow(page, id).locator(`.mark:text-is("${state}")`).waitFor();
const shownLines = page => page.locator("#tail div:not([hidden])").allTextContents();

async function use(page, control, key = "Enter") {
	await tabTo(page, control);
	await page.keyboard.press(key);
}

async function signIn(key, width) {
	const page = await open(LOCKED_URL, { width, expected: /status of 40[134]/ });
	await enterKey(page, "needs an API key", key);
	return page;
}

/** Waits for a leader other than the given one, and returns its id. */
async function leader(page, old) {
	const found = await page.waitForFunction(not => {
		const id = /\d+/.exec(document.querySelector("#cluster-facts b")?.textContent)?.[0];
		return id !== not && id;
	}, old);
	return found.jsonValue();
}

async function findsKilledVoter(page) {
	await sees(page, "#state .good");
	const { leader, voters } = await api("GET", "about");
	const id = voters.find(voter => voter !== leader);
	order(`kill peer-${id}`);
	await sees(page, "#trouble", `Voter ${id} is down. One more failure stops the cluster.`);
	await sees(page, "#trouble-alert", `Voter ${id} is down`);
	assert.equal(await page.locator("#state .good").count(), 0);
	await audit(page);
	await use(page, link(page, "Show the cluster"));
	await hasState(page, id, "down");
	await sees(page, "#cluster-facts", /epoch [1-9].*2 of 3 up/);
	await audit(page);
	return id;
}

for (const width of WIDTHS) {
	await test(`an operator finds a killed voter and sees it return, at ${width} px`, async () => {
		const page = await signIn(TOKEN, width), id = await findsKilledVoter(page);
		await use(page, link(page, `Log of node ${id}`));
		await sees(page, "#tail div:not([hidden])", `no heartbeat from server ${id}`);
		for (const line of await shownLines(page)) assert.match(line, RegExp(` ${id}\\b`));
		await audit(page);
		order(`start peer-${id}`);
		await page.locator("#trouble").waitFor({ state: "hidden" });
		await use(page, link(page, "Cluster"));
		await hasState(page, id, "up");
		await serverRow(page, id).getByText(/^(open|unused)$/).waitFor({ state: "attached" });
		await sees(page, "#state .good");
		await sees(page, ".chart .legend", /Slots[1-9]/);
	});
}

await test("administrators and keys follow killed leaders", async () => {
	const admin = await open(`${OPEN_URL}/#cluster`);
	const pupil = await signIn((await api("PUT", "keys/watcher", {})).secret, WIDTHS[1]);
	const bothSee = (selector, text) => Promise.all([admin, pupil].map(page => sees(page, selector, text)));
	const first = await leader(admin);
	order(`kill peer-${first}`);
	const second = await leader(admin, first);
	await bothSee("#trouble", `Voter ${first} is down.`);
	await bothSee("#state .busy", "slots free");
	await use(pupil, link(pupil, "Show the cluster"));
	await hasState(pupil, first, "down");
	await serverRow(pupil, second).getByText("leader", { exact: true }).waitFor();
	assert.equal(await pupil.locator("#view-cluster a").count(), 0);
	await audit(pupil);
	order(`kill peer-${second}`);
	await bothSee("#trouble .bad", "There is no leader");
	await bothSee("#state .bad", "No leader");
	await sees(admin, ".chart .legend", "Slots–");
	await audit(admin);
	for (const id of [first, second]) order(`start peer-${id}`);
	await bothSee("#state .good", "slots free");
});

await test("a key is told why no program runs", async () => {
	const page = await open(`${OPEN_URL}/#cluster`), about = await api("GET", "about");
	about.nodes[0].unfit = HOSTILE;
	const json = { ...about, key: { name: "k" }, leader: 1, queue: { waiting: 0, running: 0, slots: 0 } };
	await page.route("**/about", route => route.fulfill({ json }));
	await sees(page, "#trouble", /No worker can run programs.*Worker 1 cannot start JVMs/s);
	await sees(page, "#cluster-nodes", `unhealthy ${HOSTILE}`);
	await audit(page);
	await page.route("**/about", () => {});
	await sees(page, "#state .busy", "Waiting");
});

await test("many problems stay compact", async () => {
	const page = await open(`${OPEN_URL}/#jobs`, { width: WIDTHS[1] });
	const problems = Array.from({ length: 20 }, (_, i) =>
		({ code: "disk_full", node: i, status: "degraded", detail: `${i}: ${HOSTILE} ${"f".repeat(700)}` }));
	const json = { problems, voters: [{ id: 1, journal: "failed" }], files: { lost: 2, endangered: 2, incomplete: 3 } };
	await page.route("**/health", route => route.fulfill({ json }));
	await sees(page, "#trouble", "18 more problems");
	assert((await page.locator("#trouble").boundingBox()).height < 160);
	await use(page, page.locator("#trouble summary"));
	await sees(page, "#trouble-rest li", `19: ${HOSTILE}`);
	await use(page, link(page, "Show the cluster"));
	await sees(page, "#cluster-facts", "2 lost");
	await hasState(page, 1, "degraded");
	await audit(page);
});

/** Opens the Cluster view with three steps of history. The middle one has no leader. */
async function openGraphs() {
	const page = await open(`${OPEN_URL}/#jobs`);
	const json = {
		step_ms: 5000, end: "2026-01-01T12:00:00.000Z",
		running: [1, null, 3], waiting: [0, null, 17], slots: [3, null, 3], calls: [285000, 0, 1], jobs: [0, 0, 0],
	};
	await page.route("**/history", route => route.fulfill({ json }));
	await link(page, "Cluster").click();
	await sees(page, ".chart .legend", "Waiting17");
	return page;
}

await test("a chart has round axes and gaps, and tells its values", async () => {
	const page = await openGraphs(), queue = chart(page, "Queue"), calls = chart(page, "Through");
	assert.deepEqual(await queue.locator(".value").allTextContents(), ["0", "5", "10", "15", "20"]);
	assert.deepEqual(await calls.locator(".value").allTextContents(), ["0", "100K", "200K", "300K"]);
	assert.equal((await queue.locator(".filled .line").getAttribute("d")).match(/M/g).length, 2);
	assert.match(await calls.getAttribute("aria-description"), /Calls from 0 to 285,000, 285001 in all/);
	await use(page, queue, "ArrowLeft");
	assert.match(await queue.getAttribute("aria-valuetext"), /:59:55 Running no value/);
	await page.keyboard.press("Home");
	await sees(page, ".chart .legend", "Running1Waiting0Slots3");
	await calls.hover({ position: { x: 100, y: 50 } });
	await sees(page, ".chart .legend", "Calls285,000");
	await page.mouse.move(0, 0);
	await sees(page, ".chart .legend", "Calls1Jobs");
	await audit(page);
});

await test("the graphs of a function show its calls, until it is deleted", async () => {
	const page = await signIn(TOKEN);
	await api("PUT", "functions/graphed", { source: "public class A { public static void main(String[] a) {} }" });
	await api("POST", "functions/graphed");
	await page.evaluate(async () => {
		const { functionGraphs } = await import("/ui/graphs/function.js");
		document.querySelector("main").append(functionGraphs("graphed"));
	});
	await chart(page, "Calls").and(page.locator('[aria-description*="1 in all"]')).waitFor();
	assert.match(await chart(page, "Latency").getAttribute("aria-description"), /Median from [\d.]+ m?s/);
	await api("DELETE", "functions/graphed");
	await sees(page, ".graphs", "There are no graphs: there is no such function");
});

/** Opens the Log view with a log that the test writes. */
async function openLog(log) {
	const page = await open(`${OPEN_URL}/#jobs`);
	await page.route("**/logs/summary", route => {
		const all = Buffer.from(log.text), from = Math.max(0, all.length - 65536);
		const headers = { "JSL-Log-File": log.file, "Content-Range": `bytes ${from}-${all.length - 1}/${all.length}` };
		if (!route.request().headers().range) return route.fulfill({ body: all });
		return route.fulfill({ status: 206, headers, body: all.subarray(from) });
	});
	await link(page, "Log").click();
	return page;
}

const logLine = (level, text) => `2026-01-01T12:00:00.000Z ${level} ${text}\n`;

await test("the log keeps a selection while it grows, and is filtered and downloaded", async () => {
	const log = { file: "1", text: logLine("INFO", "server 100 ü WARN") + logLine("WARN", `server 1 ${HOSTILE}\x1b`) };
	const page = await openLog(log);
	await page.locator("#tail div", { hasText: `${HOSTILE}␛` }).selectText();
	log.text += `${logLine("INFO", "third")}half`;
	await sees(page, "#log-status", "Showing the last 3 lines");
	assert.match(await page.evaluate(() => `${getSelection()}`), /server 1 </);
	await page.fill("#log-filter", "Server 1");
	await sees(page, "#log-status", "1 of the last 3");
	await page.fill("#log-filter", "[");
	await sees(page, "#log-status", "none of");
	await page.fill("#log-filter", "");
	await use(page, page.locator("#log-warnings"), "Space");
	await sees(page, "#log-status", "1 of the last 3");
	const [saved] = await Promise.all([page.waitForEvent("download"), use(page, page.locator("#log-save"))]);
	assert.equal(await readAll(await saved.createReadStream()), log.text);
});

await test("the log survives megabytes and a rotation", async () => {
	const log = { file: "1", text: logLine("INFO", "first") };
	const page = await openLog(log);
	await sees(page, "#tail div", "first");
	log.text += logLine("INFO", "ü".repeat(33)).repeat(50000) + logLine("INFO", "last");
	await sees(page, "#tail div", "last");
	for (const line of await shownLines(page)) assert.match(line, /^2026\S+ INFO (ü{33}|last)$/);
	Object.assign(log, { file: "2", text: "" });
	await sees(page, "#log-status", "The log is empty");
});

await browser.close();
