// SPDX-License-Identifier: BSD-2-Clause
// Uses the Run view as a person does.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import {
	OPEN_URL, WIDTHS, addTests, api, audit, browser, choose, newestJob, open, order, press, program, run, sees,
	setSource, source, tabTo, test, visit,
} from "./driver.mjs";

const COUNT = "for (int i = 0; ; i++) { System.out.println(i); Thread.sleep(200); }";
const link = (page, name) => page.getByRole("link", { name, exact: true }).first();

async function openExample(page, title) {
	await choose(page, "Examples…");
	const radio = page.getByRole("radio", { name: title });
	while (!await radio.isChecked()) await page.keyboard.press("ArrowDown");
	await choose(page, "Open");
}

async function savedOutput(page) {
	const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Save output")]);
	return readFileSync(await download.path(), "utf8");
}

for (const width of WIDTHS) {
	await test(`the keyboard types, runs and stops; a link only shows (${width})`, async () => {
		const page = await open(OPEN_URL, { width }), { keyboard } = page;
		await tabTo(page, page.locator("#source"));
		await keyboard.press("Control+A");
		await keyboard.type(program(COUNT));
		await run(page, "Running");
		await sees(page, "#out", /^0\n1\n2\n/);
		await keyboard.press("Control+Enter");
		await sees(page, "#verdict", "Cancelled");
		await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
		await press(page, "Copy link");
		await sees(page, "#notice", "copied");
		const job = await newestJob();
		const second = await open(await page.evaluate(() => navigator.clipboard.readText()), { width });
		await sees(second, "#verdict", "Cancelled");
		await sees(second, "#out", /^0\n/);
		assert.equal(await source(second), program(COUNT));
		assert.equal(await newestJob(), job);
	});
}

for (const width of WIDTHS) {
	await test(`a newcomer runs, mends an error, and deploys a handler (${width})`, async () => {
		const page = await open(OPEN_URL, { width }), { keyboard } = page;
		await run(page, "Done");
		await sees(page, "#out", "Sum: 69");
		await run(page, "Does not compile", "\nSystem.out.print(6 * 7)\n");
		await audit(page);
		await choose(page, "Main.java:2", "link");
		await keyboard.type(";");
		await run(page, "Done");
		await sees(page, "#out", /^42$/);
		await openExample(page, "Web service");
		await sees(page, "dialog[open]", "Replace your changes?");
		await choose(page, "Replace");
		await sees(page, "#files", "Hello.java");
		await run(page, "200 OK");
		await sees(page, "#response", "Hello! This is call");
		await audit(page);
		await choose(page, "Deploy…");
		await sees(page, "dialog[open]", "Deploy as a function");
		await keyboard.type(`hello${width}\n`);
		await page.waitForURL(`**/#functions/hello${width}`);
		assert.match(await (await fetch(`${OPEN_URL}/fn/hello${width}/`)).text(), /^Hello! This is call/);
	});
}

await test("the examples with tests show their cases", async () => {
	const page = await open();
	await openExample(page, "Leap years");
	await sees(page, "#files", "LeapYear.java");
	await run(page, "2 of 3 cases are ok");
	await sees(page, "details[open]", /Test 3[^]*expected: "1900 has 365 days"\nactual: {3}"1900 has 366 days"/);
	await page.click("summary:has-text('Test 1')");
	await sees(page, "details[open]", "Input2023");
	await audit(page);
	assert.match(await savedOutput(page), /^Test 1: ok\n[^]*Test 3: wrong answer\n[^]*1900 has 366/);
	await openExample(page, "JUnit");
	await sees(page, "#files", "PriceTest.java");
	await setSource(page, "record Price(long cents) { Price discounted(int p) { return new Price(900); } }");
	await run(page, "1 of 2 cases are ok");
	await sees(page, "details[open]", /roundsToTheNearestCent[^]*expected: <Price\[cents=67/);
	await link(page, "PriceTest.java:13").click();
	await page.keyboard.type("// ");
	assert.match(await source(page), /\n {8}\/\/ assertEquals\(new Price\(67\)/);
	await run(page, "Done");
});

await test("a wrong answer shows both lines, with their invisible characters", async () => {
	const page = await open(OPEN_URL);
	await addTests(page, [["1", "😀 a\u00a0b\u{e0001}"], ["2", "😀 a\tb\nc"], ["3", "😀 \u0430"]]);
	await run(page, "0 of 3 cases are ok", 'System.out.println("😀 a\\tb");');
	await sees(page, "#report", /column 4\nexpected: "😀 a\\u00a0b\\udb40\\udc01"\nactual: {3}"😀 a\\tb"\n/);
	await sees(page, "#report", /expected: "c"\nactual: {3}the end of the output\n[^]*" U\+0430\n/);
	assert.deepEqual(await page.locator(".differs").allTextContents(), ["\\u00a0", "\\t", "c", "\u0430", "a"]);
});

await test("broken links are explained", async () => {
	const page = await open(`${OPEN_URL}/#run/..`, { expected: /status of 404/ });
	await sees(page, "#verdict", "an ID has 32");
	await page.goto(`${OPEN_URL}/#run/${"1".repeat(32)}`);
	await sees(page, "#verdict", "may have expired");
	await page.goto(`${OPEN_URL}/#edit/..%2Fabout`);
	await sees(page, "#verdict", "no valid name");
	await page.goto(`${OPEN_URL}/#edit/missing`);
	await sees(page, "#verdict", /Cannot open.*function/);
	await run(page, "Done");
});

await test("errors are marked in their files, and their links follow edits", async () => {
	const page = await open(), { keyboard } = page;
	for (const text of ["package a;\nclass Bar {}", 'package b;\n/*\nclass Baz */\nclass Bar {\tString s = "😀" + nope; }']) {
		await press(page, "Add a file");
		await keyboard.insertText(text);
	}
	await press(page, "Main.java");
	await run(page, "1 error");
	assert.deepEqual(await page.locator("#files button").allTextContents(), ["Main.java", "Bar.java", "Bar.java1"]);
	await link(page, "Bar.java:4").click();
	assert.deepEqual(await page.locator(".problem-error").allTextContents(), ["nope"]);
	await sees(page, ".editor .problem-icon.error");
	await keyboard.press("Control+Home");
	await keyboard.press("Enter");
	await link(page, "Bar.java:4").click();
	await keyboard.type("1; int ");
	assert.match(await source(page), /"😀" \+ 1; int nope; \}$/u);
	await run(page, "Done");
	assert.equal(await page.locator(".problem-error, .problem-icon, #files .count").count(), 0);
});

await test("frames of a trace lead to the editor's files, and to no others", async () => {
	const page = await open();
	await press(page, "Add a file");
	await page.keyboard.insertText('package b;\nclass First {}\npublic class Integer {\n  public static void f() { java.lang.Integer.parseInt("x"); } }');
	await press(page, "Main.java");
	await run(page, "Exception", "b.Integer.f();");
	assert.deepEqual(await page.locator("#out a").allTextContents(), ["Integer.java:4", "Main.java:1"]);
	assert.equal((await page.textContent("#out")).match(/For input string/g).length, 1);
	await link(page, "Integer.java:4").click();
	await page.keyboard.type("final ");
	assert.match(await source(page), /\n {2}final public static void f/);
});

await test("a job replaces changed text only after a question", async () => {
	const { id } = await api("POST", "jobs", { source: program("System.out.print(5);") });
	const page = await open();
	await setSource(page, "// mine");
	await page.goto(`${OPEN_URL}/#run/${id}`);
	await press(page, "Cancel");
	await page.waitForURL("**/#run");
	assert.equal(await source(page), "// mine");
	await page.goto(`${OPEN_URL}/#run/${id}`);
	await press(page, "Replace");
	await sees(page, "#out", /^5$/);
	await setSource(page, "// edited");
	await page.reload();
	await sees(page, "#out", /^5$/);
	assert.equal(await source(page), "// edited");
});

await test("a function is edited, run, and deployed again", async () => {
	await api("PUT", "functions/join", { source: program('System.out.print(String.join("|", a));'), args: ["a", "b c", ""] });
	const page = await open(`${OPEN_URL}/#edit/join`, { expected: /status of 422/ });
	await sees(page, "#verdict", "version 1");
	await setSource(page, program("int n = nope;"));
	await page.reload();
	await sees(page, "#verdict", "with your changes");
	await press(page, "Deploy…");
	await press(page, "Deploy");
	await press(page, "Deploy version 2");
	await sees(page, ".problem-error", "nope");
	await setSource(page, program("System.out.print(a.length);"));
	await press(page, "Deploy…");
	await press(page, "Deploy");
	await press(page, "Deploy version 2");
	await page.waitForURL("**/#functions/join");
	await page.goto(`${OPEN_URL}/#edit/join@1`);
	await sees(page, "#verdict", "version 1");
	await run(page, "Done");
	assert.equal(await page.textContent("#out"), "a|b c|");
	await visit(page, "jobs");
	await sees(page, "#view-jobs", "Main.java");
});

await test("markup and control characters are shown as text", async () => {
	const page = await open(), markup = "</pre><script>alert(1)</script><img src=x onerror=alert(1)>";
	await run(page, "Done", `System.out.print("${markup}\\0\\033[2J\\b\\r\\u202e\\u2028.");`);
	assert.equal(await page.textContent("#out"), `${markup}␀␛[2J␈␍\ufffd\u2028.`);
	assert.equal(await page.locator("main img, main script").count(), 0);
});

await test("ten megabytes and an endless line leave the page usable", async () => {
	const page = await open();
	await run(page, "Running", 'System.out.print("123456789\\n".repeat(1000000) + "END"); Thread.sleep(600000);');
	await sees(page, "#out", /END\nOnly the end/);
	assert((await savedOutput(page)) === "123456789\n".repeat(1_000_000) + "END");
	await page.click("#go");
	await run(page, "Output limit", 'for (;;) System.out.print("x".repeat(9999));');
	assert((await page.textContent("#out")).length < 40_000);
	await audit(page);
	await run(page, "Done", "System.out.print(42);");
	assert.equal(await page.textContent("#out"), "42");
});

await test("a test with a megabyte of output shows its start, and saves all of it", async () => {
	const source = program('System.out.print("<b>\\033".repeat(250000));');
	const { id } = await api("POST", "jobs", { source, cases: [{ name: "<i>big</i>", expected: "x" }] });
	const page = await open(`${OPEN_URL}/#run/${id}`);
	await sees(page, "details[open]", /<i>big<\/i>[^]*<b>␛[^]*996000 more characters/);
	assert((await page.textContent("#report")).length < 10_000);
	assert((await savedOutput(page)).includes("<b>\x1b".repeat(250_000)));
	await audit(page);
});

await test("output goes on without gaps or repeats after a lost gateway", async () => {
	const page = await open(OPEN_URL, { expected: /net::ERR_/ });
	await run(page, "Running", COUNT);
	await sees(page, "#out", /\n2\n/);
	order("kill gateway");
	for (const place of ["#trouble", "#verdict"]) await sees(page, place, "does not respond");
	const shown = (await page.textContent("#out")).split("\n").length;
	order("start gateway");
	await sees(page, "#out", RegExp(`\n${shown + 5}\n`));
	await sees(page, "#state", "slots free");
	await page.click("#go");
	await sees(page, "#verdict", "Cancelled");
	const lines = (await page.textContent("#out")).split("\n").slice(0, -1);
	assert.deepEqual(lines, lines.map((_, i) => `${i}`));
});

await test("a run whose answer is lost makes one job", async () => {
	const page = await open(OPEN_URL, { expected: /net::ERR_/ });
	let made;
	await page.route("**/jobs", async route => {
		if (made) return route.continue();
		made = (await (await route.fetch()).json()).id;
		await route.abort();
	});
	await run(page, "Done");
	assert.equal(await newestJob(), made);
});

await browser.close();
