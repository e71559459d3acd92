// SPDX-License-Identifier: BSD-2-Clause
// Solving a task: the starter files, Try and Submit, and the student's own result.
import { json } from "../api.js";
import { $, action, el, fill, small } from "../dom.js";
import { labelOf, sources } from "../editor/files.js";
import { count, lacksMain, tone, words } from "../format.js";
import { pathOf } from "../functions/routes.js";
import { poll } from "../poll.js";
import { keyName, onAbout, owns } from "../session.js";
import { fetchResults } from "../tasks/requests.js";
import { EMPTY_PROGRAM } from "./examples.js";
import { formOf, mode, setMode, sourcesOf } from "./form.js";
import { showHandout } from "./handout.js";
import { isBusy, reset, setSetting, showAddress, shownJob, start } from "./job.js";
import { advise, clear, say } from "./result.js";
import { loadFunction, loadRequest, showJob } from "./stored.js";
import { draftOrigin, enter, isChanged, offer, setOrigin } from "./workspace.js";

const REFRESH_MS = 15_000; // A whole class keeps this view open.

/** @type {Task | null} */
let task = null;
let highestLimits = {}; // those of the user's own jobs

export const isSolving = () => task !== null;

const submission = () => ({ function: task?.name, sources: sources(), label: labelOf(sources()) });
const starter = () => (task?.starter?.length ? { sources: task.starter } : EMPTY_PROGRAM);

/** An ordinary job with the task's limits, as far as the key has them. */
function ownInputRequest() {
	const limits = Object.entries(task?.limits ?? {}).map(([name, value]) => [
		name,
		Math.min(value, highestLimits[name] ?? value),
	]);
	return {
		label: `own input for ${task?.name}`,
		sources: sources(),
		limits: Object.fromEntries(limits),
		stdin: $("stdin").value,
	};
}

/** Neither kind of job counts as an attempt. */
export const tryRequest = () =>
	mode() === "input" ? ownInputRequest() : { ...submission(), try: true };

/** @param {TaskResult[]} results */
const ownResult = results => results.find(result => !result.key_deleted);

/**
 * The result keeps the sources after their job has expired.
 * @param {"best" | "latest"} which
 */
async function openKept(which) {
	const name = task?.name;
	const best = ownResult(await fetchResults(name, {}));
	const kept = (which === "latest" && best?.latest) || best;
	if (!kept || task?.name !== name) return;
	if (!(await offer(`your ${which} attempt`, { sources: kept.sources }))) return;
	setOrigin({ isOwn: true });
	setMode("samples");
	reset(`Your ${which} attempt`, `${kept.ok} of ${kept.cases} tests are ok`);
	showAddress();
}

const openButton = which =>
	el("button", { onclick: action(() => openKept(which)) }, `Open the ${which}`);

/** @param {TaskWithResults} answer */
function standing({ task, results }) {
	if (owns(task)) {
		const link = el("a", { href: `#tasks/${task.name}` }, "Results");
		return [small("You manage this task, so your jobs are not counted."), link];
	}
	const best = ownResult(results);
	if (!best) return [small("You have not submitted yet.")];
	const { status, ok, cases, attempts, latest, outdated } = best;
	return [
		el("span", `mark ${tone(status)}`, status === "ok" ? "solved" : words(status)),
		el("span", "", `Your best: ${ok} of ${cases}`),
		el("a", { href: `#jobs?function=${task.name}` }, count(attempts, "attempt")),
		openButton("best"),
		latest && openButton("latest"),
		outdated && small("The task has changed since this result, so a regrade may change it."),
	].filter(Boolean);
}

/** @returns {Promise<TaskWithResults | null>} */
async function reload() {
	if (!task) return null;
	const { name } = task;
	return { task: await json(pathOf(name)), results: await fetchResults(name) };
}

/** @param {TaskWithResults | null} answer */
function showReloaded(answer) {
	if (!task || !answer?.task.task) return;
	setTask(answer.task);
	fill($("solve-standing"), standing(answer));
}

function showError(error) {
	fill($("solve-standing"), [small(`Your best result is unknown. ${error.message}`)]);
}

/** The deadline can pass or move, and a regrade can change the result, while a student works. */
const refresh = poll($("view-run"), reload, showReloaded, showError, REFRESH_MS);

/** @param {Job} job */
function ended(job) {
	if (job.try) {
		advise("Try does not count as an attempt. Only Submit runs all tests of the task.");
	} else if (!job.function && lacksMain(job)) {
		clear();
		say("", "Not run", "Your own input needs a main method.");
		advise("If the task calls your code itself, choose Samples and then Try.");
	} else if (!job.function) {
		advise("This run used your own input, so its output was not checked.");
	}
	refresh();
}

function updateSetting() {
	if (!task) return;
	const verb = mode() === "input" ? "Run" : "Try";
	setSetting({ address: `solve/${task.name}`, verb, samples: task.samples ?? [], ended });
}

/** @param {Task | null} value */
function setTask(value) {
	task = value;
	$("view-run").classList.toggle("solving", isSolving());
	$("go").classList.toggle("main", !isSolving());
	$("go").classList.toggle("framed", isSolving());
	if (task) showHandout(task);
	updateSetting();
}

export const leaveTask = () => setTask(null);

function showBeginning() {
	reset("Output", "Try runs your program without using an attempt.");
	setMode("samples");
}

/** Each key has its own draft, because students share computers. */
export async function openTask(name, signal, report) {
	const stored = await loadFunction(name, signal, report).catch(error => {
		throw error.status === 404 ? Error(`There is no task ${name}. Check the link.`) : error;
	});
	if (!stored.task) throw Error(`${name} is a function, not a task.`);
	setTask(stored);
	if (enter(`solve/${stored.name}/${keyName() ?? ""}`, starter())) {
		$("solve-standing").replaceChildren();
		// A draft without any work of the student may hold the starter files of an older version.
		if (!isChanged() && !draftOrigin().isOwn) await offer("the starter code", starter());
		showBeginning();
	}
	refresh();
}

export async function openAttempt(id, signal) {
	if (id === shownJob()) return;
	const request = await loadRequest(id, signal);
	await showJob(id, request, { sources: sourcesOf(request) }, signal);
	setMode("samples");
}

$("start-over").onclick = action(async () => {
	if (!(await offer("the starter code", starter()))) return;
	showBeginning();
	showAddress();
});

$("submit").onclick = action(async () => {
	if (isBusy()) return;
	const given = formOf(starter()).files.map(file => file.text);
	const isUntouched = sources().every(({ text }) => given.includes(text));
	if (isUntouched) throw Error("Write a program first. Each submission counts as an attempt.");
	await start(submission());
	if (!shownJob()) refresh(); // The submission was refused, perhaps because of the deadline.
});

$("mode").onchange = updateSetting;
onAbout(about => {
	highestLimits = about.limits;
});
