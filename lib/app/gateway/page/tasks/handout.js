// SPDX-License-Identifier: BSD-2-Clause
// The controls for what students are given: the statement, the starter files and the deadline.
import { $ } from "../dom.js";
import { dateWithZone } from "../format.js";
import { javaFiles } from "./java.js";

/** @type {TaskSource[]} */
let starter = [];
/** @type {FunctionRequest} the fields as the controls first had them */
let initial = {};

const showStarter = javaFiles("tasks-starter", () => ({
	list: starter,
	textIfEmpty: "Optional. Students find these files in their editor.",
}));

/** A time as the value of a datetime-local control. */
function localTime(text) {
	const time = new Date(text);
	time.setUTCMinutes(time.getUTCMinutes() - time.getTimezoneOffset());
	return time.toISOString().slice(0, "YYYY-MM-DDThh:mm".length);
}

function deadlineHint() {
	const { value, validity } = $("tasks-deadline");
	const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
	if (!value || !validity.valid)
		return `Optional. Enter a date and a time in your time zone, ${timeZone}.`;
	const time = `${dateWithZone(value)} (${timeZone})`;
	if (new Date(value) < new Date()) return `${time} has passed, so students cannot submit.`;
	return `Students can submit until ${time}.`;
}

function showDeadline() {
	$("tasks-deadline-hint").textContent = deadlineHint();
}

function readControls() {
	const { value } = $("tasks-deadline");
	const deadline = value ? new Date(value).toISOString() : null;
	return { statement: $("tasks-statement").value, starter: [...starter], deadline };
}

/** @param {Task | null} task */
export function setHandout(task) {
	starter = [...(task?.starter ?? [])];
	$("tasks-statement").value = task?.statement ?? "";
	$("tasks-deadline").value = task?.deadline ? localTime(task.deadline) : "";
	initial = readControls();
	showStarter();
	showDeadline();
}

/**
 * Returns only the changed fields. The gateway keeps the others, with the seconds and carriage
 * returns that the controls drop.
 */
export function readHandout() {
	const isChanged = ([name, value]) => JSON.stringify(value) !== JSON.stringify(initial[name]);
	return Object.fromEntries(Object.entries(readControls()).filter(isChanged));
}

$("tasks-deadline").oninput = showDeadline;
$("tasks-no-deadline").onclick = () => {
	$("tasks-deadline").value = "";
	$("tasks-deadline").dispatchEvent(new Event("input", { bubbles: true }));
};
