// SPDX-License-Identifier: BSD-2-Clause
// Runs handlers in the editor, as different users.
import assert from "node:assert/strict";
import {
	LOCKED_URL, OPEN_URL, TOKEN, WIDTHS, api, audit, browser, enterKey, newestJob, open, press, run, sees,
	setSource, test, visit,
} from "./driver.mjs";

const handler = (word, members = "") => `import com.sun.net.httpserver.*;
public class Echo implements HttpHandler { ${members}
    public void handle(HttpExchange x) throws java.io.IOException {
        String uri = "" + x.getRequestURI(), input = new String(x.getRequestBody().readAllBytes());
        if (uri.equals("/throw")) throw new IllegalStateException("sold out");
        if (uri.equals("/wait")) new java.util.concurrent.Semaphore(0).acquireUninterruptibly();
        String text = String.join(" ", "${word}", x.getRequestMethod(), uri, input,
            x.getRequestHeaders().getFirst("X-Mood"), System.getenv("CITY"));
        x.sendResponseHeaders(200, 0);
        try (var out = x.getResponseBody()) { out.write(text.getBytes()); }
    }
}`;

const field = (page, name) => page.locator(`#request [name=${name}]`);
const functionsOf = async key => (await api("GET", "functions")).functions.filter(fn => fn.key === key);

async function openAs(name, rights, width) {
	const page = await open(LOCKED_URL, { width, expected: /status of 401/ });
	await enterKey(page, "needs an API key", (await api("PUT", `keys/${name}`, rights)).secret);
	await sees(page, "#user", name);
	return page;
}

async function runHandler(page, source, verdict) {
	await setSource(page, source);
	await run(page, verdict);
}

for (const width of WIDTHS) {
	await test(`one action shows the response of the edited handler (${width})`, async () => {
		const name = `ann-with-a-name-that-is-too-long-for-the-header-${width}`, job = await newestJob();
		const page = await openAs(name, {}, width);
		for (const word of ["one", "two", "three", "<b>four</b>"]) {
			await runHandler(page, handler(word), "200 OK");
			await sees(page, "#response", `${word} GET /`);
		}
		await field(page, "method").selectOption("PUT");
		await field(page, "headers").fill("X-Mood: fine");
		await field(page, "body").fill("apples");
		await field(page, "path").fill("/cart?x=1");
		await page.keyboard.press("Enter");
		await sees(page, "#response", "PUT /cart?x=1 apples fine");
		await audit(page);
		assert.deepEqual((await functionsOf(name)).map(fn => [fn.access, fn.version]), [["owner", 4]]);
		assert.equal(await newestJob(), job);

		await press(page, "API key");
		await enterKey(page, "another API key", TOKEN);
		await sees(page, "#user", "Admin access");
		assert.equal(await page.textContent("#response"), "");
		assert.equal(await field(page, "headers").inputValue(), "");
	});
}

await test("Run leaves the opened function unchanged, and gets none of its secrets", async () => {
	await api("PUT", "functions/live", { source: handler("old"), env: { CITY: "Rome" }, access: "public", min_instances: 1 });
	const page = await open(`${OPEN_URL}/#edit/live`);
	await sees(page, "#verdict", "Function live");
	await runHandler(page, handler("new"), "200 OK");
	await sees(page, "#response", "new GET / null null");
	await sees(page, "#advice", "without the environment variables of live");
	assert.equal((await api("GET", "functions/live")).version, 1);
	const { name } = (await functionsOf(null)).find(fn => fn.name !== "live");
	assert.equal((await api("GET", `functions/${name}`)).min_instances, 0);
	await page.getByRole("link", { name: "Log of this call" }).click();
	await sees(page, "#fn-name", name);
});

await test("each failure of a handler is explained, and a call can be stopped", async () => {
	const page = await open(OPEN_URL, { expected: /status of (422|50.)/ });
	await runHandler(page, handler("a", "int broken"), "Does not compile");
	await sees(page, "#diagnostics", "Echo.java:2");
	await runHandler(page, handler("a", 'int n = Integer.parseInt("none");'), "No response");
	await sees(page, "#out", "NumberFormatException");
	await field(page, "path").fill("/../../keys");
	await press(page, /^Run/);
	await sees(page, "#notice", "leaves the function");
	await field(page, "path").fill("/throw");
	await runHandler(page, handler("a"), "50");
	await sees(page, "#response", "sold out");
	await field(page, "path").fill("/wait");
	await run(page, "Calling");
	await press(page, /^Stop/);
	await sees(page, "#verdict", "Stopped");
	await field(page, "path").fill("/");
	await runHandler(page, handler("b"), "200 OK");
	await run(page, "Done", "System.out.print(42);");
	await sees(page, "#out", "42");
	assert(await page.isVisible("#stdin"));
});

await test("a key that may not deploy compiles a handler, which is no failure in Jobs", async () => {
	const page = await openAs("pupil", { submit_only: true });
	await runHandler(page, handler("a"), "Compiles");
	await visit(page, "jobs");
	await sees(page, "#job-rows .mark:not(.bad)", "compiles");
});

await browser.close();
