// SPDX-License-Identifier: BSD-2-Clause
// Uses the Tasks view as a teacher and a student do.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { call, client, folder, newKey } from "./client.mjs";
import {
	LOCKED_URL, OPEN_URL, WIDTHS, api, audit, browser, choose, enterKey, open, program, sees, test,
} from "./driver.mjs";
import { chooseFiles, control, downloaded, follow, hit, type } from "./keyboard.mjs";

const summing = kind => program(`var in = new java.util.Scanner(System.in); ${kind} sum = 0;
	while (in.hasNext()) sum += in.nextInt();
	System.out.println(sum); /* <b>${kind}</b> */`);
const LARGE = "100000\n".repeat(30_000);

const requestOf = async name => (await api("GET", `functions/${name}`)).request;
const sha256 = data => createHash("sha256").update(data).digest("hex");
const java = (name, text) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
const buttons = page => page.locator("#view-tasks").getByRole("button").allInnerTexts();

/** A refresh gets 404 if it meets the deletion of its task. */
async function signIn(secret, address, width) {
	const page = await open(`${LOCKED_URL}/${address}`, { width, expected: /status of 4(01|04|22)/ });
	await enterKey(page, "needs an API key", secret);
	return page;
}

async function save(page, facts) {
	await choose(page, "Save");
	await sees(page, "#tasks-facts:visible", facts);
}

async function createTask(page, name) {
	await follow(page, "Tasks");
	await sees(page, "#tasks-rows", "No tasks yet");
	await audit(page);
	await choose(page, "New task");
	await type(page, "Name", name);
	await type(page, "Input", "1 2");
	await type(page, "Expected output", "3");
	await chooseFiles(page, "Load a folder…", folder(name, { "secret/large.in": LARGE, "secret/large.ans": "3000000000\n" }));
	await sees(page, "#tasks-loaded", "Loaded 1 case.");
	await type(page, "CPU time", "20000");
	await audit(page);
	await save(page, "Version 1 · 2 cases · 1 sample · 20 s of CPU time");
	assert.deepEqual((await requestOf(name)).cases, [
		{ stdin: "1 2", expected: "3", sample: true },
		{ name: "secret/large", stdin_file: sha256(LARGE), expected: "3000000000\n" },
	]);
	await sees(page, "#tasks-result-rows", "No submissions yet");
	await audit(page);
}

async function readResults(page, name, alan) {
	await sees(page, "#tasks-summary", "2 students submitted, 1 solved it");
	await sees(page, "#tasks-result-rows tr:last-child", /alan.*wrong answer 1 of 2 cases\s*does not compile.*2/);
	await choose(page, "Best result");
	await sees(page, "#tasks-result-rows tr:first-child", alan);
	await audit(page);
	assert.equal(await downloaded(page, "Download CSV"), await client("results", name, "--csv"));
	await choose(page, `Source of ${alan}`);
	await sees(page, "#tasks-source pre", "<b>int</b>");
	await sees(page, "#tasks-source", /Latest attempt does not compile.*class/);
	await audit(page);
	assert.equal(await downloaded(page, "Download source1.java"), summing("int"));
	await page.keyboard.press("Escape");
	await follow(page, `2 attempts of ${alan}`);
	await sees(page, "#job-rows tr:first-child:nth-last-child(2)", "does not compile");
	await audit(page);
	await page.goBack();
}

for (const width of WIDTHS) {
	await test(`a teacher creates a task, hands out its link and reads the results (${width})`, async () => {
		const [name, ada, alan] = ["sum", "ada", "alan"].map(word => `${word}-${width}`);
		const secrets = { [ada]: await newKey(ada), [alan]: await newKey(alan) };
		const page = await signIn(await newKey(`teacher-${width}`), "", width);
		await createTask(page, name);
		await choose(page, "Copy");
		await sees(page, "#notice", /is copied|Copy this/);
		assert.equal(await page.getByLabel("Link for students").inputValue(), `${LOCKED_URL}/#solve/${name}`);
		for (const [key, source, label] of [[ada, summing("long")], [alan, summing("int"), "=1+1"], [alan, "class"]]) {
			await call(secrets[key], "POST", "jobs", { function: name, source, label });
		}
		await readResults(page, name, alan);
		await follow(page.locator("#view-tasks"), "Tasks");
		await sees(page, "#tasks-rows", "2 students submitted, 1 solved it");
		await audit(page);
		await follow(page, name);
		await choose(page, "Delete");
		await sees(page, "dialog[open]", "results and source code of 2 students");
		await choose(page, "Delete");
		await sees(page, "#tasks-rows:visible", "No tasks yet");
	});
}

await test("a student sees open tasks with the own result, and none of the owner's buttons", async () => {
	const [teacher, student] = [await newKey("owner"), await newKey("pupil")];
	const task = { private: true, cases: [{ stdin: "1", expected: "1" }, { stdin: "2", expected: "0" }] };
	for (const name of ["first", "second"]) await call(teacher, "PUT", `functions/${name}`, task);
	await call(teacher, "PUT", "functions/open", { ...task, private: false });
	const page = await signIn(student, "#tasks", 390);
	await sees(page, "#tasks-rows", "Not submitted yet");
	await call(student, "POST", "jobs", { function: "first", source: summing("int") });
	await sees(page, "#tasks-rows tr:first-child", "1 of 2 cases");
	assert.equal(await control(page, "link", "first").getAttribute("href"), "#solve/first");
	await audit(page);

	const owner = await signIn(teacher, "#tasks/second");
	await choose(owner, "Close task");
	await sees(owner, "#tasks-closed:visible");
	await sees(page, "#tasks-rows tr:only-child", "first");
	await follow(page, "Details of first");
	await sees(page, "#tasks-result-rows", "pupil");
	assert.deepEqual(await buttons(page), ["Copy", "Student", "Best result", "Source"]);
	await page.goto(`${LOCKED_URL}/#tasks/first/change`);
	await sees(page, "#tasks-loading", "Only the owner");
	await page.goto(`${LOCKED_URL}/#tasks/<b>`);
	await sees(page, "#tasks-problem", "no such task");
	assert.deepEqual(await buttons(page), []);
});

await test("another key, or none, sees nothing of the former one", async () => {
	const [author, reader] = [await newKey("author"), await newKey("reader")];
	await call(author, "PUT", "functions/quiz", { private: true, cases: [{ expected: "42" }] });
	await call(author, "PUT", "functions/tool", { source: program(""), env: { HIDDEN: "x" } });
	const page = await signIn(author, "#tasks/quiz/change");
	const become = async (key, selector, text) => {
		await page.click("#login");
		await enterKey(page, "another API key", key);
		await sees(page, `${selector}:visible`, text);
	};
	await sees(page, "#tasks-form-title", "Change quiz");
	await become(reader, "#tasks-loading", "Only the owner");
	await become(author, "#tasks-form-title", "Change quiz");
	await type(page, "Expected output", "43");
	await become(reader, "#tasks-loading", "changes of another API key");
	assert(await page.isHidden("#tasks-form"));
	await become(author, "#tasks-form-title", "Change quiz");
	await save(page, "Version 2");
	assert.deepEqual((await requestOf("quiz")).cases, [{ expected: "43" }]);

	await page.goto(`${LOCKED_URL}/#functions/tool/settings`);
	await sees(page, "#fn-variables", "HIDDEN");
	await page.click("#login");
	await page.press("#key", "Enter");
	await page.locator("#fn-variables").waitFor({ state: "hidden" });
	for (const name of ["quiz", "tool"]) await api("DELETE", `functions/${name}`);
});

await test("a folder gives the same cases as with jsl-client", async () => {
	const problem = folder("problem", {
		"problem.yaml": "name: x\ntype:\n  - interactive # why\nlimits:\n", "include/java/H.java": "",
		"data/secret/test_group.yaml": "max_score: 3\r\nargs: []\r\n", "submissions/1.in": "no case",
		"data/sample/1.in": "\ufeffa\r\nb\r\n", "data/sample/1.ans": "right", "data/sample/1.out": "example",
		"data/secret/10.in": Buffer.from("\ufeffé\r\n", "utf16le"), "data/secret/10.ANS": "",
		"data/secret/2.IN": "mac\rlines\r", "data/secret/2.out": "2", "data/secret/2.files/a/b.in": "kept\r\n",
		"data/secret/0/deep.in": "", "data/secret/.hidden.in": "", "data/secret/lonely.ans": "",
		[`data/secret/${"long".repeat(30)}.in`]: "", "data/invalid_input/1.in": "", "data/top.in": "",
	});
	await client("deploy", "by-client", "--cases", problem, "--private");
	const page = await open(`${OPEN_URL}/#tasks?new`);
	await type(page, "Name", "by-page");
	await chooseFiles(page, "Load a folder…", problem);
	await sees(page, "#tasks-loaded", /Loaded 6 cases.*problem.yaml is not read.*1.ans counts/);
	await sees(page, "#tasks-loaded", /no effect: type: - interactive; max_score: 3\..*ignored: include\/\./);
	await audit(page);
	await save(page, "6 cases");
	assert.deepEqual(await requestOf("by-page"), await requestOf("by-client"));
});

await test("a package's unused parts are named, and its harmless settings are not", async () => {
	const problem = folder("parts", {
		"problem.yaml": "type:\n  - pass-fail\nlimits: { }\n", "problem.pdf": "", "graders": "", "output_validators/v": "",
		"data/secret/1.in": "", "data/secret/1.HINT": "", "data/invalid_date.in": "", "data/bad/a/1.in": "",
	});
	const page = await open(`${OPEN_URL}/#tasks?new`);
	await chooseFiles(page, "Load a folder…", problem);
	await sees(page, "#tasks-loaded", "Loaded 2 cases");
	assert.match(await page.textContent("#tasks-loaded"), /below\.\s*These folders.*ignored: \.hint; output_validators\/; problem\.pdf\./);
});

await test("binary data and texts that exceed a body become stored files", async () => {
	const binary = Buffer.from([1, 13, 10, 255]);
	const files = Array.from({ length: 80 }, (_, i) => java(`${i}.in`, `${i}`.padEnd(60_000, "x")));
	files.push(java("z.in", binary), java("z.out", Buffer.from("café", "latin1")));
	const page = await open(`${OPEN_URL}/#tasks?new`);
	await type(page, "Name", "large");
	await chooseFiles(page, "Load files…", files);
	await sees(page, "#tasks-loaded", "Loaded 81 cases");
	await page.getByRole("group", { name: "Case 80" }).getByLabel("Sample").check();
	await page.click("#tasks-save");
	await sees(page, "#tasks-facts", "81 cases");
	const { request, samples } = await api("GET", "functions/large");
	assert.deepEqual(request.cases.at(-1), { name: "z", stdin_file: sha256(binary), expected: "café" });
	assert.equal(request.cases[78].stdin_file, sha256(files[78].buffer));
	assert.equal(samples[0].stdin, `${files[79].buffer}`);
});

await test("a change keeps the fields that have no control", async () => {
	const cases = [
		{ name: "a", args: ["x"], stdin: "1\r\n", expected: "", limits: { cpu_ms: 900 } },
		{ name: "b", stdin_base64: "/w==", expected: "2" },
		{},
	];
	const limits = { compile_wall_ms: 9000, memory_mb: 64 };
	await api("PUT", "functions/kept", { private: true, cases, limits, tolerance: 0.5, stop: true, files: [{ name: "f", text: "" }] });
	const before = await requestOf("kept");
	const page = await open(`${OPEN_URL}/#tasks/kept/change`);
	await sees(page, "#tasks-kept", "files, stop");
	await audit(page);
	await save(page, "Version 1");
	await choose(page, "Change");
	await chooseFiles(page, "Load files…", [java("b.in", "new")]);
	await sees(page, "#tasks-loaded", "Loaded 1 case");
	await type(page, "Memory", "");
	await api("PUT", "functions/kept", { cases: [{}] });
	await choose(page, "Save");
	await choose(page, "Replace");
	await sees(page, "#tasks-facts:visible", "Version 3");
	before.cases[1] = { name: "b", stdin: "new", expected: "2" };
	assert.deepEqual(await requestOf("kept"), { ...before, limits: { compile_wall_ms: 9000 } });
});

await test("a checker and JUnit tests come from files, and a refusal loses nothing", async () => {
	await api("PUT", "functions/taken", { cases: [{}] });
	const page = await signIn(await newKey("judge"), "#tasks?new");
	await type(page, "Name", "taken");
	await choose(page, "Save");
	await sees(page, "#tasks-refusal", "Add a case");
	await chooseFiles(page, "Load files…", [java("notes.txt", "")]);
	await sees(page, "#tasks-loaded", "no cases");
	await type(page, "Input", "10");
	await choose(page, "Save");
	await sees(page, "#tasks-refusal", "taken");
	await type(page, "Name", "judged");
	await hit(page.getByLabel("Judge by"), "ArrowDown");
	await chooseFiles(page, "Add Java files…", [java("Main.java", program("oops"))]);
	await sees(page, "#tasks-java-rows", "Main.java");
	await choose(page, "Save");
	await sees(page, "#tasks-refusal", /Main.java[^]*oops/);
	await audit(page);
	await follow(page, "Jobs");
	await follow(page, "Tasks");
	await choose(page, "New task");
	const checker = program("System.exit(42); /* é */");
	await chooseFiles(page, "Add Java files…", [java("Main.java", Buffer.from(`\ufeff${checker}`, "utf16le"))]);
	await save(page, "1 case · 1 sample · a checker");
	assert.deepEqual((await requestOf("judged")).checker, [{ name: "Main.java", text: checker }]);

	await choose(page, "Change");
	await hit(page.getByLabel("Judge by").filter({ visible: true }), "ArrowDown");
	await chooseFiles(page, "Add Java files…", [java("ATest.java", "class ATest {}")]);
	await sees(page, "#tasks-java-rows", "ATest.java");
	await choose(page, "Cancel");
	await sees(page, "dialog[open]", "not saved");
	await page.keyboard.press("Escape");
	await audit(page);
	await save(page, "JUnit tests");
	assert.deepEqual(await requestOf("judged"), { support: [{ name: "ATest.java", text: "class ATest {}" }], junit: true });
});

await test("the results have all pages, and their CSV is that of jsl-client", async () => {
	await api("PUT", "functions/many", { private: true, cases: [{}] });
	const labels = ["@x", "007", "mar1", "März 3", "week 3", "TRUE", 'a;=b, "c"', "＝1", "é1", "中1", "1 pm", "<i>", "3 MÄRZ", "a;1;-b"];
	for (const [i, label] of labels.entries()) {
		await call(await newKey(`${i}`), "POST", "jobs", { function: "many", source: "class", label });
	}
	await api("DELETE", "keys/0");
	const page = await open(OPEN_URL);
	await page.route("**/results?*", route => route.continue({ url: `${route.request().url()}&limit=5` }));
	await page.goto(`${OPEN_URL}/#tasks/many`);
	await sees(page, "#tasks-result-rows tr:nth-child(12)", "11 <i>");
	await sees(page, "#tasks-result-rows tr:first-child", "key deleted");
	await audit(page);
	assert.equal(await downloaded(page, "Download CSV"), await client("results", "many", "--csv"));
});

await test("an administrator moves the deadline of a key's task that has stored files", async () => {
	const secret = await newKey("lecturer");
	const headers = { "Authorization": `Bearer ${secret}`, "Content-Type": "application/octet-stream" };
	assert((await fetch(`${LOCKED_URL}/files`, { method: "POST", headers, body: LARGE })).ok);
	const cases = [{ stdin_file: sha256(LARGE) }];
	await call(secret, "PUT", "functions/filed", { private: true, cases, statement: "Add them." });
	const page = await open(`${OPEN_URL}/#tasks/filed`, { device: { timezoneId: "UTC" } });
	await choose(page, "Change");
	await sees(page, "#tasks-locked", "Only the API key lecturer");
	assert.deepEqual(await buttons(page), ["Remove deadline", "Add starter files…", "Save", "Cancel"]);
	await audit(page);
	await page.fill("#tasks-deadline", "2099-06-15T12:00");
	await save(page, /Version 1 .* due .*2099.* owned by lecturer/);
	const { deadline, statement, request } = await api("GET", "functions/filed");
	assert.equal(Date.parse(deadline), Date.parse("2099-06-15T12:00Z"));
	assert.deepEqual([statement, request.cases], ["Add them.", cases]);
	await api("DELETE", "functions/filed");
});

await test("an administrator chooses the owner of a key's task, and transfers it", async () => {
	const ownerOf = async () => (await api("GET", "functions/squatted")).key;
	await call(await newKey("squatter"), "PUT", "functions/squatted", { private: true, cases: [{}] });
	const page = await open(`${OPEN_URL}/#tasks/squatted`, { expected: /status of 409/ });
	await choose(page, "Change");
	await type(page, "Expected output", "hidden");
	await choose(page, "Save");
	await sees(page, "dialog[open]", "belongs to the API key squatter");
	await audit(page);
	await page.keyboard.press("Escape");
	await sees(page, "#tasks-refusal", "Nothing was stored");
	await choose(page, "Save");
	await choose(page, "Continue");
	await sees(page, "#tasks-facts:visible", "Version 2");
	assert.equal(await ownerOf(), null);

	await api("PUT", "functions/squatted", { owner: "squatter" });
	await api("DELETE", "keys/squatter");
	await newKey("squatter");
	await sees(page, "#tasks-facts", "owned by squatter (deleted)");
	await choose(page, "Change the owner…");
	await sees(page, "dialog[open]", "Transfer squatted");
	await audit(page);
	await choose(page, "Transfer");
	await sees(page, "#tasks-facts", /owned by squatter$/);

	await api("PUT", "functions/gift", { cases: [{}], owner: "squatter" });
	await page.goto(`${OPEN_URL}/#functions/gift/settings`);
	await choose(page, "Change the owner…");
	await page.getByRole("dialog").getByLabel("Owner").selectOption("@admin");
	await choose(page, "Transfer");
	await sees(page, "#fn-access", "The administrators");
});

await test("a submit-only key is offered only what it can use, also by a link", async () => {
	await api("PUT", "functions/offered", { private: true, cases: [{}] });
	const { secret } = await api("PUT", "keys/restricted", { submit_only: true });
	const page = await signIn(secret, "#tasks");
	await sees(page, "#tasks-rows", "offered");
	assert.deepEqual(await buttons(page), []);
	assert.deepEqual(await page.locator("header nav a:visible").allInnerTexts(), ["Run", "Tasks", "Jobs"]);
	for (const address of ["cluster", "functions/offered", "keys", "log"]) {
		await page.goto(`${LOCKED_URL}/#${address}`);
		await page.waitForURL(/#tasks$/);
	}
	await page.goto(`${LOCKED_URL}/#tasks?new`);
	await sees(page, "#tasks-loading", "cannot create");
	await sees(await signIn(secret, "#cluster"), "#tasks-rows", "offered");
});

await test("the form sets, keeps and removes the statement, the starter files and a local deadline", async () => {
	const handout = async () => {
		const { statement, starter, deadline } = await api("GET", "functions/handout");
		return [statement, starter, deadline && Date.parse(deadline)];
	};
	const starter = [{ name: "A.java", text: "class A {}" }];
	const page = await open(`${OPEN_URL}/#tasks?new`, { device: { timezoneId: "Europe/Berlin" } });
	await type(page, "Name", "handout");
	await type(page, "Statement", "Add.");
	await page.fill("#tasks-deadline", "2020-07-01T23:59");
	await sees(page, "#tasks-deadline-hint", "CEST (Europe/Berlin) has passed");
	await chooseFiles(page, "Add starter files…", [java("A.java", "class A {}")]);
	await sees(page, "#tasks-starter-rows", "A.java");
	await type(page, "Input", "1");
	await save(page, "due 1 Jul 2020, 23:59:00 CEST");
	await sees(page, "#tasks-closed");
	assert.deepEqual(await handout(), ["Add.", starter, Date.parse("2020-07-01T21:59:00Z")]);

	await api("PATCH", "functions/handout", { statement: "a\r\nb", deadline: "2999-01-01T22:59:59Z" });
	await choose(page, "Change");
	await type(page, "Input", "2");
	assert.equal(await page.inputValue("#tasks-deadline"), "2999-01-01T23:59");
	await save(page, "Version 2");
	assert.deepEqual(await handout(), ["a\r\nb", starter, Date.parse("2999-01-01T22:59:59Z")]);

	await choose(page, "Change");
	await type(page, "Statement", "");
	await choose(page, "Remove deadline");
	await choose(page, "Remove A.java");
	await save(page, "Version 2");
	assert.deepEqual(await handout(), [undefined, undefined, undefined]);
});

await test("a regrade waits for a leader, survives a reload and lists the changes", async () => {
	const store = expected => api("PUT", "functions/fixed", { private: true, cases: [{ expected }] });
	await store("1");
	for (const number of [1, 2, 3]) {
		const source = program(`System.out.print(${number});`);
		await call(await newKey(`prints-${number}`), "POST", "jobs", { function: "fixed", source });
	}
	await store("2");
	const page = await open(`${OPEN_URL}/#tasks/fixed`, { width: 390 });
	await sees(page, "#tasks-regrade-state", "3 results are outdated");
	await sees(page, "#tasks-result-rows", "outdated");
	await audit(page);
	// The page sees a running regrade until it has been reloaded, however fast the cluster is.
	const running = await api("GET", "functions/fixed/results");
	running.results[0].regrading = true;
	await page.route("**/regrade", async route => {
		await page.route("**/results?*", results => results.fulfill({ json: running }));
		await route.fulfill({ status: 503, json: { detail: "no leader" } });
	}, { times: 1 });
	await choose(page, "Regrade");
	await sees(page, "#tasks-regrade-state", "2 of 3 results done");
	await page.reload();
	await sees(page, "#tasks-regrade-state", "2 of 3 results done");
	await audit(page);
	await page.unrouteAll();
	await sees(page, "#tasks-regrade-state", /^Regrade finished: 2 results changed.$/);
	assert.deepEqual(await page.locator("#tasks-change-rows td").allTextContents(), [
		"prints-1", "ok 1 of 1 case", "wrong answer 0 of 1 case", "prints-2", "wrong answer 0 of 1 case", "ok 1 of 1 case",
	]);
	await audit(page);
	running.results[0].regrading = false;
	await page.route("**/results?*", results => results.fulfill({ json: running }));
	await page.reload();
	await sees(page, "#tasks-regrade-state", "could not be judged. Look for cancelled or failed jobs");
});

await test("deleting a function that was a task says how many results are lost", async () => {
	await api("PUT", "functions/former", { private: true, cases: [{}] });
	await call(await newKey("graduate"), "POST", "jobs", { function: "former", source: "class" });
	await api("PUT", "functions/former", { source: program("") });
	const page = await open(`${OPEN_URL}/#functions/former/settings`);
	await page.click("#fn-delete");
	await sees(page, "dialog[open]", "results and source code of 1 student");
});

await browser.close();
