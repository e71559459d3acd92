// SPDX-License-Identifier: BSD-2-Clause
// Uses the Keys view as an administrator does.
import assert from "node:assert/strict";
import { call, client, folder, newKey, send } from "./client.mjs";
import {
	LOCKED_URL, OPEN_URL, TOKEN, WIDTHS, api, audit, browser, choose, enterKey, open, sees, test,
} from "./driver.mjs";
import { control, downloaded, follow, hit, type } from "./keyboard.mjs";

const dialog = page => page.getByRole("dialog");
const closed = page => dialog(page).waitFor({ state: "hidden" });
const shownSecret = page => page.innerText("#keys-secret-rows code");
const works = async secret => (await send(secret, "GET", "about")).ok;

/** True if the dialog for another key says that secrets would be lost. */
async function warnsOfSecrets(page) {
	await choose(page, "API key");
	const text = await dialog(page).innerText();
	await audit(page);
	await choose(page, "Close");
	return text.includes("Another API key discards them");
}

async function createAndChange(page, name) {
	await choose(page, "New API key…");
	await type(dialog(page), "Name", name);
	await hit(dialog(page).getByLabel("Hosting"), "Space");
	await audit(page);
	await choose(page, "Create");
	const secret = await shownSecret(page);
	assert.equal((await call(secret, "GET", "about")).key.hosting, true);
	await choose(page, `Copy the secret of ${name}`);
	await sees(page, "#notice", /is copied|Copy this/);
	await audit(page);
	await choose(page, "Done");
	assert(!(await page.content()).includes(secret));

	await api("PUT", `keys/${name}`, { share: 7, limits: { compile_wall_ms: 9000 } });
	await call(secret, "POST", "jobs", { source: "class" });
	await sees(page, "#keys-rows", "1 job");
	await choose(page, `Change (${name})`);
	await type(dialog(page), "Running jobs", "2");
	await hit(dialog(page).getByLabel("Hosting"), "Space");
	await audit(page);
	await choose(page, "Save");
	await closed(page);
	const { running, instances, share, hosting, limits } = await api("GET", `keys/${name}`);
	assert.deepEqual([running, instances, share, hosting, limits], [2, 2, 7, false, { compile_wall_ms: 9000 }]);
	return secret;
}

for (const width of WIDTHS) {
	await test(`an administrator creates, changes, renews and deletes a key (${width})`, async () => {
		const page = await open(LOCKED_URL, { width, expected: /status of 401/ });
		await enterKey(page, "needs an API key", TOKEN);
		await follow(page, "API keys");
		await sees(page, "#keys-rows", "No API keys yet");
		await audit(page);
		const old = await createAndChange(page, "shop");

		await choose(page, "New secret (shop)");
		await sees(page, "dialog[open]", "stops working");
		await page.keyboard.press("Enter"); // on Cancel
		await closed(page);
		assert(await works(old));
		await choose(page, "New secret (shop)");
		await choose(page, "Replace");
		assert(await works(await shownSecret(page)));
		await choose(page, "Done");
		await sees(page, "dialog[open]", "neither copied nor downloaded");
		await choose(page, "Hide");
		await closed(page);
		await audit(page);

		await choose(page, "Delete (shop)");
		await choose(page, "Delete");
		await sees(page, "#keys-rows", "No API keys yet");
	});
}

await test("a class gets the keys that jsl-client gives it, and existing keys stay", async () => {
	const names = ["Ada Lovelace", "Zoë O’Brien-Weiß", "Łukasz Đặng", "j.doe_2", "李小龙", "Иван Smith", "Long ".repeat(20).trim()];
	const list = `${folder("class", { "list.txt": names.join("\n") })}/list.txt`;
	const expected = await client("key", "--from", list, "--prefix", "3b-", "--dry-run");
	await newKey("3b-alan-turing", { share: 3 });
	const page = await open(`${OPEN_URL}/#keys`, { expected: /status of 400/ });
	await choose(page, "API keys for a class…");
	await type(page, "Names or rows", "Name\nAda Lovelace\nada lovelace");
	await choose(page, "Create");
	await sees(page, "dialog [role=alert]", "line 3: 'ada lovelace' would share the key ada-lovelace");
	await type(page, "Names or rows", "First name\tLast name\tID number\nAda\tLovelace\t1001");
	await sees(page, "dialog [role=status] > :first-child", /1 key: ada-lovelace$/);
	await type(page, "Names or rows", `${names.join("\n")}\n Alan\tTuring\n`);
	await type(page, "Prefix", "3b-");
	await sees(page, "dialog [role=status]", "8 keys: 3b-ada-lovelace,");
	await hit(dialog(page).getByText("Quotas"));
	await type(page, "Share", "5");
	await audit(page);
	await choose(page, "Create");
	await sees(page, "#notice", "Created 7 API keys. Left 1 existing API key unchanged.");
	await audit(page);
	assert(await warnsOfSecrets(page));
	const csv = await downloaded(page, "Download CSV");
	assert(!(await warnsOfSecrets(page)));
	assert.equal(csv.replace(/jsl_.*/g, ""), expected);
	assert.equal((await call(csv.match(/jsl_.*/)[0], "GET", "about")).key.share, 5);
	assert.equal((await api("GET", "keys/3b-alan-turing")).share, 3);
	assert.equal((await api("GET", "keys/3b-ada-lovelace")).submit_only, true);
	await choose(page, "Done");
	await type(page, "Find an API key", "TURING");
	await sees(page, "#keys-rows tr:only-child", "3b-alan-turing");
});

await test("the grade sheet of a file is that of jsl-client", async () => {
	const text = "Name;ID;Note\r\nZoë Weiß;007;=1\r\n<b>Alan;6002;\r\nTotal;;\r\n";
	const list = `${folder("sheet", { "list.csv": Buffer.from(text, "latin1") })}/list.csv`;
	for (const name of ["one", "two", "other"]) await api("PUT", `functions/${name}`, { private: true, cases: [{}] });
	const student = await newKey("007", { submit_only: true });
	await call(student, "POST", "jobs", { function: "one", source: "class" });
	const page = await open(`${OPEN_URL}/#tasks`, { expected: /status of 400/ });
	await choose(page, "Grade sheet…");
	await hit(dialog(page).getByLabel("other"), "Space");
	await page.getByLabel("Class list file").setInputFiles(list);
	await sees(page, "dialog [role=status]", "line 3: '<b>Alan' is no name");
	await type(page, "Key column", "ID");
	await sees(page, "dialog [role=status]", "'Total' in line 4");
	await audit(page);
	const csv = await downloaded(page, "Download");
	assert.equal(csv, "\ufeffName;ID;Note;one;two\nZoë Weiß;007;'=1;0;\n<b>Alan;6002;;;\nTotal;;;;\n");
	assert.equal(csv, await client("results", "one", "two", "--from", list, "--column", "ID", "--csv"));
	await sees(page, "#notice", "two: the task has no results");
});

await test("only teachers get grade sheets, and their size is limited", async () => {
	const teacher = await newKey("teacher");
	const status = async (body, secret = teacher) => (await send(secret, "POST", "grade-sheet", body)).status;
	const task = results => ({ tasks: [{ name: "t", results }] });
	assert.equal(await status({}, await newKey("pupil", { submit_only: true })), 403);
	assert.equal(await status(task(Array(30000).fill({ key: "a", ok: 1 }))), 200);
	assert.equal(await status(task(Array(30001).fill({ key: "a", ok: 1 }))), 413);
	assert.equal(await status({ list_base64: btoa(`Name${",".repeat(999)}${"\na".repeat(200)}`) }), 413);
	const wrong = [
		{ list: "" }, { list_base64: "" }, { prefix: "a" }, { columns: Array(9).fill("1") },
		{ tasks: [{ name: "=1" }] }, { tasks: Array(201).fill({ name: "t" }) },
		task([{ key: "=1" }]), task([{ key: "a", ok: -1 }]), task([{ key: "a", outdated: 1 }]),
	];
	for (const body of wrong) assert.equal(await status(body), 400, JSON.stringify(body));
});

await test("a name that exists is refused, and a key sees no keys", async () => {
	const secret = await newKey("mine");
	const page = await open(`${OPEN_URL}/#keys`);
	await choose(page, "New API key…");
	await type(dialog(page), "Name", "mine");
	await hit(dialog(page).getByLabel("Hosting"), "Space");
	await choose(page, "Create");
	await sees(page, "dialog [role=alert]", "exists already");
	assert.equal((await api("GET", "keys/mine")).hosting, false);

	const other = await open(`${LOCKED_URL}/#keys`, { expected: /status of 401/ });
	await enterKey(other, "needs an API key", secret);
	await sees(other, "#keys-rows", "Only administrators");
	assert.equal(await other.locator("#view-keys").getByRole("button").count(), 0);
	assert.equal(await control(other, "link", "API keys").count(), 0);
});

await browser.close();
