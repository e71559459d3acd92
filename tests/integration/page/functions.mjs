// SPDX-License-Identifier: BSD-2-Clause
// The core of the Functions view: a developer's journey, untrusted responses, and permissions.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { JOURNEY_WIDTH, LOCKED_URL, TOKEN, api, audit, browser, enterKey, press, program, sees, test } from "./driver.mjs";
import {
	accept, button, call, control, deployFromEditor, dialog, link, openAs, pick, shownNames, type, use,
} from "./function_page.mjs";
import { handler } from "./function_sources.mjs";

async function putAs(key, name, fields) {
	const headers = { "Authorization": `Bearer ${key}`, "Content-Type": "application/json" };
	const answer = await fetch(`${LOCKED_URL}/functions/${name}`, { method: "PUT", headers, body: JSON.stringify(fields) });
	assert(answer.ok, await answer.text());
}

const newKey = async (name, hosting) => (await api("PUT", `keys/${name}`, { hosting })).secret;

// ---- The developer's journey ----

async function goLive(page, name) {
	await use(page, page.locator("nav a[href='#functions']"));
	await sees(page, "#fn-list", "No functions yet");
	await audit(page);
	await use(page, link(page, "the editor"));
	await deployFromEditor(page, "one");
	await type(page, control(page, "Name"), name);
	await audit(page);
	await accept(page);
	await sees(page, "#notice", `${name} is deployed as version 1`);
	await sees(page, "#fn-places", `${LOCKED_URL}/fn/${name}/`);
	await audit(page);
}

async function tryCall(page) {
	await pick(page, page.locator("#fn-method"), "PU");
	await type(page, page.locator("#fn-path"), "/cart?item=3");
	await type(page, page.locator("#fn-headers"), "X-Mood: calm");
	await type(page, page.locator("#fn-body"), "milk");
	await page.keyboard.press("Control+Enter");
	await sees(page, "#fn-answer .fn-body", "one PUT /cart?item=3 milk calm null");
	await sees(page, "#fn-verdict", /200 OK.* m?s · (cold start|warm) · version 1/);
	await audit(page);
	await use(page, link(page, "Log of this call"));
	await sees(page, "#fn-log", "PUT /cart?item=3");
	await audit(page);
	await use(page, link(page, "Metrics"));
	await sees(page, "#fn-counts .card", /^Calls1through this gateway$/);
	await sees(page, "#fn-graphs svg");
	await audit(page);
}

async function release(page, name) {
	await use(page, link(page, "Versions"));
	await use(page, button(page, "Create an alias…"));
	await type(page, control(page, "Alias"), "prod");
	await accept(page);
	await sees(page, "#fn-aliases", "prod → version 1");
	await use(page, link(page, "Edit version 1"));
	await sees(page, "#view-run", name);
	await deployFromEditor(page, "two");
	await use(page, button(dialog(page), "Deploy"));
	await sees(page, "dialog", `Add a version to ${name}?`);
	await audit(page);
	await use(page, button(page, "Deploy version 2"));
	await sees(page, "#fn-marks", "version 2");
	await use(page, link(page, "Versions"));
	await use(page, button(page, "Move prod"));
	await pick(page, control(page, "Version"), "2");
	await accept(page);
	await sees(page, "#fn-aliases", "prod → version 2");
	await use(page, button(page, "Roll back to version 1"));
	await accept(page);
	await sees(page, "#fn-versions", "3newest");
	await audit(page);
}

async function configure(page, name) {
	await use(page, link(page, "Settings"));
	await use(page, button(page, "Add a variable…"));
	await type(page, control(page, "Name"), "CITY");
	await type(page, control(page, "Value"), "Lisbon");
	await accept(page);
	await sees(page, "#fn-variables", "CITY");
	await use(page, button(page, "Set the schedule…"));
	await type(page, control(page, "Cron schedule"), "@yearly");
	await audit(page);
	await accept(page);
	await sees(page, "#fn-schedule", /@yearly.*Next run\d/);
	assert.equal(await link(page, `Jobs of ${name}`).getAttribute("href"), `#jobs?function=${name}`);
	assert.doesNotMatch(await page.content(), /Lisbon/);
	await audit(page);
}

async function callBoth(page) {
	await use(page, link(page, "Call"));
	await use(page, button(page, "Send"));
	await sees(page, "#fn-answer .fn-body", /^one .* Lisbon$/);
	await pick(page, page.locator("#fn-version"), "@");
	await use(page, button(page, "Send"));
	await sees(page, "#fn-answer .fn-body", /^two .* Lisbon$/);
}

await test(`a developer deploys, calls and releases by keyboard at ${JOURNEY_WIDTH} px`, async () => {
	const name = "shop";
	const page = await openAs(await newKey("dev", true), "", { width: JOURNEY_WIDTH, expected: /status of 40[14]/ });
	await goLive(page, name);
	await tryCall(page);
	await release(page, name);
	await configure(page, name);
	await callBoth(page);
	await use(page, link(page, "Settings"));
	await use(page, button(page, "Delete the function…"));
	await accept(page);
	await sees(page, "#fn-list", "No functions yet");
});

// ---- What users may see ----

await test("every response of a function is shown as text", async () => {
	await api("PUT", "functions/answers", { source: handler("one") });
	const page = await openAs(TOKEN, "#functions/answers", { expected: /status of (401|500|502)/ });
	await call(page, "/html", "200");
	assert.equal(await page.textContent("#fn-answer .fn-body"), "<img src=x><script>alert(1)</script>␛[2J");
	for (const status of ["401", "500"]) {
		await call(page, `/${status}`, status);
		await sees(page, "#fn-answer .fn-body", `one GET /${status}`);
	}
	assert.equal(await page.locator("dialog[open]").count(), 0);
	await call(page, "/307", "Redirect");
	await call(page, "/throw", "502");
	await sees(page, "#fn-answer", /The function failed.*<b>sold out<\/b>.*Shop\.handle/s);
	await audit(page);
	await call(page, "/binary", "200");
	await sees(page, "#fn-answer .fn-body", "50 4e 47 00 01 02");
	await call(page, "/large", "200");
	assert.match(await page.textContent("#fn-answer .fn-body"), /^€{1000,50000}$/);
	await audit(page);
	const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "Download 4 MB")]);
	assert.equal(readFileSync(await saved.path(), "utf8"), "€".repeat(1_500_000));
});

await test("a key sees only what it may use", async () => {
	const [ann, bob] = [await newKey("ann", false), await newKey("bob", false)];
	await putAs(ann, "anns", { source: handler("one"), env: { CITY: "Rome" } });
	await putAs(ann, "anns-own", { source: program(""), access: "owner" });
	await putAs(ann, "anns-task", { cases: [{ expected: "1" }], private: true });
	const page = await openAs(ann, "#functions/anns/settings", { expected: /status of 40[01]/ });
	const become = async key => {
		await press(page, "API key");
		await enterKey(page, "another API key", key);
	};
	const buttons = ["Change the access…", "Change the resources…", "Delete the function…"];
	await sees(page, "#fn-variables", "CITY");
	assert.deepEqual(await shownNames(page, "#fn-tab-settings button"), ["Add a variable…", "Replace…", "Remove…", ...buttons]);
	await press(page, "Change the access…");
	assert.deepEqual(await control(page, "Who may call").locator("option").allTextContents(), ["Only its owner", "Every API key"]);
	await page.keyboard.press("Escape");
	await become(TOKEN);
	await sees(page, "#fn-variables-hint", "Only the API key ann");
	assert.deepEqual(await shownNames(page, "#fn-tab-settings button"), ["Remove…", "Change the owner…", buttons[0], "Add a domain…", ...buttons.slice(1)]);
	await link(page, "Functions").click();
	assert.equal(await link(page, "anns-task").getAttribute("href"), "#tasks/anns-task");
	await link(page, "anns").click();
	await call(page, "/", "200");
	await become(bob);
	await sees(page, "#fn-answer", "Send a request");
	assert.deepEqual(await shownNames(page, "#fn-page :is(a, button)"), ["Functions", "Copy", "Copy", "Send", "Copy"]);
	await link(page, "Functions").click();
	assert.equal(await link(page, "anns-task").getAttribute("href"), "#solve/anns-task");
	await page.fill("#fn-filter", "ANNS");
	assert.deepEqual(await shownNames(page, "#function-rows a"), ["anns", "anns-task"]);
	await audit(page);
	await page.goto(`${LOCKED_URL}/#functions/%3Cb%3E`);
	await sees(page, "#fn-problem", "the name of a function must be");
});

await browser.close();
