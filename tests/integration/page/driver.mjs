// SPDX-License-Identifier: BSD-2-Clause
// Drives Chromium and the cluster of driver.sh. Every wait is for an event.
import assert from "node:assert/strict";
import { writeSync } from "node:fs";
import axe from "axe-core";
import { chromium } from "playwright-core";

export const { OPEN_URL, LOCKED_URL, TOKEN } = process.env;
export const VIEWS = ["run", "functions", "tasks", "jobs", "keys", "cluster", "log"];
export const WIDTHS = [1280, 390];
/** The journeys by keyboard are slow, so only wide_journeys.sh repeats them at the other width. */
export const JOURNEY_WIDTH = Number(process.env.JOURNEY_WIDTH ?? 390);
const TABS_MAX = 200;
// The themes differ only in their colours, so the other rules need to run only once.
const AXE_RULES = { dark: { runOnly: ["color-contrast", "link-in-text-block"] }, light: {} };
const timeout = 1000 * process.env.WAIT_S;

/** Errors in consoles, uncaught exceptions, and requests to other origins. */
export const complaints = [];

export const browser = await chromium.launch({
	executablePath: process.env.CHROMIUM,
	timeout,
	args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--disable-sync",
		"--disable-component-update", "--disable-lcd-text", "--no-proxy-server",
		`--host-resolver-rules=MAP *.fn.localhost ${new URL(OPEN_URL).hostname}, MAP * ~NOTFOUND, EXCLUDE 127.*`],
});

/**
 * Runs the test if the first argument of the script matches its name. A test also fails on an
 * unexpected error in the console, and on a request to another origin.
 */
export async function test(name, body) {
	if (!name.match(process.argv[2])) return;
	const start = Date.now();
	try {
		await body();
		assert.deepEqual(complaints, []);
		console.log(`ok: ${name} (${Math.round((Date.now() - start) / 1000)} s)`);
	} catch (error) {
		process.exitCode = 1;
		console.log(`FAILED: ${name}\n${error.stack}`, complaints.splice(0));
		for (const page of browser.contexts().flatMap(context => context.pages()))
			console.log(JSON.stringify((await page.innerText("body")).slice(0, 1500)));
	}
	for (const context of browser.contexts()) await context.close();
}

export const order = text => writeSync(3, `${text}\n`);

/**
 * Opens the address in a new profile. The console may have errors that match expected.
 * prepare(context) runs before the page loads, and device has further options of the context.
 */
export async function open(address = OPEN_URL, { width = 1280, expected = /^$/, prepare, device } = {}) {
	const context = await browser.newContext({
		viewport: { width, height: width < 760 ? 980 : 640 },
		locale: "en-GB",
		...device,
	});
	context.setDefaultTimeout(timeout);
	await prepare?.(context);
	const page = await context.newPage();
	page.on("pageerror", error => complaints.push(error.stack));
	page.on("console", message => {
		// A busy machine can lose its leader at any time.
		if (message.type() !== "error" || /status of 503/.test(message.text())) return;
		if (!expected.test(message.text())) complaints.push(`${message.text()} ${message.location().url}`);
	});
	page.on("request", request => {
		if (new URL(request.url()).origin !== new URL(address).origin) complaints.push(request.url());
	});
	await page.goto(address);
	return page;
}

export const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
export const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();

/** Runs in the browser. */
function locateFocus(target) {
	if (!target.isConnected) return "replaced";
	if (target === document.activeElement) return "target";
	return document.activeElement.closest(".editor") ? "editor" : "elsewhere";
}

/** Presses Tab until the control has the focus. Escape first lets Tab leave the editor. */
export async function tabTo(page, control) {
	await control.waitFor();
	// A locator would search the whole page again after each key.
	let target = await control.elementHandle();
	for (let i = 0; i < TABS_MAX; i++) {
		const place = await target.evaluate(locateFocus);
		if (place === "target") return;
		if (place === "editor") await page.keyboard.press("Escape");
		if (place === "replaced") target = await control.elementHandle();
		else await page.keyboard.press("Tab");
	}
	assert.fail(`Tab does not reach ${control}`);
}

/** Reaches the button or link by Tab, and presses Enter. */
export async function choose(page, name, role = "button") {
	const scope = await page.locator("dialog[open]").count() ? page.locator("dialog[open]").last() : page;
	await tabTo(page, scope.getByRole(role, { name, exact: true }).first());
	await page.keyboard.press("Enter");
}

/** Waits until the Run view can be used. */
export const ready = page => page.locator("#go:enabled").waitFor();

/** Replaces the text of the file that the editor shows, and leaves the focus there. */
export async function setSource(page, text) {
	await ready(page);
	await page.focus("#source");
	await page.keyboard.press("Control+A");
	await page.keyboard.press("Delete");
	await page.keyboard.insertText(text);
}

/** The text of the file that the editor shows. */
export async function source(page) {
	await ready(page);
	return page.locator("#source").evaluate(
		input => input.closest(".CodeMirror")?.CodeMirror.getValue() ?? input.value);
}

/** For open(): the gateway answers as on a system without CodeMirror. */
export const WITHOUT_CODEMIRROR = {
	prepare: context => context.route("**/codemirror.*", route => route.fulfill({ status: 404 })),
	expected: /status of 404|Refused to apply style/,
};

export async function visit(page, view) {
	await page.click(`nav a[href="#${view}"]`);
	await sees(page, `#view-${view}`);
	if (view !== "run") await sees(page, `#view-${view} :is(tbody tr, pre div):visible`);
}

export const program = body =>
	`public class Main { public static void main(String[] a) throws Exception { ${body} } }`;

/** Runs the statements, or else the program in the editor, and waits for the verdict. */
export async function run(page, verdict, body) {
	if (body) await setSource(page, program(body));
	await sees(page, "#go:enabled", "Run");
	await page.keyboard.press("Control+Enter");
	await sees(page, "#verdict", verdict);
}

export async function addTests(page, tests) {
	await press(page, "Tests");
	for (const [stdin, expected] of tests) {
		await press(page, "Add a test");
		await page.keyboard.insertText(stdin);
		await page.keyboard.press("Tab");
		await page.keyboard.insertText(expected);
	}
}

/** Sends a request as an administrator. Repeats it while there is no leader. */
export async function api(method, path, body) {
	const headers = { "Authorization": `Bearer ${TOKEN}`, "Content-Type": "application/json" };
	if (path === "jobs") headers["Idempotency-Key"] = `${Math.random()}`;
	for (const end = Date.now() + timeout; ;) {
		const answer = await fetch(`${LOCKED_URL}/${path}`, { method, headers, body: JSON.stringify(body) });
		const text = await answer.text();
		if (answer.ok) return text && JSON.parse(text);
		assert(answer.status === 503 && Date.now() < end, `${method} ${path}: ${text}`);
	}
}

export const newestJob = async () => (await api("GET", "jobs?limit=1")).jobs[0]?.id;

/** Fails on any finding of axe-core, and if the page is wider than the window. */
export async function audit(page) {
	if (!await page.evaluate(() => "axe" in window)) await page.evaluate(axe.source);
	for (const [colorScheme, rules] of Object.entries(AXE_RULES)) {
		await page.emulateMedia({ colorScheme });
		// Describing and transferring the elements that pass would take longer than checking them.
		const options = { ...rules, preload: false, resultTypes: ["violations"] };
		const violations = await page.evaluate(async options => (await window.axe.run(options)).violations, options);
		assert.deepEqual(violations.flatMap(v => v.nodes.map(n => `${n.target}: ${n.failureSummary}`)), []);
	}
	assert(await page.locator("html, main, section").evaluateAll(
		boxes => boxes.every(box => box.scrollWidth <= box.clientWidth)), "the page is too wide");
}

export async function enterKey(page, question, key) {
	await sees(page, "#ask", question);
	await page.keyboard.insertText(key);
	await page.keyboard.press("Enter");
	await sees(page, "#state", "slots free");
}
