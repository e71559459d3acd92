// SPDX-License-Identifier: BSD-2-Clause
// A student solves a task with only its link and a key.
import assert from "node:assert/strict";
import {
	JOURNEY_WIDTH, LOCKED_URL, OPEN_URL, TOKEN, api, audit, browser, choose, enterKey, open, press, program, run, sees,
	setSource, source, test, visit,
} from "./driver.mjs";

const READ = "int n = new java.util.Scanner(System.in).nextInt();";
const printing = value => program(`${READ} System.out.println(${value});`);

await api("PUT", "functions/double", {
	private: true,
	limits: { wall_ms: 50_000, memory_mb: 128 },
	cases: [
		{ name: "<b>two</b>", stdin: "2", expected: "4", sample: true },
		{ stdin: "3", expected: "6", sample: true },
		{ name: "secret", stdin: "-771", expected: "-1542" },
	],
});
await api("PUT", "functions/adder", {
	support: [{ text: "class Driver { public static void main(String[] a) { System.out.print(Adder.add(2, 3)); } }" }],
	cases: [{ expected: "5", sample: true }],
});

const newKey = async (name, fields = {}) => (await api("PUT", `keys/${name}`, fields)).secret;

async function openAs(key, address, width, expected = /status of 40[14]/) {
	const page = await open(`${LOCKED_URL}/#${address}`, { width, expected });
	await enterKey(page, "needs an API key", key);
	return page;
}

async function submit(page, text, verdict) {
	await setSource(page, text);
	await choose(page, "Submit");
	await sees(page, "#verdict", verdict);
}

await test(`a student tries, submits and sees the best result (${JOURNEY_WIDTH})`, async () => {
	// The key's own limit is lower than the task's.
	const page = await openAs(await newKey("ada", { limits: { wall_ms: 40_000 } }), "solve/double", JOURNEY_WIDTH);
	await sees(page, "#solve-standing", "not submitted yet");
	await sees(page, "#solve-limits", /50.* s and 128 MB/);
	await sees(page, "#sample-rows", "<b>two</b>24236");
	for (const id of ["deploy", "examples", "args", "jdk", "add-case"]) assert(await page.isHidden(`#${id}`), id);
	await audit(page);
	await setSource(page, printing("n * n"));
	await page.keyboard.press("Control+Enter");
	await sees(page, "details[open]", /Test 2[^]*expected: "6"\nactual: {3}"9"/);
	await sees(page, "#advice", "not count as an attempt");
	assert(!(await api("GET", "functions/double/results")).results.some(row => row.key === "ada"));
	await submit(page, printing("Math.abs(2 * n)"), "2 of 3 cases are ok");
	await sees(page, "#case-results li:last-child", /^wrong answerTest 3hidden$/);
	await sees(page, "#solve-standing", /2 of 3.*1 attempt/);
	await audit(page);
	await submit(page, printing("2 * n"), "Accepted");
	await submit(page, printing("n"), "0 of 3 cases are ok");
	await sees(page, "details[open]", /Input2Expected output4Output2/);
	await sees(page, "#solve-standing", /solved.*3 of 3.*3 attempts/);
	await choose(page, "Open the best");
	await choose(page, "Replace");
	await sees(page, "#verdict", "Your best attempt");
	assert.equal(await source(page), printing("2 * n"));
	await choose(page, "Open the latest");
	await sees(page, "#verdict", "Your latest attempt");
	assert.equal(await source(page), printing("n"));
});

await test("each task and each key has its own draft", async () => {
	const page = await openAs(await newKey("bob"), "solve/double");
	const drafts = { "solve/double": "// double", "solve/adder": "// adder", "run": "// run" };
	const go = async address => {
		await page.goto(`${LOCKED_URL}/#${address}`);
		await (address === "run" ? sees(page, "#deploy") : sees(page, "#solve-name", address.slice(6)));
	};
	for (const [address, text] of Object.entries(drafts)) {
		await go(address);
		await setSource(page, text);
	}
	await page.reload();
	for (const [address, text] of Object.entries(drafts).reverse()) {
		await go(address);
		assert.equal(await source(page), text);
	}
	await press(page, "API key");
	await enterKey(page, "another API key", await newKey("cyd"));
	await sees(page, ".editor", "public class Main");
});

await test("a task that loads between two frames shows the next student's draft", async () => {
	const page = await openAs(await newKey("kim"), "solve/double"), next = await newKey("lou");
	await sees(page, "#solve-standing", "not submitted yet");
	await setSource(page, "// the solution");
	await page.evaluate(async key => {
		const path = "functions/double", slowFetch = fetch;
		const task = await (await fetch(path, { headers: { Authorization: `Bearer ${key}` } })).json();
		const answer = { ok: true, json: async () => task };
		globalThis.fetch = async (url, init) => (url === path ? answer : slowFetch(url, init));
	}, next);
	await press(page, "API key");
	await enterKey(page, "another API key", next);
	await sees(page, ".editor", "public class Main");
});

await test("the next user of a browser does not get the teacher's draft", async () => {
	const teacher = await newKey("hal"), student = await newKey("ida");
	const page = await openAs(teacher, "run");
	await setSource(page, "// the solution");
	await press(page, "API key");
	await enterKey(page, "another API key", student);
	await sees(page, ".editor", "public class Main");
	for (const [key, text] of [[student, "public class Main"], [teacher, "// the solution"]]) {
		const tab = await page.context().newPage();
		await tab.goto(LOCKED_URL);
		assert.doesNotMatch(await source(tab), /the solution/);
		await enterKey(tab, "needs an API key", key);
		await sees(tab, ".editor", text);
	}
});

await test("the untouched template is no attempt", async () => {
	const page = await openAs(await newKey("jon"), "solve/double");
	await sees(page, "#solve-standing", "not submitted yet");
	await choose(page, "Submit");
	await sees(page, "#notice", "Write a program first");
	assert.deepEqual((await api("GET", "jobs?key=jon")).jobs, []);
});

await test("a change of key takes the teacher's output and log off the screen", async () => {
	const key = await newKey("gus");
	const page = await open(LOCKED_URL, { expected: /status of 40[134]/ });
	const changeKey = async secret => {
		await press(page, "API key");
		await enterKey(page, "another API key", secret);
	};
	await enterKey(page, "needs an API key", TOKEN);
	await run(page, "Done", "System.out.print(6 * 7);");
	await changeKey(key);
	await sees(page, "#verdict", "belong to another API key");
	assert.equal(await page.textContent("#out"), "");
	await changeKey(TOKEN);
	await visit(page, "log");
	await page.check("#log-pause");
	await changeKey(key);
	await sees(page, "#tail", "Only administrators");
	await changeKey(TOKEN);
	await sees(page, "#tail div");
});

await test("an attempt opens later, for its student and for the owner", async () => {
	const key = await newKey("dan"), first = await openAs(key, "solve/double");
	await submit(first, printing("Math.abs(2 * n)"), "2 of 3");
	const id = first.url().split("/").at(-1);
	const student = await openAs(key, `run/${id}`);
	await sees(student, "#case-results", "hidden");
	assert.equal(student.url(), first.url());
	assert.equal(await source(student), printing("Math.abs(2 * n)"));
	await submit(student, printing("2 * n"), "Accepted");
	const owner = await open(`${OPEN_URL}/#run/${id}`);
	await sees(owner, "details[open]", /secret[^]*expected: "-1542"/);
	await owner.goto(`${OPEN_URL}/#solve/double`);
	await sees(owner, "#solve-standing", "You manage this task");
});

await test("a task with a driver runs it for Try, and explains an error in its code", async () => {
	const page = await openAs(await newKey("eve"), "edit/adder");
	await sees(page, "#solve-name", "adder");
	await setSource(page, "class Adder { static int sum(int a, int b) { return a + b; } }");
	await press(page, "Input");
	await run(page, "Your own input needs a main method");
	await press(page, "Samples");
	await page.click("#go");
	await sees(page, "#diagnostics", "Driver.java:1, in the tests");
	assert.equal(await page.locator("#diagnostics a, .problem-error").count(), 0);
	await submit(page, "class Adder { static int add(int a, int b) { return a + b; } }", "Accepted");
	await page.click("#go");
	await sees(page, "#verdict", "Samples passed");
});

await test("Try uses the task's comparison and its JUnit samples, and own input gets no verdict", async () => {
	const cases = [{ stdin: "1", expected: "0.333", sample: true }];
	const text = `import org.junit.jupiter.api.*; class TwiceTest {
		@Test @Tag("sample") void two() { Assertions.assertEquals(4, Twice.of(2)); }
		@Test void three() { Assertions.assertEquals(6, Twice.of(3)); } }`;
	await api("PUT", "functions/third", { private: true, tolerance: 0.01, cases });
	await api("PUT", "functions/twice", { junit: true, support: [{ text }] });
	const page = await openAs(await newKey("max"), "solve/third");
	await setSource(page, printing("n / 3.0"));
	await page.click("#go");
	await sees(page, "#verdict", "Samples passed");
	await press(page, "Input");
	await page.fill("#stdin", "6");
	await run(page, "Done");
	await sees(page, "#out", "2.0");
	await sees(page, "#advice", "not checked");
	await page.goto(`${LOCKED_URL}/#solve/twice`);
	await sees(page, "#solve-limits", "for all tests together");
	await setSource(page, "class Twice { static int of(int n) { return n * n; } }");
	await page.click("#go");
	await sees(page, "#verdict", "Samples passed");
	await sees(page, "#case-results li:only-child", "TwiceTest.two");
});

await test("the statement is text, and starter files never replace a student's work", async () => {
	const starter = text => [{ name: "Main.java", text }, { name: "Util.java", text: "class Util {}\r\n" }];
	const statement = `<b>Add</b>\r\n\u001b ${"long".repeat(100)}`;
	await api("PUT", "functions/given", { private: true, cases: [{}], statement, starter: starter("// one") });
	const page = await openAs(await newKey("ned"), "solve/given", 390);
	await sees(page, "#solve-statement", /^<b>Add<\/b>\n␛/);
	await audit(page);
	await press(page, "Submit");
	await sees(page, "#notice", "Write a program first");
	await api("PATCH", "functions/given", { starter: starter("// two") });
	await page.reload();
	assert.equal(await source(page), "// two");
	await setSource(page, "// mine");
	await api("PATCH", "functions/given", { starter: starter("// three") });
	await page.reload();
	assert.equal(await source(page), "// mine");
	await press(page, "Start over");
	await press(page, "Replace");
	await sees(page, ".editor", "// three");
});

await test("a deadline closes an open page for Submit but not for Try, until it is moved", async () => {
	await api("PUT", "functions/due", { private: true, cases: [{}], deadline: "2999-06-15T12:00:00Z" });
	const page = await openAs(await newKey("oli"), "solve/due", 1280, /status of 40[13]/);
	await sees(page, "#solve-deadline", /Due.*Jun 2999/);
	await page.route("**/jobs", async route => {
		await api("PATCH", "functions/due", { deadline: "2020-06-15T12:00:00Z" });
		await route.continue();
	}, { times: 1 });
	await submit(page, program(""), /Refused.*2020/);
	await sees(page, "#solve-deadline", /closed.*Jun 2020/);
	assert(await page.isHidden("#submit"));
	await audit(page);
	await page.click("#go");
	await sees(page, "#verdict", "Compiles");
	await api("PATCH", "functions/due", { deadline: null });
	await page.click("#go");
	await sees(page, "#submit");
	await api("PATCH", "functions/due", { access: "owner" });
	await page.reload();
	await sees(page, "#solve-deadline", "does not accept submissions");
});

await test("a link that leads to no task says so, and offers nothing", async () => {
	await api("PUT", "functions/plain", { source: program("") });
	const page = await openAs(await newKey("fay"), "solve/missing");
	await sees(page, "#run-cover", "There is no task missing");
	await page.goto(`${LOCKED_URL}/#solve/plain`);
	await sees(page, "#run-cover", "plain is a function");
	assert.equal(await page.locator("#view-run button:visible").count(), 0);
	await audit(page);
});

await browser.close();
