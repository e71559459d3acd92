// SPDX-License-Identifier: BSD-2-Clause
// Changes the settings of functions.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { LOCKED_URL, OPEN_URL, TOKEN, api, audit, browser, open, press, program, sees, test } from "./driver.mjs";
import { accept, chooseJar, control, deployFromEditor, link, openAs, refusal, submit } from "./function_page.mjs";
import { SERVER, build, handler } from "./function_sources.mjs";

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
	await control(page, "Call timeout").fill("2.5");
	await control(page, "Minimum instances").fill("9");
	await submit(page);
	await refusal(page, "max_instances allows 8");
	await audit(page);
	await control(page, "Minimum instances").fill("0");
	await control(page, "Repeat").selectOption("true");
	await accept(page);
	await press(page, "Change the access…");
	await control(page, "Who may call").selectOption("public");
	await accept(page);
	await press(page, "Replace CITY");
	await control(page, "New value").fill("Oslo");
	await accept(page);
	for (const name of ["Remove OLD", "Remove the schedule…"]) {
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

await test("a time zone, the access log and a password survive other changes and a deployment", async () => {
	await api("PUT", "functions/guarded", { source: handler("one"), access: "public" });
	await api("PUT", "functions/guarded/password", { password: "open sesame" });
	const page = await openAs(TOKEN, "#functions/guarded/settings", { expected: /status of 40[01]/ });
	await press(page, "Set the schedule…");
	await control(page, "Cron schedule").fill("@monthly");
	await control(page, "Time zone").fill("Mars/Olympus");
	await submit(page);
	await refusal(page, "Mars/Olympus");
	await control(page, "Time zone").fill("Asia/Tokyo");
	await accept(page);
	await press(page, "Change the access…");
	await control(page, "Access log").check();
	await accept(page);
	await sees(page, "#fn-access", /Everybody with the password.*Access logOn/);
	for (const name of ["Set the schedule…", "Change the access…"]) {
		await press(page, name);
		await accept(page);
	}
	await link(page, "Open in the editor").click();
	await sees(page, "#view-run", "Function guarded");
	await deployFromEditor(page, "two");
	await submit(page);
	await press(page, "Deploy version 2");
	await sees(page, "#fn-marks", "version 2password");
	await link(page, "Settings").click();
	await sees(page, "#fn-tab-settings", /@monthlyAsia\/Tokyo.*PasswordSet.*Access logOn/s);
	await audit(page);
	await press(page, "Set the schedule…");
	await control(page, "Time zone").fill("");
	await accept(page);
	await sees(page, "#fn-schedule", "@monthlyUTC");
});

await test("scheduled calls and commands are shown with their runs", async () => {
	const schedules = [{ times: "@yearly", path: "/cleanup" }, { times: "@monthly", exec: ["<b>a</b>", "--all"] }];
	await api("PUT", "functions/tidy", { source: handler("one"), schedules });
	const page = await open(`${OPEN_URL}/#functions/tidy/settings`);
	await sees(page, "#fn-schedules", /POST \/cleanup@yearly UTCNext run.*exec <b>a<\/b> --all@monthly/);
	const stored = await api("GET", "functions/tidy");
	stored.schedule_status[1].runs = [{ started: stored.created, status: "failed", message: "Exited with code 3" }];
	await page.route("**/functions/tidy", route => route.fulfill({ json: stored }));
	await sees(page, "#fn-schedules", "failed Exited with code 3");
	await audit(page);
	await page.goto(`${OPEN_URL}/#functions`);
	await sees(page, "#function-rows", "@yearly; @monthly");
	await api("DELETE", "functions/tidy");
});

await test("a server keeps its background work when it gets a jar", async () => {
	await api("PUT", "functions/hybrid", { source: SERVER, server: true });
	const page = await open(`${OPEN_URL}/#functions/hybrid/settings`);
	await press(page, "Change the resources…");
	await control(page, "Background work").selectOption("true");
	await accept(page);
	await chooseJar(page, build({ Site: SERVER })("site.jar", "--main-class", "Site", "Site.class"), "server");
	await submit(page);
	await press(page, "Deploy version 3");
	await sees(page, "#fn-marks", "background serverversion 3");
	await link(page, "Open the application").waitFor();
	await api("DELETE", "functions/hybrid");
});

await test("a volume is added, resized, restored and exported, and outlives its function", async () => {
	await api("PUT", "functions/diary", { source: handler("diary") });
	const page = await openAs(TOKEN, "#functions/diary/volume", { expected: /status of 40[14]/ });
	await press(page, "Add a volume…");
	await accept(page);
	await link(page, "Overview").click();
	await sees(page, "#fn-figures", "of 1024 MB");
	await link(page, "Volume").click();
	await press(page, "Resize…");
	await control(page, "Size").fill("8");
	await accept(page);
	await sees(page, "#fn-volume", "of 8 MB");
	await sees(page, "#fn-snapshots", "No snapshots yet");
	await press(page, "Take a snapshot");
	await sees(page, "#fn-snapshots", "On request");
	await audit(page);
	// Data that a snapshot already has would not get another one.
	await api("PUT", "volumes/diary/file?path=later.txt", "written later");
	await page.locator("#fn-snapshots tr", { hasText: "On request" }).getByRole("button").first().click();
	await accept(page);
	await sees(page, "#fn-snapshots", "Before a restore or import");
	const [archive] = await Promise.all([page.waitForEvent("download"), press(page, "Export")]);
	execFileSync("tar", ["-tzf", await archive.path()]);
	await link(page, "Settings").click();
	await sees(page, "#fn-resources");
	assert(await page.locator("#fn-schedule-card").isHidden());
	await press(page, "Delete the function…");
	await sees(page, "dialog[open]", "Its volume is kept");
	await accept(page);
	await api("DELETE", "volumes/diary");
});

await browser.close();
