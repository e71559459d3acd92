// SPDX-License-Identifier: BSD-2-Clause
// Shows the sources of a student's best and latest attempts. They outlast their jobs.
import { $, el, small } from "../dom.js";
import { date, visible, words } from "../format.js";
import { download } from "../transfer.js";
import { fetchResults } from "./requests.js";

const SAFE_NAME = /^[\p{L}\d_$][\p{L}\d_$.-]*\.java$/u;

/**
 * Students choose the names, so a download always gets that of a Java file.
 * @param {TaskSource} source
 * @param {number} index
 */
function sourceCard({ name, text }, index) {
	const last = name?.split("/").at(-1) ?? "";
	const fileName = SAFE_NAME.test(last) ? last : `source${index + 1}.java`;
	const title = visible(name ?? fileName);
	const onclick = () => download(fileName, [text]);
	const ariaLabel = `Download ${title}`;
	const save = el("button", { type: "button", className: "end", ariaLabel, onclick }, "Download");
	return el(
		"div",
		"card",
		el("div", "bar", el("code", "", title), save),
		el("pre", { tabIndex: 0, role: "group", ariaLabel: title }, visible(text)),
	);
}

/**
 * @param {string} title
 * @param {Attempt} attempt
 */
function attemptNodes(title, { status, ok, cases, submitted, version, sources = [] }) {
	const facts = [words(status), `${ok} of ${cases}`, date(submitted), `version ${version}`];
	return [
		el("p", "", el("b", "", title), " ", small(facts.join(" · "))),
		...sources.map(sourceCard),
	];
}

/** The job tells a deleted key from a new one with the same name. */
export async function showSource(task, key, job) {
	const best = (await fetchResults(task, { key })).find(result => result.job === job);
	if (!best) throw Error(`The result of ${key} has just changed. Choose Source again.`);
	$("tasks-source-title").textContent = `Source code of ${key}`;
	$("tasks-source-files").replaceChildren(
		...attemptNodes("Best attempt", best),
		...(best.latest ? attemptNodes("Latest attempt", best.latest) : []),
	);
	$("tasks-source").showModal();
}
