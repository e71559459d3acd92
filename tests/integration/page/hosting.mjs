// SPDX-License-Identifier: BSD-2-Clause
// Hosts an application without jsl-client. The tests continue each other, and use only the keyboard.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { LOCKED_URL, TOKEN, api, audit, browser, choose, sees, test } from "./driver.mjs";
import { accept, auditWidths, closed, control, dialog, openAs, pick, refusal, type, use } from "./function_page.mjs";
import { build } from "./function_sources.mjs";
import { downloaded, hit } from "./keyboard.mjs";

const MARKUP = "<img src=x onerror=alert(1)>";
const PASSWORD = "correct horse";
const pack = build({
	Wiki: `import java.nio.file.*;
public class Wiki { public static void main(String[] args) throws Exception {
    System.out.println("opening " + args[0]);
    Path page = Path.of(args[0], "pages", "home.txt");
    String city = System.getenv("CITY").strip();
    Files.createDirectories(page.getParent());
    if (!Files.exists(page)) Files.writeString(page, "first");
    Files.writeString(page.resolveSibling("${MARKUP}"), "");
    var server = com.sun.net.httpserver.HttpServer.create(new java.net.InetSocketAddress(9000), 0);
    server.createContext("/", x -> {
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { out.write((city + " " + Files.readString(page)).getBytes()); }
    });
    server.start(); } }`,
	Tool: `public class Tool { public static void main(String[] args) throws Exception {
    System.out.println(args[0] + " " + new String(System.in.readAllBytes()));
    System.out.write(new byte[] {27, -1}); System.out.flush(); System.exit(3); } }`,
});
const jar = pack("wiki-1.0.jar", "--main-class", "Wiki", "Wiki.class", "Tool.class");
const { secret } = await api("PUT", "keys/ann", { hosting: true });
const file = (name, text) => ({ name, mimeType: "", buffer: Buffer.from(text) });
const stored = (name = "wiki") => api("GET", `functions/${name}`);

async function visitor(name = "wiki", authorization = `Basic ${btoa(`me:${PASSWORD}`)}`) {
	const response = await fetch(`${LOCKED_URL}/fn/${name}/`, { headers: { authorization } });
	return response.ok ? response.text() : response.status;
}

async function attach(page, label, files) {
	const [chooser] = await Promise.all([page.waitForEvent("filechooser"), hit(control(page, label), "Space")]);
	await chooser.setFiles(files);
}

async function fillIn(page, texts) {
	for (const [label, text] of Object.entries(texts)) await type(page, control(page, label).first(), text);
}

/** Opens the dialog of the button, fills it in, and accepts it. */
async function submitForm(page, button, texts = {}) {
	await choose(page, button);
	await fillIn(page, texts);
	await accept(page);
}

await test("the first deployment has a port, arguments, a variable and a volume", async () => {
	const page = await openAs(secret, "", { expected: /status of 4(01|22)/ });
	await sees(page, "#title", "Run");
	await choose(page, "Functions", "link");
	await choose(page, "Deploy a jar…");
	await attach(page, "Jar or zip", jar);
	await pick(page, control(page, "Kind"), "Server");
	await fillIn(page, { "Port": "9000", "Volume$": "/data", "Arguments": "/data", "Environment variables": "s3cret" });
	await use(page, dialog(page).locator(".main"));
	await refusal(page, /^Write environment variable number 1 as NAME=value.$/);
	await fillIn(page, { "Environment variables": "# none yet" });
	await use(page, dialog(page).locator(".main"));
	await sees(page, "dialog pre", /opening \/data.*NullPointerException/s);
	await fillIn(page, { "Environment variables": 'CITY="Rome"' });
	await hit(dialog(page).locator("summary", { hasText: "More settings" }));
	await fillIn(page, { "Startup timeout": "90" });
	await auditWidths(page);
	await accept(page);
	await sees(page, "#fn-state", "Running");
	const { request: { port, args, start_ms }, volume, env } = await stored();
	assert.deepEqual([port, args, start_ms, volume, env], [9000, ["/data"], 90_000, "/data", ["CITY"]]);
});

await test("the deploy dialog has a control for each field of the schema", async () => {
	const page = await openAs(secret, "#functions");
	const { properties } = await api("GET", "jsl.schema.json");
	const names = await page.evaluate(async () => (await import("/ui/functions/setting.js")).SETTINGS.map(s => s.name));
	const missing = Object.keys({ ...properties, ...properties.limits.properties }).filter(name => !names.includes(name));
	assert.deepEqual(missing, ["$schema", "name", "artifact", "jars", "support", "files", "cases", "checker", "limits", "statement", "starter"]);
	await choose(page, "Deploy a jar…");
	// Kind stands for two fields. The name, the variables and four files have further controls.
	assert.equal(await dialog(page).locator("label:has(input, select, textarea)").count(), names.length - 1 + 6 + 1);
});

await test("a password protects it", async () => {
	const page = await openAs(secret, "#functions/wiki/settings");
	await submitForm(page, "Set a password…", { Password: PASSWORD });
	await sees(page, "#fn-access", "Everybody with the password");
	assert.deepEqual([await visitor(), await visitor("wiki", "")], ["Rome first", 401]);
});

await test("a file is replaced, and a snapshot brings it back", async () => {
	const page = await openAs(secret, "#functions/wiki/volume");
	await choose(page, "Take a snapshot");
	await sees(page, "#notice", "Took the snapshot");
	const [id] = (await page.innerText("#notice")).match(/[\da-f]{8}/);
	await choose(page, "pages/", "link");
	await sees(page, "#fn-files", MARKUP);
	await auditWidths(page);
	await choose(page, "Replace home.txt");
	await sees(page, "dialog", "The contents of pages/home.txt are lost");
	await attach(page, "File", file("other.txt", "second"));
	await accept(page);
	assert.equal(await visitor(), "Rome second");
	await choose(page, "Upload a file…");
	await attach(page, "File", file("größe & 100%.txt", "x"));
	await accept(page);
	assert.equal(await downloaded(page, "Download größe & 100%.txt"), "x");
	await submitForm(page, "Delete größe & 100%.txt");
	await page.locator("#fn-files", { hasText: "größe" }).waitFor({ state: "detached" });

	await use(page, page.locator("#fn-snapshots tr", { hasText: id }).getByRole("link"));
	await sees(page, "#fn-directory", `Snapshot ${id}`);
	await choose(page, "pages/", "link");
	assert.equal(await downloaded(page, "Download home.txt"), "first");
	await submitForm(page, `Restore the snapshot ${id}`);
	assert.equal(await visitor(), "Rome first");
	await submitForm(page, `Forget the snapshot ${id}`);
	await page.locator("#fn-snapshots", { hasText: id }).waitFor({ state: "detached" });
});

await test("an archive is imported, and a bad one changes nothing", async () => {
	const page = await openAs(secret, "#functions/wiki/volume", { expected: /status of 40[01]/ });
	writeFileSync(`${dirname(jar)}/page`, "third");
	const tar = execFileSync("tar", ["-cz", "--transform", "s,.*,pages/home.txt,", "-C", dirname(jar), "page"]);
	await choose(page, "Import…");
	await attach(page, "Tar archive", file("bad.tar", "x".repeat(2000)));
	await use(page, dialog(page).locator(".main"));
	await refusal(page, "bad.tar was not uploaded");
	assert.equal(await visitor(), "Rome first");
	await attach(page, "Tar archive", file("data.tar.gz", tar));
	await accept(page);
	await sees(page, "#notice", "Imported");
	assert.equal(await visitor(), "Rome third");
});

await test("a command gets its input, and its output stays text", async () => {
	const page = await openAs(secret, "#functions/wiki/command");
	for (const [label, text] of Object.entries({ "Main class": "Tool", "Arguments": MARKUP, "Standard input": "in" }))
		await type(page, page.locator("#fn-command").getByLabel(label), text);
	await use(page, page.locator("#fn-command .main"));
	await sees(page, "#fn-command-state", "Exit code 3");
	const lines = (await page.textContent("#fn-command-output")).split("\n");
	assert.deepEqual(lines.filter(line => !line.startsWith("jsl: ")), [`${MARKUP} in`, "␛\ufffd"]);
	await auditWidths(page);
});

await test("schedules are added and removed", async () => {
	const page = await openAs(secret, "#functions/wiki/settings");
	await submitForm(page, "Add a schedule…", { "Cron schedule": "@yearly", "Path": "/clean" });
	await sees(page, "#fn-schedules", "POST /clean");
	await choose(page, "Add a schedule…");
	await pick(page, control(page, "Action"), "Run");
	await fillIn(page, { "Cron schedule": "@monthly", "Main class": "Tool", "Arguments": "a b" });
	await accept(page);
	await sees(page, "#fn-schedules", "exec Tool a b");
	await submitForm(page, "Remove POST /clean");
	assert.deepEqual((await stored()).schedules, [{ times: "@monthly", exec: ["a b"], main: "Tool" }]);
});

await test("a new jar keeps the settings, and a jsl.json replaces them", async () => {
	await api("PATCH", "functions/wiki", { limits: { memory_mb: 96, wall_ms: 7000 } });
	const page = await openAs(secret, "#functions/wiki", { expected: /status of 40[01]/ });
	const deploy = async version => {
		await attach(page, "Jar or zip", jar);
		await use(page, dialog(page).locator(".main"));
		await choose(page, `Deploy version ${version}`);
		await closed(page);
		return (await stored()).request;
	};
	await choose(page, "Deploy a jar…");
	assert.equal(await control(page, "Port").inputValue(), "9000");
	await fillIn(page, { Heap: "128" });
	assert.deepEqual((await deploy(3)).limits, { memory_mb: 128, wall_ms: 7000 });

	const project = { name: "wiki", artifact: "target\\wiki-*.jar", server: true, port: 9000, args: ["/data", " "] };
	await choose(page, "Deploy a jar…");
	await attach(page, "jsl.json", file("jsl.json", JSON.stringify({ ...project, acess: 1 })));
	await sees(page, "dialog", 'jsl.json:1: unknown field "acess"; did you mean "access"?');
	await attach(page, "jsl.json", file("jsl.json", `\ufeff${JSON.stringify(project)}\r\n`));
	await sees(page, "dialog", "target/wiki-*.jar");
	await fillIn(page, { Heap: "64" });
	const { archive, ...request } = await deploy(4);
	assert(archive);
	assert.deepEqual(request, { server: true, port: 9000, args: project.args, limits: { memory_mb: 64 } });
});

await test("the console opens on the applications, and lists the volume of a deleted clone", async () => {
	const page = await openAs(secret, "");
	await api("POST", "volumes/wiki/snapshots", {});
	await sees(page, "#application-rows tr", /^wiki.*Running.*wiki\.fn\.localhost.*\d+ MB.*of 1024 MB.*just now/);
	await choose(page, "Maven and Gradle…");
	await sees(page, "dialog pre", /<version>[\d.]+-[\da-f]{12}<\/version>/);
	await audit(page);
	await page.keyboard.press("Escape");
	await choose(page, "wiki", "link");
	await submitForm(page, "Clone…");
	await sees(page, "#fn-name", "wiki-staging");
	assert.equal(await visitor("wiki-staging", `Bearer ${secret}`), "Rome third");
	await choose(page, "Settings", "link");
	await submitForm(page, "Delete the function…");
	await sees(page, "#fn-kept-rows", "wiki-staging");
	await auditWidths(page);
	await use(page, page.getByRole("button", { name: "Delete the volume wiki-staging" }));
	await sees(page, "dialog", "and all its snapshots are lost");
	await accept(page);
	await page.locator("#fn-kept").waitFor({ state: "hidden" });
});

await test("a teacher and a student still begin in the editor", async () => {
	for (const [name, fields] of [["teacher", {}], ["student", { submit_only: true }]]) {
		const page = await openAs((await api("PUT", `keys/${name}`, fields)).secret, "");
		for (let i = 0; i < 2; i++) await page.waitForResponse("**/about");
		assert.equal(await page.title(), "Run - jsl");
	}
});

await test("an administrator drains a machine, moves a volume, invites and creates a disk", async () => {
	const { worker } = (await stored()).volume_status;
	const page = await openAs(TOKEN, "#cluster");
	await submitForm(page, `Drain machine ${worker}`);
	await sees(page, "#cluster-machines tr", new RegExp(`^${worker} .*drained`));
	assert.notEqual((await stored()).volume_status.worker, worker);
	assert.equal(await visitor(), "Rome third");
	await choose(page, `Resume machine ${worker}`);
	await sees(page, "#cluster-machines tr", new RegExp(`^${worker} .*active`));

	await submitForm(page, "Create a disk…", { "Name": "safe", "Driver": "none-such", "Options": "pool=jsl" });
	await sees(page, "#cluster-disks", "safe");
	assert.deepEqual((await api("GET", "disks/safe")).options, { pool: "jsl" });
	await choose(page, "Invite a machine");
	await sees(page, "dialog pre", /jsl-setup --join \S{20}/);
	await page.keyboard.press("Escape");
	await sees(page, "#cluster-invitations", "expires");
	await auditWidths(page);
	await submitForm(page, `Revoke the invitation ${await page.innerText("#cluster-invitations code")}`);
	assert.deepEqual((await api("GET", "invitations")).invitations, []);
	await submitForm(page, "Delete the disk safe");
	await sees(page, "#cluster-disks", "None.");

	await page.goto(`${LOCKED_URL}/#functions/wiki/volume`);
	await choose(page, "Move…");
	await pick(page, control(page, "Target"), `Worker ${worker}`);
	await accept(page);
	await sees(page, "#fn-volume", new RegExp(`on worker ${worker}.*ready`));
	await sees(page, "#fn-files", "pages/");
});

await browser.close();
