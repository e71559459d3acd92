// SPDX-License-Identifier: BSD-2-Clause
// Shows a task to its students: the statement, the deadline, the limits and the samples.
import { $, el, fill, fillRows, fillText, row, small } from "../dom.js";
import { dateWithZone, duration, visible } from "../format.js";
import { mayUse } from "../functions/routes.js";
import { owns } from "../session.js";
import { textBlock } from "./cases.js";
import { withNewlines } from "./form.js";

/** @param {Task} task */
function whyNoSamples(task) {
	if (!mayUse(task)) return "The statement and the samples are hidden while the task is closed.";
	if (task.junit)
		return "JUnit tests call your code. Try runs the sample tests, if there are any.";
	return "This task has no samples, so Try only compiles your program.";
}

/** @param {TestCase} sample */
function sampleRow(sample, index) {
	const { name, args, stdin, expected, truncated } = sample;
	const block = text =>
		text === null && truncated ? small("a stored file") : textBlock(text ?? "");
	return row(
		[visible(name ?? `${index + 1}`), truncated ? small(" (not shown in full)") : ""],
		[args?.length ? small(visible(`Arguments: ${args.join(" ")}`)) : "", block(stdin)],
		block(expected),
	);
}

/** @param {Task} task */
function whyClosed({ access, closed, deadline }) {
	if (access === "owner") return "This task does not accept submissions.";
	return closed ? `The deadline was ${dateWithZone(deadline)}. You can still use Try.` : "";
}

/**
 * The cluster decides whether the task is closed, because the browser's clock may be wrong.
 * @param {Task} task
 */
function showDeadline(task) {
	const reason = whyClosed(task);
	if (reason) fill($("solve-deadline"), [el("span", "mark busy", "closed"), small(reason)]);
	else fillText($("solve-deadline"), task.deadline && `Due ${dateWithZone(task.deadline)}`);
	$("submit").hidden = reason !== "" && !owns(task);
}

/** @param {Task} task */
function limitsOf({ limits, junit }) {
	const time = duration(Math.min(limits.wall_ms, limits.cpu_ms));
	const scope = junit ? "all tests together" : "each test";
	return `${time} and ${limits.memory_mb} MB for ${scope}`;
}

/** @param {Task} task Students get no limits or samples if its owner has closed it. */
export function showHandout(task) {
	const { name, limits, samples = [], statement } = task;
	fillText($("solve-name"), name);
	fillText($("solve-limits"), limits && limitsOf(task));
	fillText($("solve-statement"), visible(withNewlines(statement ?? "").trimEnd()));
	fillRows($("sample-rows"), samples.map(sampleRow), whyNoSamples(task));
	showDeadline(task);
}
