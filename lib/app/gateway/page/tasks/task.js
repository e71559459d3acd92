// SPDX-License-Identifier: BSD-2-Clause
// The page of one task: what it tests, its link, and what its owner can do with it.
import { json, request } from "../api.js";
import { confirmLoss, showForm } from "../dialog.js";
import { $, action, fillText } from "../dom.js";
import { count, dateWithZone, duration } from "../format.js";
import { ownerName, transferForm } from "../functions/owner.js";
import { pathOf, putFunction } from "../functions/routes.js";
import { poll } from "../poll.js";
import { isAdmin, keyName, mayDeploy, owns } from "../session.js";
import { copy } from "../transfer.js";
import { showRegrade, startRegrade } from "./regrade.js";
import { fetchResults, fetchTasks, lossOfResults } from "./requests.js";
import { showResults } from "./results.js";

const HINT_OPEN = "Each student needs an API key of their own, which an administrator creates.";
const HINT_CLOSED = "Students cannot submit until you choose Reopen.";
const HINT_LATE =
	"The deadline has passed. To accept submissions again, choose Change and move it.";

let name = "";
let isClosed = false;
/** @type {{stamp: string, task: Task} | null} The request can have megabytes, so it is kept. */
let known = null;

/** @param {ListedFunction} listed */
async function fetchTask(listed) {
	const stamp = JSON.stringify([listed, keyName()]);
	if (known?.stamp !== stamp) known = { stamp, task: await json(pathOf(listed.name)) };
	return known.task;
}

async function load() {
	const listed = (await fetchTasks()).find(task => task.name === name);
	if (!listed) return null;
	const [task, results] = await Promise.all([fetchTask(listed), fetchResults(listed.name)]);
	return { task, results };
}

/** @param {Task} task */
function testsOf({ request, samples }) {
	const shown = count(samples.length, "sample");
	if (!request) return samples.length ? [shown] : [];
	if (request.junit) return ["JUnit tests"];
	if (!request.cases) return ["a test harness"];
	return [count(request.cases.length, "case"), shown, request.checker?.length && "a checker"];
}

/** @param {Task} task */
function facts(task) {
	const { cpu_ms, memory_mb } = task.limits;
	const limits = [`${duration(cpu_ms)} of CPU time`, `${memory_mb} MB of memory`];
	const owner = isAdmin() && task.key && `owned by ${ownerName(task)}`;
	const deadline = task.deadline && `due ${dateWithZone(task.deadline)}`;
	return [`Version ${task.version}`, ...testsOf(task), ...limits, deadline, owner]
		.filter(Boolean)
		.join(" · ");
}

function showProblem(text, tone = "") {
	fillText($("tasks-problem"), text);
	$("tasks-problem").className = `verdict ${tone}`;
}

function showParts(task) {
	$("tasks-about").hidden = $("tasks-results").hidden = !task;
	$("tasks-actions").hidden = !task || !owns(task) || !mayDeploy();
	$("tasks-closed").hidden = task?.access !== "owner" && !task?.closed;
}

/** @param {TaskWithResults | null} answer */
function show(answer) {
	showParts(answer?.task);
	showProblem(answer ? "" : "There is no such task, or its owner has closed it.");
	if (!answer) return;
	const { task, results } = answer;
	isClosed = task.access === "owner";
	const hint = isClosed ? HINT_CLOSED : task.closed ? HINT_LATE : HINT_OPEN;
	fillText($("tasks-facts"), facts(task));
	fillText($("tasks-hint"), owns(task) ? hint : "");
	fillText($("tasks-access"), isClosed ? "Reopen" : "Close task");
	$("tasks-transfer").hidden = !isAdmin();
	showResults(task, results);
	showRegrade(task, results);
}

/** The results stay through an outage, but not after a refusal. */
function showError(error) {
	if (error.status >= 400 && error.status < 500) showParts(null);
	showProblem(error.message, "bad");
}

const refresh = poll($("tasks-task"), load, show, showError);

export function openTask(newName) {
	name = newName;
	$("tasks-title").textContent = name;
	$("tasks-solve").href = `#solve/${name}`;
	$("tasks-link").value = $("tasks-solve").href;
	showParts(null);
	showProblem("Loading…");
	refresh();
}

async function toggleAccess() {
	const body = JSON.stringify({ access: isClosed ? "keys" : "owner" });
	await json(pathOf(name), { method: "PUT", body });
	refresh();
}

async function transfer() {
	if (known && (await showForm(await transferForm(known.task, putFunction)))) refresh();
}

async function remove() {
	const doomed = name;
	const loss = await lossOfResults(doomed);
	const text = loss
		? `${loss} To keep them, close the task instead.`
		: "The task has no results. Its tests and all its versions are deleted.";
	const submit = () => request(pathOf(doomed), { method: "DELETE" });
	if (!(await confirmLoss(`Delete the task ${doomed}?`, text, "Delete", submit))) return;
	location.hash = "tasks";
}

$("tasks-link").onfocus = () => $("tasks-link").select();
$("tasks-copy").onclick = () => copy($("tasks-link").value, "The link for students is copied.");
$("tasks-change").onclick = () => (location.hash = `tasks/${name}/change`);
$("tasks-access").onclick = action(toggleAccess);
$("tasks-transfer").onclick = action(transfer);
$("tasks-regrade").onclick = action(() => startRegrade(name).finally(refresh));
$("tasks-delete").onclick = action(remove);
