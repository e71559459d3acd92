// SPDX-License-Identifier: BSD-2-Clause
// S48: a course gets the right marks despite a wrong answer file and the loss of the leader.
// The class, its submissions and the expected marks come from course/classroom.py.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { send } from "./client.mjs";
import { LOCKED_URL, OPEN_URL, TOKEN, api, browser, enterKey, open, order, press, sees, setSource, test } from "./driver.mjs";
import { chooseFiles, downloaded } from "./keyboard.mjs";

const pathOf = name => fileURLToPath(new URL(`course/${name}`, import.meta.url));
const course = JSON.parse(readFileSync(pathOf("course.json"), "utf8"));
const STATEMENT = "Read some integers, and print one number.";
const POLL_MS = 50;
const SLOW_LIST_MS = 1000;

const cells = csv => csv.trim().split(/\r?\n/).map(line => line.split(","));
const totals = () => api("GET", "functions/sum/results?limit=1");
const leader = async () => (await (await fetch(`${OPEN_URL}/cluster-info`)).text()).match(/(\d+) - LEADING/)?.[1];

async function until(what, probe) {
	for (const end = Date.now() + 1000 * process.env.WAIT_S; Date.now() < end; await setTimeout(POLL_MS)) {
		const result = await probe();
		if (result) return result;
	}
	assert.fail(`waited too long for ${what}`);
}

async function signIn(secret, address) {
	const device = { timezoneId: "Asia/Kolkata" };
	const page = await open(`${LOCKED_URL}/#${address}`, { device, expected: /status of 40[14]/ });
	await enterKey(page, "needs an API key", secret);
	return page;
}

async function chooseClassList(page) {
	await page.getByLabel("Class list file").setInputFiles(pathOf("class.csv"));
	await page.getByLabel("Key column").fill(course.column);
}

/** Returns the secrets in the order of the class list. */
async function createKeys(page) {
	await press(page, "API keys for a class…");
	await chooseClassList(page);
	await press(page, "Create");
	await sees(page, "#notice", "Created 30 API keys");
	const rows = cells(await downloaded(page, "Download CSV"));
	await press(page, "Done");
	return rows.slice(1).map(row => row[2]);
}

async function loadCases(page, folder) {
	await chooseFiles(page, "Load a folder…", pathOf(folder));
	await sees(page, "#tasks-loaded", "Loaded 3 cases");
}

async function save(page, version) {
	await press(page, "Save");
	await sees(page, "#tasks-facts:visible", `Version ${version} · 3 cases`);
}

async function createTask(page, name) {
	await page.goto(`${LOCKED_URL}/#tasks`);
	await press(page, "New task");
	await page.fill("#tasks-name", name);
	await page.fill("#tasks-statement", STATEMENT);
	await page.fill("#tasks-deadline", "2099-01-31T23:59");
	await loadCases(page, `faulty/${name}`);
	await save(page, 1);
}

async function submitAll(secret, submissions) {
	const page = await signIn(secret, "tasks");
	for (const [task, sources] of Object.entries(submissions)) {
		await page.getByRole("link", { name: task, exact: true }).click();
		await sees(page, "#solve-name:visible", task);
		await sees(page, "#solve-standing", "not submitted yet");
		for (const [index, source] of sources.entries()) {
			await setSource(page, source);
			await press(page, "Submit");
			await sees(page, "#solve-standing", `${index + 1} attempt`);
		}
		await page.goBack();
	}
	await page.context().close();
}

/** The list arrives late, so the button must not offer the tasks of the last visit. */
async function sheet(page) {
	await page.route("**/functions", route => setTimeout(SLOW_LIST_MS).then(() => route.continue()), { times: 1 });
	await page.goto(`${LOCKED_URL}/#tasks`);
	await press(page, "Grade sheet…");
	await chooseClassList(page);
	return cells(await downloaded(page, "Download"));
}

async function closeAndCorrect(page) {
	await page.goto(`${LOCKED_URL}/#tasks/sum/change`);
	await sees(page, "#tasks-form-title:visible", "Change sum");
	await page.fill("#tasks-deadline", "2020-01-31T23:59");
	await save(page, 1);
	await press(page, "Change");
	await loadCases(page, "corrected/sum");
	await save(page, 2);
}

async function regradeAndKillTheLeader(page) {
	const total = course.students.filter(student => student.sum.length).length;
	await sees(page, "#tasks-regrade-state", `${total} results are outdated`);
	await press(page, "Regrade");
	await until("the first new mark", async () => (await totals()).outdated < total);
	const killed = await until("a leader", leader);
	order(`kill peer-${killed}`);
	await until("another leader", async () => (await leader() ?? killed) !== killed);
	const { regrading } = await totals();
	console.log(`the new leader has ${regrading} of ${total} results left to regrade`);
	assert(regrading > 0 && regrading < total, "the leader was not killed during the regrade");
	await sees(page, "#tasks-regrade-state", /^Regrade finished: \d+ results changed\.$/);
}

async function shownChanges(page) {
	const rows = await page.locator("#tasks-change-rows tr").allInnerTexts();
	const marks = row => [...row.matchAll(/(\d) of 3/g)].map(match => Number(match[1]));
	return Object.fromEntries(rows.map(row => [row.split(/\s/)[0], marks(row)]));
}

async function comeLate(secret) {
	const page = await signIn(secret, "solve/sum");
	await sees(page, "#solve-statement", STATEMENT);
	await sees(page, "#solve-deadline", /closed.*23:59/);
	assert(await page.isHidden("#submit"));
	await setSource(page, course.solution);
	await page.click("#go");
	await sees(page, "#verdict", "Samples passed");
	const refusal = await send(secret, "POST", "jobs", { function: "sum", source: course.solution });
	assert.equal(refusal.status, 403);
	assert.match(await refusal.text(), /2020-01-31T18:29:00/);
}

await test("the grade sheet is right after a correction, a regrade and a change of leader", async () => {
	const teacher = await signIn(TOKEN, "keys");
	const secrets = await createKeys(teacher);
	for (const name of ["max", "sum"]) await createTask(teacher, name);
	for (const [index, submissions] of course.students.entries()) await submitAll(secrets[index], submissions);
	assert.deepEqual(await sheet(teacher), course.faulty);
	await closeAndCorrect(teacher);
	await regradeAndKillTheLeader(teacher);
	assert.deepEqual(await shownChanges(teacher), course.changes);
	await comeLate(secrets[0]);
	assert.deepEqual(await sheet(teacher), course.corrected);
});

await browser.close();
