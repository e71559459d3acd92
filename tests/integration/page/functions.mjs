// SPDX-License-Identifier: BSD-2-Clause
// Uses the Functions view as a person does.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
	LOCKED_URL, OPEN_URL, TOKEN, WIDTHS, api, audit, browser, enterKey, open, press, program, sees,
	setSource, tabTo, test,
} from "./driver.mjs";

/** A handler whose path selects its answer. */
const handler = word => `import com.sun.net.httpserver.*;
public class Shop implements HttpHandler {
    final java.util.concurrent.Semaphore release = new java.util.concurrent.Semaphore(0);
    public void handle(HttpExchange x) throws java.io.IOException {
        String path = x.getRequestURI().getPath(), input = new String(x.getRequestBody().readAllBytes());
        System.out.println(x.getRequestMethod() + " " + x.getRequestURI());
        if (path.equals("/throw")) throw new IllegalStateException("<b>sold out</b>");
        if (path.equals("/wait")) release.acquireUninterruptibly(); else release.release();
        if (path.equals("/noise")) for (int i = 0; i < 900; i++) System.err.println(input + i);
        byte[] body = (switch (path) {
            case "/html" -> "<img src=x><script>alert(1)</script>\\u001b[2J";
            case "/large" -> "\\u20ac".repeat(1_500_000);
            case "/binary" -> "PNG\\0\\1\\2";
            default -> String.join(" ", "${word}", x.getRequestMethod(), "" + x.getRequestURI(), input,
                x.getRequestHeaders().getFirst("X-Mood"), System.getenv("CITY"));
        }).getBytes("UTF-8");
        x.getResponseHeaders().set("Content-Type", "text/html");
        x.getResponseHeaders().set("Location", "/keys");
        x.sendResponseHeaders(path.matches("/[0-9]+") ? Integer.parseInt(path.substring(1)) : 200, 0);
        try (var out = x.getResponseBody()) { out.write(body); }
    }
}`;

const SERVER = `public class Site { public static void main(String[] a) throws Exception {
    var address = new java.net.InetSocketAddress(Integer.parseInt(System.getenv("PORT")));
    var server = com.sun.net.httpserver.HttpServer.create(address, 0);
    server.createContext("/", x -> { x.sendResponseHeaders(202, -1); x.close(); });
    server.start(); } }`;

/** Compiles the classes, and returns a function that packs some of them as a jar. */
function build(sources) {
	const cwd = mkdtempSync(fileURLToPath(new URL("build-", import.meta.url)));
	for (const [name, text] of Object.entries(sources)) writeFileSync(`${cwd}/${name}.java`, text);
	writeFileSync(`${cwd}/ballast`, randomBytes(12 * 2 ** 20));
	execFileSync("javac", Object.keys(sources).map(name => `${name}.java`), { cwd });
	return (name, ...args) => {
		execFileSync("jar", ["--create", "--file", name, ...args], { cwd });
		return `${cwd}/${name}`;
	};
}

const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const link = (page, name) => page.locator("main").getByRole("link", { name, exact: true });
const dialog = page => page.locator("dialog[open]").last();
const control = (page, label) => dialog(page).getByLabel(new RegExp(`^${label}`));
const closed = page => page.locator("dialog[open]").waitFor({ state: "detached" });
const submit = page => dialog(page).locator(".main").click();
const refusal = (page, text) => sees(page, "dialog[open] [role=alert]", text);
const shownNames = (page, selector) => page.locator(`${selector}:visible`).allInnerTexts();

async function use(page, target) {
	await tabTo(page, target);
	await page.keyboard.press("Enter");
}

async function type(page, target, text) {
	await tabTo(page, target);
	await page.keyboard.press("Control+a");
	await page.keyboard.insertText(text);
}

async function pick(page, list, start) {
	await tabTo(page, list);
	await page.keyboard.type(start);
}

/** Submits the dialog by keyboard, and waits until it has closed. */
async function accept(page) {
	await use(page, dialog(page).locator(".main"));
	await closed(page);
}

async function call(page, path, verdict) {
	await page.fill("#fn-path", path);
	await page.keyboard.press("Enter");
	await sees(page, "#fn-verdict", verdict);
}

async function openAs(key, hash, options) {
	const page = await open(`${LOCKED_URL}/${hash}`, { expected: /status of 401/, ...options });
	await enterKey(page, "needs a key", key);
	return page;
}

async function putAs(key, name, fields) {
	const headers = { "Authorization": `Bearer ${key}`, "Content-Type": "application/json" };
	const answer = await fetch(`${LOCKED_URL}/functions/${name}`, { method: "PUT", headers, body: JSON.stringify(fields) });
	assert(answer.ok, await answer.text());
}

const newKey = async (name, hosting) => (await api("PUT", `keys/${name}`, { hosting })).secret;

// ---- The developer's journey ----

async function deployFromEditor(page, word) {
	await tabTo(page, page.locator("#source"));
	await setSource(page, handler(word));
	await use(page, page.locator("#deploy"));
	await control(page, "Name").waitFor();
}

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
	await sees(page, "#fn-counts .card", /^Calls1$/);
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
	await type(page, control(page, "Times"), "@yearly");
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

for (const width of WIDTHS) {
	await test(`a developer deploys, calls and releases by keyboard at ${width} px`, async () => {
		const name = `shop-${width}`;
		const page = await openAs(await newKey(`dev-${width}`, true), "", { width, expected: /status of 40[14]/ });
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
}

// ---- Calls ----

await test("every answer of a function is shown as text", async () => {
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

await test("a call is checked, can be stopped, and works as a command", async () => {
	await api("PUT", "functions/calls", { source: handler("one"), concurrency: 2, max_instances: 1 });
	const page = await openAs(TOKEN, "#functions/calls");
	for (const [path, headers, text] of [
		["/%2e%2e/../keys", "", "leaves the function"],
		["/", "nonsense", "as Name: value"],
		["/", "Cookie: a=b", "may not set Cookie"],
	]) {
		await page.fill("#fn-headers", headers);
		await call(page, path, "No answer");
		await sees(page, "#fn-answer", text);
	}
	await page.fill("#fn-headers", "X-Mood: it's $HOME");
	await call(page, "/wait", "Calling");
	await press(page, "Stop");
	await sees(page, "#fn-verdict", "Stopped");
	await page.selectOption("#fn-method", "PATCH");
	await page.fill("#fn-body", '@"a"\n`b`');
	await call(page, "/x?a[0]=1&b", "200");
	const env = { PATH: process.env.PATH, KEY: TOKEN };
	const output = execFileSync("sh", ["-c", `${await page.textContent("#fn-curl")} -s`], { env });
	assert.equal(`${output}`, "one PATCH /x?a[0]=1&b @\"a\"\n`b` it's $HOME null");
	assert.equal(await page.textContent("#fn-answer .fn-body"), `${output}`);
});

await test("a stream is shown as it arrives, and never looks complete when it is not", async () => {
	const source = readFileSync(`${process.env.JSL_SRC}/tests/lib/fixture/Streamer.java`, "utf8");
	await api("PUT", "functions/feed", { source, concurrency: 4 });
	const page = await open(`${OPEN_URL}/#functions/feed`, { expected: /net::ERR_/ });
	await call(page, "/events", "streaming");
	await sees(page, "#fn-answer .fn-body", "data: 20");
	await press(page, "Stop");
	await sees(page, "#fn-answer", "You have stopped");
	await sees(page, "#fn-answer .fn-body", "data: 20");
	await call(page, "/download", "200");
	await sees(page, "#fn-answer", "too large for the console");
	await call(page, "/download?bytes=9000000&end=throw", "200");
	await sees(page, "#fn-answer", "cut off");
	await api("DELETE", "functions/feed");
});

await test("a program gets its input, and shows its failure", async () => {
	await api("PUT", "functions/twice", { source: program("System.out.print(2 * new java.util.Scanner(System.in).nextInt());") });
	const page = await open(`${OPEN_URL}/#functions/twice`, { expected: /status of 502/ });
	await page.getByRole("textbox", { name: "Standard input" }).fill("21");
	assert.deepEqual(await shownNames(page, "#fn-tabs a"), ["Call", "Log", "Metrics", "Versions", "Settings"]);
	await press(page, "Send");
	await sees(page, "#fn-answer .fn-body", "42");
	await page.fill("#fn-body", "x");
	await press(page, "Send");
	await sees(page, "#fn-answer", "InputMismatchException");
	await audit(page);
});

await test("the version in a link stays in the function's URL", async () => {
	await api("PUT", "functions/linked", { source: program("") });
	const page = await open(`${OPEN_URL}/#functions/linked/call?version=1/../../jobs`);
	await sees(page, "#fn-version", "missing");
	assert.equal(await page.textContent("#fn-curl"), `curl -X POST ${OPEN_URL}/fn/linked@1%2F..%2F..%2Fjobs/`);
});

// ---- The log ----

await test("the log follows, pauses, filters and stays bounded", async () => {
	await api("PUT", "functions/noisy", { source: handler("one") });
	const noise = body => fetch(`${OPEN_URL}/fn/noisy/noise`, { method: "POST", body });
	const page = await open(`${OPEN_URL}/#functions/noisy/log`);
	await sees(page, "#fn-log", "the instance has started");
	for (const word of ["<i>a", "b", "c"]) {
		await noise(word);
		await sees(page, "#fn-log div", `${word}899`);
	}
	assert.equal(await page.locator("#fn-log div").count(), 2000);
	await press(page, "Pause");
	await noise("d");
	for (let i = 0; i < 3; i++) await page.waitForResponse("**/functions/noisy");
	assert.doesNotMatch(await page.textContent("#fn-log"), /stderr +d0/);
	await press(page, "Resume");
	await sees(page, "#fn-log div", / d899$/);
	await page.fill("#fn-log-filter", "STDERR d0");
	assert.equal((await shownNames(page, "#fn-log div")).length, 1);
	await page.fill("#fn-log-filter", "");
	await press(page, "Pause");
	for (const word of ["e", "f", "g"]) await noise(word);
	await press(page, "Resume");
	await sees(page, "#fn-log", "Lines may be missing");
	await sees(page, "#fn-log div", / g899$/);
	await page.selectOption("#fn-log-tail", "100");
	await Promise.all([page.waitForResponse("**/logs?limit=100&from=1h"), page.selectOption("#fn-log-from", "1h")]);
	await sees(page, "#fn-log div", / g899$/);
	assert.equal(await page.locator("#fn-log div").count(), 100);
	await page.route("**/logs?*", route => route.fulfill({ json: { lines: [], next: "", missed: false, unreachable: 2 } }));
	await sees(page, "#fn-log-problem", "2 workers do not answer");
	assert(await page.locator("#fn-log").evaluate(box => box.scrollHeight - box.scrollTop < box.clientHeight + 2));
	await press(page, "Clear");
	await sees(page, "#fn-log-empty", "No lines");
	await audit(page);
});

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

async function chooseJar(page, jar, kind) {
	await page.getByRole("button", { name: "Deploy a jar…" }).click();
	await control(page, "Jar or zip").setInputFiles(jar);
	await control(page, "Kind").selectOption(kind);
}

await test("jars become a program, a handler, a handler of Lambda and a server", async () => {
	const pack = build({
		Main: program("System.out.print(Word.get());"), Shop: handler("jar"), Site: SERVER,
		Word: 'public class Word { static String get() { return "lib"; } public String serve(Object event) { return "event " + event; } }',
	});
	const page = await open(`${OPEN_URL}/#functions`, { expected: /status of 422/ });
	const deployed = async (version, expected) => {
		await sees(page, "#fn-marks", `version ${version}`);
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

// ---- Rollouts, instances and problems ----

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

await test("the instances are listed, each with a thread dump", async () => {
	await api("PUT", "functions/stuck", { source: handler("one"), concurrency: 2, max_instances: 1 });
	const page = await open(`${OPEN_URL}/#functions/stuck/instances`, { width: 390 });
	const waiting = fetch(`${OPEN_URL}/fn/stuck/wait`);
	await sees(page, "#fn-instances", /busy.*\d+ MB/);
	await page.getByRole("button", { name: "Threads of instance" }).click();
	await sees(page, "#fn-dump-text", "RUNNABLE");
	await audit(page);
	const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "Download")]);
	assert.equal(readFileSync(await saved.path(), "utf8"), await page.textContent("#fn-dump-text"));
	await Promise.all([waiting, fetch(`${OPEN_URL}/fn/stuck/`)]);
	await sees(page, "#fn-instances", "idle");
	await page.route("**/instances", route => route.fulfill({ json: { instances: [], unreachable: 2 } }));
	await sees(page, "#fn-tab-instances", /No response from 2 workers.*No instance is running/s);
});

await test("hibernation is switched on, and shows the sleep and the wake", async () => {
	await api("PUT", "functions/drowsy", { source: handler("one"), idle_ms: 200 });
	const page = await open(`${OPEN_URL}/#functions/drowsy/settings`, { width: 390 });
	const visit = tab => page.goto(`${OPEN_URL}/#functions/drowsy/${tab}`);
	await press(page, "Change the resources…");
	await control(page, "Hibernate when idle").selectOption("true");
	await accept(page);
	await visit("metrics");
	await sees(page, "#fn-counts", "and 1 sleeping");
	await visit("call");
	await press(page, "Send");
	await sees(page, "#fn-verdict", "woken · version 2");
	await visit("instances");
	await sees(page, "#fn-instances", /(sleeping.*MB on disk|frozen.*) · 1 wake · last wake took \d/s);
	await audit(page);
});

// ---- Settings, and who sees them ----

await test("an application shows its settings and warnings, and keeps them", async () => {
	const settings = { server: true, port: 9000, limits: { memory_mb: 512, disk_mb: 64 } };
	await api("PUT", "functions/profiled", { source: SERVER, ...settings, idle_ms: 5000, env: { JAVA_OPTS: "-Da=b" } });
	const page = await open(`${OPEN_URL}/#functions/profiled/settings`);
	await sees(page, "#fn-problem", "ignores the environment variable JAVA_OPTS");
	await sees(page, "#fn-resources", /Temporary disk\s*64 MB[^]*Threads\s*512[^]*Port\s*9000/);
	await audit(page);
	await press(page, "Change the resources…");
	await control(page, "JVM options").fill("-Dlist=a, b\n-ea\n");
	await control(page, "Health path").fill("/up");
	await control(page, "Shutdown timeout").fill("3");
	await control(page, "Instance idle timeout").fill("");
	await audit(page);
	await accept(page);
	await chooseJar(page, build({ Site: SERVER })("site.jar", "--main-class", "Site", "Site.class"), "server");
	await submit(page);
	await press(page, "Deploy version 3");
	await sees(page, "#fn-marks", "version 3");
	const { archive, ...kept } = (await api("GET", "functions/profiled")).request;
	assert(archive);
	assert.deepEqual(kept, { ...settings, jvm_options: ["-Dlist=a, b", "-ea"], health_path: "/up", shutdown_ms: 3000 });
});

await test("the editor runs the source of an application within the limits of a job", async () => {
	const limits = { memory_mb: 512, disk_mb: 64 };
	await api("PUT", "functions/roomy", { source: program("System.out.print(6 * 707);"), limits });
	const page = await open(`${OPEN_URL}/#edit/roomy`);
	await sees(page, "#view-run", "Function roomy");
	await page.locator("#go").click();
	await sees(page, "#view-run", "4242");
});

await test("an administrator allows a domain, and the function gets and loses it", async () => {
	const host = "a-rather-long-name-for-a-narrow-screen.example.org";
	const { secret } = await api("PUT", "keys/tenant", {});
	await api("PUT", "functions/hosted", { source: handler("one"), owner: "tenant", force: true });
	await api("PUT", "functions/hosted/aliases/prod", { version: 1 });
	const page = await open(`${OPEN_URL}/#functions/hosted/settings`, { width: 360, expected: /status of 403/ });
	await press(page, "Add a domain…");
	await control(page, "Host name").fill(host.toUpperCase());
	await control(page, "Version or alias").selectOption("prod");
	await submit(page);
	await refusal(page, "tenant may not use the domain");
	await audit(page);
	const keys = await open(`${OPEN_URL}/#keys`);
	await press(keys, "Change (tenant)");
	await control(keys, "Allowed domains").fill("a.test, *.example.org");
	await accept(keys);
	await accept(page);
	await sees(page, "#fn-domains", host);
	await audit(page);
	assert.deepEqual((await api("GET", "functions/hosted")).domains, [`${host}=prod`]);
	await sees(await openAs(secret, "#functions/hosted/settings", { expected: /status of 401/ }), "#fn-add-domain");
	await press(page, `Remove ${host}`);
	await accept(page);
	await sees(page, "#fn-domains", "No custom domains");
	await api("DELETE", "functions/hosted");
	await api("DELETE", "keys/tenant");
});

await test("resources, access, variables, aliases and the schedule change", async () => {
	await api("PUT", "functions/tuned", { source: handler("one"), env: { CITY: "Rome", OLD: "x" }, schedule: "@yearly" });
	await api("PUT", "functions/tuned/aliases/prod", { version: 1 });
	const page = await open(`${OPEN_URL}/#functions/tuned/settings`, { expected: /status of 400/ });
	await press(page, "Change the resources…");
	await control(page, "Time for a call").fill("2.5");
	await control(page, "Fewest instances").fill("9");
	await submit(page);
	await refusal(page, "max_instances allows 8");
	await audit(page);
	await control(page, "Fewest instances").fill("0");
	await control(page, "Repeat").selectOption("true");
	await accept(page);
	await press(page, "Change the access…");
	await control(page, "Who may call").selectOption("public");
	await accept(page);
	await press(page, "Replace CITY");
	await control(page, "New value").fill("Oslo");
	await accept(page);
	for (const name of ["Remove OLD", "End the schedule…"]) {
		await press(page, name);
		await accept(page);
	}
	await link(page, "Versions").click();
	await press(page, "Delete prod");
	await accept(page);
	const { version, access, env, schedule, aliases, repeat, request } = await api("GET", "functions/tuned");
	assert.deepEqual(
		[version, access, env, schedule, aliases, repeat, request.limits],
		[2, "public", ["CITY"], null, {}, true, { wall_ms: 2500 }]);
	assert.match(await (await fetch(`${LOCKED_URL}/fn/tuned/`)).text(), /Oslo$/);
});

await test("a key sees only what it may use", async () => {
	const [ann, bob] = [await newKey("ann", false), await newKey("bob", false)];
	await putAs(ann, "anns", { source: handler("one"), env: { CITY: "Rome" } });
	await putAs(ann, "anns-own", { source: program(""), access: "owner" });
	await putAs(ann, "anns-task", { cases: [{ expected: "1" }], private: true });
	const page = await openAs(ann, "#functions/anns/settings", { expected: /status of 40[01]/ });
	const become = async key => {
		await press(page, "Key");
		await enterKey(page, "another key", key);
	};
	const buttons = ["Change the access…", "Change the resources…", "Delete the function…"];
	await sees(page, "#fn-variables", "CITY");
	assert.deepEqual(await shownNames(page, "#fn-tab-settings button"), ["Add a variable…", "Replace…", "Remove…", ...buttons]);
	await press(page, "Change the access…");
	assert.deepEqual(await control(page, "Who may call").locator("option").allTextContents(), ["Only its owner", "Every key"]);
	await page.keyboard.press("Escape");
	await become(TOKEN);
	await sees(page, "#fn-variables-hint", "Only the key ann");
	assert.deepEqual(await shownNames(page, "#fn-tab-settings button"), ["Remove…", "Change the owner…", buttons[0], "Add a domain…", ...buttons.slice(1)]);
	await link(page, "Functions").click();
	assert.equal(await link(page, "anns-task").getAttribute("href"), "#tasks/anns-task");
	await link(page, "anns").click();
	await call(page, "/", "200");
	await become(bob);
	await sees(page, "#fn-answer", "Send a call");
	assert.deepEqual(await shownNames(page, "#fn-page :is(a, button)"), ["Functions", "Copy", "Copy", "Send", "Copy"]);
	await link(page, "Functions").click();
	assert.equal(await link(page, "anns-task").getAttribute("href"), "#solve/anns-task");
	await page.fill("#fn-filter", "ANNS");
	assert.deepEqual(await shownNames(page, "#function-rows a"), ["anns", "anns-task"]);
	await audit(page);
	await page.goto(`${LOCKED_URL}/#functions/%3Cb%3E`);
	await sees(page, "#fn-problem", "the name of a function must be");
});

await test("a volume is added, resized, restored and exported, and outlives its function", async () => {
	await api("PUT", "functions/diary", { source: handler("diary") });
	const page = await openAs(TOKEN, "#functions/diary/settings", { expected: /status of 40[14]/ });
	await press(page, "Add a volume…");
	await accept(page);
	await sees(page, "#fn-places", "of 1024 MB");
	await press(page, "Resize…");
	await control(page, "Size").fill("8");
	await accept(page);
	await sees(page, "#fn-volume", "of 8 MB");
	assert(await page.locator("#fn-schedule-card").isHidden());
	await sees(page, "#fn-snapshots", "No snapshots yet");
	await press(page, "Take a snapshot");
	await sees(page, "#fn-snapshots", "On request");
	await audit(page);
	await page.locator("#fn-snapshots button").first().click();
	await accept(page);
	await sees(page, "#fn-snapshots", "Before a restore or import");
	const [archive] = await Promise.all([page.waitForEvent("download"), press(page, "Export")]);
	execFileSync("tar", ["-tzf", await archive.path()]);
	await press(page, "Delete the function…");
	await sees(page, "dialog[open]", "Its volume is kept");
	await accept(page);
	await api("DELETE", "volumes/diary");
});

await browser.close();
