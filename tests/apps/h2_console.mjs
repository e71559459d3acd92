// SPDX-License-Identifier: BSD-2-Clause
// h2_console.mjs CHROMIUM ORIGIN PASSWORD: the browser's part of h2_console.py.
import assert from "node:assert/strict";
import { chromium } from "playwright-core";

const [executablePath, origin, password] = process.argv.slice(2);
const TIMEOUT_MS = 120_000;

const browser = await chromium.launch({
	executablePath,
	args: ["--disable-gpu", "--disable-quic", "--disable-background-networking", "--no-proxy-server",
		`--host-resolver-rules=MAP ${new URL(origin).hostname} 127.0.0.1, MAP * ~NOTFOUND`],
});

// The browser sends these credentials only after a challenge, as it does with its dialog.
async function visit(typed, status) {
	const httpCredentials = { username: "ann", password: typed };
	const page = await browser.newPage({ ignoreHTTPSErrors: true, locale: "en-US", httpCredentials });
	page.setDefaultTimeout(TIMEOUT_MS);
	assert.equal((await page.goto(origin, { waitUntil: "commit" })).status(), status);
	return page;
}

async function runQuery(page) {
	await page.fill("input[name=url]", "jdbc:h2:mem:shop");
	await page.getByRole("button", { name: "Connect", exact: true }).click();
	await page.waitForURL("**/login.do*");
	const query = page.frameLocator("frame[name=h2query]");
	await query.getByRole("textbox").fill("CREATE TABLE item(price INT) AS VALUES 1200, 34; SELECT SUM(price) FROM item");
	await query.getByRole("button", { name: "Run", exact: true }).click();
	await page.frameLocator("frame[name=h2result]").getByRole("cell", { name: "1234", exact: true }).waitFor();
}

async function postFromElsewhere(page) {
	await page.goto(`data:text/html,<form method="post" action="${origin}/query.do"><button>Send</button></form>`);
	const [response] = await Promise.all([page.waitForResponse("**/query.do"), page.click("button")]);
	assert.equal(await response.headerValue("JSL-Error"), "cross_site");
}

try {
	await visit("not the password", 401);
	const page = await visit(password, 200);
	await runQuery(page);
	await postFromElsewhere(page);
} finally {
	await browser.close();
}
