// SPDX-License-Identifier: BSD-2-Clause
// The list of tasks. An owner sees how the class does, and a student the own best result.
import { $, el, fillRows, row, small, wide } from "../dom.js";
import { date, dateWithZone } from "../format.js";
import { ownerName } from "../functions/owner.js";
import { poll } from "../poll.js";
import { keyName, mayDeploy, owns, signedIn } from "../session.js";
import { fetchResults, fetchTasks } from "./requests.js";
import { progress, staleMark, verdict } from "./results.js";
import { offerSheet } from "./sheet.js";

// Each task needs a request for its results, so a refresh reads only some of them.
const NEW_AT_ONCE = 30;
const AGAIN_AT_ONCE = 2;

/** @type {Map<string, TaskResult[]>} by task, in the order in which they were read */
const results = new Map();
/** @type {string | null} */
let reader = null; // the key that has read them

/** @param {string[]} names */
async function readSomeResults(names) {
	if (reader !== keyName()) results.clear();
	reader = keyName();
	const unknown = names.filter(name => !results.has(name)).slice(0, NEW_AT_ONCE);
	const oldest = [...results.keys()].filter(name => names.includes(name)).slice(0, AGAIN_AT_ONCE);
	const read = async name => {
		const rows = await fetchResults(name);
		results.delete(name);
		results.set(name, rows);
	};
	// A task may have been deleted since the list was read.
	await Promise.allSettled([...unknown, ...oldest].map(read));
}

async function load() {
	const tasks = await fetchTasks();
	await readSomeResults(tasks.map(task => task.name));
	return tasks;
}

/** @param {ListedFunction} task */
function resultOf(task) {
	const rows = results.get(task.name);
	if (!rows) return null;
	if (!rows.length) return small(owns(task) ? "No submissions yet" : "Not submitted yet");
	return [...(owns(task) ? [progress(rows)] : verdict(rows[0])), " ", staleMark(rows)];
}

/** @param {ListedFunction} task */
function stateOf({ access, closed, deadline }) {
	if (access === "owner" || closed) return small("closed");
	return deadline ? small(`due ${dateWithZone(deadline)}`) : null;
}

/** @param {ListedFunction} task */
function taskRow(task) {
	const { name } = task;
	const href = owns(task) ? `#tasks/${name}` : `#solve/${name}`;
	const hasRow = !owns(task) && results.get(name)?.length;
	const details = { href: `#tasks/${name}`, ariaLabel: `Details of ${name}` };
	return row(
		[el("a", { href }, name), " ", stateOf(task)],
		resultOf(task),
		wide(ownerName(task) ?? small("administrator")),
		wide(date(task.created)),
		hasRow ? el("a", details, "Details") : null,
	);
}

/** @param {ListedFunction[]} tasks */
function show(tasks) {
	const advice = mayDeploy()
		? "A task tests the programs of students with hidden cases. As a teacher, choose New task."
		: "They appear here when your teacher publishes them.";
	fillRows($("tasks-rows"), tasks.map(taskRow), `No tasks yet. ${advice}`);
	offerSheet(tasks.filter(owns));
	// Every key may store a task, but a student comes to solve one.
	$("tasks-new").className = `end deploys ${tasks.every(owns) ? "main" : "framed"}`;
}

const showError = error => fillRows($("tasks-rows"), [], error.message);
const refresh = poll($("tasks-list"), load, show, showError);

export function openList() {
	results.clear();
	fillRows($("tasks-rows"), [], "Loading…");
	offerSheet([]);
	refresh();
}

$("tasks-new").onclick = () => (location.hash = "tasks?new");
signedIn.then(() => ($("tasks-new").hidden = false));
