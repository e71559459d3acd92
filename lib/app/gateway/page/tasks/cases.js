// SPDX-License-Identifier: BSD-2-Clause
// The list of cases in the form: typed, or loaded from files.
import { confirmLoss } from "../dialog.js";
import { $, el, fill } from "../dom.js";
import { CASES_MAX } from "../fields.js";
import { count, visible } from "../format.js";
import { caseControls } from "./case.js";
import { readCases } from "./folder.js";

const WARNINGS_SHOWN = 5;

/** @type {{one: TaskCase, node: HTMLElement, isTyped: boolean}[]} */
let entries = [];
let loading = Promise.resolve();
let session = 0; // Files that are still being read belong to the form that chose them.

/** A case that the user has added and left empty. */
const isBlank = ({ one, isTyped }) => isTyped && !one.name && !one.stdin && !one.expected;

const changed = () => $("tasks-case-list").dispatchEvent(new Event("input", { bubbles: true }));

function showCount() {
	const samples = entries.filter(entry => entry.one.sample).length;
	const text = `${count(entries.length, "case")}, ${count(samples, "sample")}`;
	$("tasks-case-count").textContent = text;
	$("tasks-add-case").hidden = entries.length >= CASES_MAX;
	$("tasks-clear-cases").hidden = entries.length < 2;
	entries.forEach(({ node }, i) => (node.ariaLabel = `Case ${i + 1}`));
}

function setEntries(newEntries) {
	entries = newEntries;
	$("tasks-case-list").replaceChildren(...entries.map(entry => entry.node));
	showCount();
}

/** @param {TaskCase} one */
function newEntry(one, isTyped = false) {
	const remove = () => {
		const neighbour = node.nextElementSibling ?? node.previousElementSibling;
		entries = entries.filter(entry => entry.one !== one);
		node.remove();
		changed();
		(neighbour?.querySelector("input") ?? $("tasks-add-case")).focus();
	};
	const node = caseControls(one, remove);
	return { one, node, isTyped };
}

/** @param {string[]} lines */
function report(tone, lines) {
	const shown = lines.slice(0, WARNINGS_SHOWN + 1).map(visible);
	if (lines.length > shown.length) shown.push(`${lines.length - shown.length} more like these.`);
	$("tasks-loaded").className = `verdict ${tone}`;
	fill(
		$("tasks-loaded"),
		shown.map(line => el("p", "", line)),
	);
}

/**
 * A loaded case replaces the data of a case with its name, and keeps its other fields.
 * @param {TaskCase[]} cases
 */
function merge(cases) {
	const merged = entries.filter(entry => !isBlank(entry));
	for (const loaded of cases) {
		const index = merged.findIndex(entry => entry.one.name === loaded.name);
		const isReplaced = key => key.split("_")[0] in loaded;
		const kept = Object.entries(merged[index]?.one ?? {}).filter(([key]) => !isReplaced(key));
		const entry = newEntry({ ...Object.fromEntries(kept), ...loaded });
		merged[index < 0 ? merged.length : index] = entry;
	}
	if (merged.length > CASES_MAX) {
		throw Error(
			`With these files the task has ${merged.length} cases. It may have ${CASES_MAX}.`,
		);
	}
	setEntries(merged);
	changed();
}

/** @param {File[]} files */
async function load(files) {
	const mine = session;
	report("", ["Reading the files…"]);
	try {
		const { cases, warnings } = await readCases(files);
		if (mine !== session) return;
		merge(cases);
		const done = `Loaded ${count(cases.length, "case")}.`;
		report(warnings.length ? "busy" : "good", [done, ...warnings]);
	} catch (error) {
		if (mine === session) report("bad", [error.message]);
	}
}

/** @param {TaskCase[] | null} cases null gives one empty sample to type into */
export function setCases(cases) {
	session++;
	report("", []);
	setEntries(cases?.map(one => newEntry({ ...one })) ?? [newEntry({ sample: true }, true)]);
}

/** Waits for the files that are being read. */
export async function getCases() {
	await loading;
	return entries.filter(entry => !isBlank(entry)).map(entry => entry.one);
}

for (const [button, input] of /** @type {const} */ ([
	[$("tasks-load-files"), $("tasks-case-files")],
	[$("tasks-load-folder"), $("tasks-case-folder")],
])) {
	button.onclick = () => input.click();
	input.onchange = () => {
		const files = [...(input.files ?? [])];
		input.value = ""; // The same files can be chosen again.
		loading = loading.then(() => load(files));
	};
}
$("tasks-case-list").oninput = () => {
	if ($("tasks-loaded").classList.contains("bad")) report("", []);
	showCount();
};
$("tasks-add-case").onclick = () => {
	const entry = newEntry({}, true);
	entries.push(entry);
	$("tasks-case-list").append(entry.node);
	showCount();
	entry.node.querySelector("input")?.focus();
};
$("tasks-clear-cases").onclick = async () => {
	const text = "The stored task keeps its cases until you save.";
	if (!(await confirmLoss("Remove all cases?", text, "Remove"))) return;
	setCases([]);
	changed();
	$("tasks-add-case").focus();
};
