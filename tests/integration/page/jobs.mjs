// SPDX-License-Identifier: BSD-2-Clause
// Uses the Jobs view as a person does.
import assert from "node:assert/strict";
import { call, newKey } from "./client.mjs";
import {
	LOCKED_URL, OPEN_URL, WIDTHS, api, audit, browser, choose, enterKey, newestJob, open, program, sees, test,
} from "./driver.mjs";
import { type } from "./keyboard.mjs";

const hashOf = page => new URL(page.url()).hash;
const keyControls = async page => [
	await page.locator("#view-jobs th:visible", { hasText: "API key" }).count(),
	await page.getByRole("searchbox", { name: "API key" }).count(),
];

await test("jobs are paged, filtered, cancelled and run again", async () => {
	const label = "<i>a & b+</i>", job = { source: program(""), delay_ms: 3_600_000 };
	const { id } = await api("POST", "jobs", { ...job, label });
	await Promise.all(Array.from({ length: 50 }, () => api("POST", "jobs", job)));
	const page = await open(`${OPEN_URL}/#jobs`);
	await sees(page, "#jobs-older:enabled");
	await page.press("#jobs-older", "Enter");
	await sees(page, "#job-rows tr:only-child", label);
	await sees(page, "#jobs-newer:focus");
	await page.keyboard.press("Enter");
	await sees(page, "#job-rows tr:nth-child(50)");
	await page.fill("#jobs-label", label);
	await sees(page, "#job-rows tr:only-child", label);
	await choose(page, "Waiting");
	await choose(page, "Cancel");
	await sees(page, "#job-rows", "No jobs match");
	await choose(page, "Failed");
	await page.reload();
	await sees(page, "#jobs-status [aria-pressed=true]", "Failed");
	assert.equal(await page.inputValue("#jobs-label"), label);
	await choose(page, "Run again");
	await page.waitForURL(/#run\//);
	const again = await newestJob();
	assert.notEqual(again, id);
	assert.equal(hashOf(page), `#run/${again}`);
	assert.equal((await api("GET", `jobs/${again}`)).label, label);
	await page.goBack();
	await choose(page, "Clear filters");
	await sees(page, "#job-rows tr:nth-child(50)");
	assert.equal(hashOf(page), "#jobs");
});

await test("keys and Run again appear only where they work", async () => {
	const secrets = {};
	for (const name of ["teacher", "ada", "alan"]) secrets[name] = await newKey(name);
	await call(secrets.teacher, "PUT", "functions/sum", { private: true, cases: [{}] });
	for (const name of ["ada", "alan"]) await call(secrets[name], "POST", "jobs", { function: "sum", source: "class" });
	const [teacher, student] = await Promise.all(["teacher", "ada"].map(async name => {
		const page = await open(`${LOCKED_URL}/#jobs`, { expected: /status of 401/ });
		await enterKey(page, "needs an API key", secrets[name]);
		return page;
	}));
	await sees(teacher, "#job-rows", "No jobs yet");
	assert.deepEqual(await keyControls(teacher), [0, 0]);
	await type(teacher, "Function", "sum");
	await sees(teacher, "#job-rows", "alan");
	assert.deepEqual(await keyControls(teacher), [1, 1]);
	await type(teacher, "API key", "ada");
	await sees(teacher, "#job-rows tr:only-child", "ada");
	assert.equal(hashOf(teacher), "#jobs?function=sum&key=ada");

	await type(student, "Function", "sum");
	await sees(student, "#job-rows tr:only-child", "Run again");
	assert.deepEqual(await keyControls(student), [0, 0]);
	await call(secrets.teacher, "PUT", "functions/sum", { access: "owner" });
	await student.getByText("Run again").waitFor({ state: "detached" });
	await sees(teacher, "#job-rows", "Run again");
	await call(secrets.teacher, "DELETE", "functions/sum");
	await teacher.getByText("Run again").waitFor({ state: "detached" });
	assert.deepEqual(await keyControls(teacher), [1, 1]);
});

for (const width of WIDTHS) {
	await test(`a wrong filter is explained, and can be cleared (${width})`, async () => {
		await api("POST", "jobs", { source: "class", label: "x".repeat(100) });
		const page = await open(`${OPEN_URL}/#jobs?key=nobody`, { width, expected: /status of 404/ });
		await sees(page, "#job-rows", "there is no key nobody");
		await audit(page);
		await choose(page, "Clear filters");
		await sees(page, "#job-rows", "xxx");
		await audit(page);
	});
}

await browser.close();
