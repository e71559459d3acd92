// SPDX-License-Identifier: BSD-2-Clause
// A task as its students see it: the samples, the limits, and their own best result.
import { json } from "../api.js";
import { $, action, el, fillRows, row, small } from "../dom.js";
import { labelOf, sources } from "../editor/files.js";
import { count, duration, lacksMain, tone, visible, words } from "../format.js";
import { keyName, onAbout, owns } from "../session.js";
import { textBlock } from "./cases.js";
import { EMPTY_PROGRAM } from "./examples.js";
import { mode, setMode, sourcesOf } from "./form.js";
import { isBusy, reset, setSetting, showAddress, shownJob, start } from "./job.js";
import { advise } from "./result.js";
import { loadFunction, loadRequest, showJob } from "./stored.js";
import { enter, offer, setOrigin } from "./workspace.js";

/** @type {OpenTask | null} */
let task = null;
let highestLimits = {}; // those of the user's own jobs

export const isSolving = () => task !== null;

/** Samples with a cut or stored text cannot be cases of the student's own job. */
const wholeSamples = () => task?.samples.filter(sample => !sample.truncated) ?? [];

/** An ordinary job with the task's limits, as far as the key has them. It is no attempt. */
export function trialRequest() {
	const limits = Object.entries(task?.limits ?? {}).map(([name, value]) => [
		name,
		Math.min(value, highestLimits[name] ?? value),
	]);
	const cases = wholeSamples().map(({ name, args, stdin, expected }, i) => {
		return { name: name ?? `Sample ${i + 1}`, args, stdin, expected };
	});
	return {
		label: `trial of ${task?.name}`,
		sources: sources(),
		limits: Object.fromEntries(limits),
		...(mode() === "samples" && cases.length ? { cases } : { stdin: $("stdin").value }),
	};
}

/** @param {TestCase} sample */
function sampleRow(sample, index) {
	const { name, args, stdin, expected, truncated } = sample;
	const block = text =>
		text === null && truncated ? small("a stored file") : textBlock(text ?? "");
	return row(
		[visible(name ?? `${index + 1}`), truncated ? small(" (too large to try)") : ""],
		[args?.length ? small(visible(`Arguments: ${args.join(" ")}`)) : "", block(stdin)],
		block(expected),
	);
}

/** @param {OpenTask} shown */
function showTask({ name, limits, samples }) {
	const time = duration(Math.min(limits.wall_ms, limits.cpu_ms));
	$("solve-name").textContent = name;
	$("solve-limits").textContent = `${time} and ${limits.memory_mb} MB for each test`;
	fillRows($("sample-rows"), samples.map(sampleRow), "This task shows no samples.");
}

async function loadOwnRow(name, withSources) {
	const { results } = await json(`functions/${name}/results?sources=${withSources}`);
	return results.find(result => !result.key_deleted);
}

/** The row keeps the sources after their job has expired. */
async function openBest(name) {
	const best = await loadOwnRow(name, true);
	if (task?.name !== name || !(await offer("your best attempt", { sources: best.sources })))
		return;
	setOrigin({ isOwn: true });
	chooseMode();
	reset("Your best attempt", `${best.ok} of ${best.cases} tests are ok`);
	showAddress();
}

function standing(name, best) {
	if (!best) return [small("You have not submitted yet.")];
	return [
		el(
			"span",
			`mark ${tone(best.status)}`,
			best.status === "ok" ? "solved" : words(best.status),
		),
		el("span", "", `Your best: ${best.ok} of ${best.cases}`),
		el("a", { href: `#jobs?function=${name}` }, count(best.attempts, "attempt")),
		el("button", { onclick: action(() => openBest(name)) }, "Open the best"),
	];
}

/** @param {OpenTask} shown */
async function showStanding(shown) {
	const { name } = shown;
	const results = el("a", { href: `#tasks/${name}` }, "Results");
	let content = [small("You manage this task, so your jobs are not counted."), results];
	if (!owns(shown)) {
		content = await loadOwnRow(name, false).then(
			best => standing(name, best),
			error => [small(`Your best result is unknown. ${error.message}`)],
		);
	}
	if (shown === task) $("solve-standing").replaceChildren(...content);
}

/** A trial lacks the task's driver and its way to compare, which students cannot see. */
function trialAdvice(job) {
	if (lacksMain(job)) return "If the task calls your code itself, only Submit can run it.";
	if (job.status === "wrong_answer") return "The task itself may compare less strictly.";
	return job.status === "ok" ? "Submit runs all tests of the task." : "";
}

function ended(job, request) {
	if (!task) return;
	if (request.function) showStanding(task);
	else advise(`This trial is no attempt. ${trialAdvice(job)}`);
}

const chooseMode = () => setMode(task?.samples.length ? "samples" : "input");

function setTask(value) {
	task = value;
	$("view-run").classList.toggle("solving", isSolving());
	$("go").classList.toggle("main", !isSolving());
	$("go").classList.toggle("framed", isSolving());
}

export const leaveTask = () => setTask(null);

/** Each key has its own draft, because students share computers. */
export async function openTask(name, signal, report) {
	const stored = await loadFunction(name, signal, report).catch(error => {
		throw error.status === 404 ? Error(`There is no task ${name}. Check the link.`) : error;
	});
	if (!stored.task) throw Error(`${name} is a function, not a task.`);
	setTask(stored);
	showTask(stored);
	setSetting({ address: `solve/${stored.name}`, verb: "Try", samples: stored.samples, ended });
	if (enter(`solve/${stored.name}/${keyName() ?? ""}`, EMPTY_PROGRAM)) {
		$("solve-standing").replaceChildren();
		reset("Output", "Try runs your program without using an attempt.");
		chooseMode();
	}
	showStanding(stored);
}

export async function openAttempt(id, signal) {
	if (id === shownJob()) return;
	const request = await loadRequest(id, signal);
	await showJob(id, request, { sources: sourcesOf(request) }, signal);
	chooseMode();
}

$("submit").onclick = action(async () => {
	if (isBusy()) return;
	const isUntouched = sources().every(({ text }) => text === EMPTY_PROGRAM.source);
	if (isUntouched) throw Error("Write a program first. Each submission counts as an attempt.");
	await start({ function: task?.name, sources: sources(), label: labelOf(sources()) });
});

onAbout(about => {
	highestLimits = about.limits;
});
