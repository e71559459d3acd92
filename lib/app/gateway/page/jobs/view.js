// SPDX-License-Identifier: BSD-2-Clause
// The Jobs view.
import { json } from "../api.js";
import { $, action, el, fill, fillRows, row, small, wide } from "../dom.js";
import {
	date,
	duration,
	firstLine,
	lacksMain,
	megabytes,
	tone,
	visible,
	waitsFor,
	words,
} from "../format.js";
import { mayUse } from "../functions/routes.js";
import { poll } from "../poll.js";
import { isAdmin, keyName, onUserChange, owns, signedIn } from "../session.js";
import { filter, hasFilters, onFilters, parameters, setFilters } from "./filters.js";

let pages = []; // the parameter "before" of each page from the second to the shown one
/** @type {number | null} */
let next = null; // that of the following page
/** @type {Map<string, ListedFunction>} */
let functions = new Map();

/** @param {string} reference a name, perhaps with a version */
const functionOf = reference => functions.get(reference.split("@")[0]);

let isRepeating = false; // A double click makes one job.

async function runAgain(id) {
	if (isRepeating) return;
	isRepeating = true;
	try {
		const body = JSON.stringify(await json(`jobs/${id}/request`));
		const job = await json("jobs", { method: "POST", body });
		location.hash = `run/${job.id}`;
	} finally {
		isRepeating = false;
	}
}

const cancel = id => json(`jobs/${id}/cancel`, { method: "POST" });

/**
 * The function of a job may be deleted by now, or closed to the user.
 * @param {Job} job
 */
function canRunAgain(job) {
	if (!job.function) return true;
	const stored = functionOf(job.function);
	return stored !== undefined && mayUse(stored);
}

/**
 * A user may cancel every job that the user sees.
 * @param {Job} job
 */
function jobButton(job) {
	const { id, ended } = job;
	if (ended && !canRunAgain(job)) return null;
	const onclick = action(() => (ended ? runAgain(id) : cancel(id)));
	// By the value, fill() finds the button of this job again.
	return el("button", { value: id, onclick }, ended ? "Run again" : "Cancel");
}

/**
 * Code without a main method, such as a handler, has not failed unless a task or a function was
 * meant to run it.
 * @param {Job} job
 */
function outcomeOf(job) {
	if (!job.function && lacksMain(job))
		return { mark: el("span", "mark", "compiles"), detail: "not run: it has no main method" };
	const mark = el("span", `mark ${tone(job.status)}`, words(job.status));
	const kind = ["try", "regrade"].find(flag => job[flag]);
	const details = [kind, waitsFor(job) || firstLine(job.message)];
	return { mark, detail: details.filter(Boolean).join(" · ") };
}

/** @param {Job} job */
function jobRow(job) {
	const { id, timing } = job;
	const link = el("a", { href: `#run/${id}` }, visible(job.label ?? id.slice(0, 8)));
	const isRedacted = (job.task || (job.try && !timing.run_ms)) && job.key === keyName(); // A student gets no run time.
	const origin = [job.function, !owns(job) || isAdmin() ? job.key : null].filter(Boolean);
	const { mark, detail } = outcomeOf(job);
	return row(
		mark,
		[link, " ", small(detail), el("small", "narrow", origin.join(" · "))],
		wide(job.function),
		el("td", "wide jobs-key", job.key),
		wide(job.ended && !isRedacted ? duration(timing.compile_ms + timing.run_ms) : ""),
		wide(job.memory_bytes ? megabytes(job.memory_bytes) : ""),
		wide(job.worker),
		wide(date(job.created)),
		jobButton(job),
	);
}

/** @returns {Promise<JobsPage>} */
async function load() {
	await signedIn;
	const query = [...parameters(), ...pages.slice(-1).map(before => `before=${before}`)];
	const [jobs, stored] = await Promise.all([json(`jobs?${query.join("&")}`), json("functions")]);
	return { ...jobs, ...stored };
}

/**
 * Administrators see other keys' jobs, and so does a task's owner, also after its deletion.
 * @param {Job[]} jobs
 */
function showKeys(jobs) {
	const stored = functionOf(filter("function"));
	const isTeacher = (stored?.task && owns(stored)) || jobs.some(job => !owns(job));
	$("view-jobs").classList.toggle("with-keys", isAdmin() || isTeacher);
}

function textIfEmpty() {
	if (next) return "No jobs here. Choose Older to continue the search.";
	return hasFilters()
		? "No jobs match these filters."
		: "No jobs yet. Start one in the Run view.";
}

function showTurns() {
	const focused = document.activeElement;
	const [newer, older] = [$("jobs-newer"), $("jobs-older")];
	newer.disabled = !pages.length;
	older.disabled = !next;
	if (focused === older && older.disabled) newer.focus();
	if (focused === newer && newer.disabled) older.focus();
}

/** @param {JobsPage} page */
function show(page) {
	next = page.next;
	functions = new Map(page.functions.map(stored => [stored.name, stored]));
	const options = page.functions
		.filter(mayUse)
		.map(stored => el("option", { value: stored.name }));
	fill($("jobs-functions"), options);
	fillRows($("job-rows"), page.jobs.map(jobRow), textIfEmpty());
	showKeys(page.jobs);
	showTurns();
}

function showError(error) {
	next = null;
	fillRows($("job-rows"), [], error.message);
	if (isAdmin()) showKeys([]);
	showTurns();
}

const refresh = poll($("view-jobs"), load, show, showError);

function turnTo(newPages) {
	pages = newPages;
	next = null;
	refresh();
}

/** @param {Address} address */
export function open(address) {
	setFilters(address.query);
	turnTo([]);
}

onFilters(() => turnTo([]));
onUserChange(() => {
	fillRows($("job-rows"), [], "Loading…");
	turnTo([]);
});
$("jobs-older").onclick = () => next && turnTo([...pages, next]);
$("jobs-newer").onclick = () => turnTo(pages.slice(0, -1));
