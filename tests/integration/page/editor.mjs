// SPDX-License-Identifier: BSD-2-Clause
// Uses the editor as a person does: with CodeMirror, and as a plain text area.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { client, folder } from "./client.mjs";
import {
	OPEN_URL, WITHOUT_CODEMIRROR, addTests, api, audit, browser, open, press, program, ready, run, sees, setSource,
	source, tabTo, test, visit,
} from "./driver.mjs";

const EDITORS = { "CodeMirror": {}, "text area": WITHOUT_CODEMIRROR };
const PHONE = { isMobile: true, hasTouch: true, userAgent: "Mozilla/5.0 (Linux; Android 14) Chrome/130.0 Mobile" };

const method = i => `    static int f${i}(int[] n) {\n        if (n[0] > ${i}) {\n            return "}".length();\n        }\n        return 0;\n    }\n`;
const LONG_PROGRAM = `public class Main {\n${Array.from({ length: 10 }, (_, i) => method(i)).join("")}}`;

const isInEditor = page => page.evaluate(() => document.activeElement.id === "source");
const dialogGone = page => page.locator("dialog:not([id])").waitFor({ state: "detached" });
const tabs = page => page.locator("#files button").allTextContents();

async function keys(page, ...names) {
	for (const name of names) await page.keyboard.press(name);
}

async function pick(page, files) {
	const [chooser] = await Promise.all([page.waitForEvent("filechooser"), press(page, "Open…")]);
	await chooser.setFiles(Object.entries(files).map(([name, bytes]) => ({ name, mimeType: "text/plain", buffer: Buffer.from(bytes) })));
}

for (const [kind, options] of Object.entries(EDITORS)) {
	await test(`sixty typed lines are indented, and end in column 1 (${kind})`, async () => {
		const page = await open(OPEN_URL, options);
		await setSource(page, "");
		assert.equal(await page.locator(".CodeMirror").count(), kind === "CodeMirror" ? 1 : 0);
		await page.keyboard.type(LONG_PROGRAM.replace(/^ +/gm, ""));
		assert.equal(await source(page), LONG_PROGRAM);
		await audit(page);
	});

	await test(`Tab indents and never traps (${kind})`, async () => {
		const page = await open(OPEN_URL, options);
		await setSource(page, "");
		await keys(page, "Tab", "x", "Escape", "Tab");
		assert(!await isInEditor(page));
		await keys(page, "Shift+Tab");
		assert(await isInEditor(page));
		await keys(page, "Shift+Tab");
		assert(!await isInEditor(page));
		await keys(page, "Tab", "Tab");
		assert(!await isInEditor(page));
		assert.equal(await source(page), "    x");
	});
}

for (const [kind, options] of Object.entries(EDITORS)) {
	await test(`undo survives a change of file, and jumps delete nothing (${kind})`, async () => {
		const page = await open(OPEN_URL, options), broken = program("\nint a1;\nint b1 = nope;\n");
		await setSource(page, broken);
		await run(page, "Does not compile");
		await page.getByRole("link", { name: "Main.java:3" }).click();
		await page.keyboard.type("X");
		for (const end of ["Escape", "Enter"]) {
			await keys(page, "Control+g", "2", end);
			await dialogGone(page);
			if (end === "Escape") await page.keyboard.type("X");
		}
		await page.keyboard.type("Y");
		assert.equal(await source(page), broken.replace("nope", "XXnope").replace("int a1", "Yint a1"));
		await press(page, "Add a file");
		await page.locator("#files button").first().click();
		await keys(page, "Control+z");
		assert.equal(await source(page), broken.replace("nope", "XXnope"));
	});

	await test(`a draft survives a reload (${kind})`, async () => {
		const page = await open(OPEN_URL, options);
		await setSource(page, program("System.out.print(Bar.S + a[0]);"));
		await press(page, "Add a file");
		await page.keyboard.insertText('class Bar { static String S = "é"; }');
		await page.fill("#stdin", "input");
		await addTests(page, [["1", "éx y"]]);
		await page.fill("#args", '"x y"');
		await page.reload();
		await run(page, "Done");
		await sees(page, "#case-results", "okTest 1");
		assert.equal(await page.inputValue("#stdin"), "input");
	});
}

await test("comments, text blocks, search and replace", async () => {
	const page = await open();
	await setSource(page, 'int n = N + n;\nvar s = """\n  if (n\n  """;');
	await sees(page, ".cm-string", "if (n");
	await keys(page, "Control+Home", "Control+/");
	assert.match(await source(page), /^\/\/ int n/);
	await keys(page, "Control+/", "Control+Home", "Control+f");
	await page.keyboard.type(" n\n");
	await sees(page, "#search-count", "2 of 3");
	await audit(page);
	await press(page, "Aa: match case");
	await sees(page, "#search-count", "2 of 2");
	await page.fill("#search-new", " n$&");
	await keys(page, "Enter");
	assert.match(await source(page), /^int n = N \+ n\$&;/);
	await press(page, "Replace all");
	await keys(page, "Escape");
	assert.match(await source(page), /^int n\$& = N \+ n\$&\$&;/);
	await keys(page, "Control+z");
	assert.match(await source(page), /^int n = N \+ n\$&;/);
	await keys(page, "Control+f");
	await page.keyboard.type("missing");
	await sees(page, "#search-count", "No match");
});

await test("a source with 20,000 classes leaves traces and Replace all usable", async () => {
	const page = await open(), classes = word => Array.from({ length: 20_000 }, (_, i) => `${word} C${i} {} // ${i}\n`).join("");
	await run(page, "Running", 'for (;;) { System.out.println("at C7.f(C7.java:8)"); Thread.sleep(200); }');
	await pick(page, { "Many.java": classes("class") });
	await sees(page, "#out a", "C7.java:8");
	await keys(page, "Control+f");
	await page.fill("#search-text", "class C");
	await page.fill("#search-new", "enum D");
	await press(page, "Replace all");
	assert(await source(page) === classes("enum").replaceAll("C", "D"));
	await page.locator("#out a").first().waitFor({ state: "detached" });
	await page.click("#go");
	await sees(page, "#verdict", "Cancelled");
});

await test("a phone edits and runs", async () => {
	const page = await open(OPEN_URL, { width: 390, device: PHONE });
	await ready(page);
	await page.locator(".CodeMirror-line").first().tap();
	await keys(page, "Control+Home");
	await page.keyboard.type("// phone\n");
	await page.locator("#go").tap();
	await sees(page, "#out", "Sum: 69");
	assert.match(await source(page), /^\/\/ phone\nimport/);
	await audit(page);
});

await test("two tabs keep their own drafts, and a new tab gets the last change", async () => {
	const first = await open(), second = await first.context().newPage();
	await second.goto(OPEN_URL);
	for (const [page, text] of [[first, "// first"], [second, "// second"]]) {
		await setSource(page, text);
		await page.reload();
	}
	await first.reload();
	assert.deepEqual([await source(first), await source(second)], ["// first", "// second"]);
	await first.close({ runBeforeUnload: true });
	const third = await first.context().newPage();
	await third.goto(OPEN_URL);
	assert.equal(await source(third), "// second");
});

function fillStorage() {
	for (const storage of [localStorage, sessionStorage]) {
		for (let size = 2 ** 22, i = 0; size >= 1; i++) {
			try {
				storage.setItem(`${i}`, "x".repeat(size));
			} catch {
				size /= 2;
			}
		}
	}
}

function disableStorage() {
	for (const name of ["localStorage", "sessionStorage"]) {
		Object.defineProperty(window, name, { get() { throw new DOMException("denied", "SecurityError"); } });
	}
}

for (const [kind, script] of Object.entries({ full: fillStorage, disabled: disableStorage })) {
	await test(`a draft survives a reload with ${kind} storage`, async () => {
		const page = await open(OPEN_URL, { prepare: context => context.addInitScript(script) });
		await run(page, "Done");
		for (const text of ["// one", "// two"]) {
			await setSource(page, text);
			await sees(page, "#unsaved");
			await visit(page, "jobs");
			await visit(page, "run");
			await page.reload();
			assert.equal(await source(page), text);
		}
	});
}

await test("a damaged draft gives the first example", async () => {
	for (const draft of ["{", '{"form":{"files":[]}}']) {
		const damage = text => localStorage.setItem("jsl_draft/run", text);
		const page = await open(OPEN_URL, { prepare: context => context.addInitScript(damage, draft) });
		assert.match(await source(page), /Adds up/);
	}
});

await test("files are opened in the usual encodings", async () => {
	const page = await open(), text = name => `class ${name} { static String S = "é€"; }\r\n`;
	const utf32 = string => Buffer.from(Uint32Array.from(string, char => char.codePointAt(0)).buffer);
	await ready(page);
	await pick(page, {
		"App.java": `\ufeff${program("System.out.print(A.S + B.S + C.S + D.S + new String(System.in.readAllBytes()));")}`,
		"A.java": Buffer.from(`\ufeff${text("A")}`, "utf16le"),
		"B.java": Buffer.from(text("B"), "utf16le").swap16(),
		"C.java": Buffer.from(text("C").replace("€", "\x80"), "latin1"),
		"D.java": utf32(`\ufeff${text("D")}`),
		"1.in": "input",
	});
	await sees(page, "#notice", /1.in is the input.*C.java was read as Windows-1252.*"é€"/);
	assert.deepEqual(await tabs(page), ["App.java", "A.java", "B.java", "C.java", "D.java"]);
	await run(page, "Done");
	assert.equal(await page.textContent("#out"), `${"é€".repeat(4)}input`);
	await pick(page, { "E.java": "class E {}", "app.jar": [0x50, 0x4b, 3, 4, 20, 0, 8, 8, 8, 1] });
	await sees(page, "#notice", "app.jar is not a text file");
	assert.equal((await tabs(page)).length, 5);
});

function zipOf(name, files, ...options) {
	const top = folder(name, files);
	execFileSync("jar", [...options, "-c", "-M", "-f", `${top}.zip`, "-C", top, "."]);
	return `${top}.zip`;
}

await test("a zip gives the same sources as with jsl-client", async () => {
	const files = {
		"Übung/src/Main.java": program("System.out.print(A.S);"),
		"Übung/src/A.java": Buffer.from('class A { static String S = "grün"; }', "latin1"),
		"Übung/src/b/B.java": "", "Übung/src/test/T.java": "?", "Übung/bin/Main.class": "Main",
		"__MACOSX/Übung/src/._Main.java": "\0",
	};
	for (const zip of [zipOf("deflated", files), zipOf("stored", files, "--no-compress")]) {
		await client("deploy", "zipped", zip);
		const { sources } = (await api("GET", "functions/zipped")).request;
		const page = await open();
		await setSource(page, "class Mine {}");
		await pick(page, { "hw.zip": readFileSync(zip) });
		await press(page, "Replace");
		await sees(page, "#notice", /3 Java sources from hw.zip.*A.java was read as Windows-1252/);
		assert.deepEqual(await tabs(page), sources.map(({ name }) => name));
		await run(page, "Done");
		assert.equal(await page.textContent("#out"), "grün");
	}
});

await test("a damaged or oversized zip changes nothing", async () => {
	const large = readFileSync(zipOf("large", { "A.java": " ".repeat(9 << 20) }));
	const understated = Buffer.from(large);
	understated.writeUInt32LE(1, large.lastIndexOf("PK\x01\x02") + 24);
	const page = await open();
	await setSource(page, "class Mine {}");
	for (const [name, bytes, text] of [
		["large.zip", large, "are larger than"], ["understated.zip", understated, "is damaged"],
		["cut.zip", large.subarray(0, -9), "is damaged"], ["empty.zip", "", "is damaged"],
		["classes.zip", readFileSync(zipOf("classes", { "A.class": "" })), "has 0 .java files"],
	]) {
		await pick(page, { [name]: bytes });
		await sees(page, "#notice", `${name} ${text}`);
	}
	assert.equal(await source(page), "class Mine {}");
});

await test("a dropped file replaces changed text only after a question", async () => {
	const page = await open();
	await setSource(page, "class Main { int mine; }");
	const dataTransfer = await page.evaluateHandle(() => {
		const transfer = new DataTransfer();
		transfer.items.add(new File(["class Main { int dropped; }"], "Main.java"));
		return transfer;
	});
	for (const [answer, kept] of [["Cancel", "mine"], ["Replace", "dropped"]]) {
		await page.dispatchEvent(".CodeMirror-code", "drop", { dataTransfer });
		await press(page, answer);
		await dialogGone(page);
		assert.equal(await source(page), `class Main { int ${kept}; }`);
	}
});

await test("files are renamed, saved and removed", async () => {
	const page = await open();
	await press(page, "Add a file");
	await page.keyboard.insertText("class Bär {}");
	await sees(page, "#files", "Bär.java");
	await press(page, "Rename…");
	for (const [name, answer] of [["Main.java", "Another file"], ["../x", "Use a name like"]]) {
		await page.getByRole("textbox", { name: "Name" }).fill(name);
		await keys(page, "Enter");
		await sees(page, "dialog[open]", answer);
	}
	await page.getByRole("textbox", { name: "Name" }).fill("app/<b>.java");
	await keys(page, "Enter");
	await sees(page, "#files", "app/<b>.java");
	await tabTo(page, page.locator("#source"));
	const [download] = await Promise.all([page.waitForEvent("download"), keys(page, "Control+s")]);
	assert.equal(readFileSync(await download.path(), "utf8"), "class Bär {}");
	await run(page, "Done");
	await press(page, "Remove this file");
	await press(page, "Remove");
	await sees(page, "#files", /^Main.java$/);
});

await browser.close();
