// SPDX-License-Identifier: BSD-2-Clause
// Lists the cases or JUnit tests of a job. The details of one are built when it is opened.
import { $, el, small } from "../dom.js";
import { duration, tone, visible, words } from "../format.js";
import { differenceNodes } from "./difference.js";
import { withLinks } from "./trace.js";

const SHOWN_CHARS = 4000;
const OPENED_MAX = 3; // failed cases that are open from the start
const TEXTS = { result: "Returned", stdout: "Output", stderr: "Errors" };

/** @type {CaseResult[]} by index; a case that has not ended is missing */
let results = [];

const hasFailed = test => !["ok", "skipped"].includes(test.status);
const nameOf = (test, index) => test.name ?? `Test ${index + 1}`;

/** Text of any length as a block. */
export function textBlock(text) {
	const rest = text.length - SHOWN_CHARS;
	const cut = rest > 0 ? small(`\n… and ${rest} more characters`) : "";
	return el("pre", "", ...withLinks(text.slice(0, SHOWN_CHARS)), cut);
}

/**
 * @param {CaseResult} test
 * @param {TestCase} given
 */
function details(test, given) {
	const texts = [
		["Input", given.stdin],
		["Expected output", given.expected],
		...Object.entries(TEXTS).map(([name, title]) => [title, test[name]]),
	].filter(([, text]) => text);
	const blocks = texts.map(([title, text]) => el("div", "", small(title), textBlock(text)));
	// The first line of the message says no more than the difference.
	const message = test.difference ? test.message?.split("\n").slice(1).join("\n") : test.message;
	return [
		test.difference ? el("pre", "", ...differenceNodes(test.difference)) : "",
		message ? textBlock(message) : "",
		el("div", "texts", ...blocks),
	];
}

/**
 * @param {CaseResult} test
 * @param {TestCase} given
 */
function item(test, index, given, open) {
	const head = [
		el("span", `mark ${tone(test.status)}`, words(test.status)),
		el("span", "name", visible(nameOf(test, index))),
		small(test.hidden ? "hidden" : test.timing?.run_ms ? duration(test.timing.run_ms) : ""),
	];
	const texts = [
		given.stdin,
		given.expected,
		test.message,
		test.result,
		test.stdout,
		test.stderr,
	];
	if (!texts.some(Boolean)) return el("li", "", el("p", "", ...head));
	const box = el("details", { open }, el("summary", "", ...head));
	box.ontoggle = () => {
		if (box.children.length === 1) box.append(...details(test, given));
	};
	if (open) box.append(...details(test, given));
	return el("li", "", box);
}

/** Adds a case of a job that still runs. */
export function addCase(test) {
	const position = results.slice(0, test.index).filter(Boolean).length;
	results[test.index] = test;
	const list = $("case-results");
	list.insertBefore(item(test, test.index, {}, false), list.children[position] ?? null);
}

/**
 * @param {CaseResult[]} tests
 * @param {(TestCase | undefined)[]} given the input and the expected output of each, if known
 */
export function showCases(tests, given = []) {
	const opened = tests.filter(test => hasFailed(test) && !test.hidden).slice(0, OPENED_MAX);
	results = [...tests];
	const items = tests.map((test, i) => item(test, i, given[i] ?? {}, opened.includes(test)));
	$("case-results").replaceChildren(...items);
	$("report").scrollTop = items[tests.findIndex(hasFailed)]?.offsetTop ?? 0;
}

/** All cases with their whole output, for a file. */
export function casesAsText() {
	return results.flatMap((test, index) => {
		const difference = test.difference && el("pre", "", ...differenceNodes(test.difference));
		const texts = [
			test.message,
			difference?.textContent,
			test.result,
			test.stdout,
			test.stderr,
		];
		const head = `${nameOf(test, index)}: ${words(test.status)}`;
		return [head, ...texts].filter(Boolean).map(text => `${text?.trimEnd()}\n`);
	});
}
