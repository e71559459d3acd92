// SPDX-License-Identifier: BSD-2-Clause
// custom_domain.mjs CHROMIUM ORIGIN FILE CHECKSUM: the browser's part of custom_domain.py.
import assert from "node:assert/strict";
import { chromium } from "playwright-core";

const [executablePath, origin, file, checksum] = process.argv.slice(2);
const TIMEOUT_MS = 120_000;
// One event each second: the streams have to outlast the timeouts of buffered calls.
const CLOCK_TICKS = 35;
const streams = [];

const browser = await chromium.launch({
	executablePath,
	args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--no-proxy-server",
		`--host-resolver-rules=MAP ${new URL(origin).hostname} 127.0.0.1, MAP * ~NOTFOUND`],
});

async function logIn() {
	const page = await browser.newPage({ ignoreHTTPSErrors: true });
	page.setDefaultTimeout(TIMEOUT_MS);
	page.on("websocket", socket => streams.push(socket.url()));
	page.on("request", request => request.resourceType() === "eventsource" && streams.push(request.url()));
	await page.goto(origin);
	assert.equal(page.url(), `${origin}/login`);
	await page.fill("#username", "user");
	await page.fill("#password", process.env.SPRING_SECURITY_USER_PASSWORD);
	await page.keyboard.press("Enter");
	await page.getByRole("link", { name: "Chat and uploads" }).click();
	await page.waitForURL(`${origin}/live`);
	assert.deepEqual((await page.context().cookies()).map(cookie => cookie.secure), [true]);
	assert.equal(await page.evaluate(() => performance.getEntriesByType("navigation")[0].nextHopProtocol), "h2");
	return page;
}

async function chat(from, to, text) {
	await to.locator("#chat button:enabled").waitFor();
	await from.getByLabel("Message").fill(text);
	await from.getByRole("button", { name: "Send" }).click();
	await to.getByText(`user: ${text}`).waitFor();
}

async function watchClock(page) {
	const clock = page.locator("#clock", { hasText: ":" });
	for (let i = 0; i < CLOCK_TICKS; i++)
		await clock.filter({ hasNotText: await clock.innerText() }).waitFor();
}

async function upload(page) {
	await page.getByLabel("File").setInputFiles(file);
	const began = Date.now();
	await page.getByRole("button", { name: "Upload" }).click();
	assert.equal(await page.locator("output", { hasText: /./, hasNotText: "Uploading" }).innerText(), checksum);
	console.log(`uploaded in ${Date.now() - began} ms: ${checksum}`);
}

const first = await logIn();
const second = await logIn();
await chat(first, second, "<b>Grüße</b>");
await Promise.all([watchClock(first), upload(second)]);
await chat(second, first, "still connected");
assert.equal(streams.length, 4, `a stream has reconnected: ${streams}`);
await browser.close();
