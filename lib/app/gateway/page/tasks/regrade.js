// SPDX-License-Identifier: BSD-2-Clause
// Starts a regrade, and shows its progress and its changes.
//
// The cluster regrades by itself, so the progress comes from the results alone. To list the changes
// even after a reload, the tab's storage keeps the marks from before the regrade.
import { json, retry } from "../api.js";
import { $, fill, fillText, row } from "../dom.js";
import { count } from "../format.js";
import { pathOf } from "../functions/routes.js";
import { onUserChange, owns, userId } from "../session.js";
import { load, store } from "../storage.js";
import { fetchResults } from "./requests.js";
import { verdict } from "./results.js";

const STORAGE_KEY = "jsl_regrades";
const NOT_JUDGED_ADVICE =
	"Some submissions could not be judged. Look for cancelled or failed jobs under Jobs. " +
	"If there are none, submit such a solution as the task's owner to see why it is refused.";

/** @type {Record<string, Regrade>} by user and task */
const regrades = JSON.parse(load("session", STORAGE_KEY) ?? "{}");
/** @type {AbortController | null} Exists until the cluster has accepted the regrade. */
let starting = null;

const idOf = name => `${userId()}/${name}`;

/** @param {Regrade} regrade */
function remember(name, regrade) {
	regrades[idOf(name)] = regrade;
	store("session", STORAGE_KEY, JSON.stringify(regrades));
	return regrade;
}

/**
 * A deleted API key and a new one can have the same name, so equal names are numbered.
 * @param {TaskResult[]} results
 */
function marksOf(results) {
	const seen = new Map();
	const entries = results.map(({ key, status, ok, cases }) => {
		seen.set(key, (seen.get(key) ?? 0) + 1);
		return [`${key}/${seen.get(key)}`, { status, ok, cases }];
	});
	return Object.fromEntries(entries);
}

/** @param {TaskResult[]} results */
function changesSince(before, results) {
	return Object.entries(marksOf(results))
		.filter(([id, after]) => before[id] && JSON.stringify(before[id]) !== JSON.stringify(after))
		.map(([id, after]) => ({ key: id.split("/")[0], before: before[id], after }));
}

/**
 * The changes are computed once, so that later submissions do not appear among them.
 * @param {Task} task
 * @param {TaskResult[]} results
 */
function finishedChanges({ name, created }, results) {
	let regrade = regrades[idOf(name)];
	if (regrade?.before)
		regrade = remember(name, { created, changes: changesSince(regrade.before, results) });
	return regrade?.created === created ? regrade.changes : undefined;
}

function showState(text, tone) {
	fillText($("tasks-regrade-state"), text);
	$("tasks-regrade-state").className = `verdict ${tone}`;
}

/**
 * @param {Task} task
 * @param {TaskResult[]} results
 */
function showIdle(task, results) {
	const changes = finishedChanges(task, results);
	const outdated = results.filter(result => result.outdated).length;
	const sentences = [
		changes && `Regrade finished: ${count(changes.length, "result")} changed.`,
		outdated && `${count(outdated, "result")} ${outdated === 1 ? "is" : "are"} outdated.`,
		outdated && changes && NOT_JUDGED_ADVICE,
		outdated && `Choose Regrade to apply the tests of version ${task.version}.`,
	];
	const rows = (changes ?? []).map(one => row(one.key, verdict(one.before), verdict(one.after)));
	showState(sentences.filter(Boolean).join(" "), outdated ? "busy" : "good");
	fill($("tasks-change-rows"), rows);
	$("tasks-changes").hidden = !rows.length;
	$("tasks-regrade").ariaDisabled = null;
}

function showBusy(text) {
	showState(text, "busy");
	$("tasks-changes").hidden = true;
	$("tasks-regrade").ariaDisabled = "true"; // A disabled button would lose the focus.
}

/**
 * @param {Task} task
 * @param {TaskResult[]} results
 */
export function showRegrade(task, results) {
	const total = results.length;
	const done = results.filter(result => !result.regrading).length;
	$("tasks-regrade").hidden = $("tasks-regrade-report").hidden = !owns(task) || !total;
	if (starting) return;
	Object.assign($("tasks-regrade-progress"), { max: total, value: done, hidden: done === total });
	if (done === total) showIdle(task, results);
	else
		showBusy(
			`Regrading: ${done} of ${count(total, "result")} done. It continues if you leave this page.`,
		);
}

/** Waits for a leader. Repeating the request is harmless. */
export async function startRegrade(name) {
	if ($("tasks-regrade").ariaDisabled) return;
	const { signal } = (starting = new AbortController());
	const send = work =>
		retry(work, signal, error => showBusy(`Waiting to start the regrade. ${error.message}`));
	showBusy("Starting the regrade…");
	try {
		const before = marksOf(await send(() => fetchResults(name)));
		await send(() => json(`${pathOf(name)}/regrade`, { method: "POST" }));
		remember(name, { before });
	} finally {
		starting = null;
	}
}

function stopWaiting() {
	starting?.abort(Error("The regrade may not have started. Open the task to check."));
}

addEventListener("hashchange", stopWaiting);
onUserChange(stopWaiting);
