// SPDX-License-Identifier: BSD-2-Clause
// Saves every view, light and dark, wide and narrow.
import {
	LOCKED_URL, OPEN_URL, VIEWS, WIDTHS, addTests, api, browser, open, press, program, run, sees, setSource,
	source, visit,
} from "./driver.mjs";
import { SERVER } from "./function_sources.mjs";

const [folder] = process.argv.slice(2);

const handler = greeting => `import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
    public void handle(HttpExchange x) throws java.io.IOException {
        System.out.println(x.getRequestMethod() + " " + x.getRequestURI());
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { out.write("${greeting}\\n".getBytes()); }
    }
}`;

async function shoot(page, name) {
	await page.mouse.move(0, 0);
	for (const colorScheme of ["dark", "light"]) {
		await page.emulateMedia({ colorScheme });
		await sees(page, "#theme", colorScheme === "dark" ? "Light" : "Dark");
		await page.screenshot({ path: `${folder}/${name}-${page.viewportSize().width}-${colorScheme}.png` });
	}
}

/** Goes to the address, and shoots when the element has the text. */
async function shootAt(page, address, selector, text) {
	await page.goto(`${OPEN_URL}/#${address}`);
	await sees(page, selector, text);
	await shoot(page, address.replaceAll("/", "-"));
}

async function storeFunctions() {
	for (const greeting of ["hello", "hello, world"]) await api("PUT", "functions/hello", { source: handler(greeting) });
	await api("PUT", "functions/hello/aliases/prod", { version: 1 });
	await api("PUT", "functions/wiki", { source: SERVER, server: true, access: "public", volume: "/data" });
	await api("PUT", "functions/tax", { source: program(""), schedule: "30 4 * * *" });
	await api("POST", "jobs", { function: "tax" });
	await api("POST", "jobs", { label: "exam-7", source: program("int n = 1 / a.length;") });
	await api("POST", "jobs", { label: "nightly-report", function: "tax", delay_ms: 3_600_000 });
	for (let i = 0; i < 20; i++) await (await fetch(`${OPEN_URL}/fn/hello/${i}`)).text();
}

async function storeTask() {
	const cases = [2, 3, 40].map(n => ({ stdin: `${n}\n`, expected: `${2 * n}\n`, sample: n < 10 }));
	const statement = "Read an integer n from standard input, and print twice its value.\n\nLimits: -1000 <= n <= 1000";
	await api("PUT", "functions/double", { private: true, cases, statement, deadline: "2099-06-15T12:00:00Z" });
	for (const [name, formula] of [["student-1", "2 * n"], ["student-2", "n * n"]]) {
		const { secret } = await api("PUT", `keys/${name}`, {});
		const source = program(`int n = new java.util.Scanner(System.in).nextInt(); System.out.println(${formula});`);
		const headers = { "Authorization": `Bearer ${secret}`, "Content-Type": "application/json" };
		await fetch(`${OPEN_URL}/jobs`, { method: "POST", headers, body: JSON.stringify({ function: "double", source }) });
	}
}

async function shootRuns(page) {
	await visit(page, "run");
	await addTests(page, [["7", "Sum: 7"], ["-5", "Sum: 5"]]);
	await run(page, "Wrong answer");
	await shoot(page, "tests");
	await setSource(page, (await source(page)).replace("= 0;", "= 0"));
	await run(page, "Does not compile");
	await shoot(page, "error");
}

async function shootDetails(page) {
	await shootAt(page, "tasks/double", "#tasks-result-rows", "student-2");
	await shootAt(page, "tasks/double/change", "#tasks-form-title");
	await shootAt(page, "solve/double", "#sample-rows tr");
	await page.goto(`${OPEN_URL}/#functions/hello`);
	await press(page, "Send");
	await shootAt(page, "functions/hello", "#fn-answer", "hello, world");
	await shootAt(page, "functions/hello/log", "#fn-page", "GET /19");
	await shootAt(page, "functions/hello/metrics", "#fn-graphs .chart svg");
	await shootAt(page, "functions/hello/versions", "#fn-page", "prod");
	await shootAt(page, "functions/hello/settings", "#fn-page", "Environment variables");
}

async function shootApplication(page) {
	await page.goto(`${OPEN_URL}/#functions/wiki/instances`);
	await (await fetch(`${OPEN_URL}/fn/wiki/`)).text();
	await page.getByRole("button", { name: "Profile of instance" }).click();
	while (await page.getByText("Recording for").isVisible()) await (await fetch(`${OPEN_URL}/fn/wiki/`)).text();
	await shoot(page, "profile");
	await shootAt(page, "functions/wiki", "#fn-tail", "GET /");
	await shootAt(page, "functions/wiki/volume", "#fn-files", "empty");
	await shootAt(page, "functions/wiki/command", "#fn-command", "Run");
	await press(page, "Deploy a jar…");
	await shoot(page, "deploy-jar");
	await page.keyboard.press("Escape");
}

async function shootDialogs(page) {
	await visit(page, "run");
	await page.click("#deploy");
	await sees(page, "dialog[open]", "Private");
	await shoot(page, "deploy");
	await page.keyboard.press("Escape");
	await visit(page, "keys");
	await press(page, "New API key…");
	await page.getByRole("dialog").getByLabel("Name").first().fill(`shop-${page.viewportSize().width}`);
	await shoot(page, "new-key");
	await press(page, "Create");
	await sees(page, "#keys-secret-rows code");
	await press(page, "API key");
	await shoot(page, "other-key");
	await press(page, "Close");
	await press(page, "Done");
	await press(page, "Hide");
}

await storeFunctions();
await storeTask();
for (const width of WIDTHS) {
	const page = await open(`${OPEN_URL}/#run`, { width });
	await run(page, "Done");
	await sees(page, "#state", /^(\d+) of \1 /);
	for (const view of VIEWS) {
		await visit(page, view);
		await shoot(page, view);
	}
	await shootRuns(page);
	await shootDetails(page);
	await shootApplication(page);
	await shootDialogs(page);
	await page.goto(LOCKED_URL);
	await sees(page, "#ask");
	await shoot(page, "key");
	await page.context().close();
}

console.log(`The screenshots are in ${folder}.`);
await browser.close();
