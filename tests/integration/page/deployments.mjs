// SPDX-License-Identifier: BSD-2-Clause
// Deploys functions from the editor and from jars, and follows their rollouts.
import assert from "node:assert/strict";
import { OPEN_URL, api, audit, browser, open, press, program, sees, setSource, test } from "./driver.mjs";
import {
	accept, chooseJar, closed, control, deployFromEditor, dialog, link, refusal, submit,
} from "./function_page.mjs";
import { SERVER, build, handler } from "./function_sources.mjs";

// ---- Deployments ----

await test("the editor asks before it adds a version, and keeps the settings", async () => {
	const settings = { concurrency: 7, limits: { memory_mb: 64 } };
	await api("PUT", "functions/kept", { source: handler("one"), access: "owner", ...settings });
	const page = await open(OPEN_URL, { expected: /status of 422/ });
	await deployFromEditor(page, '" + missing + "');
	await control(page, "Name").fill("a/b");
	await submit(page);
	await refusal(page, "A name has 1 to 64");
	await control(page, "Name").fill("broken");
	await submit(page);
	await closed(page);
	await sees(page, "#view-run", "cannot find symbol");
	await deployFromEditor(page, "two");
	await control(page, "Name").fill("kept");
	await submit(page);
	await sees(page, "dialog", /settings of version 1: .*concurrency/);
	await page.keyboard.press("Escape");
	await refusal(page, "kept is unchanged");
	await submit(page);
	await press(page, "Deploy version 2");
	await sees(page, "#fn-marks", "version 2");
	const { access, request: { concurrency, limits } } = await api("GET", "functions/kept");
	assert.deepEqual({ access, concurrency, limits }, { access: "owner", ...settings });
});

await test("the editor can rename a handler, clear its arguments and drop its settings", async () => {
	await api("PUT", "functions/edited", { source: handler("one"), args: ["x"] });
	const page = await open(`${OPEN_URL}/#edit/edited`);
	await sees(page, "#view-run", "Function edited");
	await api("PATCH", "functions/edited", { concurrency: 7 });
	await page.fill("#args", "");
	await setSource(page, handler("two").replace("Shop", "Store"));
	for (const [version, keeps, concurrency] of [[3, true, 7], [4, false, 1]]) {
		await page.click("nav a[href='#run']");
		await page.click("#deploy");
		await submit(page);
		await control(page, "Keep these").setChecked(keeps);
		await press(page, `Deploy version ${version}`);
		await sees(page, "#fn-marks", `version ${version}`);
		const fn = await api("GET", "functions/edited");
		assert.deepEqual([fn.handler, fn.request.args, fn.concurrency], ["Store", undefined, concurrency]);
	}
});

await test("a new function is private if the user chooses that", async () => {
	for (const [name, wanted] of [["plain", false], ["hushed", true]]) {
		const page = await open(OPEN_URL);
		await setSource(page, program(""));
		await page.click("#deploy");
		await control(page, "Name").fill(name);
		await control(page, "Private").setChecked(wanted);
		await submit(page);
		await sees(page, "#notice", `${name} is deployed`);
		assert.equal((await api("GET", `functions/${name}`)).private, wanted);
	}
});

await test("a task under a new name stays private and closed", async () => {
	await api("PUT", "functions/exam", { source: program(""), cases: [{ expected: "1" }], private: true, access: "owner" });
	const page = await open(`${OPEN_URL}/#edit/exam`);
	await sees(page, "#view-run", "Function exam");
	await page.click("#deploy");
	await api("PUT", "functions/open-exam", { source: program("") });
	await control(page, "Name").fill("open-exam");
	await submit(page);
	await sees(page, "dialog[open]", "exam is private, and open-exam is not");
	await control(page, "Name").fill("resit");
	await dialog(page).locator("option[value=owner]:checked").waitFor({ state: "attached" });
	await submit(page);
	await sees(page, "#notice", "resit is deployed");
	const { task, access } = await api("GET", "functions/resit");
	assert.deepEqual({ task, access }, { task: true, access: "owner" });
});

await test("jars become a program, a handler, a handler of Lambda and a server", async () => {
	const pack = build({
		Main: program("System.out.print(Word.get());"), Shop: handler("jar"), Site: SERVER,
		Word: 'public class Word { static String get() { return "lib"; } public String serve(Object event) { return "event " + event; } }',
	});
	const page = await open(`${OPEN_URL}/#functions`, { expected: /status of 422/ });
	const deployed = async (version, expected) => {
		await sees(page, "#fn-marks", `version ${version}`);
		await sees(page, "#fn-tabs [aria-current]", version === 1 ? "Call" : "Overview");
		await link(page, "Call").click();
		await press(page, "Send");
		await sees(page, "#fn-answer", expected);
	};
	await chooseJar(page, pack("app-1.0.jar", "--main-class", "Main", "Main.class", "ballast"), "");
	await control(page, "Libraries").setInputFiles(pack("word.jar", "Word.class"));
	await audit(page);
	await submit(page);
	await sees(page, "#fn-name", /^app$/);
	await deployed(1, /headers.*lib/s);
	const all = pack("all.jar", "Main.class", "Shop.class", "Site.class");
	for (const [version, kind, label, entry, expected] of [
		[2, "handler", "Handler class", "Shop", "jar GET /"],
		[3, "lambda", "Handler class", "Word::serve", '"event {}"'],
		[4, "server", "Main class", "Site", "202"],
	]) {
		await chooseJar(page, all, kind);
		await control(page, label).fill(entry);
		await submit(page);
		await press(page, `Deploy version ${version}`);
		await deployed(version, expected);
	}
	await chooseJar(page, all, "server");
	await control(page, "Main class").fill("Main");
	await submit(page);
	await press(page, "Deploy version 5");
	await refusal(page, "so it was not stored");
	await sees(page, "dialog pre", "lib");
	await audit(page);
});

await test("a new version keeps the cases beside a jar, and the event of the editor's handler", async () => {
	const tests = { cases: [{ expected: "1" }], compare: "exact", collect: ["out"] };
	await api("PUT", "functions/tested", { source: program(""), ...tests });
	const page = await open(`${OPEN_URL}/#functions/tested`);
	await chooseJar(page, build({ Main: program("") })("a.jar", "--main-class", "Main", "Main.class"), "");
	await submit(page);
	await press(page, "Deploy version 2");
	await sees(page, "#fn-marks", "version 2");
	const { archive, ...kept } = (await api("GET", "functions/tested")).request;
	assert(archive);
	assert.deepEqual(kept, tests);

	await api("PUT", "functions/evented", { source: handler("one"), event: "http-2.0" });
	await page.goto(`${OPEN_URL}/#edit/evented`);
	await sees(page, "#view-run", "Function evented");
	await deployFromEditor(page, "two");
	await submit(page);
	await press(page, "Deploy version 2");
	await sees(page, "#notice", "evented is deployed");
	assert.equal((await api("GET", "functions/evented")).event, "http-2.0");
});

await test("a bad jar gets an error, and the dialog keeps its fields", async () => {
	const page = await open(`${OPEN_URL}/#functions`, { expected: /status of 422/ });
	const file = text => ({ name: "bad.jar", mimeType: "", buffer: Buffer.from(text) });
	await chooseJar(page, file("class A {}"), "");
	await submit(page);
	await refusal(page, "bad.jar is not a jar or a zip");
	await control(page, "Jar or zip").setInputFiles(file("PK, but no more"));
	await submit(page);
	await refusal(page, /archive/);
	assert.equal(await control(page, "Name").inputValue(), "bad");
});

// ---- Rollouts and problems ----

/** A handler whose start fails in the city Troy, and never ends in Atlantis. */
const FICKLE = handler("one").replace("    public void handle", `    public Shop() throws Exception {
        System.out.println("<b>connecting</b>\\u001b");
        if ("Troy".equals(System.getenv("CITY"))) throw new IllegalStateException("no database");
        if ("Atlantis".equals(System.getenv("CITY"))) Thread.sleep(Long.MAX_VALUE);
    }
$&`);

async function replaceCity(page, city) {
	await press(page, "Replace CITY");
	await control(page, "New value").fill(city);
	assert(await control(page, "Force").isHidden());
	await submit(page);
}

await test("a rollout shows the output of the instance while it starts", async () => {
	await api("PUT", "functions/slow", { source: FICKLE, env: { CITY: "Rome" }, start_ms: 600_000 });
	const page = await open(`${OPEN_URL}/#functions/slow/settings`, { expected: /status of 409/ });
	await replaceCity(page, "Atlantis");
	await sees(page, "dialog pre", "<b>connecting</b>␛");
	await sees(page, "dialog [role=status]", "Starting a new instance");
	for (let i = 0; i < 2; i++) await page.waitForResponse("**/rollout?*");
	assert.equal((await page.textContent("dialog pre")).match(/connecting/g).length, 1);
	await audit(page);
	await api("PATCH", "functions/slow", { env: { CITY: "Oslo" }, force: true });
	await refusal(page, /\w/);
	assert(await control(page, "Force").isHidden());
});

await test("a failed rollout changes nothing unless it is forced, and then is a problem", async () => {
	await api("PUT", "functions/fickle", { source: FICKLE, env: { CITY: "Rome" }, min_instances: 1 });
	const page = await open(`${OPEN_URL}/#functions/fickle/settings`, { expected: /status of 422/ });
	await replaceCity(page, "Troy");
	await control(page, "Force").check();
	await sees(page, "dialog pre", /connecting.*no database/s);
	await audit(page);
	assert.match(await (await fetch(`${OPEN_URL}/fn/fickle/`)).text(), /Rome$/);
	await accept(page);
	await sees(page, "#fn-problems", "start");
	await audit(page);
	await link(page, "Functions").click();
	await sees(page, "#function-rows tr", /^fickle.*cannot start/);
	await audit(page);
	await page.click("nav a[href='#cluster']");
	await sees(page, "#cluster-warnings", "fickle");
	await audit(page);
	await api("DELETE", "functions/fickle");
	await link(page, "fickle").first().waitFor({ state: "hidden" });
});

await browser.close();
