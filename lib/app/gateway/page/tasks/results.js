// SPDX-License-Identifier: BSD-2-Clause
// The table with the best attempt of each student.
import { downloadCsv } from "../csv.js";
import { $, action, el, fillRows, fillText, row, small, wide } from "../dom.js";
import { RESULT_COLUMNS, RESULT_REMARKS } from "../fields.js";
import { count, date, tone, visible, words } from "../format.js";
import { owns } from "../session.js";
import { showSource } from "./source.js";

const natural = new Intl.Collator([], { numeric: true }).compare;

let taskName = "";
/** @type {TaskResult[]} */
let results = [];
let order = { field: "key", sign: 1 };

/** @param {TaskResult} result */
function remark(result) {
	return RESULT_REMARKS.flatMap(([flag, text]) => (result[flag] ? text : [])).join(", ");
}

/** @param {TaskResult[]} rows */
export function progress(rows) {
	const solved = rows.filter(result => result.status === "ok").length;
	return `${count(rows.length, "student")} submitted, ${solved} solved it`;
}

/** @param {Mark} mark */
export function verdict({ status, ok, cases }) {
	const figures = small(cases ? `${ok} of ${count(cases, "case")}` : "");
	return [el("span", `mark ${tone(status)}`, words(status)), " ", figures];
}

/**
 * Says if these results are about to change, or come from an older version of the task.
 * @param {TaskResult[]} rows
 */
export function staleMark(rows) {
	if (rows.some(result => result.regrading)) return el("span", "mark busy", "regrading");
	return rows.some(result => result.outdated) ? el("span", "mark busy", "outdated") : "";
}

/** @param {TaskResult} result */
function resultRow(result) {
	const { key, job, attempts, latest } = result;
	const name = taskName;
	const href = `#jobs?function=${name}&key=${key}`;
	const tries = count(attempts, "attempt");
	const onclick = action(() => showSource(name, key, job));
	const notes = [result.key_deleted && "API key deleted", visible(result.label ?? "")].filter(
		Boolean,
	);
	return row(
		[
			el("b", "", key),
			" ",
			small(notes.join(" · ")),
			el("small", "narrow", el("a", { href, ariaLabel: `${tries} of ${key}` }, tries)),
		],
		[...verdict(result), " ", staleMark([result])],
		el("td", "wide", ...(latest ? verdict(latest) : [small("the same")])),
		wide(el("a", { href, ariaLabel: `${tries} of ${key}` }, `${attempts}`)),
		wide(date(result.submitted)),
		wide(result.version),
		[
			el("button", { ariaLabel: `Source of ${key}`, value: job, onclick }, "Source"),
			" ",
			el("a", { href: `#run/${job}`, ariaLabel: `Job of ${key}` }, "Job"),
		],
	);
}

/**
 * @param {TaskResult} a
 * @param {TaskResult} b
 */
function compare(a, b) {
	const { field, sign } = order;
	return sign * natural(`${a[field]}`, `${b[field]}`) || natural(a.key, b.key);
}

function showRows() {
	const rows = [...results].sort(compare).map(resultRow);
	fillRows($("tasks-result-rows"), rows, "No submissions yet. They appear here as they come.");
}

/**
 * @param {ListedFunction} task
 * @param {TaskResult[]} rows
 */
export function showResults(task, rows) {
	taskName = task.name;
	results = rows;
	fillText($("tasks-summary"), owns(task) && rows.length ? progress(rows) : "");
	$("tasks-jobs").href = `#jobs?function=${task.name}`;
	$("tasks-jobs").hidden = rows.length === 0;
	$("tasks-csv").hidden = !owns(task) || rows.length === 0;
	showRows();
}

const headings = [...$("tasks-columns").querySelectorAll("button")];

function showOrder() {
	for (const { value, parentElement } of headings) {
		const direction = order.sign > 0 ? "ascending" : "descending";
		if (parentElement) parentElement.ariaSort = value === order.field ? direction : null;
	}
}

for (const heading of headings) {
	heading.onclick = () => {
		order = { field: heading.value, sign: heading.value === order.field ? -order.sign : 1 };
		showOrder();
		showRows();
	};
}
showOrder();

$("tasks-csv").onclick = () => {
	const rows = results.map(result => ({ ...result, remark: remark(result) }));
	downloadCsv(`${taskName}.csv`, RESULT_COLUMNS, rows);
};
