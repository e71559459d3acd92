// SPDX-License-Identifier: BSD-2-Clause
// The steps that the tests of the Functions view share.
import { LOCKED_URL, WIDTHS, audit, enterKey, open, sees, setSource, tabTo } from "./driver.mjs";
import { handler } from "./function_sources.mjs";

export const button = (scope, name) => scope.getByRole("button", { name, exact: true });
export const link = (page, name) => page.locator("main").getByRole("link", { name, exact: true });
export const dialog = page => page.locator("dialog[open]").last();
export const control = (page, label) => dialog(page).getByLabel(new RegExp(`^${label}`));
export const closed = page => page.locator("dialog[open]").waitFor({ state: "detached" });
export const submit = page => dialog(page).locator(".main").click();
export const refusal = (page, text) => sees(page, "dialog[open] [role=alert]", text);
export const shownNames = (page, selector) => page.locator(`${selector}:visible`).allInnerTexts();

export async function use(page, target) {
	await tabTo(page, target);
	await page.keyboard.press("Enter");
}

export async function type(page, target, text) {
	await tabTo(page, target);
	await page.keyboard.press("Control+a");
	await page.keyboard.insertText(text);
}

export async function pick(page, list, start) {
	await tabTo(page, list);
	await page.keyboard.type(start);
}

/** Submits the dialog by keyboard, and waits until it has closed. */
export async function accept(page) {
	await use(page, dialog(page).locator(".main"));
	await closed(page);
}

export async function call(page, path, verdict) {
	await page.fill("#fn-path", path);
	await page.keyboard.press("Enter");
	await sees(page, "#fn-verdict", verdict);
}

export async function openAs(key, hash, options) {
	const page = await open(`${LOCKED_URL}/${hash}`, { expected: /status of 401/, ...options });
	await enterKey(page, "needs an API key", key);
	return page;
}

export async function deployFromEditor(page, word) {
	await tabTo(page, page.locator("#source"));
	await setSource(page, handler(word));
	await use(page, page.locator("#deploy"));
	await control(page, "Name").waitFor();
}

export async function chooseJar(page, jar, kind) {
	await page.getByRole("button", { name: "Deploy a jar…" }).click();
	await control(page, "Jar or zip").setInputFiles(jar);
	await control(page, "Kind").selectOption(kind);
}

export async function auditWidths(page) {
	for (const width of WIDTHS) {
		await page.setViewportSize({ ...page.viewportSize(), width });
		await audit(page);
	}
}
